package main

import (
	"math"
	"path"
	"regexp"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/mutants/matrix"
)

// batch runs several checks in one command, so that they share its builds and the
// cores. Each check still has its own inputs and its own result.
type batch struct {
	// command returns the line of bash that runs these members.
	command func(members []check) string
	// read returns what the output says about each member. A member that is missing
	// has failed.
	read func(output []byte) map[string]finding
	// inconclusive, if set, reports whether a failed run is no verdict, and so is
	// repeated once.
	inconclusive func(output []byte) bool
}

// finding is what the output of a batch says about one member.
type finding struct {
	outcome outcome
	note    string
	// seconds is the member's own time, without what the members share.
	seconds float64
	hint    matrix.Hint
}

// check returns a member of the batch.
func (b *batch) check(name, member string, inputs ...input) check {
	c := check{name: name, batch: b, member: member, inputs: inputs}
	c.command = b.command([]check{c})
	return c
}

// judge returns the result of each member. whole has what they share: the time,
// the seed, and the seconds of the command, which are divided among them.
func (b *batch) judge(members []check, whole result, output []byte, err error) []result {
	found := b.read(output)
	var sum float64
	explained := false
	for i := range members {
		f, isReported := found[members[i].member]
		if !isReported {
			f = finding{outcome: fail, note: "the output has no result for it"}
		}
		f.seconds = max(f.seconds, 0.01) // the sum is a divisor
		found[members[i].member] = f
		sum += f.seconds
		explained = explained || f.outcome == fail
	}

	var all []result
	for i := range members {
		f := found[members[i].member]
		r := whole
		r.outcome = f.outcome
		r.note = f.note
		r.hint = f.hint
		r.seconds = int(math.Ceil(float64(whole.seconds) * f.seconds / sum))
		if err != nil && !explained {
			// The fault may lie with any member, as when the program leaks a goroutine.
			r.outcome = fail
			r.note = err.Error()
		}
		all = append(all, r)
	}
	return all
}

// joined returns the names of the members, each after a prefix, as words of bash.
func joined(members []check, prefix string) string {
	var words []string
	for i := range members {
		words = append(words, prefix+members[i].member)
	}
	return strings.Join(words, " ")
}

// anyOf returns a regular expression that matches exactly the members' names.
func anyOf(members []check) string {
	var names []string
	for i := range members {
		names = append(names, regexp.QuoteMeta(members[i].member))
	}
	return "^(" + strings.Join(names, "|") + ")$"
}

// quoted returns a text as one word of bash.
func quoted(text string) string {
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

// subtests returns a batch whose members are subtests of parent, such as
// "TestModelsHold/raft". goTest is the command without -run.
func subtests(parent, goTest string) *batch {
	command := func(members []check) string {
		levels := "^" + strings.ReplaceAll(parent, "/", "$/^") + "$"
		return goTest + " -run " + quoted(levels+"/"+anyOf(members))
	}
	return &batch{command: command, read: passedSubtests(parent)}
}

// passedSubtests returns a reader of the output of go test -v.
func passedSubtests(parent string) func(output []byte) map[string]finding {
	line := regexp.MustCompile(`(?m)^ *--- (PASS|FAIL): ` + parent + `/(\S+) \(([\d.]+)s\)$`)
	return func(output []byte) map[string]finding {
		all := map[string]finding{}
		for _, found := range line.FindAllSubmatch(output, -1) {
			all[string(found[2])] = findingOf(string(found[1]), string(found[3]))
		}
		return all
	}
}

// packageLine matches go test's last line about a package. It does not match if
// the line ends in "[no tests to run]".
var packageLine = regexp.MustCompile(`(?m)^(ok|FAIL) *\t` + regexp.QuoteMeta(modulePath) + `(\S*)\t([\d.]+)s$`)

// passedPackages reads the output of go test. The members are directories.
func passedPackages(output []byte) map[string]finding {
	all := map[string]finding{}
	for _, found := range packageLine.FindAllSubmatch(output, -1) {
		dir := path.Clean("./" + string(found[2]))
		all[dir] = findingOf(string(found[1]), string(found[3]))
	}
	return all
}

func findingOf(verdict, seconds string) finding {
	f := finding{outcome: pass}
	f.seconds, _ = strconv.ParseFloat(seconds, 64) // at worst, the time is unknown
	if verdict == "FAIL" {
		f.outcome = fail
		f.note = "a test has failed"
	}
	return f
}

// commandOf returns the line of bash that runs a check, or a batch of them.
func commandOf(checks []check) string {
	if b := checks[0].batch; b != nil {
		return b.command(checks)
	}
	return checks[0].command
}
