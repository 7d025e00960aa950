# This workflow builds the files of a pushed tag with the make targets, and attaches them to a draft release, which you
# then publish yourself. It passes actionlint, but has not yet run on GitHub.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: write

jobs:
  draft:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # scripts/version needs the tag
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
          cache: false
      - uses: actions/setup-node@v5
        with:
          node-version: 22
          package-manager-cache: false
      - name: Check that the tag is the source's version
        run: test "v$(scripts/version)" = "$GITHUB_REF_NAME"
      - run: make dist npm
        env:
          DEB_MAINTAINER: ${{ vars.DEB_MAINTAINER }}
      - run: gh release create "$GITHUB_REF_NAME" dist/* --draft --verify-tag --notes-file CHANGELOG.md
        env:
          GH_TOKEN: ${{ github.token }}
