# The section upgrade, which .ci/run sources.
# shellcheck shell=bash disable=SC2154

run_upgrade() {
  heading "rolling upgrades from the releases"
  go test -vet=off -count=1 -timeout 30m -parallel 5 ./internal/selftest/released -run TestRollingUpgrade -upgrade -v
}
