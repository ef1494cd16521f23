# Runs the tests on every pull request, and each group of `tests/run --deep` weekly, in a job of its own.
# Started by hand, it runs one group, or the default tests.
# UNTESTED: this file passes actionlint, but has never run on GitHub.
name: Tests

on:
  pull_request:
  schedule:
    - cron: "17 3 * * 6"
  workflow_dispatch:
    inputs:
      group:
        description: A group of `tests/run --deep`. Leave it empty for the default run.
        required: false

permissions:
  contents: read

concurrency:
  group: tests-${{ github.event_name }}-${{ github.ref }}-${{ inputs.group }}
  cancel-in-progress: true

jobs:
  groups:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: List the groups to run
        id: list
        working-directory: tests
        env:
          GROUP: ${{ inputs.group }}
        run: |
          python3 -B - >>"$GITHUB_OUTPUT" <<'PYTHON'
          import json, os
          from runner.deep import GROUPS
          is_weekly = os.environ["GITHUB_EVENT_NAME"] == "schedule"
          print("names=" + json.dumps(list(GROUPS) if is_weekly else [os.environ["GROUP"] or "default"]))
          PYTHON

  tests:
    needs: groups
    strategy:
      fail-fast: false
      matrix:
        group: ${{ fromJSON(needs.groups.outputs.names) }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.group == 'default' && 90 || 360 }}
    # The tests are developed on Debian, and as root they install the packages that they need.
    container:
      image: rust:1.95-bookworm
      # One test mounts a folder in a namespace of its own, and the tests keep their files in shared memory.
      options: --init --security-opt seccomp=unconfined --security-opt apparmor=unconfined --cap-add SYS_ADMIN --tmpfs /dev/shm:exec,size=9g
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # Some groups build the released commits.
          fetch-depth: 0
      - if: matrix.group != 'default'
        uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
          generate-run-shell: false
      - uses: actions/setup-node@v5
        with:
          node-version: 20
      - name: Prepare the container
        run: |
          rustup component add clippy rustfmt
          git config --global --add safe.directory "$PWD"
      - name: Run the tests
        env:
          GROUP: ${{ matrix.group != 'default' && matrix.group || '' }}
        run: bash .ci/run ${GROUP:+--deep "$GROUP"}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs-${{ matrix.group }}
          path: target/test-logs
