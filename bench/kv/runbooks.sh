#!/usr/bin/env bash
# Runs the procedures of etcd's operations guide with etcdctl and etcdutl: first against etcd, as the control, and then against tenet-kv.
# It needs Linux, Go, openssl and curl, and listens on loopback at the 40 ports after PORT (19500).
#
#   bench/kv/runbooks.sh [RUNBOOK...]     # SERVERS=tenet-kv skips the control; BIN names a directory that has the four programs
set -uo pipefail
runbooks=(clustering discovery configuration client_tls peer_tls two_peer_certificates automatic_tls authentication jwt maintenance monitoring
  reconfiguration failures corruption restore force_new_cluster proxies kubernetes descriptors)
here=$(cd "$(dirname "$0")" && pwd) work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
if [ -z "${BIN:-}" ]; then
  BIN=$work
  go build -C "$here" -o "$BIN" github.com/tenet-go/tenet/kv/server/cmd/tenet-kv go.etcd.io/etcd/{etcdctl,etcdutl,server}/v3 || exit
  mv "$BIN/server" "$BIN/etcd"
fi
PATH=$BIN:$PATH
source "$here/runbooks-lib.sh"

clustering() {
  launch 1 --initial-cluster "$(members 2 3)"
  exits 1
  launch 1 --initial-cluster "m1=$(peer 4)"
  exits 1
  rm -rf data1
  cluster --initial-cluster-token one
  id=$(field ClusterID)
  stop 1 2 3
  for n in 1 2 3; do resume $n; done
  serves 1 2 3
  [ "$(field ClusterID)" = "$id" ]
}

discovery() {
  launch 4 --initial-cluster "$(members 4)"
  await ctl 4 put /_etcd/registry/ours/_config/size 3
  flags=(--discovery-token ours --discovery-endpoints "$(client 4)")
  for n in 1 2 3; do launch $n "${flags[@]}"; done
  await ctl 1 put a kept
  serves 1 2 3
  stop 4 1
  launch 1 "${flags[@]}"
  serves 1
}

configuration() {
  cat >config.yml <<END
name: filed
data-dir: data1
listen-client-urls: $(client 1)
advertise-client-urls: $(client 1)
listen-peer-urls: $(peer 1)
initial-advertise-peer-urls: $(peer 1)
initial-cluster: filed=$(peer 1)
END
  launch 1 --config-file config.yml
  await prints filed ctl 1 member list
  ETCD_MAX_REQUEST_BYTES=$((32 << 20)) launch 2 --initial-cluster "$(members 2)"
  await ctl 2 put a kept
  head -c $(((32 << 20) - 64)) /dev/zero | ctl 2 --max-request-bytes $((40 << 20)) put large
  [ "$(ctl 2 get large --print-value-only | wc -c)" = $(((32 << 20) - 63)) ]
  head -c $((32 << 20)) /dev/zero | fails 'request is too large' ctl 2 --max-request-bytes $((40 << 20)) put large
}

client_tls() {
  certificates server root revoked renewed
  issue stranger DNS:stranger.test
  revoke revoked
  clients=https flags=(--cert-file server.crt --key-file server.key)
  export ETCDCTL_CACERT=ca.crt
  single "${flags[@]}"
  stop 1
  launch 1 "${flags[@]}" --client-cert-auth --trusted-ca-file ca.crt --client-crl-file crl.der --client-cert-allowed-hostname localhost \
    --tls-max-version TLS1.2 --cipher-suites TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256
  as() { web --cacert ca.crt --cert "$1.crt" --key "$1.key" "$(client 1)/version" "${@:2}"; }
  await as root
  fails curl: web --cacert ca.crt "$(client 1)/version"
  fails curl: as revoked
  fails curl: as stranger
  fails curl: as root --ciphers ECDHE-ECDSA-AES256-GCM-SHA384
  mv renewed.crt server.crt
  mv renewed.key server.key
  prints 'CN ?= ?renewed' as root -v
}

