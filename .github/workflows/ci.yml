# Runs the same command as every other CI: .ci/run. At night, it runs the longer tests, too.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ github.event_name == 'schedule' && 180 || 90 }}
    container:
      image: swift:6.2-bookworm
      # The tests create network namespaces, libvirt domains and cgroups. Light machines cannot keep their files on the container's
      # overlayfs, and need modules of the runner's kernel.
      options: --privileged --volume /var/tmp --volume /lib/modules:/lib/modules:ro
    steps:
      - run: apt-get update && apt-get install --yes make
      - uses: actions/checkout@v4
      # The checkout's folder belongs to another user than the container's, and git refuses it.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - if: github.event_name != 'schedule'
        run: .ci/run
      - if: github.event_name == 'schedule'
        run: make test-all
