# The section verify, which .ci/run sources.
# shellcheck shell=bash disable=SC2154

# run_verify NAME... gets the names of protocols, and cluster for whole nodes.
run_verify() {
  heading "tenet verify $*"
  # On its own, cluster would also run the whole service contract, which the deep
  # tier does. So it gets the company of the quickest protocol.
  [ "$*" != cluster ] || set -- scale cluster
  go run ./cmd/tenet verify "$@"
}
