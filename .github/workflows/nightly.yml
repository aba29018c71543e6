# Runs all tests with new seeds, searches for defects, and measures the optimized programs with KVM.
name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

jobs:
  run:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - {name: 'Tests, part 1', command: make test SLICE=1/4 SEED="$GITHUB_RUN_ID"}
          - {name: 'Tests, part 2', command: make test SLICE=2/4 SEED="$GITHUB_RUN_ID"}
          - {name: 'Tests, part 3', command: make test SLICE=3/4 SEED="$GITHUB_RUN_ID"}
          - {name: 'Tests, part 4', command: make test SLICE=4/4 SEED="$GITHUB_RUN_ID"}
          - name: Searches
            command: |
              SWARMLAB_FIRST_SEED="$GITHUB_RUN_ID" make simulate SEEDS=2000
              make --keep-going robustness differences MINUTES=30
          - name: Lessons with Docker's Swarm mode
            configuration: release
            command: |
              make setup-tests images
              bin/lab learn | awk '$2 ~ /^[0-9]+$/ { print $1 "@engine" }' | xargs scripts/test/labs
          - name: Variants of one lesson
            configuration: release
            command: |
              make setup-tests images
              mapfile -t lessons < <(bin/lab learn | awk '$2 ~ /^[0-9]+$/ { print $1 }')
              scripts/test/labs --variants --no-mistakes "${lessons[GITHUB_RUN_NUMBER % ${#lessons[@]}]}"
          - name: Undo in all lessons
            configuration: release
            command: |
              make setup-tests images
              bin/lab learn | awk '$2 ~ /^[0-9]+$/ && $1 !~ /^(broken|shared-volumes)$/ { print $1 }' |
                xargs scripts/test/labs --light --undo --no-mistakes
          - name: Docker 29
            command: |
              make setup-tests test-build images
              curl --fail --remote-name https://download.docker.com/linux/static/stable/x86_64/docker-29.7.2.tgz
              for lab in tutorial-3-nodes tutorial-4-nodes swarm-mode networking; do
                scripts/environments/in-testbed bin/lab run --light --engine-version "$PWD/docker-29.7.2.tgz" "labs/$lab.yaml"
              done
          - name: Publishers' cloud images
            command: |
              make setup-tests test-build
              apt-get install --yes --quiet ansible-core
              # These machines need the internet, which a test environment lacks. The job's container has a network of its own.
              printf '%s\n' 'user = "root"' 'security_driver = "none"' 'namespaces = []' 'cgroup_controllers = []' >/etc/libvirt/qemu.conf
              virtlogd --daemon && libvirtd --daemon
              cd integrations/examples/ansible
              PATH=$GITHUB_WORKSPACE/bin:$PATH lab run role.yaml \
                --system debian-12,debian-13,ubuntu-22.04,ubuntu-24.04,rocky-9 -- ansible-playbook site.yml
          - name: Optimized build
            configuration: release
            command: |
              make setup-tests images
              scripts/test/labs tutorial-3-nodes
              make --silent bench-machine | tee bench.log
              grep '^|' bench.log >>"$GITHUB_STEP_SUMMARY"
    runs-on: ubuntu-latest
    timeout-minutes: 300
    container:
      image: swift:6.3-bookworm
      # As in ci.yml. A privileged container also has the runner's /dev/kvm.
      options: --privileged --volume /var/tmp --volume /lib/modules:/lib/modules:ro
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
      - uses: ./.github/actions/prepare
        with:
          configuration: ${{ matrix.configuration || 'debug' }}
      - run: ${{ matrix.command }}
        shell: bash
        env:
          SWARMLAB_REWINDS: 20
