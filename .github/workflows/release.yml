# Builds the packages of a tag such as v0.1.0, and publishes them as a release.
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
      options: --privileged
    steps:
      - run: apt-get update && apt-get install --yes make
      - uses: actions/checkout@v6
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: make package
      - name: Check that the tag names the programs' version
        run: test "v$(bin/lab --version)" = "$GITHUB_REF_NAME"
      - name: Name the archive after its processor
        if: runner.arch == 'ARM64'
        run: for file in .build-packages/*.tar.zst; do mv "$file" "${file%.tar.zst}.aarch64.tar.zst"; done
      - uses: actions/upload-artifact@v7
        with:
          name: packages-${{ matrix.runner }}
          path: .build-packages/*
          include-hidden-files: true
          if-no-files-found: error

  publish:
    needs: package
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: packages-*
          merge-multiple: true
          path: packages
      - run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --generate-notes packages/*
        env:
          GH_TOKEN: ${{ github.token }}
