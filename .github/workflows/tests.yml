# Runs the tests on every pull request. Started by hand, it can run a group of `tests/run --deep` instead.
# UNTESTED: this file passes actionlint, but has never run on GitHub.
name: Tests

on:
  pull_request:
  workflow_dispatch:
    inputs:
      group:
        description: A group of `tests/run --deep`. Leave it empty for the default run.
        required: false

permissions:
  contents: read

concurrency:
  group: tests-${{ github.ref }}-${{ inputs.group }}
  cancel-in-progress: true

jobs:
  tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The tests are developed on Debian, and as root they install the packages that they need.
    container:
      image: rust:1.95-bookworm
      # One test mounts a folder in a namespace of its own, and the tests keep their files in shared memory.
      options: --init --security-opt seccomp=unconfined --security-opt apparmor=unconfined --cap-add SYS_ADMIN --tmpfs /dev/shm:exec,size=9g
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 20
      - name: Prepare the container
        run: |
          rustup component add clippy rustfmt
          git config --global --add safe.directory "$PWD"
      - name: Run the tests
        env:
          GROUP: ${{ inputs.group }}
        run: bash .ci/run ${GROUP:+--deep "$GROUP"}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs
          path: target/test-logs
