# Builds the packages and the container image of a version tag, and publishes them.
name: Release

on:
  push:
    tags: ['v*']

jobs:
  package:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    container:
      image: swift:6.3-bookworm
      # The volumes are for the test environment, as in ci.yml.
      options: --init --privileged --volume /var/tmp --volume /lib/modules:/lib/modules:ro
    steps:
      - run: apt-get update && apt-get install --yes make
      - uses: actions/checkout@v6
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: scripts/setup --package
      - name: Record the digests of Docker's archives
        run: scripts/generate/engines
      - run: make image
      - name: Check that the tag names the programs' version
        run: test "v$(bin/lab --version)" = "$GITHUB_REF_NAME"
      - name: Run the README's example, because no other job runs machines on ARM
        if: runner.arch == 'ARM64'
        run: |
          scripts/setup --tests
          PATH=$PWD/bin:$PATH MACHINE_LIGHT=1 scripts/environments/in-testbed "$(scripts/build/python-tools)/pytest" Tests/EndToEnd/Docs -k README
      - name: Name the archive after its processor
        if: runner.arch == 'ARM64'
        run: for file in .build-packages/*.tar.zst; do mv "$file" "${file%.tar.zst}.aarch64.tar.zst"; done
      - name: Name the container image after its processor, and add the digests
        run: |
          mv .build-packages/swarmlab-container.tar ".build-packages/swarmlab-container-$(dpkg --print-architecture).tar"
          cp Sources/Machine/Core/Scripts/engines.txt .build-packages
      - uses: actions/upload-artifact@v7
        with:
          name: packages-${{ matrix.runner }}
          path: .build-packages/*
          include-hidden-files: true
          if-no-files-found: error

  publish:
    needs: package
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: packages-*
          merge-multiple: true
          path: packages
      - name: Publish the container image
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}
          podman login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          podman manifest create all
          for archive in packages/swarmlab-container-*.tar; do
            podman load --input "$archive"
            podman manifest add all "containers-storage:$(podman image inspect --format '{{.Id}}' swarmlab)"
          done
          for tag in "${GITHUB_REF_NAME#v}" latest; do podman manifest push --all all "docker://$image:$tag"; done
        env:
          GH_TOKEN: ${{ github.token }}
      - run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --generate-notes packages/*
        env:
          GH_TOKEN: ${{ github.token }}
