#!/usr/bin/env bash
# Measures the core of package multipaxos beside four others, and prints a table. Takes about a minute.
#
#   bench/multipaxos/run.sh [-runs n] [-time duration] [-loads regexp]
#
# The Rust crates are built by cargo, and kept in $PEERS_DIR.
set -euo pipefail
cd "$(dirname "$0")"
if ! command -v cargo >/dev/null; then
  echo "without the Rust crates: they are built by cargo, which is not installed (https://rustup.rs)" >&2
  exec go run -C ../raft ./multipaxos "$@"
fi
dir=${PEERS_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/tenet-paxos-peers}
cargo build --quiet --locked --release --manifest-path peers/Cargo.toml --target-dir "$dir"
exec go run -C ../raft ./multipaxos -peers "$(cd "$dir" && pwd)/release/peers" "$@"
