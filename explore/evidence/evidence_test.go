package evidence_test

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/twopc/twopctest"
)

// small is two-phase commit with the smallest of its models.
func small() *evidence.Protocol {
	p := twopctest.Evidence()
	p.Models = slices.DeleteFunc(p.Models, func(m evidence.Model) bool { return m.Name != "MCOneParticipant" })
	p.Schedules, p.Simulated.Runs, p.Planted, p.Specification.Liveness = evidence.Amount{}, nil, nil, nil
	p.Rules, p.Specification.Files = nil, withoutProofs{spec.Files}
	return p
}

// withoutProofs hides files from fs.Glob, by which proofs are found.
type withoutProofs struct{ fs.FS }

func (withoutProofs) Glob(string) ([]string, error) { return nil, nil }

func climb(t *testing.T, p *evidence.Protocol) []evidence.Rung {
	t.Helper()
	t.Setenv("TMPDIR", t.TempDir())
	l := p.Climb(t.Context(), evidence.Options{Seed: 1})
	require.Equal(t, p.Name, l.Protocol)
	return l.Rungs
}

func TestNoRungNeedsJava(t *testing.T) {
	sample.Deep(t)
	t.Setenv("PATH", t.TempDir())
	t.Setenv("JAVA_HOME", "")
	p := small()
	p.Specification = twopctest.Evidence().Specification
	all := climb(t, p)
	require.Len(t, all, 10)
	for i, want := range []struct {
		outcome evidence.Outcome
		result  string
	}{
		{evidence.Holds, "4,436 states, 15,843 generated; 11 properties"},
		{evidence.Holds, "4,436 states, 15,843 transitions"},
		{evidence.Holds, "15,783 edges allowed by the spec, 28.5% of transitions stutter; covers 4,436 of 4,436 states and 15,783 of 15,783 edges of the spec"},
		{evidence.Holds, "8,263 states, 47,676 generated; 4 properties"},
		{evidence.Holds, "obligations checked in Go from certificates"}, // Proof.cfg
		{evidence.Holds, "obligations checked in Go from certificates"}, // RecoveryProof.cfg
		{evidence.NotRun, "the protocol has no such check"},
		{evidence.NotRun, "the protocol has no such check"},
		{evidence.NotRun, "needs database servers: go test -C examples/transfer -databases ."},
	} {
		require.Equal(t, want.outcome, all[i].Outcome, all[i].Result)
		require.Contains(t, all[i].Result, want.result)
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

// textbook is the textbook's protocol. If broken is set, it has a property that
// does not hold.
func textbook(broken bool) *evidence.Protocol {
	p := twopctest.TextbookEvidence()
	explored := p.Explored
	systems := func(flags *flag.FlagSet) func() (*explore.System, error) {
		make := explored(flags)
		return func() (*explore.System, error) {
			s, err := make()
			if err == nil && broken {
				s.Properties = append(s.Properties, explore.Property{Name: "nothing is sent", Holds: nothingSent})
			}
			return s, err
		}
	}
	p.Explored, p.Simulated.Systems = systems, systems
	p.Models = []evidence.Model{{Name: "M", CodeOnly: true, System: func() (*explore.System, error) { return p.System("--resource-managers=2") }}}
	p.Schedules = evidence.Amount{Default: 10}
	p.Simulated.Runs = []evidence.Simulation{{Flags: []string{"--resource-managers=2"}, Runs: evidence.Amount{Default: 2}, Events: evidence.Amount{Default: 100}}}
	return p
}

func nothingSent(w *explore.World) error {
	for i := range w.Inboxes {
		if w.Inboxes[i].Len() > 0 {
			return fmt.Errorf("%v is on its way", w.Inboxes[i].At(0).Message)
		}
	}
	return nil
}

func TestViolationsShow(t *testing.T) {
	all := climb(t, textbook(true))
	for _, name := range []string{"code", "schedules", "simulation"} {
		at := slices.IndexFunc(all, func(r evidence.Rung) bool { return r.Name == name })
		require.Equal(t, evidence.Violated, all[at].Outcome, name)
		require.Contains(t, all[at].Details, "is violated after 1 event:", name)
		require.Contains(t, all[at].Details, "tenet replay ", name)
	}
}

func TestASimulatorIsTheFourthRung(t *testing.T) {
	p := &evidence.Protocol{Simulator: func(_ context.Context, o evidence.Options) evidence.Rung {
		return evidence.Rung{Outcome: evidence.Violated, Result: fmt.Sprint("seed ", o.Seed)}
	}}
	l := p.Climb(t.Context(), evidence.Options{Seed: 7})
	require.Equal(t, evidence.Violated, l.Outcome)
	fourth := slices.DeleteFunc(l.Rungs, func(r evidence.Rung) bool { return r.Rung != 4 })
	require.Len(t, fourth, 1)
	require.Equal(t, "seed 7", fourth[0].Result)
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

func TestPlantedBugsThatAreNotFoundShow(t *testing.T) {
	p := small()
	p.Models, p.Specification.Liveness = nil, nil
	harmless := twopctest.Evidence().Planted[0]
	harmless.Name, harmless.Bug = "no-bug", evidence.Disguise{}
	p.Planted = append(p.Planted, twopctest.Evidence().Planted[:2]...)
	p.Planted = append(p.Planted, harmless)
	all := climb(t, p)
	last := all[len(all)-1]
	require.Equal(t, evidence.Violated, last.Outcome)
	require.Equal(t, "injected bugs not found: no-bug", last.Result)

	p.Planted = p.Planted[:2]
	all = climb(t, p)
	require.Equal(t, evidence.Holds, all[len(all)-1].Outcome, all[len(all)-1].Result)
}
