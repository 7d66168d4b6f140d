# The section code, which .ci/run sources.
# shellcheck shell=bash disable=SC2154

# run_code proves the cores that internal/proof/proved.go lists, without a cache.
run_code() {
  local cores tagged explored
  read -ra cores < <(grep '^var Proved' internal/proof/proved.go | grep -o '"[a-z/]*"' | sed 's|"|./|' | tr -d '"' | xargs)
  read -ra tagged < <(git grep -l '^//go:build proof$' -- '*.go' ':!*/testdata/*' | sed 's|^|./|; s|/[^/]*$||' | sort -u | xargs)
  command -v z3 >/dev/null || provide z3
  command -v z3 >/dev/null || fail "z3 is missing: install it, for example with apt-get install z3"
  .ci/tidy internal/verifier
  lint_module internal/verifier
  heading "the build tag proof"
  lazy go vet -tags proof "${tagged[@]}"
  # Only the verifier uses loop invariants and some theorems.
  lazy "$bin/staticcheck" -tags proof -checks inherit,-U1000 "${cores[@]}"
  lazy "$bin/golangci-lint" run --allow-parallel-runners --build-tags proof "${cores[@]}"
  heading "the verifier's own tests, and the theorems in the explorer's runs"
  go test -C internal/verifier -vet=off -count=1 ./...
  # The theorems of the coordinator's decisions need running nodes: see the section race.
  read -ra explored < <(printf '%s\n' "${cores[@]}" | grep -v '^./twopc/coordinator/' | xargs)
  go test -vet=off -tags proof -run 'TestTheoremsHoldInRuns|TestRunsRefute' -v "${explored[@]}" | tee "$work/theorems"
  [ "$(grep -c '^--- PASS: TestTheoremsHoldInRuns' "$work/theorems")" -eq ${#explored[@]} ] ||
    fail "each of ${explored[*]} needs a test TestTheoremsHoldInRuns: see paxos/proof_explored_test.go"
  heading "proofs of the Go code"
  go test -C internal/verifier -vet=off -count=1 -timeout 1h -v -run 'TestProofs$' . -proofs
}
