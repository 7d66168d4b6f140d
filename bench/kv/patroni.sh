#!/usr/bin/env bash
# Runs two PostgreSQL servers under Patroni, with three tenet-kv servers as its etcd. It kills the store's leader, then the
# primary, and fails unless the standby takes over with every committed row.
#
#   bench/kv/patroni.sh     # listens on loopback, at the ten ports after PORT (19400)
#
# It needs Go and Python 3. It installs Patroni from PyPI and, unless initdb is installed, PostgreSQL from conda-forge with
# micromamba, into a temporary directory.
set -euo pipefail

work=$(mktemp -d)
# stop kills a Patroni node and its PostgreSQL, which runs in a session of its own.
stop() {
  local all=("${patroni[$1]}") postmaster
  if postmaster=$(head -1 "$work/pg/$1/postmaster.pid"); then
    mapfile -t -O 1 all < <(echo "$postmaster"; pgrep -P "$postmaster")
  fi
  kill -9 "${all[@]}" || true
  wait "${patroni[$1]}" || true
  unset "patroni[$1]"
} 2>/dev/null
declare -A patroni
trap 'for name in "${!patroni[@]}"; do stop "$name"; done; kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT

echo "# installing"
go build -C "$(dirname "$0")" -o "$work" github.com/tenet-go/tenet/kv/server/cmd/tenet-kv go.etcd.io/etcd/etcdctl/v3
cd "$work"
mkdir pg
as=()
if [ "$(id -u)" = 0 ]; then # PostgreSQL refuses to run as root
  chmod a+rx . && chown nobody pg
  as=(setpriv --reuid nobody --regid "$(id -g nobody)" --clear-groups)
fi
"$("${as[@]}" sh -c 'command -v python3')" -m venv --without-pip venv # a Python that this user can run
python3 -m pip --python venv/bin/python install -q --disable-pip-version-check 'patroni[etcd3]==4.1.5' 'psycopg[binary]==3.3.11'
initdb=$(compgen -G '/usr/lib/postgresql/*/bin/initdb' | tail -1 || command -v initdb || true)
if [ -z "$initdb" ]; then
  micromamba create -q -y -p "$work/conda" -c conda-forge --override-channels postgresql
  initdb=$work/conda/bin/initdb
fi
bin=$(dirname "$(realpath "$initdb")")
venv/bin/patroni --version && "$bin/postgres" --version

port() { echo $((${PORT:-19400} + $1)); }
url() { echo "http://127.0.0.1:$(port "$1")"; }
await() { # until a command succeeds
  for _ in $(seq 240); do "$@" >/dev/null 2>&1 && return || sleep 0.5; done
  tail -n 20 ./*.log && echo "FAILED: $*" && exit 1
}
declare -A number=([a]=7 [b]=9)
sql() { "$bin/psql" -XAtq -v ON_ERROR_STOP=1 -h 127.0.0.1 -p "$(port "${number[$1]}")" -U postgres -c "$2"; }
sql_is() { [ "$(sql "$1" "$2")" = "$3" ]; }
key() { ./etcdctl get "/service/test/$1" "${@:2}"; }
key_has() { key "$1" --print-value-only | grep -q "$2"; }

for n in 1 2 3; do
  ./tenet-kv --name "kv$n" --data-dir "kv$n" --listen-client-urls "$(url $n)" --advertise-client-urls "$(url $n)" \
    --listen-peer-urls "$(url $((n + 3)))" --initial-cluster "kv1=$(url 4),kv2=$(url 5),kv3=$(url 6)" >"kv$n.log" 2>&1 &
  store[$(port $n)]=$!
done
export ETCDCTL_ENDPOINTS="$(url 1),$(url 2),$(url 3)"
await ./etcdctl endpoint health
leader=$(./etcdctl endpoint status | awk -F '[:,]' '/true/ { print $3 }')

for name in a b; do
  cat >$name.yml <<END
scope: test
name: $name
etcd3: {hosts: "127.0.0.1:$leader"} # Patroni finds the other members by itself
restapi: {listen: "127.0.0.1:$(port $((number[$name] + 1)))", connect_address: "127.0.0.1:$(port $((number[$name] + 1)))"}
watchdog: {mode: "off"}
bootstrap:
  dcs: {ttl: 20, loop_wait: 2, retry_timeout: 8, synchronous_mode: true}
postgresql:
  listen: "127.0.0.1:$(port "${number[$name]}")"
  connect_address: "127.0.0.1:$(port "${number[$name]}")"
  data_dir: $work/pg/$name
  bin_dir: $bin
  pgpass: $work/pg/$name.pgpass
  authentication: {superuser: {username: postgres}, replication: {username: replicator}}
  parameters: {unix_socket_directories: "", shared_memory_type: mmap, dynamic_shared_memory_type: mmap}
  pg_hba: [host all all 127.0.0.1/32 trust, host replication all 127.0.0.1/32 trust]
END
  chmod a+r $name.yml
  "${as[@]}" venv/bin/patroni $name.yml >$name.log 2>&1 &
  patroni[$name]=$!
  await sql $name "select 1"
  await key_has leader '^a$'
done
await key_has sync '"sync_standby": *"b"'
sql a "create table rows (n int); insert into rows values (1)"
echo "# a is the primary, b is its synchronous standby, and row 1 is committed"

lock=$(key leader -w fields | grep CreateRevision)
echo "# kill -9 of the store's leader, the only member in Patroni's configuration"
{ kill -9 "${store[leader]}" && wait "${store[leader]}"; } 2>/dev/null || true
# A lease that is granted now with Patroni's TTL outlasts Patroni's own, unless Patroni renews that.
await ./etcdctl put /service/test/marker x
./etcdctl put /service/test/marker expires --lease "$(./etcdctl lease grant 21 | cut -d ' ' -f 2)" >/dev/null
expired() { key marker -w fields | grep -q '"Count" : 0'; }
await expired
diff <(echo "$lock") <(key leader -w fields | grep CreateRevision)
sql a "insert into rows values (2)"
echo "# a has kept its leader key for longer than the TTL, and row 2 is committed"

echo "# kill -9 of a: Patroni and PostgreSQL"
stop a
await sql_is b "select pg_is_in_recovery()" f
key_has leader '^b$'
sql b "insert into rows values (3)"
diff <(seq 3) <(sql b "select n from rows order by n")
echo "# b is the primary, and has all 3 rows"
