name: Binaries
on:
  push:
    tags: ["v*"]
  workflow_dispatch:
permissions:
  contents: read
jobs:
  build:
    strategy:
      matrix:
        os: [ubuntu-22.04, ubuntu-22.04-arm, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install 1.95 --profile default && rustup default 1.95
      - run: cargo install --locked --profile dist --path . --root installed
      - run: installed/bin/brooks forecast scenarios/plans/web-shop.md
      - run: |
          cp LICENSE-* NOTICES.md README.md installed/bin
          tar -czf "brooks-$(rustc --print host-tuple).tar.gz" -C installed/bin .
      - uses: actions/upload-artifact@v7
        with:
          name: binary-${{ matrix.os }}
          path: brooks-*.tar.gz
  checks:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - run: rustup toolchain install 1.95 --profile default && rustup default 1.95
      - run: .ci/release
  draft-release:
    if: github.ref_type == 'tag'
    needs: [build, checks]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
      - run: gh release create "$GITHUB_REF_NAME" --draft --repo "$GITHUB_REPOSITORY" brooks-*.tar.gz
        env:
          GH_TOKEN: ${{ github.token }}
