#!/usr/bin/env bash
# Copies the data files of index.tsv from the repositories of sources.tsv to a
# directory. The tests verify their checksums.
set -euo pipefail

target=${1:?usage: download.sh DIR}
here=$(dirname "$0")
clones=$(mktemp -d)
trap 'rm -rf "$clones"' EXIT

tail -n +2 "$here/sources.tsv" | while read -r directory repository commit path _; do
	clone=$clones/$commit
	if [ ! -d "$clone" ]; then
		git clone --bare "$repository" "$clone"
	fi
	cut -f 1 "$here/index.tsv" | grep "^$directory/" | while read -r file; do
		mkdir -p "$(dirname "$target/$file")"
		git --git-dir "$clone" cat-file blob "$commit:$path/${file#"$directory"/}" >"$target/$file"
	done
done
