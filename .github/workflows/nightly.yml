name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    strategy:
      fail-fast: false
      matrix:
        step: [long, sanitizers, fuzz, includes, abi]
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    container:
      image: debian:12
      # The tests use ptrace, mounts and namespaces, and MPI needs shared memory.
      options: --privileged --init --shm-size 2g
    steps:
      - name: Install the tools that the checks expect
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends bzip2 ca-certificates git
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/toolchain
      - run: .ci/nightly ${{ matrix.step }}
