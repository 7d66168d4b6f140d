name: Release

# A tag gives a draft release. A manual run only builds, and keeps the archives as an artifact.
on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 60 # four targets, at an estimated 11 CPU-minutes each
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the version comes from the tags, and the pin is an earlier commit
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true # the programs contain Go's standard library, so take its latest fixes
          cache: false # nothing that another run has left gets into a release
      - name: Check that go install gives the same code as the archives
        if: github.event_name == 'push'
        run: .ci/tidy -release HEAD
      - run: .ci/release
      - name: Check that the programs have the version of the tag
        if: github.event_name == 'push'
        run: |
          if [ ! -f "bin/release/tenet-$GITHUB_REF_NAME-linux-amd64.tar.gz" ]; then
            echo "Go has not recorded $GITHUB_REF_NAME as the version: use a tag v0.Y.Z or v1.Y.Z that is the highest of its commit" >&2
            exit 1
          fi
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: bin/release
          if-no-files-found: error

  # Only this job can write, and it runs no code of the repository or of its dependencies.
  draft:
    if: github.event_name == 'push'
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
      - run: sha256sum --check SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "$GITHUB_REF_NAME" --notes "$NOTES" tenet-* SHA256SUMS
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          NOTES: |
            Read the [changelog](${{ github.server_url }}/${{ github.repository }}/blob/${{ github.sha }}/CHANGELOG.md) before you upgrade.

            Each archive has `tenet` and `tenet-kv`. **Only Linux on amd64 is fully tested.** The other programs are cross-compiled, and no test runs them.
            For Linux on arm64 and for Windows, the tests of the disk, the log, the transport and the root package run under QEMU and Wine. No test runs for macOS.
            No program is signed by the project. To check a download, run `sha256sum --check --ignore-missing SHA256SUMS`.
