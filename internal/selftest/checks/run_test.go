//go:build extended && unix

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// trial is a runner with what it has printed and reported.
type trial struct {
	*runner
	printed strings.Builder
	results map[string]result
}

func newTrial(t *testing.T, o options) *trial {
	t.Helper()
	tr := &trial{results: map[string]result{}}
	tr.runner = newRunner(&tr.printed, o, t.TempDir())
	tr.finished = func(res result) error {
		tr.results[res.Name] = res
		return nil
	}
	return tr
}

// saying returns a check of a release whose command must print "fine".
func saying(name, command string) check {
	return script(name, command, "fine").in(releaseTier)
}

func TestACheckPassesOnlyWithSuccessAndItsOutput(t *testing.T) {
	tr := newTrial(t, options{jobs: 2, seed: 7})
	leftOut, err := tr.run(t.Context(), []check{
		saying("a/fails", "echo fine; echo the reason >&2; exit 3"),
		saying("a/fails-in-a-pipe", "false | echo fine"),
		saying("a/checks-nothing", "true"),
		saying("a/passes", "echo fine"),
	})
	require.NoError(t, err)
	require.Empty(t, leftOut)

	require.Equal(t, "exit status 3", tr.results["a/fails"].Failure)
	require.Equal(t, "exit status 1", tr.results["a/fails-in-a-pipe"].Failure)
	require.Equal(t, `the output does not match "fine"`, tr.results["a/checks-nothing"].Failure)
	require.Contains(t, tr.results, "a/passes")
	require.Empty(t, tr.results["a/passes"].Failure)

	require.Contains(t, tr.printed.String(), "the reason")
	require.Contains(t, tr.printed.String(), "go run ./internal/selftest/checks run -seed 7 '^a/fails$'")
	require.FileExists(t, tr.results["a/fails"].Log)
}

func TestAHangIsAFailure(t *testing.T) {
	tr := newTrial(t, options{jobs: 1})
	tr.hangLimit = 100 * time.Millisecond
	_, err := tr.run(t.Context(), []check{saying("a/hangs", "ulimit -c 0; echo fine; exec sleep 600")})
	require.NoError(t, err)
	require.Equal(t, "no result after 100ms", tr.results["a/hangs"].Failure)
}

func TestWhatTheBudgetCutsOffHasNoVerdict(t *testing.T) {
	tr := newTrial(t, options{jobs: 1, budget: 100 * time.Millisecond})
	leftOut, err := tr.run(t.Context(), []check{saying("a/long", "echo fine; exec sleep 600"), saying("a/next", "echo fine")})
	require.NoError(t, err)
	require.Empty(t, tr.results)
	require.Equal(t, []omission{{"a/long", "the time was used up"}, {"a/next", "the time was used up"}}, leftOut)

	var printed strings.Builder
	printLeftOut(&printed, leftOut)
	require.Contains(t, printed.String(), "Left out, because the time was used up (2):\n  a/long a/next\n")
}

func TestAMissingNeedLeavesOutOnlyItsCheck(t *testing.T) {
	// Without the script that downloads it, the data cannot be provided.
	t.Chdir(t.TempDir())
	t.Setenv(endive, "")
	checks := []check{saying("a/needy", "echo fine").needing(endive), saying("a/other", "echo fine")}

	tr := newTrial(t, options{jobs: 1})
	leftOut, err := tr.run(t.Context(), checks)
	require.NoError(t, err)
	require.Len(t, leftOut, 1)
	require.Contains(t, leftOut[0].reason, "it needs $TENET_ENDIVE")
	require.NotContains(t, tr.results, "a/needy")
	require.Contains(t, tr.results, "a/other")

	require.ErrorIs(t, provideAll(t.Context(), &tr.printed, checks), errUnavailable)
}

func TestOnlyACheckThatNeedsDataSeesIt(t *testing.T) {
	t.Setenv(endive, "fine")
	const command = "echo $" + endive

	tr := newTrial(t, options{jobs: 1})
	_, err := tr.run(t.Context(), []check{saying("a/needy", command).needing(endive), saying("a/other", command)})
	require.NoError(t, err)
	require.Empty(t, tr.results["a/needy"].Failure)
	require.NotEmpty(t, tr.results["a/other"].Failure)
}

