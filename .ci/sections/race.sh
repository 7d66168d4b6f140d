# The section race, which .ci/run sources.
# shellcheck shell=bash disable=SC2154

# run_race DIR... gets the packages from .ci/race-packages.
run_race() {
  heading "race detector"
  go test -vet=off -race -short -timeout 20m "${@/#/./}"
  # This test runs real coordinators, so its inputs are those of this part. In the
  # section code, each change of the runtime would run all proofs again.
  if [[ " $* " == *" twopc/coordinator "* ]]; then
    heading "the theorems of the coordinator's decisions, in real runs"
    go test -vet=off -tags proof -run TestTheoremsHoldInRuns -v ./twopc/coordinator | tee "$work/decisions"
    grep -q '^--- PASS: TestTheoremsHoldInRuns' "$work/decisions" || fail "twopc/coordinator needs the test TestTheoremsHoldInRuns"
  fi
}