peer_tls() {
  certificates peer other
  peers=https flags=(--peer-client-cert-auth --peer-trusted-ca-file trusted.crt --peer-cert-allowed-cn peer --peer-cert-file peer.crt --peer-key-file peer.key)
  cp ca.crt trusted.crt
  cluster "${flags[@]}"
  stop 3
  launch 3 "${flags[@]}" --peer-cert-file other.crt --peer-key-file other.key
  await grep -E 'none of the allowed|certificate authentication failed' 1.log 2.log
  fails deadline ctl 3 --command-timeout 2s get a
  roll() { for n in 3 2 1; do stop $n; launch $n "${flags[@]}"; serves $n; done; }
  mkdir next
  (cd next && certificates peer)
  cat next/ca.crt >>trusted.crt
  roll
  mv next/peer.* .
  mv next/ca.crt trusted.crt
  roll
}

two_peer_certificates() {
  sign ca
  for end in server client; do issue $end IP:127.0.0.1 -addext extendedKeyUsage=${end}Auth; done
  peers=https
  cluster --peer-{client-cert-auth,trusted-ca-file=ca.crt,cert-file=server.crt,key-file=server.key,client-cert-file=client.crt,client-key-file=client.key}
}

automatic_tls() {
  clients=https peers=https
  export ETCDCTL_INSECURE_SKIP_TLS_VERIFY=true
  cluster --auto-tls --peer-auto-tls --self-signed-cert-validity 3
  fails certificate web "$(client 1)/version"
  openssl x509 -in data1/fixtures/client/cert.pem -noout -checkend $((2 * 365 * 86400))
  add 4 --auto-tls --peer-auto-tls
  serves 4
}

authentication() {
  certificates server root ann
  clients=https
  export ETCDCTL_CACERT=ca.crt ETCDCTL_CERT=root.crt ETCDCTL_KEY=root.key
  single --cert-file server.crt --key-file server.key --client-cert-auth --trusted-ca-file ca.crt --bcrypt-cost 4
  ctl 1 user add root:secret
  ctl 1 user add ann --no-password
  ctl 1 user add bob:first
  ctl 1 role add reader
  ctl 1 role grant-permission reader --prefix read a
  for user in ann bob; do ctl 1 user grant-role $user reader; done
  ctl 1 auth enable
  ETCDCTL_CERT=ann.crt ETCDCTL_KEY=ann.key prints kept ctl 1 get a
  ETCDCTL_CERT=ann.crt ETCDCTL_KEY=ann.key fails 'permission denied' ctl 1 put a changed
  ctl 1 user passwd bob --interactive=false <<<second
  fails 'authentication failed' ctl 1 --user bob:first get a
  prints kept ctl 1 --user bob:second get a
  ctl 1 role revoke-permission reader --prefix a
  fails 'permission denied' ctl 1 --user bob:second get a
  ctl 1 user delete bob
  ctl 1 role delete reader
  ctl 1 --user root:secret auth disable
}

jwt() {
  openssl genrsa -out jwt.key 2048
  openssl rsa -in jwt.key -pubout -out jwt.pub
  single --auth-token jwt,pub-key=jwt.pub,priv-key=jwt.key,sign-method=RS512,ttl=10m --bcrypt-cost 4
  ctl 1 user add root:secret
  ctl 1 auth enable
  token=$(web "$(client 1)/v3/auth/authenticate" -d '{"name":"root","password":"secret"}' | grep -o 'eyJ[^"]*')
  prints kept ctl 1 --auth-jwt-token "$token" get a
  for role in first second; do ctl 1 --auth-jwt-token "$token" role add $role; done
  fails 'revision of auth store is old' ctl 1 --auth-jwt-token "$token" get a
  prints kept ctl 1 --user root:secret get a
}

maintenance() {
  single --quota-backend-bytes $((16 << 20))
  fill() { for i in {1..40}; do head -c 1048576 /dev/urandom | ctl 1 put "large$i" || return; done; }
  fails 'database space exceeded' fill
  prints NOSPACE ctl 1 alarm list
  ctl 1 del --prefix large
  ctl 1 compact --physical "$(field Revision)"
  fails compacted ctl 1 get --rev 2 a
  ctl 1 defrag --cluster
  prints NOSPACE ctl 1 alarm disarm
  head -c 1048576 /dev/urandom | ctl 1 put large
  ctl 1 snapshot save backup.db
  revision=$(field Revision)
  prints "\"revision\":$revision,\"totalKey\":2," etcdutl snapshot status backup.db -w json
  stop 1
  launch 1 --auto-compaction-retention 1s
  await ctl 1 put b 1
  await fails compacted ctl 1 get --rev "$revision" a
}

