# The sections of the deep tier, which .ci/run sources.
# shellcheck shell=bash disable=SC2154

# build_deep builds the runner of the deep tier, unless it is up to date.
build_deep() { go build -ldflags='-s -w' -o "$bin/deep" ./internal/selftest/deep; }

# deep FLAG... runs checks of the deep tier. In CI, none may be skipped.
deep() {
  local missing
  build_deep
  missing=$("$bin/deep" -needs "$@")
  # shellcheck disable=SC2086 # one program a line
  provide $missing
  "$bin/deep" -record=false ${CI:+-strict} "$@"
}

run_results() {
  heading "recorded results of the deep tier"
  build_deep
  "$bin/deep" -status
}

# last_checked_commit prints the newest commit at which the section deep has passed.
# Without one, it prints the last commit that is four hours older than HEAD.
last_checked_commit() {
  local commit
  commit=$(last_recorded_commit)
  [ -n "$commit" ] || commit=$(git rev-list -1 --before="@$(($(git log -1 --format=%ct) - 4 * 3600))" HEAD)
  echo "${commit:-HEAD}"
}

run_deep() {
  local from head
  if [ -n "${SLICE:-}" ]; then
    heading "deep tier: slice $SLICE"
    deep -seed "$TENET_SEED" -slice "$SLICE"
    return
  fi
  head=$(git rev-parse HEAD)
  from=$(base "$(last_checked_commit)")
  heading "deep tier: the stale checks of what changed since ${from:0:7}"
  changes "$from" >"$work/changes"
  incomplete_because=
  is_clean || incomplete "there are uncommitted changes"
  [ -z "${BASE:-}${BUDGET:-}" ] || incomplete "BASE or BUDGET is set"
  deep -seed "$TENET_SEED" -stale -changed "$work/changes" -budget "${BUDGET:-4m}"
  is_clean && [ "$(git rev-parse HEAD)" = "$head" ] || incomplete "the checkout has changed meanwhile"
  [ -n "$incomplete_because" ] || record_commit "$head"
}

# run_sweep and run_search record results, for a machine that is otherwise idle.
run_sweep() {
  heading "deep tier: the stale checks"
  go run ./internal/selftest/deep -stale -budget "${BUDGET:-20m}"
}

run_search() {
  heading "deep tier: the random searches"
  go run ./internal/selftest/deep -search -budget "${BUDGET:-1h}"
}

run_nightly() {
  heading "deep tier at full length, shard ${SHARD:=0/1}"
  deep -full -shard "$SHARD"
}
