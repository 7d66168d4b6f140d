#!/usr/bin/env bash
# Prints one of the tables that README.md describes.
#
#   bench/balance/run.sh Latency [-seed 11] [-traces 3] [-requests 100000]
#   bench/balance/run.sh Curves [-traces 3] [-plot curves.svg]
#   bench/balance/run.sh Pick
#   bench/balance/run.sh BadHTTP|BadGRPC
. "$(dirname "$0")/../scratch.sh"

case ${1:-} in
  Latency | Curves | Pick | BadHTTP | BadGRPC) ;;
  *) echo "usage: $0 Latency|Curves|Pick|BadHTTP|BadGRPC [flags]" >&2; exit 2 ;;
esac
go test -C "$here" -c -o "$work/balance"
PATH=$PATH:/usr/sbin "$work/balance" -test.run "^Test$1\$" -report "${@:2}"
