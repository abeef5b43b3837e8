name: Playground
# The github-pages environment accepts deployments only from the default branch, unless its rules are changed.
on:
  push:
    branches: [main]
  workflow_dispatch:
permissions:
  contents: read
concurrency: pages
jobs:
  pages:
    runs-on: ubuntu-latest
    permissions:
      pages: read
    outputs:
      enabled: ${{ steps.site.outputs.enabled }}
    steps:
      - name: Ask whether Pages is on
        id: site
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          if [ "$(gh api "repos/$GITHUB_REPOSITORY/pages" --jq .build_type)" = workflow ]; then
            echo enabled=true >>"$GITHUB_OUTPUT"
          else
            echo "::notice::Not deployed. Under Settings > Pages, set the source to GitHub Actions."
          fi
  deploy:
    needs: pages
    if: needs.pages.outputs.enabled == 'true'
    runs-on: ubuntu-latest
    permissions:
      contents: read
      pages: write
      id-token: write
    environment: github-pages
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install 1.100 --profile default && rustup default 1.100
      - run: rustup target add wasm32-unknown-unknown && rustup component add rust-src
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: web/build --small
      - uses: mamba-org/setup-micromamba@v3
      - run: .ci/book && install -D web/dist/brooks.html target/book/lessons/playground/index.html
      - uses: actions/upload-pages-artifact@v5
        with:
          path: target/book
      - uses: actions/deploy-pages@v5
