# Runs the same command as every other CI: .ci/run.
name: CI

on:
  push:
    branches: [main]
  pull_request:

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: swift:6.3-bookworm
      # The tests create network namespaces, libvirt domains and cgroups. Light machines cannot keep their files on the container's
      # overlayfs, and need modules of the runner's kernel.
      options: --privileged --volume /var/tmp --volume /lib/modules:/lib/modules:ro
    steps:
      - uses: actions/checkout@v6
        with:
          # The number of commits chooses the slice, and the tier upgrade builds an earlier one.
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      - run: .ci/run
