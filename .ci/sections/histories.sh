# The section histories, which .ci/run sources.
# shellcheck shell=bash disable=SC2154

# run_histories checks the verdicts on all public histories, if they are present.
run_histories() {
  heading "public histories"
  [ -n "${TENET_HISTORIES:-}" ] || incomplete "TENET_HISTORIES is not set"
  "$bin/deep" -record=false -seed "$TENET_SEED" -only '^corpus/histories$'
}
