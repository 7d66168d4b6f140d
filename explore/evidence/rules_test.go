package evidence_test

import (
	"flag"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/schedule"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/twopctest"
)

// only returns the single row of a check.
func only(t *testing.T, p *evidence.Protocol, check string) evidence.Rung {
	t.Helper()
	t.Setenv("TMPDIR", t.TempDir())
	l := p.Climb(t.Context(), evidence.Options{Seed: 1, Only: func(name string) bool { return name == "twopc/"+check }})
	require.Len(t, l.Rungs, 1)
	return l.Rungs[0]
}

// ruled is the small protocol with its rules, and without simulations.
func ruled() *evidence.Protocol {
	p := small()
	p.Rules = twopctest.Evidence().Rules
	p.Rules[0].Runs = nil
	return p
}

// The rules alone catch a bug, in a model and in a simulation, and the saved
// schedule shows it again.
func TestRulesCatchABug(t *testing.T) {
	hasty := func(s *explore.System, err error) (*explore.System, error) {
		s.Protocol = evidence.Hasty[twopc.Vote]().Plant(s.Protocol)
		return s, err
	}
	searched, simulated := ruled(), ruled()
	sound, systems := searched.Models[0].System, simulated.Simulated.Systems
	searched.Models[0].System = func() (*explore.System, error) { return hasty(sound()) }
	simulated.Models, simulated.Rules[0].Runs = nil, twopctest.Evidence().Rules[0].Runs
	simulated.Simulated.Systems = func(flags *flag.FlagSet) func() (*explore.System, error) {
		sound := systems(flags)
		return func() (*explore.System, error) { return hasty(sound()) }
	}
	for _, p := range []*evidence.Protocol{searched, simulated} {
		r := only(t, p, "rules")
		require.Equal(t, evidence.Violated, r.Outcome)
		require.Regexp(t, `VoteYes\(.*\) is not enabled: .*TwoPhaseCommitRules.tla:\d+: <<t, "prepared">> \\in stored\[p\] is false`, r.Details)

		s, err := schedule.ReadFile(regexp.MustCompile(`tenet replay (.*)`).FindStringSubmatch(r.Details)[1])
		require.NoError(t, err)
		require.Less(t, len(s.Entries), 20)
		system, err := evidence.Named([]*evidence.Protocol{p}, s.Value(schedule.SystemKey))
		require.NoError(t, err)
		require.NoError(t, evidence.Monitor([]*evidence.Protocol{p}, system))
		replayed, err := schedule.Replay(system, s, schedule.Strict, nil)
		require.NoError(t, err)
		require.Equal(t, explore.Rules, replayed.Violation.Property)
	}
}

func TestProofsAreChecked(t *testing.T) {
	const module = `---- MODULE Proof ----
VARIABLES asked, done
Init == asked = FALSE /\ done = FALSE
Ask == asked' = TRUE /\ UNCHANGED done
Do == asked /\ done' = TRUE /\ UNCHANGED asked
Next == Ask \/ Do
TypeOK == asked \in BOOLEAN /\ done \in BOOLEAN
Safe == done => asked
====`
	for _, c := range []struct {
		module  string
		outcome evidence.Outcome
		text    string
	}{
		{module, evidence.Holds, "toy/Proof.cfg, for any size"},
		{strings.Replace(module, `asked /\ done'`, `done'`, 1), evidence.Violated, "failed: Do preserves Safe"},
		{strings.Replace(module, "Safe", "Other", 1), evidence.Undecided, "does not define Safe"},
	} {
		files := fstest.MapFS{"toy/Proof.tla": {Data: []byte(c.module)}, "toy/Proof.cfg": {Data: []byte("INIT Init NEXT Next INVARIANTS TypeOK Safe")}}
		r := only(t, &evidence.Protocol{Name: "twopc", Specification: evidence.Specification{Files: files, Folder: "toy"}}, "proof")
		require.Equal(t, c.outcome, r.Outcome, "%+v", r)
		require.Contains(t, r.Result+r.Details, c.text)
	}
}