monitoring() {
  cluster --enable-pprof
  for path in health livez 'readyz?exclude=data_corruption'; do web "$(probe 1)/$path"; done
  prints 'linearizable_read ok' web "$(client 1)/readyz?verbose"
  prints 'goroutine profile' web "$(client 1)/debug/pprof/goroutine?debug=1"
  fails 404 web "$(probe 1)/debug/pprof/"
  for name in etcd_server_{has_leader,version,leader_changes_seen_total,proposals_{committed,applied}_total} grpc_server_{started,handled}_total \
    etcd_network_{client_grpc,peer}_{received,sent}_bytes_total etcd_disk_{wal_fsync,backend_commit}_duration_seconds_bucket etcd_mvcc_put_total \
    etcd_network_peer_round_trip_time_seconds_bucket etcd_mvcc_db_total_size{,_in_use}_in_bytes process_resident_memory_bytes; do
    await prints "^$name(\{.*\})? [1-9]" web "$(probe 1)/metrics"
  done
  for line in 'etcd_debugging_mvcc_keys_total 1' 'etcd_server_proposals_pending 0' 'etcd_server_proposals_failed_total [0-9]+'; do
    await prints "^$line$" web "$(probe 1)/metrics"
  done
}

reconfiguration() {
  cluster --max-learners 1
  ctl 1 member update "$(id 3)" --peer-urls "$(peer 5)"
  stop 3
  launch 3 --listen-peer-urls "$(peer 5)" --initial-advertise-peer-urls "$(peer 5)" --advertise-client-urls "$(client 5)"
  serves 3
  await prints "m3, $(peer 5), $(client 5)" ctl 1 member list
  await ctl 1 member add m4 --peer-urls "$(peer 4)" --learner >added
  fails 'too many learner' ctl 1 member add m6 --peer-urls "$(peer 6)" --learner
  fails 'in sync with leader' ctl 1 member promote "$(id 4)"
  join 4
  await ctl 1 member promote "$(id 4)"
  serves 4
  fails 'can only promote a learner' ctl 1 member promote "$(id 4)"
  fails 'member not found' ctl 1 member promote abc
  lead 2
  await ctl 1 member remove "$(id 2)"
  exits 2
  launch 2
  exits 2
  serves 1 3 4
}

failures() {
  cluster
  lead 3
  stop 3
  await ctl 1 put b 1
  stop 2
  fails 'deadline|timed out' ctl 1 --command-timeout 2s put c 1
  for n in 2 3; do launch $n; done
  serves 1 2 3
  prints '^1$' ctl 3 get b
}

corruption() {
  cluster --feature-gates InitialCorruptCheck=true --corrupt-check-time 1h
  stop 2
  if [ "$server" = etcd ]; then mv data2/member/snap purged; else mv data2/kv purged; fi # the only step that differs
  launch 2 --initial-cluster-state existing --initial-cluster "$(members 1 2 3)"
  serves 2
  stop 3
  rm -r data3
  await ctl 1 member remove "$(id 3)"
  add 3
  serves 3
  [ "$(for n in 1 2 3; do ctl $n endpoint hashkv; done | cut -d, -f2 | uniq -c | awk '{ print $1 }')" = 3 ]
}

restore() {
  cluster
  revision=$(field Revision) id=$(field ClusterID)
  stop 2 3
  ctl 1 snapshot save last.db
  stop 1
  rm -r data?
  for n in 1 2 3; do
    etcdutl snapshot restore last.db --name m$n --data-dir data$n --initial-cluster "$(members 1 2 3)" --initial-cluster-token second \
      --initial-advertise-peer-urls "$(peer $n)" --bump-revision 1000000 --mark-compacted
    resume $n
  done
  serves 1 2 3
  [ "$(field Revision)" = $((revision + 1000000)) ]
  [ "$(field ClusterID)" != "$id" ]
  fails compacted ctl 1 get --rev "$revision" a
  ctl 1 put b 1
  stop 2
  resume 2
  await prints '^1$' ctl 2 get b
  etcdutl snapshot restore last.db --data-dir data4 # one member, restored without its flags
  launch 4 --initial-cluster "$(members 4)"
  serves 4
}

