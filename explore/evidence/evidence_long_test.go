//go:build extended

package evidence_test

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/spec"
)

func TestWrongSpecificationsShow(t *testing.T) {
	const module = "twopc/TwoPhaseCommit.tla"
	for _, c := range []struct {
		protocol        *evidence.Protocol
		outcome         evidence.Outcome
		result, details string
	}{
		{respecified(t, module, `IF acked = txn.yes`, `IF acked # {}`), evidence.Holds, "4,436 states", ""},
		{respecified(t, module, `Branch("enlisted", readOnly, {})`, `Branch("working", readOnly, {})`), evidence.Violated, "TypeOK does not hold", "Error: The behavior up to this point is:"},
		{respecified(t, module, `Branch("enlisted", readOnly, {})`, `Branch("enlisted", readOnly, 1 + {})`), evidence.Undecided, "the spec cannot be evaluated", "TwoPhaseCommit.tla:"},
		{respecified(t, module, `EXTENDS`, `EXTENDS Nowhere,`), evidence.Undecided, "the spec cannot be checked", "cannot find module Nowhere"},
	} {
		all := climb(t, c.protocol)
		require.Equal(t, c.outcome, all[0].Outcome, all[0].Result)
		require.Contains(t, all[0].Result, c.result)
		require.Contains(t, all[0].Details, c.details)
	}
}

// Wherever a run is interrupted, each kind of check either has all its results
// or is undecided.
func TestInterruptedChecksAreUndecided(t *testing.T) {
	p := small()
	p.Models = append(p.Models[:1:1], p.Models[0])
	held := func(l *evidence.Ladder) map[string]int {
		count := map[string]int{}
		for _, r := range l.Rungs {
			require.NotEqual(t, evidence.Violated, r.Outcome, "%s: %s", r.Name, r.Result)
			if r.Outcome == evidence.Holds {
				count[r.Name]++
			}
		}
		return count
	}
	all := held(p.Climb(t.Context(), evidence.Options{}))
	require.Equal(t, 2, all["refinement"])
	for _, after := range []int{0, 1, 3} {
		ctx, cancel := context.WithCancelCause(t.Context()) // like the context of signal.NotifyContext
		left := after
		count := func(evidence.Rung) {
			if left--; left < 0 {
				cancel(errors.New("interrupt signal received"))
			}
		}
		count(evidence.Rung{})
		l := p.Climb(ctx, evidence.Options{Report: count})
		cancel(nil)
		require.Equal(t, evidence.Undecided, l.Outcome)
		for name, n := range all {
			undecided := slices.ContainsFunc(l.Rungs, func(r evidence.Rung) bool { return r.Name == name && r.Outcome == evidence.Undecided })
			require.True(t, undecided || held(l)[name] == n, "interrupted after %d checks, %s looks complete", after, name)
		}
	}
}

// respecified is the small protocol with a change in a file of its specification.
func respecified(t *testing.T, file, before, after string) *evidence.Protocol {
	t.Helper()
	files := fstest.MapFS{}
	require.NoError(t, fs.WalkDir(spec.Files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := fs.ReadFile(spec.Files, name)
		if name == file {
			require.Contains(t, string(text), before)
			text = bytes.Replace(text, []byte(before), []byte(after), 1)
		}
		files[name] = &fstest.MapFile{Data: text}
		return err
	}))
	p := small()
	p.Specification.Files, p.Specification.Liveness = withoutProofs{files}, nil
	return p
}

// The code does not refine a specification that allows more than the code does,
// or less.
func TestRefinementFails(t *testing.T) {
	const config = "twopc/MCOneParticipant.cfg"
	for _, c := range []struct {
		protocol         *evidence.Protocol
		code, refinement evidence.Outcome
		result, details  string // of the refinement, or of the code if that is violated
	}{
		{respecified(t, config, "MaxCrashes = 2", "MaxCrashes = 1"), evidence.Violated, evidence.Violated, "refinement", "Crash"},
		{respecified(t, config, "MaxCrashes = 2", "MaxCrashes = 3"), evidence.Holds, evidence.Violated, "4,436 of ", "The code does not take every step that the spec allows."},
		{respecified(t, config, "SPECIFICATION", "SPEC"), evidence.Holds, evidence.NotRun, "the check of the spec did not pass", ""},
	} {
		all := climb(t, c.protocol)
		require.Equal(t, []evidence.Outcome{c.code, c.refinement}, []evidence.Outcome{all[1].Outcome, all[2].Outcome}, "%+v", all)
		said := all[2]
		if c.code == evidence.Violated {
			said = all[1]
		}
		require.Contains(t, said.Result, c.result)
		require.Contains(t, said.Details, c.details)
	}
}
