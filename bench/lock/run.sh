#!/usr/bin/env bash
# Measures pairs of lock and unlock a second, side by side, and prints a table of the medians.
#
#   bench/lock/run.sh
#
# For each load in turn the systems are run one after the other, each in a process of its own, $COUNT times (1). Their data are below $TMPDIR (/tmp), which must
# be on a real disk.
. "$(dirname "$0")/../scratch.sh"
need_disk

go test -C "$here" -c -o "$work/lock" .
cd "$work"

for ((round = 0; round < ${COUNT:-1}; round++)); do
  for load in apart/clients=1:300 apart/clients=16:3000 apart/clients=256:10000 together/clients=2:150 together/clients=16:150; do
    for system in tenet etcd redsync; do
      name=^system=$system\$/${load%:*}
      TMPDIR=$work ./lock -test.run '^$' -test.bench "^Benchmark\$/${name//\//\$/^}\$" -test.benchtime "${load#*:}x" -test.timeout 5m | grep pairs/s || printf 'failed: %s %s\n' "$system" "$load" >&2
    done
  done
done | awk '
  { print | "cat >&2" }
  { sub(/^Benchmark\/system=/, ""); sub(/-[0-9]+$/, "", $1); for (i = 2; i < NF; i++) if ($(i + 1) == "pairs/s") all[$1] = all[$1] " " $i }
  { sub(/^[a-z]+\//, "", $1); if (!seen[$1]++) loads[++count] = $1 }
  END {
    close("cat >&2")
    for (name in all) {
      n = split(all[name], v, " ")
      for (i = 2; i <= n; i++) for (j = i; j > 1 && v[j] + 0 < v[j - 1] + 0; j--) { t = v[j]; v[j] = v[j - 1]; v[j - 1] = t }
      median[name] = v[int((n + 1) / 2)]
    }
    print "| clients | tenet | etcd | redsync | tenet / etcd |\n|---|--:|--:|--:|--:|"
    for (i = 1; i <= count; i++) {
      ours = median["tenet/" loads[i]]; etcd = median["etcd/" loads[i]]
      split(loads[i], part, "/clients=")
      printf "| %d, %s | %.0f | %.0f | %.0f | %.1f |\n", part[2], part[1] == "apart" ? "a lock each" : "one lock", ours, etcd, median["redsync/" loads[i]], etcd ? ours / etcd : 0
    }
  }'
