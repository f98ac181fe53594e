# Runs each part of dev/nightly on a machine of its own.
name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

env:
  # Turns off the linter, which every change has passed.
  # GitHub does not promise that CI can be overwritten.
  CI: ""
  MAVEN_ARGS: -P-lint

jobs:
  parts:
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        run: echo "names=$(dev/nightly --list | jq -Rnc '[inputs]')" >>"$GITHUB_OUTPUT"

  part:
    needs: parts
    name: ${{ matrix.part }}
    runs-on: ubuntu-24.04
    # The scripts take their programs from Debian, and make network namespaces as root.
    container:
      image: debian:bookworm
      options: --init --privileged --shm-size=4g
    # Half an hour, and the time to install and build.
    timeout-minutes: 50
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    steps:
      - name: Install the tools
        run: >-
          apt-get -qq update && apt-get -qq install -y bzip2 curl faketime g++ git maven openssh-server procps
          unzip wireguard-go wireguard-tools
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - uses: ./.github/actions/maven
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Install Python, of which Debian has an older one
        run: |
          micromamba create --quiet --yes --prefix /opt/python --override-channels --channel conda-forge python=3.15
          echo /opt/python/bin >>"$GITHUB_PATH"
      - name: Run
        env:
          PART: ${{ matrix.part }}
        run: git config --global --add safe.directory "$PWD" && dev/nightly "$PART"
