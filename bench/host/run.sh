#!/usr/bin/env bash
# Measures replicated state machines side by side, and prints tables of the medians.
#
#   bench/host/run.sh [output]
#
# The output of the benchmarks, for benchstat, goes to the file, or to one that is deleted. For each load in turn the systems are run one after the other, each
# in a process of its own, $COUNT times (5), for $BENCHTIME (5s) each. $LOADS is a regular expression of loads, such as clients=16 or Read, and $SYSTEMS
# names the systems. Their data are below $TMPDIR (/tmp), which must be on the disk that is to be measured.
# Without $LOADS and $SYSTEMS, it also measures etcd, larger commands and snapshots. That takes two hours, and needs 4 GB of disk.
. "$(dirname "$0")/../scratch.sh"
need_disk
output=$(realpath "${1:-$work/output}")
: >"$output"

go test -C "$here" -c -o "$work/host" .
go build -C "$here" -o "$work/table" ./table

# measure PATTERN: each element of the path of a benchmark is matched on its own. A run that fails is made again: on a busy machine the leader may change.
measure() {
  local try
  for try in 1 2 3; do
    if TMPDIR=$work "$work/host" -test.run '^$' -test.bench "$1" -test.benchtime "${BENCHTIME:-5s}" -test.timeout 1h >"$work/run"; then
      cat "$work/run" >>"$output"
      return
    fi
    printf 'failed, try %s of 3: %s\n' "$try" "$1" >&2
    tail -n 5 "$work/run" >&2
  done
  return 1
}

cd "$work"
for ((count = 0; count < ${COUNT:-5}; count++)); do
  measure '^BenchmarkDisk$'
  for load in Benchmark/bytes={16/clients={1,16,256,2048},1024/clients=256,102400/clients=16} BenchmarkDelay/clients={1,256,2048} \
    BenchmarkRead/clients={1,16,256} BenchmarkSnapshot; do
    [[ $load =~ ${LOADS:-.} ]] || continue
    for system in ${SYSTEMS:-tenet hashicorp dragonboat_pebble dragonboat_tan etcd floor}; do
      [[ $system != floor || $load == Benchmark/* ]] || continue # it only applies commands
      rest=${load#"${load%%/*}"}
      measure "^${load%%/*}\$/^system=$system${rest//\//\$/^}\$"
    done
  done
done
./table <"$output"
