package main

import (
	"context"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// releasesDir has a directory for each commit on which the release check has begun.
// Git ignores it.
const releasesDir = "bin/release-check"

// journal is the state of the release check of one commit. It lets the check go on
// after an interruption, and is the source of the report.
type journal struct {
	Commit  string    `json:"commit"`
	Seed    uint64    `json:"seed"`
	Started time.Time `json:"started"`
	// Tools has a line for the machine, and one for each program's version.
	Tools []string `json:"tools"`
	// Runs counts the starts of the command, and Seconds is their time.
	Runs    int      `json:"runs"`
	Seconds int      `json:"seconds"`
	Results []result `json:"results"`

	// dir has the journal, the report and the logs of failures.
	dir string
}

// releaseCheck runs all that the README claims on HEAD, and writes a report.
func releaseCheck(ctx context.Context, out io.Writer, o options) error {
	commit, err := cleanCommit(ctx)
	if err != nil {
		return fmt.Errorf("a report is about one commit, but %w", err)
	}
	j, err := openJournal(filepath.Join(releasesDir, commit[:12]), commit, o.seed)
	if err != nil {
		return err
	}

	o.seed = j.Seed
	all, err := matching(ctx, o)
	if err != nil {
		return err
	}
	checks := keep(all, func(c check) bool { return c.tier == releaseTier })
	if err := provideAll(ctx, out, checks); err != nil {
		return err
	}
	tools, err := describeTools(ctx, needsOf(checks))
	if err != nil {
		return err
	}
	if err := j.useTools(tools); err != nil {
		return err
	}

	unchanged := func() error { return requireCommit(context.WithoutCancel(ctx), commit) }
	return j.run(ctx, newRunner(out, o, j.dir), checks, unchanged)
}

// run runs the checks that have no result yet, and writes the report. unchanged
// returns an error if the checkout is no longer the journal's commit.
//
// A check that has failed is not run again: a second attempt that passes would hide
// a fault that shows only now and then.
func (j *journal) run(ctx context.Context, r *runner, checks []check, unchanged func() error) error {
	rest := keep(checks, func(c check) bool { return !j.has(c.name) })
	fmt.Fprintf(r.out, "Release check of %s, seed %d: %d of %d checks are left.\n", j.Commit, j.Seed, len(rest), len(checks))

	if len(rest) > 0 {
		j.Runs++
	}
	begin := time.Now()
	earlier := j.Seconds
	r.finished = func(res result) error {
		if err := unchanged(); err != nil {
			return err
		}
		j.Results = append(j.Results, res)
		j.Seconds = earlier + int(time.Since(begin).Seconds())
		return j.save()
	}
	// Saving now keeps the seed, also if no check ends before an interruption.
	if err := j.save(); err != nil {
		return err
	}
	_, runErr := r.run(ctx, rest)

	report, passed := j.report(checks)
	file := filepath.Join(j.dir, "report.txt")
	if err := os.WriteFile(file, []byte(report), 0o644); err != nil {
		return errors.Join(runErr, err)
	}
	fmt.Fprintf(r.out, "\n%s\nThis report is in %s.\n", report, file)
	switch {
	case runErr != nil:
		return fmt.Errorf("%w: at this commit, the same command goes on from here", runErr)
	case !passed:
		return errFailed
	}
	return nil
}

func (j *journal) has(name string) bool {
	return slices.ContainsFunc(j.Results, func(res result) bool { return res.Name == name })
}

// useTools notes the tools of a new run. It refuses to mix results of different
// tools, since the report names one version of each.
func (j *journal) useTools(tools []string) error {
	if j.Results == nil || slices.Equal(j.Tools, tools) {
		j.Tools = tools
		return nil
	}
	var changed []string
	for _, line := range j.Tools {
		if !slices.Contains(tools, line) {
			changed = append(changed, line)
		}
	}
	return fmt.Errorf("this check began with other tools, %q: restore them, or delete %s to begin again", changed, j.dir)
}

// openJournal reads the journal in a directory, or begins one with this seed.
func openJournal(dir, commit string, seed uint64) (*journal, error) {
	j := &journal{Commit: commit, Seed: seed, Started: time.Now().UTC(), dir: dir}
	text, err := os.ReadFile(j.file())
	if errors.Is(err, fs.ErrNotExist) {
		return j, os.MkdirAll(dir, 0o755)
	}
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(text, j); err != nil {
		return nil, fmt.Errorf("%s: %w: delete its directory to begin again", j.file(), err)
	}
	return j, nil
}

func (j *journal) file() string { return filepath.Join(j.dir, "journal.json") }

// save replaces the file in one step, so that a kill leaves a whole journal.
func (j *journal) save() error {
	text, err := json.Marshal(j)
	if err != nil {
		return err
	}
	next := j.file() + ".new"
	if err := os.WriteFile(next, text, 0o644); err != nil {
		return err
	}
	return os.Rename(next, j.file())
}

// cleanCommit returns HEAD, or an error if the checkout differs from it.
func cleanCommit(ctx context.Context) (string, error) {
	changes, err := output(ctx, "git", "--no-optional-locks", "status", "--porcelain")
	if err != nil {
		return "", err
	}
	if changes != "" {
		return "", fmt.Errorf("the checkout has changes: commit or remove them\n%s", shortened(changes))
	}
	return output(ctx, "git", "rev-parse", "HEAD")
}

// requireCommit returns an error if a tracked file differs from a commit. New files
// do not count, since checks write some, such as the fuzzer's failing inputs.
func requireCommit(ctx context.Context, commit string) error {
	changes, err := output(ctx, "git", "--no-optional-locks", "diff", "--name-only", commit, "--")
	if err == nil && changes != "" {
		return fmt.Errorf("files have changed during the check, so its last results are dropped:\n%s\nrestore them", shortened(changes))
	}
	return err
}
