package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
)

// newRecorder drops the results of checks that are gone, and returns a function
// that writes results to the file. A result counts for the inputs that d has,
// and only if they are still the same after the run.
func newRecorder(ctx context.Context, out io.Writer, d *tier) (func([]check, []result) error, error) {
	commit, err := describeCommit(ctx)
	if err != nil {
		return nil, err
	}
	err = updateResults(resultsFile, func(all results) {
		for name, r := range all {
			if _, exists := d.hashes[name]; !exists {
				fmt.Fprintf(out, "There is no check %s: its result (%s, seed %d) is dropped.\n", name, r.outcome, r.seed)
				delete(all, name)
			}
		}
	})
	if err != nil {
		return nil, err
	}
	return func(checks []check, ran []result) error {
		now, err := readCheckout(context.WithoutCancel(ctx))
		if err != nil {
			return err
		}
		after := newGraph(now)
		return updateResults(resultsFile, func(all results) {
			for i, r := range ran {
				c := &checks[i]
				r.commit = commit
				r.inputs = d.hashOfRun(*c, r, after)
				if !d.hasTwoLengths(c) && d.state(c) != isFailed {
					r.length = shortLength
				}
				if !all.add(c.name, r) {
					old := all[c.name]
					fmt.Fprintf(out, "Not recorded: the earlier result of %s (%s, seed %d, %s) says more.\n", c.name, old.outcome, old.seed, old.length)
				}
			}
		})
	}, nil
}

// hashOfRun returns the hash of the inputs for which a result counts. after is the
// checkout at the end of the run.
func (d *tier) hashOfRun(c check, r result, after *graph) string {
	c.hint = r.hint // another test may catch a bug from now on
	switch {
	case after.hash(&c) != d.hash(&c):
		return changedInputs
	case c.suspects != nil:
		return d.hash(&c)
	}
	return d.hashes[c.name] // that of the short form
}

// hasTwoLengths reports whether a check differs from its short form.
func (d *tier) hasTwoLengths(c *check) bool { return !slices.ContainsFunc(d.checks, c.sameAs) }

func (c *check) sameAs(other check) bool {
	return c.name == other.name && c.command == other.command && c.cutoff == other.cutoff
}

// describeCommit returns the start of HEAD's hash, with "+" if a file other
// than the results has uncommitted changes.
func describeCommit(ctx context.Context) (string, error) {
	head, err := git(ctx, "rev-parse", "--short=8", "HEAD")
	if err != nil {
		return "", err
	}
	head = strings.TrimSpace(head)
	changes, err := git(ctx, "--no-optional-locks", "status", "--porcelain", "--", ":!"+resultsFile)
	if changes != "" {
		head += "+"
	}
	return head, err
}
