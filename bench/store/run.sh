#!/usr/bin/env bash
# Measures the ring, the three consistencies and transactions, and prints the tables of README.md, in minutes.
#
#   bench/store/run.sh [-turns 3] [-turn 500ms] [-only TEXT] [-cpuprofile FILE] [ring] [keys] [idle] [txn]
#
# The data are below $TMPDIR (/tmp), which must be on the disk that is to be measured.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
case $(stat -f -c %T "$work") in
  tmpfs | ramfs)
    printf '%s is in memory: set TMPDIR to a folder on a disk\n' "$(dirname "$work")" >&2
    exit 1
    ;;
esac

go build -C "$here" -tags peers -o "$work/store" .
TMPDIR=$work "$work/store" "$@"
