package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"
)

type options struct {
	list, needs, status, inputs bool
	stale, full, strict, record bool
	search, spare               bool
	only, changed, shard        string
	budget                      time.Duration
	seed                        uint64
}

func (o *options) register(flags *flag.FlagSet) {
	flags.BoolVar(&o.status, "status", false, "count the current, stale and failed checks, and run nothing; exit with 1 if the gate must fail")
	flags.BoolVar(&o.list, "list", false, "print the selected checks with state, seconds and command, and run nothing")
	flags.BoolVar(&o.inputs, "inputs", false, "print the files on which the selected checks depend, and run nothing")
	flags.BoolVar(&o.needs, "needs", false, "print the programs that the selected checks need and that are missing, and run nothing")
	flags.BoolVar(&o.stale, "stale", false, "select the checks that are due")
	flags.BoolVar(&o.spare, "spare", false, "select all that is worth spare time: what is nearest to the -changed files, and then the oldest")
	flags.BoolVar(&o.search, "search", false, "share the -budget among the selected random searches, with a fresh seed for each run")
	flags.StringVar(&o.changed, "changed", "", "select the checks that depend on a path listed in this `file`, closest first")
	flags.StringVar(&o.only, "only", "", "keep the checks whose names match this `regexp`")
	flags.StringVar(&o.shard, "shard", "", "keep one of N parts of about the same time: `K/N`, with K from 0")
	flags.DurationVar(&o.budget, "budget", 0, "stop after this time, such as 20m, and start only checks that are expected to fit (default: no limit)")
	flags.BoolVar(&o.full, "full", false, "run long checks at full length, and all syntax mutants: more than a day")
	flags.Uint64Var(&o.seed, "seed", 0, "the seed of random checks (default: a fresh one, or that of a recorded failure)")
	flags.BoolVar(&o.strict, "strict", false, "fail if a check lacks a program or data, instead of skipping it")
	flags.BoolVar(&o.record, "record", true, "write the results to "+resultsFile)
}

func (o *options) validate(flags *flag.FlagSet) error {
	modes := slices.DeleteFunc([]bool{o.status, o.list, o.inputs, o.needs}, func(set bool) bool { return !set })
	switch {
	case flags.NArg() > 0:
		return fmt.Errorf("unexpected argument %q: select checks with -only", flags.Arg(0))
	case o.budget < 0:
		return fmt.Errorf("-budget %v: expected a positive duration", o.budget)
	case len(modes) > 1:
		return errors.New("-status, -list, -inputs and -needs exclude each other: give one")
	case o.spare && (o.stale || o.search):
		return errors.New("-spare includes what -stale and -search select: give one of them")
	case o.search && o.budget == 0:
		return errors.New("-search never ends by itself: give a -budget, such as 1h")
	case o.search && o.seed != 0:
		return errors.New("-search with -seed would repeat the same runs: leave one out")
	case len(modes) == 0 && o.record && os.Getenv("FUZZTIME") != "":
		return errors.New("FUZZTIME changes the length of checks: unset it, or give -record=false")
	}
	return nil
}

func (o *options) length() length {
	if o.full {
		return fullLength
	}
	return shortLength
}

// choose narrows the checks down by each flag except -budget, and puts them in
// the order in which they run. It prints how they were selected.
func (o *options) choose(notes io.Writer, d *tier, checks []check) (chosen []check, err error) {
	if chosen, err = o.byName(checks); err != nil {
		return nil, err
	}
	if chosen, err = o.byShard(d, chosen); err != nil {
		return nil, err
	}
	if o.search {
		if chosen = keep(chosen, func(c *check) bool { return c.schedule == search }); len(chosen) == 0 {
			return nil, errors.New("-search: no selected check is a random search: leave out -search")
		}
	}
	if o.stale {
		chosen = d.sweep(chosen, o.length())
	}
	if o.full && o.budget > 0 {
		// Only the times of the short forms are known. In a fixed order, the checks at
		// the end would never run.
		chosen = keep(chosen, d.hasTwoLengths)
		rand.Shuffle(len(chosen), func(i, j int) { chosen[i], chosen[j] = chosen[j], chosen[i] })
	}

	var changed []string
	if o.changed != "" {
		if changed, err = readPaths(o.changed); err != nil {
			return nil, fmt.Errorf("-changed: %w", err)
		}
	}
	switch {
	case o.spare:
		chosen = d.spare(chosen, changed)
	case o.changed != "":
		chosen = d.affected(keep(chosen, (*check).canRunHere), changed)
		fmt.Fprintf(notes, "%d changed files select %d checks.\n", len(changed), len(chosen))
	}
	return chosen, nil
}

func (o *options) byName(checks []check) ([]check, error) {
	pattern, err := regexp.Compile(o.only)
	if err != nil {
		return nil, fmt.Errorf("-only: %w", err)
	}
	checks = keep(checks, func(c *check) bool { return pattern.MatchString(c.name) })
	if len(checks) == 0 {
		return nil, fmt.Errorf("-only %q matches no check of the selection: -list without -only prints their names", o.only)
	}
	return checks, nil
}

func (o *options) byShard(d *tier, checks []check) ([]check, error) {
	if o.shard == "" {
		return checks, nil
	}
	var k, n int
	if _, err := fmt.Sscanf(o.shard+"\n", "%d/%d\n", &k, &n); err != nil || k < 0 || k >= n {
		return nil, fmt.Errorf("-shard %q: expected K/N with 0 <= K < N", o.shard)
	}
	if checks = d.shard(checks, k, n); checks == nil {
		return nil, fmt.Errorf("-shard %s has no check: use fewer shards", o.shard)
	}
	return checks, nil
}

// readPaths reads a file that has one path per line.
func readPaths(file string) (paths []string, err error) {
	if ext := path.Ext(file); ext == ".go" || ext == ".tla" || ext == ".cfg" || ext == ".md" {
		return nil, fmt.Errorf("%s is not a list of paths: use <(echo %[1]s)", file)
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSpace(line)
		if path.IsAbs(line) {
			return nil, fmt.Errorf("%s is absolute: list paths relative to the root of the checkout", line)
		}
		if line != "" {
			paths = append(paths, path.Clean(line))
		}
	}
	return paths, nil
}