force_new_cluster() {
  cluster
  ctl 1 put b 1 # so that etcd has stored the commit index of the earlier put
  ctl 1 put b 2
  stop 1 2 3
  rm -r data2 data3
  launch 1 --initial-cluster "$(members 1 2 3)" --force-new-cluster
  serves 1
  [ "$(ctl 1 member list | wc -l)" = 1 ]
  stop 1
  launch 1 --initial-cluster "$(members 1 2 3)"
  for n in 2 3; do
    add $n
    await web "$(probe $n)/readyz"
  done
  stop 1
  serves 2 3
}

proxies() { # etcd's own, in front of the server
  single
  etcd gateway start --endpoints "$(address 1)" --listen-addr "$(address 2)" &>2.log &
  etcd grpc-proxy start --endpoints "$(address 1)" --listen-addr "$(address 3)" --advertise-client-url "$(address 3)" \
    --namespace inner/ --resolver-prefix proxies --resolver-ttl 60 &>3.log &
  serves 2
  await ctl 3 put b proxied
  prints proxied ctl 1 get inner/b
  await prints "$(address 3)" ctl 3 member list
  etcdctl --endpoints "$(client 3)" watch b --rev 1 >events &
  await grep proxied events
}

kubernetes() { # the flags and probes of a StatefulSet with one CA
  certificates server root
  clients=https peers=https
  export ETCDCTL_CACERT=ca.crt ETCDCTL_CERT=root.crt ETCDCTL_KEY=root.key
  pod() {
    launch "$1" --wal-dir "data$1/wal" --initial-cluster "$(members 1 2 3)" --initial-cluster-state new --auto-compaction-retention 10m \
      --{,peer-}{client-cert-auth,trusted-ca-file=ca.crt,cert-file=server.crt,key-file=server.key}
  }
  for n in 1 2 3; do pod $n; done
  await ctl 1 put a kept
  serves 1 2 3
  for n in 3 2 1; do
    kill -TERM "${pids[$n]}"
    exits $n
    pod $n
    await web "$(probe $n)/readyz"
  done
  serves 1 2 3
}

descriptors() { # not in the guide: idle clients must not stop a client that is connected
  wrapper=(prlimit --nofile=512:512)
  single
  connect() { exec {fd}<>"/dev/tcp/$(address 1 | tr : /)"; }
  post() { printf 'POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s' ${#1} "$1" >&$first; }
  trap '' PIPE
  connect
  first=$fd
  cat <&$first >responses &
  post '{"key":"Yg=="}'
  await grep revision responses
  set +x
  for _ in {1..600}; do
    connect
    printf 'GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n' >&$fd || true
  done
  body="{\"key\":\"Yg==\",\"value\":\"$(head -c 1048576 /dev/urandom | base64 -w0)\"}"
  for _ in {1..80}; do post "$body"; done
  set -x
  await grep -E '"revision": ?"83"' responses
}

failed=0
for runbook in "${@:-${runbooks[@]}}"; do
  for server in ${SERVERS:-etcd tenet-kv}; do
    mkdir "$work/run"
    (
      set -ex
      cd "$work/run"
      trap '{ set +ex; kill -9 $(jobs -p); wait; } 2>/dev/null' EXIT
      "$runbook"
    ) &>"$work/run/steps.log"
    if [ $? = 0 ]; then # as a condition, the subshell would ignore set -e
      echo "ok     $runbook with $server"
    else
      failed=1
      echo "FAILED $runbook with $server"
      tail -n 12 "$work"/run/*.log | cut -c -400
    fi
    rm -rf "$work/run"
  done
done
[ $failed = 0 ] && echo "# all runbooks worked"
