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
        os: [ubuntu-24.04, ubuntu-24.04-arm, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install 1.100 --profile default && rustup default 1.100
      - if: runner.os != 'Linux'
        run: cargo install --locked --profile dist --path . --root installed
      # A binary needs the glibc that it was linked against, so the runner's toolchain works in an older system.
      - if: runner.os == 'Linux'
        name: Build against glibc 2.28
        run: |
          docker run --rm --user "$(id -u):$(id -g)" --env CARGO_HOME=/tmp/cargo \
            --volume "$(rustc --print sysroot):/rust:ro" --volume "$PWD:/source" --workdir /source \
            "quay.io/pypa/manylinux_2_28_$(uname -m)" \
            sh -c 'PATH="/rust/bin:$PATH" cargo install --locked --profile dist --path . --root installed'
          needed=$(objdump -T installed/bin/brooks | grep -o 'GLIBC_[0-9.]*' | sort -V | tail -n 1)
          echo "The binary needs $needed."
          printf '%s\n' "$needed" GLIBC_2.28 | sort -V -C
      - run: installed/bin/brooks forecast scenarios/plans/web-shop.md
      - run: |
          cp LICENSE-* NOTICES.md README.md installed/bin
          tar -czf "brooks-$(rustc --print host-tuple).tar.gz" -C installed/bin .
      - uses: actions/upload-artifact@v7
        with:
          name: binary-${{ matrix.os }}
          path: brooks-*.tar.gz
  playground:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install 1.100 --profile default && rustup default 1.100
      - run: rustup target add wasm32-unknown-unknown && rustup component add rust-src
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: web/build --small
      - uses: actions/upload-artifact@v7
        with:
          name: playground
          path: web/dist/brooks.html
          if-no-files-found: error
  checks:
    # ubuntu-latest changes its Python, and .ci/requirements.txt pins the versions of packages.
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - run: rustup toolchain install 1.100 --profile default && rustup default 1.100
      - uses: mamba-org/setup-micromamba@v3
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: .ci/release
        env:
          BROOKS_WITHOUT_ROOT: 1
  draft-release:
    if: github.ref_type == 'tag'
    needs: [build, playground, checks]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
      # The action in .github/actions/check verifies its download with this file.
      - run: sha256sum brooks-*.tar.gz brooks.html >SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --draft --repo "$GITHUB_REPOSITORY" brooks-*.tar.gz brooks.html SHA256SUMS
        env:
          GH_TOKEN: ${{ github.token }}
