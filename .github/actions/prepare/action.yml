name: Prepare
description: Installs what make needs in Swift's container, and keeps the folder of compiled dependencies between runs.

inputs:
  configuration:
    description: The build that the job compiles, debug or release. Each has a cache of its own.
    default: debug

runs:
  using: composite
  steps:
    - shell: bash
      run: |
        apt-get update && apt-get install --yes make bzip2 zstd
        # The checkout's folder belongs to another user than the container's, and git refuses it.
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
        echo "SWARMLAB_BUILD_CACHE=$HOME/.cache/swarmlab/build" >>"$GITHUB_ENV"
        echo "TOOLCHAIN=$(swift --version 2>/dev/null | sha256sum | cut -c 1-12)" >>"$GITHUB_ENV"
        # A new cache each month takes up new versions of the dependencies.
        echo "MONTH=$(date +%Y-%m)" >>"$GITHUB_ENV"
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
        generate-run-shell: false
        micromamba-binary-path: /usr/local/bin/micromamba
    - uses: actions/cache@v5
      with:
        path: ${{ env.SWARMLAB_BUILD_CACHE }}
        key: build-${{ inputs.configuration }}-${{ runner.arch }}-${{ env.TOOLCHAIN }}-${{ env.MONTH }}-${{ github.sha }}
        restore-keys: build-${{ inputs.configuration }}-${{ runner.arch }}-${{ env.TOOLCHAIN }}-${{ env.MONTH }}-
