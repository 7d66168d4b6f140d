#!/usr/bin/env bash
# Runs a command with three disks that each write at most $RATE bytes per second (125000000). It needs Linux and root.
#
#   bench/host/throttle.sh bench/host/run.sh
#
# The disks are loop devices with ext4, of $SIZE (2G) each. They are in memory, because on one real disk they would wait for each other's syncs.
# $DISKS lists their directories for the command, which runs in a new cgroup. The limit applies only to that cgroup and those devices.
. "$(dirname "$0")/../scratch.sh"

if [[ -d /sys/fs/cgroup/blkio ]]; then
  group=/sys/fs/cgroup/blkio/tenet-bench-$$
  limit() { echo "$1 $2" >"$group/blkio.throttle.write_bps_device"; }
else
  group=/sys/fs/cgroup/tenet-bench-$$
  limit() { echo "$1 wbps=$2" >"$group/io.max"; }
fi

disks=()
clean_up() {
  local disk
  for disk in "${disks[@]}"; do
    umount "$disk" # this also frees the loop device
  done
  ! mountpoint -q "$work" || umount --lazy "$work"
  [[ ! -d $group ]] || rmdir "$group"
  rm -rf "$work"
}
trap clean_up EXIT

mkdir "$group"
mount -t tmpfs tmpfs "$work"
for disk in "$work"/{1,2,3}; do
  truncate -s "${SIZE:-2G}" "$disk.img"
  # Otherwise the kernel would initialize the tables during the runs.
  mkfs.ext4 -q -E lazy_itable_init=0,lazy_journal_init=0 "$disk.img"
  mkdir "$disk"
  mount -o loop "$disk.img" "$disk"
  disks+=("$disk")
  limit "$(mountpoint -d "$disk")" "${RATE:-125000000}"
done

(
  echo "$BASHPID" >"$group/cgroup.procs"
  DISKS=${disks[0]}:${disks[1]}:${disks[2]} exec "$@"
)
