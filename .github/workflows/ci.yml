# Runs each step of .ci/run as a job. The steps and what they need are only in that script.
# Two more jobs run on real Windows and macOS what its steps wine and macos imitate.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

defaults:
  run:
    shell: bash

jobs:
  list:
    runs-on: ubuntu-latest
    outputs:
      steps: ${{ steps.list.outputs.steps }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - id: list
        run: |
          steps=$(.ci/run --list | jq -Rnc '[inputs] - ["install"]')
          echo "steps=$steps" >>"$GITHUB_OUTPUT"

  step:
    name: ${{ matrix.step }}
    needs: list
    runs-on: ubuntu-latest
    timeout-minutes: 60
    # The script installs Debian's packages. The tests of the sandbox make namespaces, and need orphans to be reaped.
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init
    strategy:
      fail-fast: false
      matrix:
        step: ${{ fromJSON(needs.list.outputs.steps) }}
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the tests build earlier releases
          persist-credentials: false
      - name: Own the checkout and the home directory
        run: chown -R root:root . "$HOME"
      - uses: actions/setup-go@v6
        with:
          go-version-file: internal/tools/go.mod
          cache: false # that cache is one for all jobs, which compile different things
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: actions/cache@v5
        with:
          path: |
            ~/.cache/go-build
            ~/.cache/staticcheck
            ~/go/pkg/mod
          key: go-${{ matrix.step }}-${{ hashFiles('**/go.sum') }}
          restore-keys: go-${{ matrix.step }}-
      - run: .ci/run install "$STEP"
        env:
          STEP: ${{ matrix.step }}

  laptop:
    name: ${{ matrix.system }}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        system: [windows-latest, macos-latest]
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version-file: internal/tools/go.mod
      - run: |
          . internal/tools/env.sh
          go test -vet=off -count=1 -timeout 15m -v ./client/e2e/platforms
        env:
          PAXBANK_PLATFORM: native
