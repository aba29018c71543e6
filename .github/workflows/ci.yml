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
      image: swift:6.2-bookworm
      # The tests create network namespaces, libvirt domains and cgroups. Light machines cannot keep their files on the container's
      # overlayfs, and need modules of the runner's kernel.
      options: --privileged --volume /var/tmp --volume /lib/modules:/lib/modules:ro
    steps:
      - run: apt-get update && apt-get install --yes make
      - uses: actions/checkout@v4
      # The checkout's folder belongs to another user than the container's, and git refuses it.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run
