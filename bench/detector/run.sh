#!/usr/bin/env bash
# Gives the same failures to Tenet's failure detector and to memberlist, and prints the figures of README.md. Time is virtual; the processor needs some
# two minutes for groups of 10 members, and more for larger ones:
#
#   bench/detector/run.sh [members] [runs]
#
# Members is 10 if it is not given, and runs 20. Groups of 100 with 1 run take about as long.
# For memberlist with SuspicionMult 1: go test -C bench/detector -run Compare -v . -args -sizes 10 -runs 10 -detectors quick
. "$(dirname "$0")/../scratch.sh"

go test -C "$here" -c -o "$work/detector" .

cd "$work"
./detector -test.run '^TestCompare$' -test.timeout 0 -sizes "${1:-10}" -runs "${2:-20}"
./detector -test.run '^TestScale$' -test.timeout 0 -scale "${SCALE:-10,100,1000}"
