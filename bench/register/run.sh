#!/usr/bin/env bash
# Measures registers beside transactions of etcd, and prints a table, in about a minute.
#
#   bench/register/run.sh [-turns 5] [-turn 1.5s] [-systems tenet,tenet-spread,etcd]
#
# The data are below $TMPDIR (/tmp), which must be on the disk that is to be measured.
. "$(dirname "$0")/../scratch.sh"
need_disk

go test -C "$here" -c -o "$work/register" .
TMPDIR=$work "$work/register" -test.run Figures -turns 5 "$@" | grep --line-buffered -v '^PASS$'
