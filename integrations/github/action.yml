name: Run a Swarmlab lab
description: Creates a Docker Swarm on the runner, of virtual machines if KVM works, runs a lab file or the trials of a stack on it, and uploads what explains a failure
inputs:
  lab:
    description: The lab file. Without it and without survive, the action only installs lab for later steps
    default: ''
  survive:
    description: Compose files for lab try --survive, separated by spaces
    default: ''
  from:
    description: Compose files of the former release, for survive
    default: ''
  each:
    description: Scripts to run after the steps of the lab, each from the same state, such as tests/*.sh
    default: ''
  command:
    description: A shell command to run after the steps of the lab, such as go test ./...
    default: ''
  options:
    description: Further options of lab run or lab try, separated by spaces
    default: ''
  version:
    description: The tag of the release to install. By default, that of the action, or else the newest unless the runner has Swarmlab
    default: ''
  artifact:
    description: The name of the uploaded artifact. By default, it contains the job, so a second lab in a job needs another
    default: ''
runs:
  using: composite
  steps:
    - name: Install Swarmlab
      shell: bash
      env:
        GH_TOKEN: ${{ github.token }}
        REPOSITORY: ${{ github.action_repository || 'swarmlab/swarmlab' }}
        VERSION: ${{ inputs.version || github.action_ref }}
      run: |
        release=()
        [[ $VERSION != v[0-9]* ]] || release=("$VERSION")
        if [[ ${#release[@]} != 0 ]] || ! command -v lab >/dev/null; then
          packages=$(mktemp -d)
          gh release download "${release[@]}" --repo "$REPOSITORY" --dir "$packages" --pattern "*_$(dpkg --print-architecture).deb"
          sudo apt-get update --quiet
          sudo apt-get install --yes --quiet "$packages"/*.deb acl
        fi
        # The user of this job can use sudo anyway. Debian's libvirt asks polkit, which looks the group up. Ubuntu's relies on the
        # socket's permissions, where the group would only count after another login.
        sudo usermod --append --groups libvirt "$(id -un)"
        [[ -w /run/libvirt/libvirt-sock ]] || sudo setfacl --modify "user:$(id -u):rw" /run/libvirt/libvirt-sock
        if [[ -n ${MACHINE_LIGHT:-} ]]; then
          echo "Swarmlab follows MACHINE_LIGHT=$MACHINE_LIGHT"
        else
          kind=$(lab advise)
          echo "Swarmlab uses $kind machines on this runner; MACHINE_LIGHT=0 chooses virtual ones, and 1 light ones"
          echo "MACHINE_LIGHT=$([[ $kind == light ]] && echo 1 || echo 0)" >>"$GITHUB_ENV"
        fi
    - name: Run the lab
      id: run
      if: inputs.lab != '' || inputs.survive != ''
      shell: bash
      env:
        LAB: ${{ inputs.lab }}
        SURVIVE: ${{ inputs.survive }}
        FROM: ${{ inputs.from }}
        EACH: ${{ inputs.each }}
        COMMAND: ${{ inputs.command }}
        OPTIONS: ${{ inputs.options }}
      run: |
        folder=$(mktemp -d "$RUNNER_TEMP/swarmlab.XXXXXX")
        echo "folder=$folder" >>"$GITHUB_OUTPUT"
        read -ra options <<<"$OPTIONS"
        if [[ -n $SURVIVE ]]; then
          [[ -z $LAB ]] || { echo "::error::Give either lab or survive, and use the action twice for both"; exit 1; }
          read -ra files <<<"${SURVIVE//$'\n'/ }"
          for file in $FROM; do options+=(--from "$file"); done
          exec lab try "${files[@]}" --survive --output "$folder" --junit "$folder/results.xml" --summary "$GITHUB_STEP_SUMMARY" "${options[@]}"
        fi
        [[ -z $EACH ]] || options+=(--each "$EACH")
        [[ -z $COMMAND ]] || options+=(-- bash -e -o pipefail -c "$COMMAND")
        lab run "$LAB" --artifacts "$folder" --junit "$folder/results.xml" "${options[@]}"
    - name: Upload the results
      if: always() && steps.run.outputs.folder
      uses: actions/upload-artifact@v7
      with:
        name: ${{ inputs.artifact || format('swarmlab-{0}-{1}', github.job, strategy.job-index) }}
        path: ${{ steps.run.outputs.folder }}
        if-no-files-found: ignore
