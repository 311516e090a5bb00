# Builds and tests the packages for all systems. It has never run; `./dev workflow` checks it with actionlint.
# packaging/README.md describes the jobs.
name: packages

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

env:
  GRAPE_WERROR: "1"

jobs:
  linux:
    runs-on: ubuntu-24.04
    # The tests create Debian systems of their own.
    container: {image: "debian:12", options: --privileged}
    strategy:
      fail-fast: false
      matrix:
        package: [tarball, debian, python, node, java, rust, go, source]
    steps:
      - run: apt-get update && apt-get install --yes git ca-certificates curl
      - uses: actions/checkout@v5
      - uses: mamba-org/setup-micromamba@v2
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: 25}
      - uses: stCarolas/setup-maven@v5
        with: {maven-version: 3.10.3}
      - uses: actions/setup-node@v5
        with: {node-version: 26, package-manager-cache: false}
      - uses: actions/setup-go@v6
        with: {go-version: "1.27", cache: false}
      - uses: dtolnay/rust-toolchain@1.100.0
      - run: git config --global --add safe.directory "$PWD" && ./dev packages ${{ matrix.package }}
      - uses: actions/upload-artifact@v4
        with:
          name: package-${{ matrix.package }}
          path: build/packages/${{ matrix.package }}

  cross:
    runs-on: ubuntu-24.04
    container: debian:12
    strategy:
      fail-fast: false
      matrix:
        platform: [glibc-x64, glibc-arm64, musl-x64, musl-arm64, windows]
    steps:
      - run: apt-get update && apt-get install --yes git ca-certificates
      - uses: actions/checkout@v5
      - uses: mamba-org/setup-micromamba@v2
      - run: git config --global --add safe.directory "$PWD" && ./dev platforms ${{ matrix.platform }}
      - uses: actions/upload-artifact@v4
        with:
          name: wheel-${{ matrix.platform }}
          path: build/wheels

  real-system:
    needs: cross
    strategy:
      fail-fast: false
      matrix:
        include:
          - {platform: windows, runner: windows-2022}
          - {platform: glibc-arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-python@v6
        with: {python-version: "3.15"}
      - uses: actions/download-artifact@v5
        with:
          name: wheel-${{ matrix.platform }}
          path: build/wheels
      - run: python packaging/try_wheel.py build/wheels

  macos:
    runs-on: macos-15
    env:
      MACOSX_DEPLOYMENT_TARGET: "13.3"
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-python@v6
        with: {python-version: "3.15"}
      - run: pip wheel --no-deps --wheel-dir build/wheels .
      - run: python packaging/try_wheel.py build/wheels
      - uses: actions/upload-artifact@v4
        with: {name: wheel-macos, path: build/wheels}

  phone:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {system: android, runner: ubuntu-24.04}
          - {system: ios, runner: macos-15}
    runs-on: ${{ matrix.runner }}
    steps:
      - uses: actions/checkout@v5
      - if: matrix.system == 'android'
        run: sudo chmod 666 /dev/kvm
      - run: packaging/phones.sh ${{ matrix.system }}
      - uses: actions/upload-artifact@v4
        with:
          name: package-${{ matrix.system }}
          path: build/packages/${{ matrix.system }}
