package main

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tenet-go/tenet/mutants/matrix"
)

// resultsFile has the last result of each check, one per line.
const resultsFile = "internal/selftest/deep/results.txt"

const resultsHeader = `# Written by go run ./internal/selftest/deep. Do not edit. See docs/internals/testing.md.
# check outcome seconds inputs commit time seed length [by=PACKAGE:TEST:SEED] [cpu= seeds= failed=] note
`

// outcome is how a run of a check ended.
type outcome string

const (
	pass outcome = "pass"
	fail outcome = "fail"
	// partial means that a search found no violation before its cutoff, or
	// that only a sample was checked.
	partial outcome = "partial"
)

// length is the form in which a check runs.
type length string

const (
	shortLength length = "short"
	fullLength  length = "full"
)

// covers reports whether l is at least as long as other.
func (l length) covers(other length) bool { return l == fullLength || other != fullLength }

// changedInputs stands for the hash if the inputs changed during the run.
const changedInputs = "changed"

// result is a run of a check.
type result struct {
	outcome outcome
	// seconds is the time to plan for: that of the last short run that did not
	// fail, if there was one.
	seconds int
	// inputs is the hash of the check's inputs.
	inputs string
	// commit ends in "+" if the checkout had uncommitted changes.
	commit string
	time   time.Time
	seed   uint64
	length length
	// hint is the test that has caught an injected bug, if one has.
	hint matrix.Hint
	// effort is empty unless the check is a random search. It includes the earlier
	// runs with the same inputs.
	effort effort
	// note has what the check counted, or why it failed.
	note string
}

// results are indexed by the name of the check.
type results map[string]result

func readResults(file string) (results, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("%w: run this in the root of a checkout", err)
	}
	return parseResults(string(text))
}

func parseResults(text string) (results, error) {
	all := results{}
	for i, line := range strings.Split(text, "\n") {
		fields := strings.Fields(line)
		if len(fields) == 0 || fields[0] == "#" {
			continue
		}
		if fields[0] == "<<<<<<<" {
			return nil, fmt.Errorf("%s:%d: a merge conflict: for each check, keep the failure or else the later line", resultsFile, i+1)
		}
		r, err := parseResult(fields[1:])
		if _, twice := all[fields[0]]; twice {
			err = fmt.Errorf("a second result of %s", fields[0])
		}
		if err != nil {
			return nil, fmt.Errorf("%s:%d: %w: restore the line from git, or delete it and run the check again", resultsFile, i+1, err)
		}
		all[fields[0]] = r
	}
	return all, nil
}

func parseResult(fields []string) (r result, err error) {
	if len(fields) < 2 {
		return r, errors.New("too few columns")
	}
	if r.outcome = outcome(fields[0]); !slices.Contains([]outcome{pass, fail, partial}, r.outcome) {
		return r, fmt.Errorf("unknown outcome %q", fields[0])
	}
	if r.seconds, err = strconv.Atoi(fields[1]); err != nil || r.seconds < 1 {
		return r, fmt.Errorf("%q is not a positive number of seconds", fields[1])
	}
	if len(fields) < 7 {
		return r, errors.New("too few columns")
	}
	r.inputs = fields[2]
	r.commit = fields[3]
	if r.time, err = time.Parse(time.RFC3339, fields[4]); err != nil {
		return r, fmt.Errorf("%q is not a time", fields[4])
	}
	if r.seed, err = strconv.ParseUint(fields[5], 10, 64); err != nil {
		return r, fmt.Errorf("%q is not a seed", fields[5])
	}
	if r.length = length(fields[6]); r.length != shortLength && r.length != fullLength {
		return r, fmt.Errorf("unknown length %q", fields[6])
	}
	rest := fields[7:]
	if len(rest) > 0 && strings.HasPrefix(rest[0], "by=") {
		words := strings.ReplaceAll(strings.TrimPrefix(rest[0], "by="), ":", " ")
		if _, err := fmt.Sscanln(words, &r.hint.Package, &r.hint.Test, &r.hint.Seed); err != nil {
			return r, fmt.Errorf("%q does not name a package, a test and a seed", rest[0])
		}
		rest = rest[1:]
	}
	r.effort, rest, err = parseEffort(rest)
	r.note = strings.Join(rest, " ")
	return r, err
}

func (all results) format() string {
	var b strings.Builder
	b.WriteString(resultsHeader)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		r := all[name]
		fields := []string{name, string(r.outcome), strconv.Itoa(r.seconds)}
		fields = append(fields, r.inputs, r.commit, r.time.UTC().Format(time.RFC3339), fmt.Sprint(r.seed), string(r.length))
		if r.hint.Test != "" {
			fields = append(fields, fmt.Sprintf("by=%s:%s:%d", r.hint.Package, r.hint.Test, r.hint.Seed))
		}
		fields = append(fields, r.effort.format()...)
		fields = append(fields, strings.Fields(r.note)...)
		fmt.Fprintln(&b, strings.Join(fields, " "))
	}
	return b.String()
}

// updateResults changes the file as it is now, since a run takes hours in which
// it may be merged. An interrupt leaves the old version or the new one.
func updateResults(file string, change func(results)) error {
	all, err := readResults(file)
	if err != nil {
		return err
	}
	change(all)
	temporary := fmt.Sprintf("%s.%d.tmp", file, os.Getpid())
	if err := os.WriteFile(temporary, []byte(all.format()), 0o644); err != nil {
		return err
	}
	return os.Rename(temporary, file)
}

// add stores a result and reports true, unless the stored one says more. Only a
// run with the same seed and at least the same length replaces a failure. A
// search that was cut off replaces no longer search of the same model.
//
// The effort of a random search adds up while its inputs stay the same.
func (all results) add(name string, r result) bool {
	old := all[name]
	sameInputs := r.inputs == old.inputs && r.inputs != changedInputs
	if sameInputs {
		r.effort = old.effort.plus(r.effort)
	}
	switch {
	case old.outcome == fail && (r.seed != old.seed || !r.length.covers(old.length)):
		if sameInputs {
			old.effort = r.effort
			all[name] = old
		}
		return false
	case r.outcome == partial && r.inputs == old.inputs && (old.outcome != partial || !r.length.covers(old.length)):
		return false
	case r.outcome == fail, r.length == fullLength:
		r.seconds = cmp.Or(old.seconds, r.seconds)
	}
	all[name] = r
	return true
}

// unknownTime is the number of seconds assumed of a check without a result.
const unknownTime = 30

// seconds returns how long a check is expected to take.
func (all results) seconds(c *check) int {
	seconds := cmp.Or(all[c.name].seconds, unknownTime)
	if c.cutoff > 0 {
		return min(seconds, int(c.cutoff.Seconds()))
	}
	return seconds
}
