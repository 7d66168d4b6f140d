# The section race, which .ci/run sources.
# shellcheck shell=bash disable=SC2154

# race_tests DIR... runs the tests, and keeps their output in $work/race.
race_tests() {
  go test -vet=off -race -short -timeout 20m "${@/#/./}" 2>&1 | tee "$work/race"
}

# only_the_detector_crashed succeeds if each package that failed was ended by a
# failed assertion in the race detector itself, before any test had failed.
only_the_detector_crashed() {
  local crashes failures
  ! grep -qE -- '--- FAIL|DATA RACE' "$work/race" || return 1
  crashes=$(grep -c '^ThreadSanitizer: CHECK failed' "$work/race") || return 1
  failures=$(grep -c $'^FAIL\t' "$work/race")
  [ "$crashes" -eq "$failures" ]
}

# run_race DIR... gets the packages from .ci/race-packages.
run_race() {
  heading "race detector"
  if ! race_tests "$@"; then
    only_the_detector_crashed || fail "tests have failed under the race detector"
    # Such a crash is no verdict: https://github.com/golang/go/issues/78156.
    # The packages that have passed come from go test's cache.
    heading "again, because the race detector has crashed"
    race_tests "$@"
  fi
  # This test runs real coordinators, so its inputs are those of this part. In the
  # section code, each change of the runtime would run all proofs again.
  if [[ " $* " == *" twopc/coordinator "* ]]; then
    heading "the theorems of the coordinator's decisions, in real runs"
    go test -vet=off -tags proof -run TestTheoremsHoldInRuns -v ./twopc/coordinator | tee "$work/decisions"
    grep -q '^--- PASS: TestTheoremsHoldInRuns' "$work/decisions" || fail "twopc/coordinator needs the test TestTheoremsHoldInRuns"
  fi
}
