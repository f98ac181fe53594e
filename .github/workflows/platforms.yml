# Builds, tests and tries Estafette on each platform, and keeps the archives and wheels.
name: platforms

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

env:
  # Turns off the linter, whose verdict is the same on all platforms.
  # GitHub does not promise that CI can be overwritten.
  CI: ""
  MAVEN_ARGS: -P-lint

defaults:
  run:
    shell: bash

jobs:
  platform:
    name: ${{ matrix.platform }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        include:
          - { platform: linux-x86_64, runner: ubuntu-24.04 }
          - { platform: linux-arm64, runner: ubuntu-24.04-arm }
          - { platform: macos-arm64, runner: macos-15 }
          - { platform: windows-x86_64, runner: windows-2025 }
    steps:
      - name: Keep line endings and long paths
        run: git config --global core.autocrlf false && git config --global core.longpaths true
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - uses: ./.github/actions/maven
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"

      - name: Build
        id: build
        run: ./estafette classpath >/dev/null
      # Each of the next steps also runs if another fails, so that one run tells all about a platform.
      - name: Portable tests
        if: ${{ !cancelled() && steps.build.outcome == 'success' }}
        run: dev/portable-tests
      - name: Install the PyTorch engine
        if: ${{ !cancelled() && steps.build.outcome == 'success' }}
        run: ./estafette engine install
      - name: Self-test
        if: ${{ !cancelled() && steps.build.outcome == 'success' }}
        run: ./estafette doctor --self-test
      - name: Short training
        if: ${{ !cancelled() && steps.build.outcome == 'success' }}
        run: ./estafette train --plain --workers 2 --tokens 50000
      - name: Train with a reward function through PyTorch
        if: ${{ !cancelled() && steps.build.outcome == 'success' }}
        run: >-
          ./estafette train --plain --engine torch --model docs/data/stories260K --lora --epochs 0.1
          --data docs/data/subjects --reward docs/data/subjects.py:short --answer-tokens 16
      - name: Pack and try the release
        id: release
        if: ${{ !cancelled() && steps.build.outcome == 'success' }}
        run: dev/release --platform ${{ matrix.platform }}
      - uses: actions/upload-artifact@v6
        if: ${{ !cancelled() && steps.release.outcome == 'success' }}
        with:
          name: ${{ matrix.platform }}
          path: |
            target/release/*-${{ matrix.platform }}*
            target/release/*.whl
          compression-level: 0
          if-no-files-found: error
