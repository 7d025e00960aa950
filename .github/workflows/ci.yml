# This workflow only calls the make targets, so that you can repeat any failure on your own machine.
# It passes actionlint, but has not yet run on GitHub. Nor has `make test` run on any other Mac.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 5 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  make:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-latest
    # The system tests install Debian's packages, and need privileges for their network namespace.
    container:
      image: golang:1.26-bookworm
      options: --init --privileged --shm-size 4g
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        target: [lint, test-system RACE=1] # test-system runs `make test` first
    env:
      # The checkout belongs to another user than the container's root.
      GIT_CONFIG_COUNT: "1"
      GIT_CONFIG_KEY_0: safe.directory
      GIT_CONFIG_VALUE_0: "*"
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 22
      - run: make ${{ matrix.target }}

  macos:
    if: github.event_name != 'schedule'
    runs-on: macos-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      - run: make test

  vulnerabilities:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      - run: make vulncheck
