# The section lint, which .ci/run sources.
# shellcheck shell=bash disable=SC2154

run_format() {
  local files
  heading gofmt
  files=$(find . -name '*.go' -not -path './.tools/*' -print0 | xargs -0 gofmt -s -l)
  [ -z "$files" ] || fail "not formatted, run gofmt -s -w on:"$'\n'"$files"
}

# check_static PACKAGE... runs staticcheck, and drops one kind of report. The
# packages that only test Tenet are deprecated to keep users away from them, and
# Tenet itself must import them. Any other use of something deprecated fails.
check_static() {
  local reports
  local own=': github\.com/tenet-go/tenet/[^ ]+ is deprecated: This package exists only to test Tenet itself\. .*\(SA1019\)$'
  # With this -fail, SA1019 is printed but leaves the exit status alone.
  reports=$(lazy "$bin/staticcheck" -fail all,-SA1019 "$@" | sed -E "\#$own#d") ||
    fail "staticcheck failed:"$'\n'"$reports"
  [ -z "$reports" ] || fail "staticcheck failed:"$'\n'"$reports"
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
    check_static "${@:-./...}"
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
