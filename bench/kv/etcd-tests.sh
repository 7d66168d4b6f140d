#!/usr/bin/env bash
# Runs etcd's own tests of its clients against Tenet's server, and prints a table.
#
#   bench/kv/etcd-tests.sh [REGEXP]     # LOG=multipaxos for the other log; JOBS tests at once (3)
#
# The tests come unchanged from Go's module cache into a temporary directory. Only the package that starts their servers is replaced, by
# testdata/cluster.go. The exit code is 1 if an outcome is not the expected one: pass, or what testdata/different.txt lists.
# Tests that configure JWT run with Tenet's tokens. Some tests have short deadlines, so use an idle machine.
set -euo pipefail

cd "$(dirname "$0")"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export GOWORK=off # a workspace allows no -modfile
module=go.etcd.io/etcd/tests/v3
go mod download $module
from=$(go list -m -f '{{.Dir}}' $module)

files=$(cd "$from" && ls go.mod framework/{config,e2e,interfaces,testutils}/*.go \
  common/{main,kv,txn,lease,watch,compact,status,endpoint,wait_leader}_test.go \
  common/{auth,user,role,member,alarm,defrag,hashkv,maintenance_auth}_test.go common/auth_util.go \
  integration/{lazy_cluster,v3lock_grpc_test,v3election_grpc_test,v3_election_test,v3_stm_test,v3_auth_test}.go \
  integration/clientv3/{kv,txn,namespace,mirror,ordering_kv,ordering_util}_test.go integration/clientv3/util.go \
  integration/clientv3/{user,mirror_auth,cluster,maintenance,metrics}_test.go \
  integration/clientv3/watch/{v3_watch,watch,watch_fragment}_test.go \
  integration/clientv3/{lease,concurrency,naming,experimental/recipes}/*.go)
mkdir -p "$work"/{etcd/framework/integration,bin,log}
tar -C "$from" -cf - -T - <<<"$files" | tar -C "$work/etcd" -xf -
cp testdata/cluster.go "$work/etcd/framework/integration"
cp testdata/etcdctl_test.go "$work/etcd/common"
cp testdata/errors_test.go "$work/etcd/integration"
cp ../go.mod ../go.sum "$work"
go mod edit -replace "$module=$work/etcd" "$work/go.mod"
echo "building" >&2
go build -o "$work/etcdctl" go.etcd.io/etcd/etcdctl/v3
go test -modfile "$work/go.mod" -mod=mod -vet=off -c -o "$work/bin/" $module/common $module/integration/...

# Each test has a process of its own, and leaves a line: package, test, outcome, reason.
one() {
  local log=log/$1.$2 outcome=pass expected=pass why= omitted= limit=3m pattern kind reason
  while read -r pattern kind reason; do
    # shellcheck disable=SC2053 # the list has glob patterns
    if [[ $1.$2 == ${pattern%%/*} ]]; then
      expected=${kind/omit/skip} why=$reason
      [ "$kind" != omit ] || omitted=$2${pattern#"${pattern%%/*}"}
      [ "$kind" != fail ] || limit=30s
    fi
  done < <(grep -v '^#' different.txt)
  if ! "bin/$1.test" -test.v -test.timeout $limit -test.run "^$2\$" -test.skip "$omitted" >"$log" 2>&1; then
    outcome=fail
  elif [ -n "$omitted" ] || grep -aq -e '^--- SKIP' -e 'not supported by this cluster' "$log"; then
    outcome=skip
  fi
  [ $outcome != pass ] || why=
  if [[ ! $outcome =~ $expected ]]; then
    why="UNEXPECTED, should $expected"
    printf '\n%s\n' "$1.$2: $(grep -a -B3 -A6 -e '_test\.go:[0-9]*: ' -e Error: -e '^panic' -e '^--- ' "$log" | head -n 40 | cut -c 1-200)" >&2
  fi
  printf '%s\t%s\t%s\t%s\n' "$1" "$2" $outcome "$why"
  printf . >&2
}
cp testdata/different.txt "$work"
cd "$work"
export -f one
export PROGRAM=$work/etcdctl TMPDIR=$work
for test in bin/*.test; do
  "$test" -test.list "${1:-.}" 2>/dev/null | sed -nE "s/^(Test|Example)/$(basename "$test" .test) &/p"
done | xargs -r -P "${JOBS:-3}" -L 1 bash -c 'one "$@"' - | sort >outcomes

awk -F '\t' '
  !($1 in seen) { seen[$1]; names[++n] = $1 }
  { count[$1, $3]++; count["all", $3]++ }
  $4 != "" { why = $3 ": " $4; if (why in tests) tests[why] = tests[why] ", " $2; else { tests[why] = $2; reasons[++m] = why } }
  END {
    names[++n] = "all"
    print "\n| package | pass | skip | fail |\n|---|--:|--:|--:|"
    for (i = 1; i <= n; i++) printf "| %s | %d | %d | %d |\n", names[i], count[names[i], "pass"], count[names[i], "skip"], count[names[i], "fail"]
    print "\n| why not | tests |\n|---|---|"
    for (i = 1; i <= m; i++) printf "| %s | %s |\n", reasons[i], tests[reasons[i]]
  }' outcomes
[ -s outcomes ] && ! grep -q UNEXPECTED outcomes
