name: Prepare
description: Installs what make needs in Swift's container, and restores the build cache. The action save-cache saves it.

inputs:
  micromamba:
    description: True if the job has tests that need programs from conda-forge.
    default: 'true'

runs:
  using: composite
  steps:
    - shell: bash
      run: |
        apt-get update && apt-get install --yes make bzip2 zstd
        # The checkout's folder belongs to another user than the container's, and git refuses it.
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
        echo "SWARMLAB_BUILD_CACHE=$HOME/.cache/swarmlab/build" >>"$GITHUB_ENV"
        toolchain=$(swift --version 2>/dev/null | sha256sum | cut -c 1-12)
        # A new cache each month takes up new versions of the indirect dependencies.
        echo "CACHE_PREFIX=build-$RUNNER_ARCH-$toolchain-$(date +%Y-%m)" >>"$GITHUB_ENV"
    - uses: mamba-org/setup-micromamba@v3
      if: inputs.micromamba == 'true'
      with:
        init-shell: none
        generate-run-shell: false
        micromamba-binary-path: /usr/local/bin/micromamba
    - uses: actions/cache/restore@v5
      with:
        path: ${{ env.SWARMLAB_BUILD_CACHE }}
        key: ${{ env.CACHE_PREFIX }}-${{ github.run_id }}
        restore-keys: ${{ env.CACHE_PREFIX }}-
