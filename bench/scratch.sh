# Sourced by the run scripts. It sets $here to the directory of the script, and
# creates the temporary directory $work, which is removed on exit.
# shellcheck shell=bash disable=SC2034
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# need_disk exits if $work is in memory, where syncs cost nothing.
need_disk() {
  case $(stat -f -c %T "$work") in
    tmpfs | ramfs)
      echo "$(dirname "$work") is in memory: set TMPDIR to a directory on a disk" >&2
      exit 1
      ;;
  esac
}
