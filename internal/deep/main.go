// Command deep lists and runs the deep tier, for Tenet's own tests. Those
// checks are too slow for go test and tenet verify, or need software other than
// Go. Run it in the root of a checkout:
//
//	go run ./internal/deep -list
//	go run ./internal/deep -slice 3 -seed 1
//	go run ./internal/deep -only '^tlc/raft/'
//
// It exits with 1 if a check fails, and with 2 for a usage error. The manual is
// docs/internals/testing.md.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"os/signal"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"
)

type options struct {
	list, needs, full, strict, record bool
	only, changed, shard              string
	slice                             int
	seed                              uint64
}

func main() {
	var o options
	flag.BoolVar(&o.list, "list", false, "print the selected checks with slice, seconds and command, and run nothing")
	flag.BoolVar(&o.needs, "needs", false, "print the programs that the selected checks need and that are missing, and run nothing")
	flag.IntVar(&o.slice, "slice", -1, "select the slice with this `number`, modulo the number of slices")
	flag.StringVar(&o.changed, "changed", "", "select, besides the slice, the checks that watch a path listed in this `file`")
	flag.StringVar(&o.only, "only", "", "keep the checks whose names match this `regexp`")
	flag.StringVar(&o.shard, "shard", "", "keep every Nth check, from the Kth on: `K/N`, with K from 0")
	flag.BoolVar(&o.full, "full", false, "run long checks at full length, and all syntax mutants: more than a day")
	flag.Uint64Var(&o.seed, "seed", 0, "the seed of random checks (default: a fresh one)")
	flag.BoolVar(&o.strict, "strict", false, "fail if a check lacks a program or data, instead of skipping it")
	flag.BoolVar(&o.record, "record", false, "write the times of the checks that pass to "+timesFile)
	flag.Parse()

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	ok, err := o.main(ctx, os.Stdout, flag.Args())
	stop()
	switch {
	case err != nil:
		fmt.Fprintln(os.Stderr, "deep:", err)
		os.Exit(2)
	case !ok:
		os.Exit(1)
	}
}

func (o *options) main(ctx context.Context, out io.Writer, args []string) (ok bool, err error) {
	switch {
	case len(args) > 0:
		return false, fmt.Errorf("unexpected argument %q: select checks with -only", args[0])
	case o.record && o.full:
		return false, errors.New("-record with -full: slices are cut by the times of the short forms, so leave one out")
	case o.seed == 0:
		o.seed = 1 + rand.Uint64N(1<<30)
	}
	text, err := os.ReadFile(timesFile)
	if err != nil {
		return false, fmt.Errorf("%w: run this in the root of a checkout", err)
	}
	known, err := parseTimes(string(text))
	if err != nil {
		return false, err
	}
	t, err := readTree(os.DirFS("."))
	if err != nil {
		return false, err
	}
	all, err := (&catalog{tree: t, seed: o.seed, full: o.full}).checks()
	if err != nil {
		return false, err
	}
	chosen, note, err := o.choose(all, known)
	switch {
	case err != nil:
		return false, err
	case o.list:
		list(out, chosen, all, known)
		return true, nil
	case o.needs:
		listMissing(ctx, out, chosen)
		return true, nil
	}
	fmt.Fprint(out, note)
	if ok, err = o.run(ctx, out, chosen, known); err == nil && o.record {
		err = os.WriteFile(timesFile, []byte(known.format(all)), 0o644)
	}
	return ok, err
}

