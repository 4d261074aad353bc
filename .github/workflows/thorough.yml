# Runs .ci/run and make test-release each night, with a new seed. release.yml calls it for a tag, with the fixed seed.
name: thorough

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_call:

permissions:
  contents: read

jobs:
  check:
    name: ${{ matrix.command }}
    strategy:
      fail-fast: false
      matrix:
        command: [.ci/run, make test-release]
    runs-on: ubuntu-latest
    timeout-minutes: 300
    container:
      image: debian:12
      options: --init --privileged # the fresh Debian and some tests mount file systems
    defaults:
      run:
        shell: bash
    env:
      DEBIAN_FRONTEND: noninteractive
    steps:
      - name: Install git and make # the commands install the rest
        run: |
          apt-get -q update
          apt-get -q -y --no-install-recommends install ca-certificates git make
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # some tests build a released version
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-go@v7
        with:
          go-version-file: bench/go/go.mod
          cache: false
      - name: Draw a seed
        if: github.event_name == 'schedule'
        run: echo "SEED=$((SRANDOM % 1000000))" | tee -a "$GITHUB_ENV"
      - run: ${{ matrix.command }}
