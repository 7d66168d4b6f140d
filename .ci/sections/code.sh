# The section code, which .ci/run sources.
# shellcheck shell=bash disable=SC2154

# run_code PART... gets "verifier", and packages that internal/proof/proved.go lists.
run_code() {
  local part cores=()
  command -v z3 >/dev/null || provide z3
  command -v z3 >/dev/null || fail "z3 is missing: install it, for example with apt-get install z3"
  for part; do
    if [ "$part" = verifier ]; then
      check_verifier
    else
      cores+=("$part")
    fi
  done
  [ ${#cores[@]} -gt 0 ] || return 0
  lint_proofs "${cores[@]/#/./}"
  evaluate_theorems "${cores[@]/#/./}"
  prove_cores "${cores[@]}"
}

check_verifier() {
  local tagged
  .ci/tidy internal/verifier
  lint_module internal/verifier
  heading "go vet with the build tag proof"
  read -ra tagged < <(git grep -l '^//go:build proof$' -- '*.go' ':!*/testdata/*' | sed 's|^|./|; s|/[^/]*$||' | sort -u | xargs)
  lazy go vet -tags proof "${tagged[@]}"
  heading "the verifier's own tests"
  go test -C internal/verifier -vet=off -count=1 ./...
}

lint_proofs() {
  heading "staticcheck and golangci-lint with the build tag proof"
  tool "$staticcheck"
  tool "$golangci_lint"
  # Only the verifier uses loop invariants and some theorems.
  lazy "$bin/staticcheck" -tags proof -checks inherit,-U1000 "$@"
  lazy "$bin/golangci-lint" run --allow-parallel-runners --build-tags proof "$@"
}

evaluate_theorems() {
  local core explored=()
  for core; do
    # The theorems of the coordinator's decisions need running nodes: see the section race.
    [[ $core == ./twopc/coordinator/* ]] || explored+=("$core")
  done
  [ ${#explored[@]} -gt 0 ] || return 0
  heading "the theorems in the explorer's runs"
  go test -vet=off -tags proof -run 'TestTheoremsHoldInRuns|TestRunsRefute' -v "${explored[@]}" | tee "$work/theorems"
  [ "$(grep -c '^--- PASS: TestTheoremsHoldInRuns' "$work/theorems")" -eq ${#explored[@]} ] ||
    fail "each of ${explored[*]} needs a test TestTheoremsHoldInRuns: see paxos/proof_explored_test.go"
}

# prove_cores proves the packages without a cache. A proof uses one core, so two run at a time.
prove_cores() {
  heading "proofs of the Go code: $*"
  go test -C internal/verifier -vet=off -c -o "$work/verifier.test" .
  (
    cd internal/verifier
    printf '%s\n' "$@" | xargs -P 2 -I CORE "$work/verifier.test" -test.timeout 1h -test.v -test.run 'TestProofs$' -proofs -core CORE
  )
}
