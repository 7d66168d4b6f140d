# The section manual, which .ci/run sources.
# shellcheck shell=bash disable=SC2154

run_manual() {
  heading "the commands of the manual"
  TENET_FULL=1 go test -vet=off ./internal/selftest/docs
}
