# Runs the tests and the linters on each push and pull request. release.yml calls it, too.
name: test

on:
  push:
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  check:
    name: ${{ matrix.command }} ${{ matrix.runner }} ${{ matrix.image }}
    strategy:
      fail-fast: false
      matrix:
        include: # scripts/lib/packages.sh lists the packages for each use
          - command: make test
            packages: build unit e2e java
          # The oldest and the newest Kafka that docs/guides/production.md names.
          - command: KAFKA_VERSION=3.6.2 make test
            packages: build unit e2e java
          - command: KAFKA_VERSION=4.4.0 make test
            packages: build unit e2e java
          - command: make lint
            packages: build unit lint
          - command: make SAN=address,undefined test-unit # .ci/run uses no sanitizers
            packages: build unit sanitizer
          - command: make test
            packages: build unit e2e java
            runner: ubuntu-24.04-arm
          - command: make test
            packages: build unit e2e java
            image: gcc:16
          - command: make test
            packages: build unit e2e java
            image: debian:sid
    # sid shows early what new compilers and libraries will break. It changes daily, so it blocks no release.
    continue-on-error: ${{ matrix.image == 'debian:sid' }}
    runs-on: ${{ matrix.runner || 'ubuntu-latest' }}
    timeout-minutes: 90
    container:
      image: ${{ matrix.image || 'debian:12' }} # other versions of the linters have other findings
      options: --init # otherwise an orphan that has ended stays a zombie, and looks alive
    defaults:
      run:
        shell: bash
    env:
      DEBIAN_FRONTEND: noninteractive
      WERROR: ${{ matrix.image != 'debian:sid' && '1' || '' }} # a new warning would keep the tests from running
    steps:
      # Without git, the checkout is no repository, and the linters would find no files.
      - name: Install git
        run: |
          apt-get -q update
          apt-get -q -y --no-install-recommends install ca-certificates git
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # some tests build a released version
          persist-credentials: false
      - uses: actions/setup-node@v7
        if: matrix.command == 'make lint'
        with:
          node-version: 26
      - name: Install the packages
        run: |
          . scripts/lib/packages.sh
          missing_packages ${{ matrix.packages }} | xargs apt-get -q -y --no-install-recommends install
      - run: ${{ matrix.command }}
