#!/usr/bin/env bash
# Stores 1 GB of secrets through kube-apiserver, kills it and tenet-kv, and restarts both. It fails unless kube-apiserver gets ready
# with all secrets. The store has default settings. It needs Go, micromamba, openssl, curl, jq and 12 GB of memory.
#
#   bench/kv/k8s-restart.sh     # it listens at the three ports after PORT (19390)
#
# SECRETS is the number of secrets of 1 MB. STORE and APISERVER are absolute paths of programs to use instead, such as etcd.
set -euo pipefail

count=${SECRETS:-1000} port=${PORT:-19390} work=$(mktemp -d)
trap 'kill -9 $(jobs -p) 2>/dev/null || true; wait 2>/dev/null; rm -rf "$work"' EXIT
[ -n "${APISERVER:-}" ] || micromamba create -qy -p "$work" -c conda-forge kubernetes-server=1.34.3
[ -n "${STORE:-}" ] || go build -C "$(dirname "$0")" -o "$work/bin/" github.com/tenet-go/tenet/kv/server/cmd/tenet-kv
cd "$work"
client=http://127.0.0.1:$((port + 1)) peer=http://127.0.0.1:$((port + 2)) token=$(openssl rand -hex 16)
openssl genrsa -out key 2048 2>/dev/null
echo "$token,admin,admin,system:masters" >tokens

fail() { tail -n 20 ./*.log && echo "FAILED: $*" && exit 1; }
await() { for _ in $(seq 300); do "$@" >/dev/null 2>&1 && return || sleep 1; done && fail "$*"; }
api() { curl -sSf --noproxy '*' --max-time 120 --cacert certs/apiserver.crt -H "Authorization: Bearer $token" "https://127.0.0.1:$((port + 3))$1" "${@:2}"; }
start() {
  "${STORE:-bin/tenet-kv}" --name=a --data-dir=data --listen-client-urls="$client" --advertise-client-urls="$client" \
    --listen-peer-urls="$peer" --initial-advertise-peer-urls="$peer" --initial-cluster="a=$peer" >store.log 2>&1 &
  store=$!
  await curl -sf --noproxy '*' "$client/readyz"
  "${APISERVER:-bin/kube-apiserver}" --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --endpoint-reconciler-type=none \
    --secure-port=$((port + 3)) --etcd-servers="$client" --cert-dir=certs --service-cluster-ip-range=127.9.0.0/24 --token-auth-file=tokens \
    --service-account-key-file=key --service-account-signing-key-file=key --service-account-issuer=test >kube-apiserver.log 2>&1 &
  apiserver=$!
  await api /readyz
}

secrets=/api/v1/namespaces/kube-system/secrets
head -c 1000000 /dev/urandom >value
# {"metadata": {"generateName": "s"}, "data": {"a": VALUE}} as protobuf, which costs kube-apiserver much less than JSON
printf 'k8s\0\x0a\x0c\x0a\x02v1\x12\x06Secret\x12\xd0\x84\x3d\x0a\x03\x12\x01s\x12\xc7\x84\x3d\x0a\x01a\x12\xc0\x84\x3d' | cat - value >secret
start
for ((stored = 0; stored < count; stored += 100)); do
  echo "# $stored secrets after $SECONDS s"
  api "$secrets?fieldManager=m[1-$((count - stored < 100 ? count - stored : 100))]" --http1.1 --fail-early --data-binary @secret \
    -H 'Content-Type: application/vnd.kubernetes.protobuf' -H 'Accept: application/vnd.kubernetes.protobuf' >/dev/null || fail "store the secrets"
done
kill -9 "$apiserver" "$store"
wait 2>/dev/null
began=$SECONDS
start
took=$((SECONDS - began))

# With resourceVersion=0, the response comes from the cache that kube-apiserver has filled at its start.
api "$secrets?resourceVersion=0" -H 'Accept: application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1' | jq -r '.items[].metadata.name' >names
[ "$(wc -l <names)" = "$count" ] || fail "$(wc -l <names) secrets, expected $count"
api "$secrets/$(tail -n 1 names)?resourceVersion=0" | jq -j .data.a | base64 -d | cmp - value || fail "the last secret differs"
echo "# ready again with $count secrets of 1 MB after $took s; peak RSS of the store: $(awk '/VmHWM/ { print int($2 / 1024) }' "/proc/$store/status") MiB"
