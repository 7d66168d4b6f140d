# Shared by the scripts in .ci, which source it.
# It changes to the root of the checkout and creates the temporary directory
# $work, which is removed on exit.
# shellcheck shell=bash disable=SC2034

cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit
root=$PWD
module=github.com/tenet-go/tenet
# Directories of the published modules other than the root module.
nested=(balance/grpcbalance compat/raft examples/conformance examples/faults examples/ledger examples/transfer kv/server replicated/otel)

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

fail() {
  printf '.ci/%s: %s\n' "${0##*/}" "$*" >&2
  exit 1
}

# use_local_git makes the go command, in this process only, fetch Tenet from a
# temporary repository whose branch main is the HEAD of this checkout. Git may
# use no other URL. The workspace is off, as it is for users.
use_local_git() {
  local n=${GIT_CONFIG_COUNT:-0}
  [ "$(git rev-parse --is-shallow-repository)" = false ] ||
    fail "this clone is shallow: run git fetch --unshallow"
  git init -q --bare -b main "$work/origin"
  git rev-parse --path-format=absolute --git-path objects >"$work/origin/objects/info/alternates"
  # A tag at HEAD may still move, so it must not reach the module cache.
  {
    echo "create refs/heads/main $(git rev-parse HEAD)"
    git tag --merged HEAD --no-contains HEAD --format 'create %(refname) %(objectname)'
  } | git --git-dir "$work/origin" update-ref --stdin
  export "GIT_CONFIG_KEY_$n=url.file://$work/origin.insteadOf" "GIT_CONFIG_VALUE_$n=https://$module"
  export GIT_CONFIG_COUNT=$((n + 1)) GIT_ALLOW_PROTOCOL=file
  export GOPRIVATE=$module GONOPROXY=$module GONOSUMDB=$module GOWORK=off
}

# typecheck DIR PATTERN... type-checks packages, without their tests, as the go
# command finds them from DIR, and prints their number. The build cache is keyed
# by directory, so compiling another copy of Tenet would take minutes.
typecheck() {
  [ -x "$work/typecheck" ] ||
    GOWORK=off go build -C "$root" -o "$work/typecheck" ./internal/selftest/typecheck || return
  CGO_ENABLED=0 go list -C "$1" -deps -json=ImportPath,Dir,GoFiles,ImportMap,DepOnly "${@:2}" |
    "$work/typecheck" "$(go env GOARCH)"
}

# workspace_pin DIR prints the version of the root module that DIR/go.work
# replaces, if any.
workspace_pin() {
  awk -v module="$module" '{ sub(/^replace /, "") } $1 == module { print $2 }' "$1/go.work"
}
