# Attaches the archives for x86-64 and arm64, with their checksums, to the release of a tag such as v0.7.0, if all jobs
# of test.yml and thorough.yml pass.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yml

  thorough:
    uses: ./.github/workflows/thorough.yml

  archive:
    needs: [test, thorough]
    permissions:
      contents: write
    strategy:
      max-parallel: 1 # the first one creates the release
      matrix:
        runner: [ubuntu-latest, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    container: debian:12 # its libraries need no newer glibc than that of RHEL 9
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
      - name: Check that the tag is the version of the programs
        run: grep -F "\"${GITHUB_REF_NAME#v}\"" include/base/version.h
      - name: Install the packages
        run: |
          . scripts/lib/packages.sh
          apt-get -q update
          apt-get -q -y upgrade
          missing_packages build | xargs apt-get -q -y --no-install-recommends install ca-certificates gh python3-pip
      - name: Build the archive
        run: make -j "$(nproc)" dist GLIBC_MAX=2.34
      - name: Attach it
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          gh release view "$GITHUB_REF_NAME" ||
            gh release create "$GITHUB_REF_NAME" --notes "Before you upgrade, read docs/upgrading.md."
          gh release upload --clobber "$GITHUB_REF_NAME" build/dist/*.tar.gz build/dist/*.sha256
