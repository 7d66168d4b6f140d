package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

// effort is what a random search has tried since its inputs last changed.
type effort struct {
	// cpu is the processor time of the runs, without compilation.
	cpu time.Duration
	// seeds are those of all runs, and failed those of the runs that have failed.
	// A seed stays in failed even if it passes later with the same inputs.
	seeds, failed []uint64
}

// effortOf returns the effort of one run.
func effortOf(seed uint64, o outcome, cpu time.Duration) effort {
	e := effort{cpu: cpu, seeds: []uint64{seed}}
	if o == fail {
		e.failed = []uint64{seed}
	}
	return e
}

// plus adds the effort of one run. A repeated seed adds no time, because the run
// may have tried nothing new.
func (e effort) plus(run effort) effort {
	sum := effort{cpu: e.cpu, seeds: union(e.seeds, run.seeds), failed: union(e.failed, run.failed)}
	if len(sum.seeds) > len(e.seeds) {
		sum.cpu += run.cpu
	}
	return sum
}

func union(a, b []uint64) []uint64 {
	all := slices.Clone(a)
	for _, seed := range b {
		if !slices.Contains(all, seed) {
			all = append(all, seed)
		}
	}
	return all
}

// format returns the columns of an effort in the file of results, such as
// "cpu=1m2.5s seeds=1,2 failed=2".
func (e effort) format() (fields []string) {
	if len(e.seeds) == 0 {
		return nil
	}
	fields = append(fields, "cpu="+e.cpu.Round(100*time.Millisecond).String(), "seeds="+formatSeeds(e.seeds))
	if len(e.failed) > 0 {
		fields = append(fields, "failed="+formatSeeds(e.failed))
	}
	return fields
}

func formatSeeds(seeds []uint64) string {
	var texts []string
	for _, seed := range seeds {
		texts = append(texts, strconv.FormatUint(seed, 10))
	}
	return strings.Join(texts, ",")
}

// parseEffort reads the columns of an effort, if the fields begin with any, and
// returns the fields after them.
func parseEffort(fields []string) (e effort, rest []string, err error) {
	for i, field := range fields {
		name, value, isColumn := strings.Cut(field, "=")
		if !isColumn {
			return e, fields[i:], nil
		}
		switch name {
		case "cpu":
			e.cpu, err = time.ParseDuration(value)
		case "seeds":
			e.seeds, err = parseSeeds(value)
		case "failed":
			e.failed, err = parseSeeds(value)
		default:
			return e, fields[i:], nil
		}
		if err != nil {
			return e, nil, fmt.Errorf("%q is not the effort of a search", field)
		}
	}
	return e, nil, nil
}

func parseSeeds(list string) (seeds []uint64, err error) {
	for text := range strings.SplitSeq(list, ",") {
		seed, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			return nil, err
		}
		seeds = append(seeds, seed)
	}
	return seeds, nil
}

// takeCPULog returns the sum of the times that the command cputime has noted in a
// file, and removes the file. found is false if cputime has not run.
func takeCPULog(file string) (cpu time.Duration, found bool, err error) {
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, false, nil
	}
	if err != nil {
		return 0, false, err
	}
	for line := range strings.FieldsSeq(string(text)) {
		one, err := time.ParseDuration(line)
		if err != nil {
			return 0, false, fmt.Errorf("%s: %w", file, err)
		}
		cpu += one
	}
	return cpu, true, os.Remove(file)
}