func TestChecksShareTheMachineUnlessOneMustBeAlone(t *testing.T) {
	dir := t.TempDir()
	// Each of a pair waits for the other, so they pass only side by side.
	meeting := func(own, other string) check {
		return saying("a/"+own, fmt.Sprintf("cd %s; touch %s; until [ -e %s ]; do sleep 0.01; done; sleep 0.1; touch %[2]s-ended; echo fine",
			dir, own, other))
	}
	alone := saying("a/alone", "cd "+dir+"; sleep 0.1; [ -e one-ended -a -e two-ended -a ! -e last ] && echo fine").runningAlone()

	tr := newTrial(t, options{jobs: 4})
	tr.hangLimit = time.Minute
	_, err := tr.run(t.Context(), []check{meeting("one", "two"), meeting("two", "one"), alone, meeting("last", "last")})
	require.NoError(t, err)
	require.Len(t, tr.results, 4)
	for _, res := range tr.results {
		require.Empty(t, res.Failure, res.Name)
	}
}

// release runs the release check with the journal in dir, as a new process would.
// It is interrupted once so many checks have ended, unless that number is 0.
func release(t *testing.T, dir string, seed uint64, checks []check, interruptAfter int) (report string, err error) {
	t.Helper()
	j, err := openJournal(dir, "0123abc", seed)
	require.NoError(t, err)
	require.NoError(t, j.useTools([]string{"go: 1"}))

	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	ended := 0
	unchanged := func() error {
		ended++
		if ended == interruptAfter {
			interrupt()
		}
		return nil
	}
	err = j.run(ctx, newRunner(t.Output(), options{jobs: 1, seed: j.Seed}, dir), checks, unchanged)

	text, readErr := os.ReadFile(filepath.Join(dir, "report.txt"))
	require.NoError(t, readErr)
	return string(text), err
}

func TestTheReleaseCheckGoesOnAfterAnInterruption(t *testing.T) {
	dir := t.TempDir()
	// A second run of either would fail.
	once := func(name string) check {
		return saying("kind/"+name, "mkdir "+filepath.Join(dir, name)+" && echo fine")
	}
	checks := []check{once("first"), once("second")}

	report, err := release(t, dir, 7, checks, 1)
	require.ErrorIs(t, err, errInterrupted)
	require.Contains(t, report, "Release check of Tenet: INCOMPLETE")

	report, err = release(t, dir, 8, checks, 0)
	require.NoError(t, err)
	require.Contains(t, report, "Release check of Tenet: PASSED")
	require.Contains(t, report, "commit:  0123abc")
	require.Contains(t, report, "seeds:   7 ")
	require.Contains(t, report, "go: 1")
	require.Contains(t, report, "interruptions: 1")
	require.Regexp(t, `kind +2 +2 +0 `, report)
}

func TestTheReleaseCheckKeepsAFailure(t *testing.T) {
	dir := t.TempDir()
	marker := filepath.Join(dir, "marker")
	flaky := []check{saying("kind/flaky", fmt.Sprintf("[ -e %s ] && echo fine || { touch %[1]s; false; }", marker))}

	for range 2 {
		report, err := release(t, dir, 7, flaky, 0)
		require.ErrorIs(t, err, errFailed)
		require.Contains(t, report, "Release check of Tenet: FAILED")
		require.Contains(t, report, "run -seed 7 '^kind/flaky$'")
	}
}

func TestTheReleaseCheckMixesNoToolsAndNoCommits(t *testing.T) {
	dir := t.TempDir()
	checks := []check{saying("kind/first", "echo fine"), saying("kind/second", "echo fine")}
	_, err := release(t, dir, 7, checks, 1)
	require.ErrorIs(t, err, errInterrupted)

	j, err := openJournal(dir, "0123abc", 7)
	require.NoError(t, err)
	require.ErrorContains(t, j.useTools([]string{"go: 2"}), `began with other tools, ["go: 1"]`)

	edited := func() error { return os.ErrInvalid }
	err = j.run(t.Context(), newRunner(t.Output(), options{jobs: 1}, dir), checks, edited)
	require.ErrorIs(t, err, os.ErrInvalid)
	require.False(t, j.has("kind/second"))
}

func TestAnEditIsNoticed(t *testing.T) {
	t.Chdir(t.TempDir())
	git := func(args ...string) {
		_, err := output(t.Context(), "git", append([]string{"-c", "user.name=a", "-c", "user.email=a@example.com"}, args...)...)
		require.NoError(t, err)
	}
	git("init")
	require.NoError(t, os.WriteFile("file", nil, 0o600))
	_, err := cleanCommit(t.Context())
	require.ErrorContains(t, err, "?? file")

	git("add", "file")
	git("commit", "--no-gpg-sign", "-m", "first")
	commit, err := cleanCommit(t.Context())
	require.NoError(t, err)
	require.NoError(t, requireCommit(t.Context(), commit))

	require.NoError(t, os.WriteFile("file", []byte("edited"), 0o600))
	git("commit", "--no-gpg-sign", "-am", "second")
	require.ErrorContains(t, requireCommit(t.Context(), commit), "file")
}