// choose returns the checks that the flags select, and a note on how they were
// selected.
func (o *options) choose(all []check, known times) (chosen []check, note string, err error) {
	if o.slice < -1 {
		return nil, "", fmt.Errorf("-slice %d: expected 0 or more", o.slice)
	}
	if o.slice < 0 && o.changed == "" {
		chosen = slices.Clone(all)
	}
	if o.slice >= 0 {
		cut := known.slices(all)
		n := o.slice % len(cut)
		chosen = cut[n]
		note = fmt.Sprintf("Slice %d of 0 to %d. To repeat it: go run ./internal/deep -slice %d -seed %d\n", n, len(cut)-1, n, o.seed)
	}
	if o.changed != "" {
		text, err := os.ReadFile(o.changed)
		if err != nil {
			return nil, "", fmt.Errorf("-changed: %w", err)
		}
		others := slices.DeleteFunc(slices.Clone(all), func(c check) bool { return contains(chosen, &c) })
		due, left := known.changed(others, strings.Split(string(text), "\n"))
		chosen = slices.Concat(due, chosen)
		note += fmt.Sprintf("%d checks of changed files run too. %d more exceed their %d s, and are left to their slices.\n", len(due), len(left), changedTime)
	}
	if o.only != "" {
		pattern, err := regexp.Compile(o.only)
		if err != nil {
			return nil, "", fmt.Errorf("-only: %w", err)
		}
		if chosen = slices.DeleteFunc(chosen, func(c check) bool { return !pattern.MatchString(c.name) }); len(chosen) == 0 {
			return nil, "", fmt.Errorf("-only %q matches no check of the selection: -list without -only prints their names", o.only)
		}
	}
	if o.shard != "" {
		var k, n int
		if _, err := fmt.Sscanf(o.shard+"\n", "%d/%d\n", &k, &n); err != nil || k < 0 || k >= n {
			return nil, "", fmt.Errorf("-shard %q: expected K/N with 0 <= K < N", o.shard)
		}
		if chosen = shard(chosen, k, n); chosen == nil {
			return nil, "", fmt.Errorf("-shard %s has no check: use fewer shards", o.shard)
		}
	}
	return chosen, note + fmt.Sprintf("To repeat one check: go run ./internal/deep -seed %d -full=%t -only '^NAME$'\n", o.seed, o.full), nil
}

func contains(checks []check, c *check) bool {
	return slices.ContainsFunc(checks, func(other check) bool { return other.name == c.name })
}

func list(out io.Writer, chosen, all []check, known times) {
	cut, sum := known.slices(all), 0
	for i := range chosen {
		c, slice := &chosen[i], "nightly"
		if n := slices.IndexFunc(cut, func(s []check) bool { return contains(s, c) }); n >= 0 {
			slice = fmt.Sprint("slice ", n)
		}
		fmt.Fprintf(out, "%-58s %-8s %4d s  %s\n", c.name, slice, known.of(c), c.command)
		sum += known.of(c)
	}
	fmt.Fprintf(out, "%d checks, about %d minutes without -full; the tier has %d slices\n", len(chosen), (sum+59)/60, len(cut))
}

func listMissing(ctx context.Context, out io.Writer, chosen []check) {
	var programs []string
	for i := range chosen {
		programs = append(programs, slices.DeleteFunc(chosen[i].missing(ctx), isVariable)...)
	}
	slices.Sort(programs)
	for _, program := range slices.Compact(programs) {
		fmt.Fprintln(out, program)
	}
}

// run builds the command tenet for the checks, and runs them. It updates known.
func (o *options) run(ctx context.Context, out io.Writer, chosen []check, known times) (ok bool, err error) {
	bin, err := os.MkdirTemp("", "deep")
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(bin)) }()
	if output, err := exec.CommandContext(ctx, "go", "build", "-o", bin, "./cmd/tenet").CombinedOutput(); ctx.Err() != nil {
		fmt.Fprintln(out, "interrupted")
		return false, nil
	} else if err != nil {
		return false, fmt.Errorf("building cmd/tenet: %w\n%s", err, output)
	}
	r := &runner{
		out: out, strict: o.strict, took: known,
		env: []string{
			"PATH=" + bin + string(os.PathListSeparator) + os.Getenv("PATH"),
			"SCRATCH=" + bin, fmt.Sprint("TENET_SEED=", o.seed), fmt.Sprint("RAPID_SEED=", o.seed),
		},
		limit: func(c *check) time.Duration {
			if o.full {
				return 24 * time.Hour
			}
			return 20*time.Minute + 5*time.Duration(known.of(c))*time.Second // a cold build cache costs minutes
		},
	}
	return r.run(ctx, chosen), nil
}
