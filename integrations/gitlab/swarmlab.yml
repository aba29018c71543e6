# Runs a lab file, and keeps what explains a failure. For runners with the shell executor on Debian or Ubuntu, whose user can use sudo
# without a password. The machines are virtual ones if KVM works, and light ones otherwise; MACHINE_LIGHT overrides that.
#
#   include: https://raw.githubusercontent.com/swarmlab/swarmlab/main/integrations/gitlab/swarmlab.yml
#   swarm:
#     extends: .swarmlab
#     variables: {LAB: cluster.yaml, LAB_OPTIONS: -- go test ./...}
#   survival:
#     extends: .swarmlab-survive
#     variables: {STACK: compose.yaml}
.swarmlab:
  variables:
    LAB: lab.yaml
    LAB_OPTIONS: ''
    # The release to install, without the v of its tag. By default, the job uses the Swarmlab that the runner has.
    SWARMLAB_VERSION: ''
    # Several jobs can use the same computer.
    LAB_INSTANCE: job-$CI_JOB_ID
  before_script:
    - |
      if [ -z "$SWARMLAB_VERSION" ]; then
        command -v lab >/dev/null || { echo "Install Swarmlab on this runner, or name a release in SWARMLAB_VERSION" >&2; exit 1; }
      elif [ "$(lab --version 2>/dev/null)" != "$SWARMLAB_VERSION" ]; then
        packages=$(mktemp -d)
        for name in swarmlab swarmlab-images; do
          curl --fail --location --silent --show-error --output "$packages/$name.deb" \
            "https://github.com/swarmlab/swarmlab/releases/download/v$SWARMLAB_VERSION/${name}_${SWARMLAB_VERSION}_$(dpkg --print-architecture).deb"
        done
        sudo apt-get update --quiet
        sudo apt-get install --yes --quiet "$packages"/*.deb acl
        rm -r "$packages"
      fi
      id -Gn "$(id -un)" | grep -qw libvirt || sudo usermod --append --groups libvirt "$(id -un)"
      # The job's login may be older than the membership in that group. lab does not run through sudo, whose log would get the job's tokens.
      [ -w /run/libvirt/libvirt-sock ] || sudo setfacl --modify "user:$(id -u):rw" /run/libvirt/libvirt-sock
    - |
      if [ -n "${MACHINE_LIGHT:-}" ]; then
        echo "Swarmlab follows MACHINE_LIGHT=$MACHINE_LIGHT"
      else
        kind=$(lab advise)
        echo "Swarmlab uses $kind machines on this runner; MACHINE_LIGHT=0 chooses virtual ones, and 1 light ones"
        if [ "$kind" = light ]; then export MACHINE_LIGHT=1; else export MACHINE_LIGHT=0; fi
      fi
  script:
    - lab run "$LAB" --artifacts swarmlab --junit swarmlab/results.xml $LAB_OPTIONS
  after_script:
    # No later job has this instance, so none would remove its machines.
    - if [ "$CI_JOB_STATUS" = canceled ]; then lab down "$LAB"; fi
  artifacts:
    when: always
    paths: [swarmlab]
    reports:
      junit: swarmlab/results.xml

# Runs lab try --survive. The merge request lists the trials among its tests, and links to the report.
.swarmlab-survive:
  extends: .swarmlab
  variables:
    STACK: compose.yaml
  script:
    - mkdir -p swarmlab
    - lab try $STACK --survive --output swarmlab --junit swarmlab/results.xml --summary swarmlab/survive.md $LAB_OPTIONS
  # lab try removes its machines when it is interrupted.
  after_script: []
  artifacts:
    expose_as: survival report
    paths: [swarmlab/]
