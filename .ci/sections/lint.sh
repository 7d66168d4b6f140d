# The section lint, which .ci/run sources.
# shellcheck shell=bash disable=SC2154

run_format() {
  local files
  heading gofmt
  files=$(find . -name '*.go' -not -path './.tools/*' -print0 | xargs -0 gofmt -s -l)
  [ -z "$files" ] || fail "not formatted, run gofmt -s -w on:"$'\n'"$files"
}

# lint_module DIR [PACKAGE...]. No analyzer runs twice: see .golangci.yml.
lint_module() {
  heading "go vet, staticcheck, golangci-lint ($1)"
  tool "$staticcheck"
  tool "$golangci_lint"
  (
    cd "$1"
    shift
    lazy go vet "${@:-./...}"
    lazy "$bin/staticcheck" "${@:-./...}"
    lazy "$bin/golangci-lint" run --allow-parallel-runners "${@:-./...}"
  )
}

run_lint() {
  local dir
  run_format
  heading "go mod tidy, and the pin of the root module"
  .ci/tidy
  for dir in . "${nested[@]}"; do lint_module "$dir"; done
  heading "the build tag core"
  lazy go vet -tags core ./fuzz/{raft,multipaxos,paxos,twopc,lock}
  heading actionlint
  tool "$actionlint"
  "$bin/actionlint" .github/workflows/*.yml
}
