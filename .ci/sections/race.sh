# The section race, which .ci/run sources.
# shellcheck shell=bash disable=SC2154

# run_race DIR... gets the packages from .ci/race-packages.
run_race() {
  heading "race detector"
  go test -vet=off -race -short -timeout 20m "${@/#/./}"
}
