#!/usr/bin/env bash
# Runs TestMigration with the earlier releases of etcd. It needs Go and micromamba.
#
#   bench/kv/etcd-versions.sh [VERSION...]
set -euo pipefail

cd "$(dirname "$0")"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export GOWORK=off
[ $# -gt 0 ] || set -- 3.4.16 3.5.37 3.6.18
for version; do
  bin=$work/$version/bin
  echo "# installing etcd $version"
  if [[ $version == 3.4.* ]]; then
    micromamba create -qy -p "$work/$version" -c conda-forge "etcd=$version"
    ln -s etcdctl "$bin/etcdutl" # etcdutl was split from it in 3.5
  else
    mkdir -p "$bin"
    go mod init -C "$bin" scratch 2>/dev/null
    go get -C "$bin" "go.etcd.io/etcd/server/v3@v$version" "go.etcd.io/etcd/etcdutl/v3@v$version" 2>"$work/log" || { cat "$work/log" && exit 1; }
    go build -C "$bin" -o . go.etcd.io/etcd/server/v3 go.etcd.io/etcd/etcdutl/v3
    mv "$bin/server" "$bin/etcd"
  fi
  go test -count=1 -v -run 'TestMigration$' -etcd "$bin"
done
echo "# the round trip holds with etcd $*"
