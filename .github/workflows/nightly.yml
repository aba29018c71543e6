# Runs all tests and the long ones with new seeds, meets the originals of the stand-ins, and runs benchmarks with KVM.
name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

jobs:
  long:
    name: Long tests of ${{ matrix.tier }}
    strategy:
      fail-fast: false
      matrix:
        tier: [clients, cloud-images, connections, course, databases, host-setup, isolation, lab-engine, provisioning-vm, recordings, searches, survival, undo, variants]
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    container:
      image: swift:6.3-bookworm
      # As in ci.yml. A privileged container also has the runner's /dev/kvm.
      options: --init --privileged --volume /var/tmp --volume /lib/modules:/lib/modules:ro --volume /usr/local/lib/android:/unused
    steps:
      - name: Make room for further builds and images
        run: find /unused -mindepth 1 -delete
      - uses: actions/checkout@v6
        with:
          # The tier upgrade builds an earlier commit.
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      - run: make test-long TIER=${{ matrix.tier }}
        env:
          SWARMLAB_REWINDS: 20
      - uses: ./.github/actions/save-cache
        if: always()

  run:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: All tests
            command: make test-all AGAIN=1
          - name: Originals
            command: |
              scripts/setup --tests && make images
              # These machines need the internet, which a test environment lacks. The job's container has a network of its own.
              printf '%s\n' 'user = "root"' 'security_driver = "none"' 'namespaces = []' 'cgroup_controllers = []' >/etc/libvirt/qemu.conf
              virtlogd --daemon && libvirtd --daemon
              scripts/test/originals
          - name: Benchmarks
            command: |
              scripts/setup --tests && make images
              scripts/test/labs tutorial-3-nodes
              make --silent bench NAME=machine | tee bench.log
              grep '^|' bench.log >>"$GITHUB_STEP_SUMMARY"
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    container:
      image: swift:6.3-bookworm
      # As in ci.yml. A privileged container also has the runner's /dev/kvm.
      options: --init --privileged --volume /var/tmp --volume /lib/modules:/lib/modules:ro --volume /usr/local/lib/android:/unused
    steps:
      - name: Make room for further builds and images
        run: find /unused -mindepth 1 -delete
      - uses: actions/checkout@v6
        with:
          # The tier upgrade builds an earlier commit.
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      - run: ${{ matrix.command }}
        shell: bash
      - uses: ./.github/actions/save-cache
        if: always()
