#!/usr/bin/env bash
# Moves a running kube-apiserver from etcd to tenet-kv and back, by snapshot. It fails if an object or an event differs.
# It compares whole objects, with their resource versions, and a watch from before the first write. The watch cache is off for that resource.
# Both servers get the certificates and the flags that kubeadm generates. It needs Go, micromamba, curl and jq.
#
#   bench/kv/k8s-migration.sh     # it listens at the four ports after PORT (19380)
set -euo pipefail

version=1.34.3
work=$(mktemp -d)
trap 'kill -9 $(jobs -p) 2>/dev/null || true; wait 2>/dev/null; rm -rf "$work"' EXIT
echo "# installing Kubernetes $version, and building tenet-kv and etcd"
micromamba create -qy -p "$work" -c conda-forge kubernetes-server=$version
go build -C "$(dirname "$0")" -o "$work/bin" github.com/tenet-go/tenet/kv/server/cmd/tenet-kv go.etcd.io/etcd/{server,etcdctl,etcdutl}/v3
cd "$work"
mv bin/server bin/etcd
PATH=$work/bin:$PATH
at() { echo "127.0.0.1:$((${PORT:-19380} + $1))"; }
fail() { tail -n 20 ./*.log && echo "FAILED: $*" && exit 1; }

# kubeadm rejects a loopback address, so it gets one that is reserved for documentation. The flags are then rewritten to loopback.
cat >kubeadm.yaml <<END
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: 192.0.2.1}
nodeRegistration: {name: node, criSocket: "unix://$work/none"}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v$version
certificatesDir: $work/pki
encryptionAlgorithm: ECDSA-P256
apiServer: {certSANs: [127.0.0.1]}
END
kubeadm init phase certs all --config kubeadm.yaml >kubeadm.log
KUBEADM_INIT_DRYRUN_DIR=$work kubeadm init phase etcd local --config kubeadm.yaml --dry-run >kubeadm.log
mapfile -t flags < <(sed -n 's/^ *- \(--.*\)/\1/p' etcd.yaml | grep -v -e --data-dir |
  sed "s|,https://192.0.2.1:2379||; s|[0-9.]*:2379|$(at 1)|; s|[0-9.]*:2380|$(at 2)|; s|[0-9.]*:2381|$(at 3)|")
export ETCDCTL_ENDPOINTS=https://$(at 1) ETCDCTL_DIAL_TIMEOUT=1m
export ETCDCTL_CACERT=pki/etcd/ca.crt ETCDCTL_CERT=pki/etcd/healthcheck-client.crt ETCDCTL_KEY=pki/etcd/healthcheck-client.key

await() { for _ in $(seq 600); do "$@" >/dev/null 2>&1 && return || sleep 0.2; done && fail "$*"; }
stop() { kill -9 "$1" && wait "$1" 2>/dev/null || true; }
api() { curl -sS --noproxy '*' --fail-with-body --max-time 60 --cacert pki/ca.crt -H 'Authorization: Bearer token' "https://$(at 4)$1" "${@:2}"; }
create() { api "$1" -H 'Content-Type: application/json' -d "$2" >/dev/null; }
start() { # a store, its data directory, and flags for kube-apiserver
  "$1" "${flags[@]}" --data-dir="$2" >"$2.log" 2>&1 &
  store=$!
  await curl -sf --noproxy '*' "http://$(at 3)/readyz" # kubeadm's probe
  kube-apiserver --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --endpoint-reconciler-type=none --secure-port=$((${PORT:-19380} + 4)) \
    --etcd-servers="$ETCDCTL_ENDPOINTS" --etcd-cafile=pki/etcd/ca.crt --etcd-certfile=pki/apiserver-etcd-client.crt \
    --etcd-keyfile=pki/apiserver-etcd-client.key --tls-cert-file=pki/apiserver.crt --tls-private-key-file=pki/apiserver.key \
    --service-account-key-file=pki/sa.pub --service-account-signing-key-file=pki/sa.key --service-account-issuer=test \
    --service-cluster-ip-range=10.96.0.0/12 --token-auth-file=tokens --authorization-mode=RBAC "${@:3}" >kube-apiserver.log 2>&1 &
  apiserver=$!
  await api /readyz
}
echo token,admin,admin,system:masters >tokens

maps=/api/v1/namespaces/default/configmaps widgets=/apis/example.com/v1/widgets
write() { # objects whose names begin with $1
  for i in $(seq 20); do
    create $maps '{"metadata": {"name": "'"$1$i"'"}, "data": {"n": "'"$i"'"}}'
    create $widgets '{"apiVersion": "example.com/v1", "kind": "Widget", "metadata": {"name": "'"$1$i"'"}, "size": '"$i"'}'
  done
  create /api/v1/namespaces/default/secrets '{"metadata": {"name": "'"$1"'"}, "stringData": {"password": "'"$RANDOM"'"}}'
  create /api/v1/namespaces/default/events '{"metadata": {"name": "'"$1"'"}, "involvedObject": {"namespace": "default"}}' # it has a lease
  api "$maps/${1}1" -X PATCH -H 'Content-Type: application/merge-patch+json' -d '{"data": {"n": "changed"}}' >/dev/null
  api "$maps/${1}2" -X DELETE >/dev/null
}
objects() { # in full, with UIDs and resourceVersions
  for list in $maps $widgets /api/v1/{namespaces,secrets,services} /api/v1/namespaces/default/events /apis/rbac.authorization.k8s.io/v1/clusterroles; do
    api "$list" | jq -cS '.items[]'
  done
}
events() { # the first $1 since before all writes
  { api "$maps?watch=1&resourceVersion=$old" -N >events.json & } 2>/dev/null
  await awk -v n="$1" 'END { exit NR < n }' events.json
  stop $!
  jq -cS . events.json
}
# move saves a snapshot, restores it with the program $1, starts the server $2 on it, and compares.
move() {
  objects >objects.before
  events "$3" >events.before
  stop "$apiserver"
  etcdctl snapshot save "$2.db" >etcdctl.log 2>&1
  stop "$store"
  keep=$([ "$1" = etcdutl ] || echo --keep-revision)
  "$1" snapshot restore "$2.db" --data-dir="$2.data" $keep $(printf '%s\n' "${flags[@]}" | grep -e ^--name -e ^--initial-) 2>restore.log || fail restore
  start "$2" "$2.data" "$uncached"
  await api $widgets # a custom resource is served once its cache is filled
  objects | diff objects.before - || fail "the objects differ"
  events "$3" | diff events.before - || fail "the events differ"
  [ "$(jq -r .type events.before | grep -c -e ADDED -e MODIFIED -e DELETED)" = "$3" ] || fail "expected $3 events: $(cat events.before)"
  echo "# moved to $2: $(wc -l <objects.before) objects and $3 events since resourceVersion $old are identical"
}
# A restarted watch cache has no history, whatever the store. Without it, watches of ConfigMaps reach the store.
uncached=--watch-cache-sizes=configmaps#0

start etcd first "$uncached"
create /apis/apiextensions.k8s.io/v1/customresourcedefinitions '{"metadata": {"name": "widgets.example.com"}, "spec": {
  "group": "example.com", "scope": "Cluster", "names": {"plural": "widgets", "kind": "Widget"}, "versions": [{"name": "v1", "served": true,
  "storage": true, "schema": {"openAPIV3Schema": {"type": "object", "properties": {"size": {"type": "integer"}}}}}]}}'
await api $widgets
await api /api/v1/namespaces/default/services/kubernetes
old=$(api $maps | jq -r .metadata.resourceVersion)
write a
move tenet-kv tenet-kv 22
write b
move etcdutl etcd 44
write c
echo "# kube-apiserver $version has moved there and back"
