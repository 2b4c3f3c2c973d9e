name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  debian-12:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: debian:12
      # The tests use ptrace, mounts and namespaces, and MPI needs shared memory.
      options: --privileged --init --shm-size 2g
    steps:
      - name: Install the tools that the checks expect
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends bzip2 ca-certificates ccache git
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/toolchain
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cache/ccache
            ~/.cache/stopline/clang-tidy
          key: debian-12-${{ github.sha }}
          restore-keys: debian-12-
      - run: .ci/run

  # The linters and most tests need the seeker, and so x86-64.
  debian-12-arm64:
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 90
    container:
      image: debian:12
      options: --privileged --init --shm-size 2g
    steps:
      - name: Install the tools that the checks expect
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends bzip2 ca-certificates ccache git
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/toolchain
      - uses: actions/cache@v4
        with:
          path: ~/.cache/ccache
          key: arm64-${{ github.sha }}
          restore-keys: arm64-
      - run: STOPLINE_STRICT=1 tests/run
