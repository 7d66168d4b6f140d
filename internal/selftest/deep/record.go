package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
)

// newRecorder drops the results of checks that are gone, and returns a function
// that writes a result to the file. A result counts for the inputs that d has,
// and only if they are still the same after the run.
func newRecorder(ctx context.Context, out io.Writer, d *tier) (func(*check, result) error, error) {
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
	return func(c *check, r result) error {
		now, err := readCheckout(context.WithoutCancel(ctx))
		if err != nil {
			return err
		}
		r.commit, r.inputs = commit, d.hashes[c.name]
		if newGraph(now).hash(c) != d.hash(c) {
			r.inputs = changedInputs
		}
		if slices.ContainsFunc(d.checks, c.sameAs) && d.state(c) != isFailed { // it has only one length
			r.length = shortLength
		}
		return updateResults(resultsFile, func(all results) {
			if !all.add(c.name, r) {
				old := all[c.name]
				fmt.Fprintf(out, "Not recorded: the earlier result (%s, seed %d, %s) says more.\n", old.outcome, old.seed, old.length)
			}
		})
	}, nil
}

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
