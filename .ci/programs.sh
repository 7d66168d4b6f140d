# Installs the linters. .ci/run sources it.
# shellcheck shell=bash disable=SC2034,SC2154

# The tools are installed into .tools/bin, so that everyone runs the same.
staticcheck=honnef.co/go/tools/cmd/staticcheck@v0.8.2
golangci_lint=github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.16.0
actionlint=github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
govulncheck=golang.org/x/vuln/cmd/govulncheck@v1.11.0
bin=$PWD/.tools/bin

# lazy runs a compiler or a linter with less garbage collection, which saves a
# third of its time.
lazy() { GOGC=400 "$@"; }

# tool PACKAGE@VERSION installs a program unless that version is there.
tool() {
  local name built
  name=$(basename "${1%@*}")
  built=$(go version -m "$bin/$name" 2>/dev/null || true)
  if [[ $built != *": $(go env GOVERSION)"$'\n'*$'\tmod\t'*$'\t'"${1##*@}"$'\t'* ]]; then
    printf 'installing %s\n' "$1"
    GOBIN=$bin GOFLAGS= lazy go install -ldflags='-s -w' "$1"
  fi
}
