package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"path"
	"slices"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/mutants"
	"github.com/tenet-go/tenet/mutants/matrix"
)

// survivorCeiling is the percentage of all of a subject's syntax mutants that
// may survive without a justification. In the short sample, none may.
const survivorCeiling = 25

// mutants injects all bugs that are kept as patches, and a sample of the
// mutants of the syntax tree. The sample is chosen by name, so that a change
// to one function does not replace all of it.
func (c *catalog) mutants() (all []check, err error) {
	for _, s := range mutants.Subjects() {
		inputs, err := c.subjectInputs(s)
		if err != nil {
			return nil, err
		}
		all = append(all, check{
			name: "mutants/" + s.Name, command: "tenet mutants " + s.Name + " --group scenario,spec --first --json",
			interpret: survivorsUpTo(0), inputs: inputs, coreOnly: isCore(s),
		})
		if len(s.Packages) == 0 {
			continue
		}
		command, ceiling := "tenet mutants "+s.Name+" --group syntax --first --json", survivorCeiling
		if !c.full {
			command, ceiling = command+" --sample 15 --by-name", 0
		}
		all = append(all, check{
			name: "syntax/" + s.Name, command: command, interpret: survivorsUpTo(ceiling),
			inputs: inputs, coreOnly: isCore(s), parameters: fmt.Sprint(survivorCeiling),
		})
	}
	return all, nil
}

// testedWithNodes are the protocols whose unit tests or scenarios start nodes.
var testedWithNodes = []string{"kv", "lock", "recovery", "shard"}

// isCore reports whether the bugs of a subject are searched without any node.
func isCore(s *matrix.Subject) bool {
	isProtocol := slices.ContainsFunc(allProtocols, func(p *evidence.Protocol) bool { return p.Name == s.Name })
	return isProtocol && !slices.Contains(testedWithNodes, s.Name)
}

// subjectInputs returns a subject's bugs, what they change, and the tests that
// look for them.
func (c *catalog) subjectInputs(s *matrix.Subject) ([]input, error) {
	all := []input{code("mutants/matrix"), files("mutants"), files("cmd/tenet/mutants.go")}
	patches := slices.Concat(s.Code, s.Specification)
	if s.Bugs != "" {
		saved, err := matrix.ReadPatches(c.root, s.Bugs)
		if err != nil {
			return nil, err
		}
		all, patches = append(all, files(s.Bugs)), append(patches, saved...)
	}
	if s.Survivors != "" {
		all = append(all, files(s.Survivors))
	}
	for i := range patches {
		all = append(all, tests(path.Dir(patches[i].File)))
	}
	for _, dir := range slices.Concat(s.Packages, testedPackages(s)) {
		all = append(all, tests(dir))
	}
	return all, nil
}

// testedPackages returns the packages whose tests look for a subject's bugs.
func testedPackages(s *matrix.Subject) (dirs []string) {
	for _, rung := range s.Rungs("") {
		for _, c := range rung.Checks {
			if test, ok := c.(matrix.GoTest); ok {
				dirs = append(dirs, test.Package)
			}
		}
	}
	// A protocol's scenarios and the simulator's searches wrap their GoTest.
	for _, p := range allProtocols {
		if p.Name == s.Name {
			dirs = append(dirs, p.Folder())
		}
	}
	if s.Name == "simulator" {
		dirs = append(dirs, "internal/harness/systems")
	}
	return dirs
}

// survivorsUpTo returns a verdict on the JSON of tenet mutants. It tolerates a
// percentage of survivors without a justification, and no other problem.
func survivorsUpTo(ceiling int) func(*check, []byte, error) (outcome, string) {
	return func(_ *check, output []byte, err error) (outcome, string) {
		exit, exited := errors.AsType[*exec.ExitError](err)
		if hasReport := err == nil || exited && exit.ExitCode() == 1; !hasReport {
			return fail, err.Error()
		}
		var report matrix.Report
		start := max(bytes.IndexByte(output, '{'), 0) // lines of progress come first
		if json.Unmarshal(output[start:], &report) != nil || len(report.Rows) == 0 {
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
