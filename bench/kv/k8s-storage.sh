#!/usr/bin/env bash
# Runs the storage tests of k8s.io/apiserver against tenet-kv, and prints a table. It needs only Go.
#
#   bench/kv/k8s-storage.sh     # SERVER=/path/to/etcd tests that program instead
#
# The tests are those of the package etcd3, and those of the watch cache that call the shared suite in pkg/storage/testing. They come
# unchanged from Go's module cache. Only the package that starts their server is replaced, by testdata/kubernetes/server.go.
# Together they call all 63 Run* functions of that suite. Four subtests skip themselves whenever the watch cache is on.
# The exit code is 1 if a test fails.
set -euo pipefail

cd "$(dirname "$0")"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export GOWORK=off # a workspace allows no -modfile
module=k8s.io/apiserver version=v0.37.4
cp ../go.mod ../go.sum "$work"
go mod edit -require $module@$version "$work/go.mod"
go mod download -modfile "$work/go.mod" $module
cp -R "$(go env GOMODCACHE)/$module@$version" "$work/apiserver"
chmod -R u+w "$work/apiserver"
storage=$work/apiserver/pkg/storage
cp testdata/kubernetes/server.go "$storage/etcd3/testserver/test_server.go"
go mod edit -replace "$module=$work/apiserver" "$work/go.mod"
echo "building" >&2
if [ -z "${SERVER:-}" ]; then
  go build -o "$work" github.com/tenet-go/tenet/kv/server/cmd/tenet-kv
  SERVER=$work/tenet-kv
fi
go test -modfile "$work/go.mod" -mod=mod -trimpath -vet=off -c -o "$work/bin/" $module/pkg/storage/{etcd3,cacher}

cd "$work"
export SERVER TMPDIR=$work
shared=$(sed -n 's/^func \(Test.*\)(t \*testing.T).*/\1/p' "$storage/cacher/cacher_test.go" | paste -s -d '|' -)
echo "testing, for about 5 minutes" >&2
bin/etcd3.test -test.v -test.timeout 30m >etcd3.log 2>&1 &
failed=0
bin/cacher.test -test.v -test.timeout 30m -test.run "^($shared)\$" >cacher.log 2>&1 || failed=1
wait $! || failed=1

printf '| package | tests: pass | skip | fail | subtests: pass | skip | fail |\n|---|--:|--:|--:|--:|--:|--:|\n'
for package in etcd3 cacher; do
  printf '| %s |' $package
  for pattern in ^{,' +'}'--- '{PASS,SKIP,FAIL}; do printf ' %d |' "$(grep -acE "$pattern" $package.log)"; done
  echo
done
grep -a -e '--- SKIP' -e '--- FAIL' -e ^panic ./*.log || true
for test in $(sed -n 's/^--- FAIL: \([^ ]*\).*/\1/p' ./*.log); do
  sed -n "/^=== RUN   $test\$/,/^--- FAIL: $test /p" ./*.log | grep -av '^=== ' | cut -c 1-300 | tail -n 60
done
exit $failed
