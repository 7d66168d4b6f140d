#!/usr/bin/env bash
# Issues the certificates of a StatefulSet, for one year. It needs OpenSSL 3.
#
#   deploy/certificates.sh NAME NAMESPACE DIR
#
# Each subdirectory of DIR has the files of one Secret. The CAs are in DIR itself
# and are reused, so a second run renews the certificates. Each namespace has its
# own CAs, because a pod can get the former address of a pod of another cluster.
# Set CLUSTER_DOMAIN if the cluster's DNS domain is not cluster.local.
set -euo pipefail
[ $# -eq 3 ] || { echo "usage: $0 NAME NAMESPACE DIR" >&2 && exit 2; }
name=$1 namespace=$2
umask 077
mkdir -p "$3"
cd "$3"

new() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes "$@"; }

# issue HOLDER CA USAGE [NAMES]
issue() {
  local dir=$name-$1 ca=$name.$namespace-$2
  [ -f "$ca.crt" ] || new -days 3650 -subj "/CN=$name-$2" -keyout "$ca.key" -out "$ca.crt"
  mkdir -p "$dir"
  cp "$ca.crt" "$dir/ca.crt"
  new -days 365 -subj "/CN=$dir" -CA "$ca.crt" -CAkey "$ca.key" -keyout "$dir/tls.key" -out "$dir/tls.crt" \
    -addext basicConstraints=critical,CA:FALSE -addext "extendedKeyUsage=$3" ${4:+-addext "subjectAltName=$4"}
}

issue peer peer-ca serverAuth,clientAuth "URI:tenet://cluster/$name/peer"
issue admin peer-ca clientAuth "URI:tenet://cluster/$name/admin"
# The client port of tenet-kv has its own CA, because the peer port gives access to all keys.
# It has every name under which a pod's search path finds the Service, the headless Service, or a pod.
names=DNS:localhost
for host in "$name" "$name-peers" "*.$name-peers"; do
  for suffix in "" ".$namespace" ".$namespace.svc" ".$namespace.svc.${CLUSTER_DOMAIN:-cluster.local}"; do
    names+=,DNS:$host$suffix
  done
done
issue server client-ca serverAuth "$names"
issue client client-ca clientAuth
