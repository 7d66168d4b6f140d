// Command deep runs the checks beyond the quick tier, and records their results,
// for Tenet's own tests. Those checks are too slow for go test ./..., or need
// software other than Go. Run it in the root of a checkout:
//
//	go run ./internal/selftest/deep -status
//	go run ./internal/selftest/deep -stale -budget 20m
//	go run ./internal/selftest/deep -search -budget 1h
//	go run ./internal/selftest/deep -only '^tlc/raft/'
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
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"
)

func main() {
	var o options
	o.register(flag.CommandLine)
	flag.Parse()

	signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // as it is under nohup
		signals = append(signals, syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(context.Background(), signals...)
	ok, err := o.main(ctx, os.Stdout, os.Stderr)
	stop()
	switch {
	case err != nil:
		fmt.Fprintln(os.Stderr, "deep:", err)
		os.Exit(2)
	case !ok:
		os.Exit(1)
	}
}

func (o *options) main(ctx context.Context, out, notes io.Writer) (ok bool, err error) {
	if err := o.validate(flag.CommandLine); err != nil {
		return false, err
	}
	d, err := readTier(ctx)
	if err != nil {
		return false, err
	}
	checks := d.checks
	if o.full {
		if checks, err = (&catalog{tree: d.tree, known: d.results, full: true}).checks(); err != nil {
			return false, err
		}
	}
	chosen, err := o.choose(notes, d, checks)
	if err != nil {
		return false, err
	}
	planned := chosen
	if o.budget > 0 && !o.search && !o.full {
		planned = d.within(chosen, o.budget)
		fmt.Fprintf(notes, "%d of %d checks are expected to fit into %v.\n", len(planned), len(chosen), o.budget)
		if long := keep(chosen, func(c *check) bool { return d.duration([]check{*c}) > o.budget }); len(long) > 0 {
			fmt.Fprintf(notes, "%d need a larger budget, such as %s with %v.\n", len(long), long[0].name, d.duration(long[:1]))
		}
	}
	switch {
	case o.status:
		return d.status(out, chosen), nil
	case o.list:
		d.list(out, planned)
	case o.inputs:
		listInputs(out, d, planned)
	case o.needs:
		listMissing(ctx, out, planned)
	default:
		return o.run(ctx, out, d, chosen)
	}
	return true, nil
}

// readTier reads the checkout in the current directory.
func readTier(ctx context.Context) (*tier, error) {
	known, err := readResults(resultsFile)
	if err != nil {
		return nil, err
	}
	t, err := readCheckout(ctx)
	if err != nil {
		return nil, err
	}
	checks, err := (&catalog{tree: t, known: known}).checks()
	if err != nil {
		return nil, err
	}
	return newTier(t, checks, known), nil
}

func listInputs(out io.Writer, d *tier, checks []check) {
	union := map[string]bool{}
	for i := range checks {
		for _, file := range d.filesOf(&checks[i]) {
			union[file] = true
		}
	}
	for _, file := range slices.Sorted(maps.Keys(union)) {
		fmt.Fprintln(out, file)
	}
}

// run builds the commands that the checks need, and runs them.
func (o *options) run(ctx context.Context, out io.Writer, d *tier, checks []check) (ok bool, err error) {
	bin, err := os.MkdirTemp("", "deep")
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(bin)) }()
	r := o.runner(out, d, bin)
	// The user may have set GOFLAGS with go env -w, which the variable would hide.
	goFlags, err := exec.CommandContext(ctx, "go", "env", "GOFLAGS").Output()
	if err != nil {
		return false, fmt.Errorf("go env GOFLAGS: %w", err)
	}
	r.goFlags = strings.TrimSpace(string(goFlags))
	if o.record {
		if r.record, err = newRecorder(ctx, out, d); err != nil {
			return false, err
		}
	}
	if o.only == "" {
		others := keep(checks, func(c *check) bool { return !c.once || d.due(c, o.length()) })
		if n := len(checks) - len(others); n > 0 {
			fmt.Fprintf(out, "TLC has already run on this version of %d models: -only runs them again.\n", n)
		}
		checks = others
	}
	if len(checks) > 0 {
		build := exec.CommandContext(ctx, "go", "build", "-ldflags=-s -w", "-o", bin, "./cmd/tenet", "./internal/selftest/deep/cputime")
		output, err := build.CombinedOutput()
		if err != nil && ctx.Err() == nil {
			return false, fmt.Errorf("building cmd/tenet: %w\n%s", err, output)
		}
	}
	if o.search {
		ok, err = r.search(ctx, checks)
	} else {
		ok, err = r.run(ctx, checks)
	}
	if err != nil || !o.record {
		return ok, err
	}
	if d, err = readTier(context.WithoutCancel(ctx)); err != nil {
		return false, err
	}
	d.status(out, d.checks)
	return ok, nil
}

// runner returns a runner that finds its commands in the directory bin,
// and records nothing.
func (o *options) runner(out io.Writer, d *tier, bin string) *runner {
	begin := time.Now()
	return &runner{
		out: out, tier: d, strict: o.strict, length: o.length(), scratch: bin,
		seed: func(c *check) uint64 {
			switch {
			case o.seed != 0:
				return o.seed
			case d.state(c) == isFailed:
				return d.results[c.name].seed
			case c.schedule != search: // so that its result depends only on its inputs
				return 1
			}
			return 1 + rand.Uint64N(1<<30)
		},
		left: func() time.Duration {
			if o.budget == 0 {
				return math.MaxInt64
			}
			return o.budget - time.Since(begin)
		},
		limit: func(checks []check) time.Duration {
			if o.full {
				return 24 * time.Hour
			}
			return 20*time.Minute + 5*d.duration(checks) // a cold build cache costs minutes
		},
		record: func([]check, []result) error { return nil },
	}
}
