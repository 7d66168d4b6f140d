# The record of passes, with which .ci/run skips what has already passed with the
# same inputs. .ci/run sources it.
#
# A part is a section, or its share for one package or module, such as race/host.
# internal/deep/gate.go defines the inputs of each. A pass is an empty file that
# is named after the part and the hash of those inputs. The record is outside of
# the checkout, so all clones on a machine share it.
# shellcheck shell=bash disable=SC2154

# settings prints what the results depend on, besides the checkout.
settings() {
  go env GOVERSION GOOS GOARCH CGO_ENABLED GOEXPERIMENT GOFLAGS
  # The location of the record and of the histories does not matter.
  env | grep -E '^(TENET|RAPID)_' | grep -vE '^TENET_(CI_CACHE|HISTORIES)=' | LC_ALL=C sort
  if [ -n "${TENET_HISTORIES:-}" ]; then
    (cd "$TENET_HISTORIES" && find . -type f -exec cksum {} + | LC_ALL=C sort)
  fi
}

# open_record sets passes to the directory of the passes with today's settings.
open_record() {
  passes=$cache/passes/$(settings | git hash-object --stdin)
  mkdir -p "$passes"
  find "$cache/passes" -type f -mtime +30 -delete
}

# pass_of PART HASH prints the name of the file that stands for a pass.
pass_of() { echo "$passes/${1//\//+}@$2"; }

# hash_parts SECTION prints each part of a section with the hash of its inputs.
hash_parts() { "$bin/deep" -gate -only "^$1(/|\$)"; }

# incomplete REASON keeps the running section off the record, because it does not
# check all that it should.
incomplete() { incomplete_because=$*; }

# unless_passed SECTION runs a section for those of its parts that have no pass
# on record, or for all of them if $use_record is false. It sets outcome.
unless_passed() {
  local part hash parts=() count
  hash_parts "$1" >"$work/before"
  while read -r part hash; do
    if ! $use_record || [ ! -f "$(pass_of "$part" "$hash")" ]; then
      parts+=("$part")
    fi
  done <"$work/before"
  if [ ${#parts[@]} -eq 0 ]; then
    outcome="skipped: it has passed with the same inputs"
    return
  fi

  # If the section fails, its passes with the same inputs are in doubt.
  while read -r part hash; do
    [[ " ${parts[*]} " != *" $part "* ]] || rm -f "$(pass_of "$part" "$hash")"
  done <"$work/before"
  incomplete_because=
  "run_$1" "${parts[@]#"$1/"}"

  outcome=passed
  count=$(grep -c . "$work/before")
  [ "$count" -eq 1 ] || outcome+=" (${#parts[@]} of $count parts ran)"
  if [ -n "$incomplete_because" ]; then
    outcome+=", but is not recorded: $incomplete_because"
    return
  fi
  # A part whose inputs were edited meanwhile has passed with neither version.
  hash_parts "$1" >"$work/after"
  while read -r part hash; do
    if grep -qxF "$part $hash" "$work/after"; then
      touch "$(pass_of "$part" "$hash")"
    fi
  done <"$work/before"
}

is_clean() { [ -z "$(git --no-optional-locks status --porcelain)" ]; }

# record_commit notes that the checks of the section deep have passed for all
# changes up to HEAD.
record_commit() { touch "$(pass_of deep "$(git rev-parse HEAD)")"; }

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
