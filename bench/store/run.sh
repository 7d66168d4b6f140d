#!/usr/bin/env bash
# Measures the ring, the three consistencies, transactions and placement, and prints tables, in minutes.
#
#   bench/store/run.sh [-turns 3] [-turn 500ms] [-only TEXT] [-cpuprofile FILE] [ring] [keys] [idle] [txn] [reads] [growth] [handoff]
#
# The data are below $TMPDIR (/tmp), which must be on the disk that is to be measured.
. "$(dirname "$0")/../scratch.sh"
need_disk

go build -C "$here" -tags peers -o "$work/store" .
TMPDIR=$work "$work/store" "$@"
