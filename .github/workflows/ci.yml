# Runs the same command as every other CI: .ci/run.
name: CI

on:
  push:
    branches: [main]
  pull_request:

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: swift:6.3-bookworm
      # The tests create network namespaces, libvirt domains and cgroups. Light machines cannot keep their files on the container's
      # overlayfs, and need modules of the runner's kernel.
      # Without --init, no process would reap a QEMU that has ended, and libvirt would wait for that.
      options: --init --privileged --volume /var/tmp --volume /lib/modules:/lib/modules:ro
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/prepare
        with:
          micromamba: false
      - run: .ci/run
      - uses: ./.github/actions/save-cache
        if: always()
