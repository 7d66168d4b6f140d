package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/internal/check/spelling"
	"github.com/tenet-go/tenet/mutants"
	"github.com/tenet-go/tenet/mutants/matrix"
)

// subjectNamed returns the subject with this name. A subject is the code into
// which bugs are injected.
func subjectNamed(name string) (*matrix.Subject, error) {
	var known []string
	for _, s := range mutants.Subjects() {
		if s.Name == name {
			return s, nil
		}
		known = append(known, s.Name)
	}
	return nil, fmt.Errorf("unknown protocol %q: %s", name, spelling.Hint(name, known))
}

// mutantsFlags are the flags of tenet mutants.
type mutantsFlags struct {
	only     string
	groups   []string
	rungs    []string
	sample   int
	parallel int
	limit    time.Duration
	byName   bool
	first    bool
	list     bool
	json     bool
}

func newMutants() *cobra.Command {
	f := &mutantsFlags{}
	command := &cobra.Command{
		Use:   "mutants PROTOCOL",
		Short: "Inject bugs one at a time, and show which checks catch them",
		Long: `Mutants injects one bug at a time: a change to the code's syntax tree, a patch
modeled on a failure of a real system, or a change to the spec. It runs each check
separately on each mutant, and prints a matrix of mutants by checks. A mutant that no
check catches needs a justification in survivors.txt, next to the protocol's patches.

The source files are not modified. The command needs the Go toolchain, and must run
inside a checkout of Tenet.

Exit codes: 0 every mutant is caught or justified, and every check catches at least
one mutant; 1 otherwise; 2 usage error, or a check fails on the unmodified source;
3 interrupted.`,
		Example: `  tenet mutants twopc
  tenet mutants twopc --only 'coordinator.go|T05'
  tenet mutants twopc --sample 40 --rungs exhaustive,walk
  tenet mutants twopc --first
  tenet mutants twopc --list`,
		Args: cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, args []string) error { return f.run(command, args[0]) },
	}
	flags := command.Flags()
	flags.StringVar(&f.only, "only", "", "run only the mutants whose names match this `regexp`")
	flags.StringSliceVar(&f.groups, "group", nil, "run only these groups of mutants: syntax, scenario, spec")
	flags.StringSliceVar(&f.rungs, "rungs", nil, "run only these checks; surviving mutants then need no justification")
	flags.IntVar(&f.sample, "sample", 0, "run only this many mutants, evenly spaced")
	flags.BoolVar(&f.byName, "by-name", false, "choose the sample by a hash of the names, so that it stays nearly the same when the code changes")
	flags.IntVar(&f.parallel, "parallel", 2, "number of mutants to run concurrently")
	flags.DurationVar(&f.limit, "limit", 20*time.Second, "minimum timeout of a check; a check that times out has caught the mutant")
	flags.BoolVar(&f.first, "first", false, "stop at the first check that catches a mutant; finds survivors much faster")
	flags.BoolVar(&f.list, "list", false, "list the mutants without running them")
	flags.BoolVar(&f.json, "json", false, "print the matrix as one JSON object")
	return command
}

func (f *mutantsFlags) run(command *cobra.Command, protocol string) error {
	subject, err := subjectNamed(protocol)
	if err != nil {
		return err
	}
	pattern, err := f.validate()
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "tenet-mutants")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(scratch) }() // best effort
	t := &trial{mutantsFlags: f, subject: subject, rungs: subject.Rungs(scratch)}
	if t.picked, err = f.pick(t.rungs); err != nil {
		return err
	}
	if t.root, err = moduleRoot(); err != nil {
		return err
	}
	if t.all, t.dropped, err = subject.Mutants(command.Context(), t.root, f.groups); err != nil {
		return err
	}
	t.chosen = f.choose(t.all, pattern)
	switch {
	case len(t.chosen) == 0:
		return errors.New("no mutant matches; --list lists them")
	case f.list:
		for i := range t.chosen {
			fmt.Fprintf(command.OutOrStdout(), "%s\n    > %s\n", t.chosen[i].Name, t.chosen[i].Mistake)
		}
		return nil
	}
	return t.run(command)
}

// trial has the mutants and checks that the flags select.
type trial struct {
	*mutantsFlags
	subject       *matrix.Subject
	root          string
	rungs, picked []matrix.Rung
	all, chosen   []matrix.Mutant
	dropped       int
}

// run runs the checks on the mutants and prints the result.
func (t *trial) run(command *cobra.Command) error {
	survivors, err := t.subject.ReadSurvivors(t.root)
	if err != nil {
		return err
	}
	if t.groups != nil {
		// Skip the justifications of mutants of other groups.
		survivors = slices.DeleteFunc(survivors, func(s matrix.Survivor) bool {
			return !slices.ContainsFunc(t.all, func(m matrix.Mutant) bool { return m.Name == s.Name })
		})
	}
	report, err := matrix.Run(command.Context(), t.root, t.picked, t.chosen, matrix.Options{
		Parallel: t.parallel, Limit: t.limit, First: t.first, Progress: t.progress(command, len(t.chosen)),
	})
	interrupted := errors.Is(err, context.Canceled)
	if err != nil && !interrupted {
		return err
	}
	report.Dropped = t.dropped
	report.Complete = !interrupted && !t.first && t.groups == nil && len(t.chosen) == len(t.all) && len(t.picked) == len(t.rungs)
	report.Judge(t.all, survivors, len(t.picked) == len(t.rungs))
	return t.print(command, report, interrupted, len(t.chosen))
}

