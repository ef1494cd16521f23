# Publishes the archive of .ci/release-archive, the Python wheels and the verifier when a tag such as v0.2.0 is pushed.
# UNTESTED: this file passes actionlint, but has never run on GitHub. Nothing has been built on macOS or Windows.
name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

env:
  RUSTUP_TOOLCHAIN: 1.96.0

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Install Rust
        run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --component llvm-tools --target wasm32-unknown-unknown
      - name: Check that the tag matches the version
        run: |
          version=$(cargo metadata --no-deps --format-version 1 | jq -r '.packages[] | select(.name == "attestry") | .version')
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "Cargo.toml has version $version. Update it, or push the tag v$version." >&2
            exit 1
          fi
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
          generate-run-shell: false
      - run: .ci/release-archive dist
      - uses: actions/upload-artifact@v4
        with:
          name: archives
          path: dist

  clients:
    strategy:
      matrix:
        os: [ubuntu-24.04, ubuntu-24.04-arm, macos-15, windows-2025]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 120
    defaults:
      run:
        shell: bash
    steps:
      - name: Keep line endings and symbolic links, because the crates embed linked files byte for byte
        run: git config --global core.autocrlf false && git config --global core.symlinks true
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version: "3.12"
      - if: runner.os == 'Linux'
        uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
          generate-run-shell: false
      - name: Install Rust and maturin
        run: |
          rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
          python -m pip install "maturin>=1.16,<2"
      - run: .ci/client-packages dist
        env:
          # Spares Windows an assembler.
          AWS_LC_SYS_PREBUILT_NASM: "1"
      - uses: actions/upload-artifact@v4
        with:
          name: clients-${{ matrix.os }}
          path: dist

  # A separate job, so that no dependency's build script runs with write access.
  publish:
    needs: [build, clients]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v5
        with:
          merge-multiple: true
      - run: sha256sum --check ./*.sha256
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh release create "$GITHUB_REF_NAME" ./*.tar.gz ./*.whl ./*.sha256 --repo "$GITHUB_REPOSITORY" --verify-tag \
            --title "Attestry ${GITHUB_REF_NAME#v}" \
            --notes "Read the [changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/docs/changelog.md) before upgrading."
