#!/usr/bin/env bash
# Compares detector/gossip with memberlist, and prints two tables:
#
#   bench/detector/gossip.sh [members] [runs]
. "$(dirname "$0")/../scratch.sh"

go test -C "$here" -c -o "$work/detector" .

cd "$work"
./detector -test.run '^TestLoopback$' -loopback "${1:-20}"
GOGC=400 ./detector -test.run '^TestCompare$' -test.timeout 0 -detectors gossip,memberlist -conditions killed,calm,lossy,stalls -sizes "${1:-20}" -runs "${2:-5}"
