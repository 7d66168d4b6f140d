# The section cross, which .ci/run sources.
# shellcheck shell=bash disable=SC2154

run_cross() {
  heading "other systems"
  .ci/cross
}
