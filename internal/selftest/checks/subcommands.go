package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
)

// matching returns the checks of this checkout whose names match the pattern.
func matching(ctx context.Context, o options) ([]check, error) {
	source, err := readSource(ctx, ".")
	if err != nil {
		return nil, err
	}
	all, err := list{source: source, seed: o.seed, full: o.full}.checks()
	if err != nil {
		return nil, err
	}

	chosen := keep(all, func(c check) bool { return o.pattern.MatchString(c.name) })
	if len(chosen) == 0 {
		return nil, fmt.Errorf("no check matches %q: the subcommand list prints the names", o.pattern)
	}
	return chosen, nil
}

// keep returns the checks for which wanted is true.
func keep(all []check, wanted func(check) bool) []check {
	return slices.DeleteFunc(slices.Clone(all), func(c check) bool { return !wanted(c) })
}

// listMatching prints the name, the tier and the command of each check.
func listMatching(ctx context.Context, out io.Writer, o options) error {
	chosen, err := matching(ctx, o)
	if err != nil {
		return err
	}
	for _, c := range chosen {
		fmt.Fprintf(out, "%s\t%s\t%s\n", c.name, c.tier, c.command)
	}
	return nil
}

// runMatching runs all checks that match, whatever their tier.
func runMatching(ctx context.Context, out io.Writer, o options) error {
	chosen, err := matching(ctx, o)
	if err != nil {
		return err
	}
	if err := provideAll(ctx, out, chosen); err != nil {
		return err
	}
	_, err = runAndSummarize(ctx, out, o, chosen)
	return err
}

// soak runs the checks that the release check leaves out, until the budget ends.
func soak(ctx context.Context, out io.Writer, o options) error {
	chosen, err := matching(ctx, o)
	if err != nil {
		return err
	}
	// At full length, the checks of a release try more than they do in a release.
	if !o.full {
		chosen = keep(chosen, func(c check) bool { return c.tier == soakTier })
	}
	if len(chosen) == 0 {
		return fmt.Errorf("%q matches only checks of a release: use the subcommand run", o.pattern)
	}

	// Nothing records what has run, so a random order lets short soaks cover all.
	order := rand.New(rand.NewPCG(o.seed, 0))
	order.Shuffle(len(chosen), func(i, j int) { chosen[i], chosen[j] = chosen[j], chosen[i] })
	passed, err := runAndSummarize(ctx, out, o, chosen)
	if err == nil && passed == 0 {
		return errors.New("no check has got a verdict: raise -budget, or provide what the checks need")
	}
	return err
}

// nearest runs the checks of the merge gate, those nearest to a change first,
// until the budget ends.
func nearest(ctx context.Context, out io.Writer, o options) error {
	changed, err := os.ReadFile(o.changed)
	if err != nil {
		return err
	}
	// The gate's verdict on a commit must not depend on a draw.
	o.seed = fixedSeed
	all, err := matching(ctx, o)
	if err != nil {
		return err
	}
	graph, err := readImports(ctx)
	if err != nil {
		return err
	}

	chosen := keep(all, func(c check) bool { return c.near != nil })
	files := strings.FieldsFunc(string(changed), func(r rune) bool { return r == '\n' })
	graph.sortByDistance(chosen, files)
	// Unlike a soak, this may pass nothing: the gate's other sections have their verdicts.
	_, err = runAndSummarize(ctx, out, o, chosen)
	return err
}

// runAndSummarize runs checks, and prints what has failed or has been left out. It
// returns the number of checks that have passed.
func runAndSummarize(ctx context.Context, out io.Writer, o options, checks []check) (passed int, err error) {
	logs, err := os.MkdirTemp("", "tenet-checks")
	if err != nil {
		return 0, err
	}
	// The runner keeps only the logs of failures, and then this removes nothing.
	defer func() { _ = os.Remove(logs) }()

	var results []result
	r := newRunner(out, o, logs)
	r.finished = func(res result) error {
		results = append(results, res)
		return nil
	}
	leftOut, err := r.run(ctx, checks)

	printLeftOut(out, leftOut)
	failed := printVerdict(out, results, len(leftOut))
	if err == nil && failed > 0 {
		err = errFailed
	}
	return len(results) - failed, err
}
