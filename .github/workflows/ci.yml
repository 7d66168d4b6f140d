name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: true

jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 90 # the gate ends after 50, unless its first sections take longer
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the tests of upgrades and of old programs need the releases
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          cache-dependency-path: "**/go.sum"
      - name: Keep the linters, their caches, and the releases' programs
        uses: actions/cache@v4
        with:
          path: |
            .tools/bin
            ~/.cache/tenet/programs
            ~/.cache/golangci-lint
            ~/.cache/staticcheck
          key: ci-${{ github.sha }}
          restore-keys: ci-
      - uses: mamba-org/setup-micromamba@v2
      - run: |
          # A forced push or a first push has no previous commit.
          git cat-file -e "$BASE^{commit}" || unset BASE
          .ci/run
        env:
          BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
