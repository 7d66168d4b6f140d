package evidence_test

import (
	"context"
	"flag"
	"fmt"
	"io/fs"
	"slices"
	"testing"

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
