name: Save the cache
description: Saves the build cache with its record of passed tests. Call it after a failure, too, so that a repair compiles only its changes.

runs:
  using: composite
  steps:
    - uses: actions/cache/save@v5
      if: env.CACHE_PREFIX != ''
      with:
        path: ${{ env.SWARMLAB_BUILD_CACHE }}
        # A cache cannot be replaced, so each run has its own. Of the jobs of one run, the first saves it.
        key: ${{ env.CACHE_PREFIX }}-${{ github.run_id }}-${{ github.run_attempt }}
