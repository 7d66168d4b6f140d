package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"path"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/mutants"
	"github.com/tenet-go/tenet/mutants/matrix"
)

// savedMutants returns the batch that injects a subject's patches.
func savedMutants(s *matrix.Subject) *batch {
	command := func(members []check) string {
		line := "tenet mutants " + s.Name + " --group scenario,spec --first --json --only " + quoted(anyOf(members))
		hints := map[string]matrix.Hint{}
		for i := range members {
			if members[i].hint.Test != "" {
				hints[members[i].member] = members[i].hint
			}
		}
		if len(hints) == 0 {
			return line
		}
		text, _ := json.Marshal(hints) // strings and numbers always encode
		return line + " --hints <(printf %s " + quoted(string(text)) + ")"
	}
	return &batch{command: command, read: caughtMutants}
}

// caughtMutants reads the JSON of tenet mutants. A mutant passes if it is caught or
// justified, and no problem names it.
func caughtMutants(output []byte) map[string]finding {
	all := map[string]finding{}
	report := readReport(output)
	for _, row := range report.Rows {
		f := finding{outcome: pass}
		f.hint, _ = row.Hint()
		for _, r := range row.Results {
			f.seconds += r.Seconds
		}
		switch {
		case row.Argument != "":
			f.note = "it survives with a justification"
		case onlyTimedOut(row):
			f.note = "it is caught only by a timeout"
		case !row.Caught():
			f.outcome = fail
			f.note = "no check catches it"
		}
		for _, problem := range report.Problems {
			if why, isAboutRow := strings.CutPrefix(problem, row.Name+": "); isAboutRow {
				f.outcome = fail
				f.note = why
			}
		}
		all[row.Name] = f
	}
	return all
}

// readReport returns the report in the output of tenet mutants, or an empty one.
func readReport(output []byte) (report matrix.Report) {
	start := max(bytes.IndexByte(output, '{'), 0) // lines of progress come first
	if json.Unmarshal(output[start:], &report) != nil {
		return matrix.Report{}
	}
	return report
}

// testsThatLookFor returns the tests that look for a subject's bugs, and the
// justifications of the bugs that they miss.
func testsThatLookFor(s *matrix.Subject) (all []input) {
	if s.Survivors != "" || s.Bugs != "" {
		all = append(all, files(cmp.Or(s.Survivors, path.Join(s.Bugs, "survivors.txt"))))
	}
	dirs := slices.Clone(s.Packages)
	for _, rung := range s.Rungs("") {
		for _, c := range rung.Checks {
			if test, ok := c.(matrix.GoTest); ok {
				dirs = appendNew(dirs, test.Package)
			}
		}
	}
	// A protocol's scenarios and the simulator's searches wrap their GoTest.
	for _, p := range allProtocols {
		if p.Name == s.Name {
			dirs = appendNew(dirs, p.Folder())
		}
	}
	if s.Name == "simulator" {
		dirs = append(dirs, "internal/harness/systems")
	}
	for _, dir := range dirs {
		all = append(all, tests(dir))
	}
	return all
}

// survivorCeiling is the percentage of all of a subject's syntax mutants that
// may survive without a justification. In the short sample, none may.
const survivorCeiling = 25

// syntaxMutants injects a sample of the mutants of the syntax tree. The sample is
// chosen by name, so that a change to one function does not replace all of it.
func (c *catalog) syntaxMutants() (all []check) {
	for _, s := range mutants.Subjects() {
		if len(s.Packages) == 0 {
			continue
		}
		command := "tenet mutants " + s.Name + " --group syntax --first --json"
		ceiling := survivorCeiling
		if !c.full {
			command += " --sample 15 --by-name"
			ceiling = 0
		}
		inputs := testsThatLookFor(s)
		for _, dir := range s.Packages {
			inputs = append(inputs, code(dir))
		}
		all = append(all, check{
			name: "syntax/" + s.Name, schedule: inTurn, command: command, interpret: survivorsUpTo(ceiling),
			inputs: inputs, parameters: fmt.Sprint(survivorCeiling),
		})
	}
	return all
}

// survivorsUpTo returns a verdict on the JSON of tenet mutants. It tolerates a
// percentage of survivors without a justification, and no other problem.
func survivorsUpTo(ceiling int) func(*check, []byte, error) (outcome, string) {
	return func(_ *check, output []byte, err error) (outcome, string) {
		exit, exited := errors.AsType[*exec.ExitError](err)
		if hasReport := err == nil || exited && exit.ExitCode() == 1; !hasReport {
			return fail, err.Error()
		}
		report := readReport(output)
		if len(report.Rows) == 0 {
			return fail, "the output is not a report of mutants"
		}
		survivors := 0
		timeouts := 0
		for _, row := range report.Rows {
			if !row.Caught() && row.Argument == "" {
				survivors++
			}
			if onlyTimedOut(row) {
				timeouts++
			}
		}
		note := fmt.Sprintf("%d of %d mutants survive without a justification (ceiling: %d %%)", survivors, len(report.Rows), ceiling)
		if timeouts > 0 {
			note += fmt.Sprintf("; %d are caught only by a timeout", timeouts)
		}
		switch {
		case len(report.Problems) != survivors:
			return fail, fmt.Sprintf("%d problems; %s", len(report.Problems), note)
		case 100*survivors > ceiling*len(report.Rows):
			return fail, note
		}
		return pass, note
	}
}

// onlyTimedOut reports whether a mutant counts as caught although no check has named
// a violation. Such a mutant usually hangs, but a busy machine has the same effect.
func onlyTimedOut(row *matrix.Row) bool {
	named := slices.ContainsFunc(row.Results, func(r matrix.Result) bool { return r.Outcome == matrix.Caught })
	return row.Caught() && !named
}
