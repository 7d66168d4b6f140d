#!/usr/bin/env bash
# Operates a cluster with etcd's procedures: starts a member with the flags of kubeadm's manifest and one CA, adds two members,
# moves the leader, replaces a member, and fills the store. It needs Go, openssl and curl.
#
#   bench/kv/operate.sh     # listens on loopback, at the 23 ports after PORT (19420)
set -euo pipefail

work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT
echo "# building tenet-kv and etcdctl"
go build -C "$(dirname "$0")" -o "$work" github.com/tenet-go/tenet/kv/server/cmd/tenet-kv go.etcd.io/etcd/etcdctl/v3
cd "$work"

new() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$1" -keyout "$1.key" -out "$1.crt" "${@:2}" 2>/dev/null; }
new ca
for name in server peer client; do
  new $name -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1
done
at() { echo "127.0.0.1:$((${PORT:-19420} + $1))"; }
await() { # until a command succeeds
  for _ in $(seq 300); do "$@" >/dev/null 2>&1 && return || sleep 0.2; done
  tail -n 20 ./*.log && echo "FAILED: $*" && exit 1
}
serve() { # the name and the cluster are in ETCD_* variables
  ./tenet-kv --advertise-client-urls="https://$(at "$1")" --cert-file=server.crt --client-cert-auth=true --data-dir="data$1" \
    --experimental-initial-corrupt-check=true --feature-gates=InitialCorruptCheck=true --experimental-watch-progress-notify-interval=5s \
    --initial-advertise-peer-urls="https://$(at "1$1")" --key-file=server.key --listen-client-urls="https://$(at "$1")" \
    --listen-metrics-urls="http://$(at "2$1")" --listen-peer-urls="https://$(at "1$1")" --peer-cert-file=peer.crt \
    --peer-client-cert-auth=true --peer-key-file=peer.key --peer-trusted-ca-file=ca.crt --snapshot-count=10000 \
    --trusted-ca-file=ca.crt --quota-backend-bytes=1000000 >"$1.log" 2>&1 &
  pids[$1]=$!
}
add() {
  ./etcdctl member add "m$1" --peer-urls "https://$(at "1$1")" "${@:2}" | tee added
  grep ^ETCD_ added | tr -d '"' >variables
  mapfile -t variables <variables
  local -x "${variables[@]}"
  serve "$1"
}
id() { ./etcdctl member list | awk -F ', ' -v name="m$1" '$3 == name { print $1; found = 1 } END { exit !found }'; }
show() { echo "\$ etcdctl $*" && ./etcdctl "$@"; }
ready() { await curl -fs "http://$(at "2$1")/readyz" && await id "$1"; }
export ETCDCTL_ENDPOINTS="https://$(at 1)" ETCDCTL_CACERT=ca.crt ETCDCTL_CERT=client.crt ETCDCTL_KEY=client.key ETCDCTL_COMMAND_TIMEOUT=30s

ETCD_NAME=m1 ETCD_INITIAL_CLUSTER="m1=https://$(at 11)" serve 1
ready 1
grep 'ignoring a setting.*--snapshot-count' 1.log
show put a kept
add 2 --learner
await id 2
await ./etcdctl member promote "$(id 2)"
ready 2
add 3
ready 3
show move-leader "$(id 2)"

echo "# replacing m3 at the same address"
before=$(id 3)
show member remove "$before"
wait "${pids[3]}" || grep removed 3.log
rm -r data3
add 3
ready 3
[ "$(id 3)" != "$before" ]
show member list
show endpoint health --cluster
curl -fsS --cacert ca.crt --cert client.crt --key client.key "https://$(at 3)/v3/kv/range" -d '{"key":"YQ=="}' | grep "$(printf kept | base64)"

echo "# filling the store"
if head -c 1100000 /dev/zero | ./etcdctl put large 2>/dev/null; then exit 1; fi
./etcdctl alarm list | grep NOSPACE
grep NOSPACE 1.log
show alarm disarm
[ -z "$(./etcdctl alarm list)" ]
echo "# all procedures worked"
