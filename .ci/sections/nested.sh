# The section nested, which .ci/run sources.
# shellcheck shell=bash disable=SC2154

# run_nested DIR...
run_nested() {
  local dir
  for dir; do
    heading "tests of $dir"
    go test -C "$dir" -vet=off ./...
  done
}
