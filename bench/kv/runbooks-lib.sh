# The steps of runbooks.sh. A member is a number from 1 to 9, and $server is its program.
clients=http peers=http wrapper=()
unset "${!ETCD_@}" "${!ETCDCTL_@}"

address() { echo "127.0.0.1:$((${PORT:-19500} + $1))"; }
client() { echo "$clients://$(address "$1")"; }
peer() { echo "$peers://$(address "1$1")"; }
probe() { echo "http://$(address "2$1")"; }
members() { for m; do echo "m$m=$(peer "$m")"; done | paste -sd,; }

ctl() { etcdctl --endpoints "$(client "$1")" --command-timeout 30s "${@:2}"; }
web() { curl -fsS --noproxy '*' --max-time 30 "$@"; }
field() { ctl 1 get a -w fields | awk -v name="\"$1\"" '$1 == name { print $3 }'; }
id() { ctl 1 member list | grep -F "$(peer "$1")" | cut -d, -f1; }

# prints PATTERN COMMAND... and fails PATTERN COMMAND... check a command's exit code and output.
prints() { "${@:2}" &>output.log && grep -Eq "$1" output.log; }
fails() { ! "${@:2}" &>output.log && grep -Eq "$1" output.log; }
await() {
  local deadline=$((SECONDS + 60))
  until "$@"; do
    ((SECONDS < deadline)) || return
    sleep 0.5
  done
}

# resume starts a member without any --initial-* flag.
resume() {
  "${wrapper[@]}" "$server" --name "m$1" --data-dir "data$1" --{listen,advertise}-client-urls="$(client "$1")" --listen-peer-urls "$(peer "$1")" \
    --listen-metrics-urls "$(probe "$1")" "${@:2}" &>>"$1.log" &
  pids[$1]=$!
}
launch() { resume "$1" --initial-advertise-peer-urls "$(peer "$1")" "${@:2}"; }
exits() { await test ! -e "/proc/${pids[$1]}"; }
stop() {
  for m; do
    kill -9 "${pids[$m]}"
    wait "${pids[$m]}" || true
  done
}

# single and cluster start one and three members, and write the key that serves reads.
single() {
  launch 1 --initial-cluster "$(members 1)" "$@"
  await ctl 1 put a kept
}
cluster() {
  for m in 1 2 3; do launch $m --initial-cluster "$(members 1 2 3)" "$@"; done
  await ctl 1 put a kept
  serves 1 2 3
}
serves() { for m; do await prints '^kept$' ctl "$m" get a; done; }
lead() { await etcdctl --endpoints "$(client 1),$(client 2),$(client 3)" move-leader "$(id "$1")"; }

# join starts a member with the settings that "member add" has written to the file "added".
join() { launch "$@" --initial-cluster-state existing --initial-cluster "$(grep ^ETCD_INITIAL_CLUSTER= added | cut -d'"' -f2)"; }
add() {
  await ctl 1 member add "m$1" --peer-urls "$(peer "$1")" >added
  join "$@"
}

sign() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$1" -keyout "$1.key" -out "$1.crt" "${@:2}"; }
issue() { sign "$1" -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE -addext "subjectAltName=$2" "${@:3}"; }
certificates() {
  sign ca
  for name; do issue "$name" IP:127.0.0.1,DNS:localhost; done
}
revoke() {
  printf '[ours]\ndatabase=index\ncrlnumber=number\ncertificate=ca.crt\nprivate_key=ca.key\ndefault_md=sha256\n' >ca.cnf
  touch index
  echo 01 >number
  openssl ca -config ca.cnf -name ours -revoke "$1.crt"
  openssl ca -config ca.cnf -name ours -gencrl -crldays 1 | openssl crl -outform DER -out crl.der
}
