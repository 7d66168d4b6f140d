# The section servers, which .ci/run sources.
# shellcheck shell=bash disable=SC2154

# run_servers PART... A missing program fails the tests, also on a developer's machine.
run_servers() {
  local part
  if [ "$(go env GOOS)" != linux ]; then
    heading "real servers"
    incomplete "partitions need Linux"
    return
  fi
  for part; do "servers_$part"; done
}

servers_faulttest() {
  heading "faulttest, beside the verdicts of tenet history check"
  go build -ldflags='-s -w' -o "$work/" ./cmd/tenet
  go test -vet=off -count=1 ./faulttest -tenet "$work/tenet"
}

servers_page() {
  heading "the page of a history, in Chromium"
  command -v chromium >/dev/null || provide chromium
  go test -vet=off -count=1 ./linearizability/page -run TestBrowser -browser
}

servers_demo() {
  heading "tenet demo, in Chromium"
  command -v chromium >/dev/null || provide chromium
  go test -vet=off -count=1 ./cmd/tenet/internal/demo -run TestBrowser -browser
}

servers_examples() {
  local prefix=$root/.tools/etcd-$etcd path
  heading "PostgreSQL, Redis, etcd and tenet-kv under faults"
  command -v initdb >/dev/null || compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || provide postgresql
  command -v redis-server >/dev/null || provide redis-server
  command -v chromium >/dev/null || provide chromium
  if [ ! -x "$prefix/bin/etcd" ] && command -v micromamba >/dev/null; then
    micromamba create -qy -p "$prefix" -c conda-forge --override-channels "etcd=$etcd"
  fi
  go build -ldflags='-s -w' -o "$work/" ./kv/server/cmd/tenet-kv
  path=$(printf '%s:' "$work" "$prefix/bin" /usr/lib/postgresql/*/bin)
  PATH=$path$PATH go test -C examples/faults -vet=off -count=1 -timeout 20m -parallel 4 . -servers -v
  # Finding the stall of hashicorp/raft takes minutes, so only Tenet's side runs here.
  go test -C examples/faults -vet=off -count=1 -timeout 10m ./hashicorp -run TestTenet -rounds 1 -v
}
