# The sections that lint, which .ci/run sources.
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
  reports=$(lazy "$bin/staticcheck" -tags extended -fail all,-SA1019 "$@" | sed -E "\#$own#d") ||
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
    lazy go vet -tags extended "${@:-./...}"
    check_static "${@:-./...}"
    lazy "$bin/golangci-lint" run --allow-parallel-runners --build-tags extended "${@:-./...}"
  )
}

run_lint() {
  local dir
  run_format
  heading "go mod tidy, and the pin of the root module"
  .ci/tidy
  .ci/tidy internal/verifier
  for dir in . "${nested[@]}" internal/verifier; do lint_module "$dir"; done
  lint_proofs
  heading actionlint
  tool "$actionlint"
  "$bin/actionlint" .github/workflows/*.yml
}

# lint_proofs lints the packages that have files with the build tag proof.
lint_proofs() {
  local tagged
  heading "go vet, staticcheck, golangci-lint with the build tag proof"
  tool "$staticcheck"
  tool "$golangci_lint"
  read -ra tagged < <(git grep -l '^//go:build proof' -- '*.go' ':!*/testdata/*' | sed 's|^|./|; s|/[^/]*$||' | sort -u | xargs)
  lazy go vet -tags proof,extended "${tagged[@]}"
  # Only the verifier uses loop invariants and some theorems.
  check_static -tags proof,extended -checks inherit,-U1000 "${tagged[@]}"
  lazy "$bin/golangci-lint" run --allow-parallel-runners --build-tags proof,extended "${tagged[@]}"
}
