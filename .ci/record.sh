# The record of passes, with which .ci/run skips what has already passed with the
# same inputs. .ci/run sources it.
#
# A part is a section, or its share for one package or module, such as race/host.
# internal/selftest/deep/gate.go defines the inputs of each. A pass is an empty file that
# is named after the part and the hash of those inputs. The record is outside of
# the checkout, so all clones on a machine share it.
# shellcheck shell=bash disable=SC2154

# settings prints what the results of all parts depend on.
settings() {
  go env GOVERSION GOOS GOARCH CGO_ENABLED GOEXPERIMENT GOFLAGS
  # Whatever version the nested modules pin, the workspace builds the checkout.
  grep -v "^replace ${module}[ /]" go.work
  # The location of the record and of the histories does not matter.
  env | grep -E '^(TENET|RAPID)_' | grep -vE '^TENET_(CI_CACHE|HISTORIES)=' | LC_ALL=C sort
  if [ -n "${TENET_HISTORIES:-}" ]; then
    (cd "$TENET_HISTORIES" && find . -type f -exec cksum {} + | LC_ALL=C sort)
  fi
}

# open_record sets passes to the directory of the passes with today's settings.
open_record() {
  [ -z "${TENET_HISTORIES:-}" ] || [ -d "$TENET_HISTORIES" ] ||
    fail "TENET_HISTORIES=$TENET_HISTORIES is not a directory: correct it, or unset it"
  passes=$cache/passes/$(settings | git hash-object --stdin)
  mkdir -p "$passes" || fail "cannot keep the record of passes in $cache: set TENET_CI_CACHE to another directory"
  find "$cache/passes" -type f -mtime +30 -delete
}

# pass_of PART HASH prints the name of the file that stands for a pass.
pass_of() { echo "$passes/${1//\//+}@$2"; }

# hash_parts SECTION prints each part of a section with the hash of its inputs.
hash_parts() { "$bin/deep" -gate -only "^$1(/|\$)"; }

# inputs_of SECTION prints the files that its parts depend on.
inputs_of() { "$bin/deep" -gate -only "^$1(/|\$)" -inputs; }

# check_unedited SECTION calls incomplete if an input has been edited since the file
# $work/started was created. The section may then have run an earlier version of
# its script, or have seen an edit that is undone by now.
check_unedited() {
  local file
  hash_parts "$1" >"$work/after"
  cmp -s "$work/before" "$work/after" || incomplete "its inputs have changed meanwhile"
  inputs_of "$1" >"$work/inputs"
  while read -r file; do
    [ ! "$file" -nt "$work/started" ] || incomplete "$file was edited meanwhile"
  done <"$work/inputs"
}

# incomplete REASON keeps the running section off the record, because it does not
# check all that it should.
incomplete() { incomplete_because=$*; }

# unless_passed SECTION runs a section for those of its parts that have no pass
# on record, or for all of them if $use_record is false. It sets outcome.
unless_passed() {
  local part hash pass count parts=() due=()
  hash_parts "$1" >"$work/before"
  while read -r part hash; do
    pass=$(pass_of "$part" "$hash")
    if ! $use_record || [ ! -f "$pass" ]; then
      parts+=("$part")
      due+=("$pass")
    fi
  done <"$work/before"
  if [ ${#parts[@]} -eq 0 ]; then
    outcome="skipped: it has passed with the same inputs"
    return
  fi

  rm -f "${due[@]}" # if the section fails, an earlier pass is in doubt
  incomplete_because=
  "run_$1" "${parts[@]#"$1/"}"
  check_unedited "$1"

  outcome=passed
  count=$(grep -c . "$work/before")
  [ "$count" -eq 1 ] || outcome+=" (${#parts[@]} of $count parts ran)"
  if [ -z "$incomplete_because" ]; then
    touch "${due[@]}"
  else
    outcome+=", but is not recorded: $incomplete_because"
  fi
}

is_clean() { [ -z "$(git --no-optional-locks status --porcelain)" ]; }

# record_commit COMMIT notes that the section deep has passed for all changes up to
# that commit.
record_commit() { touch "$(pass_of deep "$1")"; }

# last_recorded_commit prints the newest such commit among the last 200, if any.
last_recorded_commit() {
  local commit
  for commit in $(git rev-list -200 HEAD); do
    if [ -f "$(pass_of deep "$commit")" ]; then
      echo "$commit"
      return
    fi
  done
}
