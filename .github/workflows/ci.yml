# Runs each step of `.ci/run all` as a job. The steps and what they need are only in that script.
# The compilers are those of the Dockerfile.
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
      - uses: actions/checkout@v7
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
    strategy:
      fail-fast: false
      matrix:
        step: ${{ fromJSON(needs.list.outputs.steps) }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the tests build the last release
          persist-credentials: false
      - name: Build the image with the compilers
        run: docker build --target compilers --tag compilers .
      - uses: actions/cache@v6
        with:
          path: |
            ~/ci/.cache/go-build
            ~/ci/.cache/staticcheck
            ~/ci/go/pkg/mod
          key: go-${{ matrix.step }}-${{ hashFiles('**/go.sum') }}
          restore-keys: go-${{ matrix.step }}-
      # The script installs Debian's packages. The tests of the sandbox make namespaces, and need orphans to be reaped.
      - name: Run the step
        run: |
          mkdir -p ~/ci
          sudo chown -R root:root . ~/ci
          docker run --rm --privileged --init --env CI --volume "$PWD:/src" --volume ~/ci:/root --workdir /src \
            compilers .ci/run install "$STEP"
        env:
          STEP: ${{ matrix.step }}
      - name: Give the files back to the runner
        if: ${{ always() }}
        run: sudo chown -R "$(id -u):$(id -g)" . ~/ci

  laptop:
    name: ${{ matrix.system }}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        system: [windows-latest, macos-latest]
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version-file: internal/tools/go.mod
      - run: |
          . internal/tools/env.sh
          go test -vet=off -count=1 -timeout 15m -v ./client/e2e/platforms
        env:
          PAXBANK_PLATFORM: native
