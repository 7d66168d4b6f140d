name: Deep tier

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  deep:
    runs-on: ubuntu-latest
    timeout-minutes: 360 # a shard takes under 3 hours, and its full lengths stop after 2
    strategy:
      fail-fast: false
      matrix:
        shard: [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18]
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          cache-dependency-path: "**/go.sum"
      - uses: mamba-org/setup-micromamba@v2
      - name: Download the TLA+ corpora and the public histories
        working-directory: ${{ runner.temp }}
        run: |
          git clone --depth 1 https://github.com/tlaplus/Examples
          git clone --depth 1 https://github.com/tlaplus/tlaplus
          git clone --depth 1 https://github.com/will62794/endive
          "$GITHUB_WORKSPACE/internal/selftest/histories/download.sh" histories
      - run: .ci/run nightly
        env:
          SHARD: ${{ strategy.job-index }}/${{ strategy.job-total }}
          TENET_HISTORIES: ${{ runner.temp }}/histories
          TENET_TLA_EXAMPLES: ${{ runner.temp }}/Examples
          TENET_ENDIVE: ${{ runner.temp }}/endive
          TENET_SANY_CORPUS: ${{ runner.temp }}/tlaplus/tlatools/org.lamport.tlatools/test/tla2sany/corpus
      - name: Keep the inputs that failed a fuzz target
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: fuzz-${{ matrix.shard }}
          path: "**/testdata/fuzz"

  # The merge gate trusts the recorded results. This does not, and so it also finds
  # what a new version of a server or a solver breaks.
  all:
    runs-on: ubuntu-latest
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          cache-dependency-path: "**/go.sum"
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/run all

  newest-go:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - run: go test -tags extended work

  vulnerabilities:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true
      - run: .ci/run vuln