func (f *mutantsFlags) print(command *cobra.Command, report *matrix.Report, interrupted bool, chosen int) error {
	out := command.OutOrStdout()
	var err error
	if f.json {
		err = writeIndented(out, report)
	} else {
		err = report.Print(out)
	}
	switch {
	case err != nil:
		return err
	case interrupted:
		fmt.Fprintf(command.ErrOrStderr(), "interrupted after %d of %d mutants\n", len(report.Rows)+len(report.Broken), chosen)
		return exitCode(exitUndecided)
	case len(report.Problems) > 0:
		return exitCode(exitViolated)
	}
	return nil
}

// validate returns the pattern of --only, or an error about the flags.
func (f *mutantsFlags) validate() (*regexp.Regexp, error) {
	groups := []string{matrix.Syntax, matrix.Scenario, matrix.Spec}
	for _, g := range f.groups {
		if !slices.Contains(groups, g) {
			return nil, fmt.Errorf("--group %q: expected some of %s", g, strings.Join(groups, ", "))
		}
	}
	if f.sample < 0 {
		return nil, fmt.Errorf("--sample %d: expected 1 or more", f.sample)
	}
	if f.byName && f.sample == 0 {
		return nil, errors.New("--by-name chooses a sample: add --sample N")
	}
	pattern, err := regexp.Compile(f.only)
	if err != nil {
		return nil, fmt.Errorf("--only: %w", err)
	}
	return pattern, nil
}

// choose returns the mutants that the flags select.
func (f *mutantsFlags) choose(all []matrix.Mutant, pattern *regexp.Regexp) []matrix.Mutant {
	var chosen []matrix.Mutant
	for i := range all {
		m := &all[i]
		if pattern.MatchString(m.Name) {
			chosen = append(chosen, *m)
		}
	}
	switch {
	case f.sample == 0 || f.sample >= len(chosen):
		return chosen
	case f.byName:
		return hashed(chosen, f.sample)
	}
	return spaced(chosen, f.sample)
}

// hashed returns the n mutants whose names have the lowest hashes.
func hashed(all []matrix.Mutant, n int) []matrix.Mutant {
	return slices.SortedFunc(slices.Values(all), func(a, b matrix.Mutant) int {
		x, y := sha256.Sum256([]byte(a.Name)), sha256.Sum256([]byte(b.Name))
		return bytes.Compare(x[:], y[:])
	})[:n]
}

// spaced returns n mutants, evenly spaced in the list.
func spaced(all []matrix.Mutant, n int) []matrix.Mutant {
	some := make([]matrix.Mutant, n)
	for i := range some {
		some[i] = all[i*len(all)/n]
	}
	return some
}

// pick returns the checks that the flags select.
func (f *mutantsFlags) pick(rungs []matrix.Rung) ([]matrix.Rung, error) {
	if f.rungs == nil {
		return rungs, nil
	}
	var picked []matrix.Rung
	for _, name := range f.rungs {
		at := slices.IndexFunc(rungs, func(r matrix.Rung) bool { return r.Name == name })
		if at < 0 {
			var names []string
			for _, r := range rungs {
				names = append(names, r.Name)
			}
			return nil, fmt.Errorf("--rungs %q: expected some of %s", name, strings.Join(names, ", "))
		}
		picked = append(picked, rungs[at])
	}
	return picked, nil
}

// progressPause is the time between two lines of progress if there is no
// terminal.
const progressPause = time.Minute

// progress shows how many mutants are done: with a bar on a terminal, otherwise
// with a line at each progressPause.
func (f *mutantsFlags) progress(command *cobra.Command, total int) func(done, all int, row *matrix.Row) {
	bar := newBar(command, "mutants", int64(total))
	caught, last := 0, time.Now()
	return func(done, all int, row *matrix.Row) {
		bar.at(int64(done))
		if row.Caught() {
			caught++
		}
		if bar.line.out == nil && time.Since(last) > progressPause {
			last = time.Now()
			fmt.Fprintf(command.ErrOrStderr(), "%d of %d mutants tried, %d caught\n", done, all, caught)
		}
		if done == all {
			bar.end()
		}
	}
}

// modulePath is the path of this module.
const modulePath = "github.com/tenet-go/tenet"

// moduleRoot finds the checkout that contains the current directory.
func moduleRoot() (string, error) {
	if _, err := exec.LookPath("go"); err != nil {
		return "", errors.New("mutants are compiled by the go command, which is not in PATH: install Go")
	}
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}
	for at := dir; ; at = filepath.Dir(at) {
		content, err := os.ReadFile(filepath.Join(at, "go.mod"))
		if err == nil && slices.Contains(strings.Fields(string(content)), modulePath) {
			return at, nil
		}
		if at == filepath.Dir(at) {
			return "", fmt.Errorf("%s is not inside a checkout of %s: clone it, and run tenet mutants there", dir, modulePath)
		}
	}
}
