//go:build extended

package steps

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/plain"
	"github.com/tenet-go/tenet/internal/selftest/register"
	"github.com/tenet-go/tenet/machine"
)

// caller sends one message from node 1 to node 2.
type caller struct{ heard bool }

func (n *caller) Start(c *plain.Context) {
	if c.ID == 1 {
		c.Send(2, "hello")
	}
}

func (n *caller) Receive(*plain.Context, plain.ID, any) { n.heard = true }

// dawdler counts its timeouts for ever.
type dawdler struct{ timeouts int }

func (n *dawdler) Start(c *plain.Context)                { c.SetTimer("again") }
func (n *dawdler) Receive(*plain.Context, plain.ID, any) {}

func (n *dawdler) Timeout(c *plain.Context, _ string) {
	n.timeouts++
	c.SetTimer("again")
}

// rally passes a ball between two nodes, up to 100 times.
type rally struct{ hits int }

func (n *rally) Start(c *plain.Context) {
	if c.ID == 1 {
		c.Send(2, 1)
	}
}

func (n *rally) Receive(c *plain.Context, from plain.ID, message any) {
	n.hits = message.(int)
	if n.hits < 100 {
		c.Send(from, n.hits+1)
	}
}

func rallies() *explore.System {
	s := plain.System(2, plain.Eventually("done", func(n []rally) bool { return n[0].hits == 100 }))
	s.Network = explore.Ordered
	return s
}

func targetOf(s *explore.System, timeouts int) Target {
	return Target{System: func(func(int) int) (*explore.System, error) { return s, nil }, Timeouts: timeouts}
}

func callers(network explore.Network) *explore.System {
	s := plain.System(2, plain.Eventually("heard", func(n []caller) bool { return n[1].heard }))
	s.Network = network
	return s
}

func dawdlers(needed int) *explore.System {
	return plain.System(1, plain.Eventually("done", func(n []dawdler) bool { return n[0].timeouts >= needed }))
}

// withFalse returns a register whose only liveness property never holds.
func withFalse(writes int) *explore.System {
	s := register.System(register.Config{Backups: 1, Writes: writes})
	s.Properties = []explore.Property{{Name: "false", Kind: explore.Eventually, Holds: func(*explore.World) error { return errors.New("no") }}}
	return s
}

func TestVerdictsOfTheCalmPhase(t *testing.T) {
	lossless := callers(explore.Once)
	lossless.Guard = func(_ *explore.Node, e explore.Event) bool { return e.Kind != explore.Drop }
	crashing := callers(explore.Ordered)
	crashing.Faults.Crashes = 1
	loss := []Step{{Kind: Delay}}
	for name, c := range map[string]struct {
		target Target
		steps  []Step
		want   string // "" if the run passes
	}{
		"a message in flight arrives":        {targetOf(callers(explore.Once), 0), nil, ""},
		"a partition heals":                  {targetOf(callers(explore.Ordered), 0), []Step{{Kind: Isolate}, {Kind: Settle}}, ""},
		"a broken link heals":                {targetOf(callers(explore.Ordered), 0), []Step{{Kind: BreakLink}, {Kind: Settle}}, ""},
		"a stopped node restarts":            {targetOf(crashing, 0), []Step{{Kind: Stop, Node: 1}, {Kind: Settle}}, ""},
		"a loss is final":                    {targetOf(callers(explore.Once), 0), loss, "nothing can happen any more"},
		"a broken link loses messages":       {targetOf(callers(explore.Once), 0), []Step{{Kind: BreakLink}, {Kind: Heal}, {Kind: BreakLink}, {Kind: Wait}}, "nothing can happen"},
		"the guard forbids the loss":         {targetOf(lossless, 0), loss, ""},
		"a duplicate can still arrive":       {targetOf(callers(explore.Unreliable), 0), loss, ""},
		"a bound does not wait for that":     {targetOf(callers(explore.Unreliable), 3), loss, "3 timeouts after the last fault"},
		"the target opts out":                {targetOf(callers(explore.Once), -1), loss, ""},
		"a timer can still fire":             {targetOf(dawdlers(1000), 0), nil, ""},
		"a client can still make a request":  {targetOf(withFalse(1), 0), nil, ""},
		"no client can":                      {targetOf(withFalse(0), 0), nil, "nothing can happen any more"},
		"the bound is enough":                {targetOf(dawdlers(5), 5), nil, ""},
		"the bound is too low":               {targetOf(dawdlers(6), 5), nil, "5 timeouts after the last fault"},
		"a long exchange takes no timeout":   {targetOf(rallies(), 1), nil, ""},
		"the bound is beyond all events":     {targetOf(dawdlers(100_000), 100_000), nil, "6000 events and"},
		"timeouts have passed in some steps": {targetOf(dawdlers(9), 5), []Step{{Kind: Wait, Variant: 3}}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			trace, failure, err := c.target.Trace(Input{Steps: c.steps}, nil)
			require.NoError(t, err)
			requireRunOf(t, trace.System, trace.Run)
			if c.want == "" {
				require.Nil(t, failure)
				return
			}
			require.NotNil(t, failure)
			require.ErrorContains(t, failure.Violation, c.want)
		})
	}
}

// electing is like voters, and promises a leader while up to that many nodes are lost.
func electing(tolerated int) Target {
	target := voters
	target.System = func(func(int) int) (*explore.System, error) {
		s := plain.System(3, plain.Eventually("a node leads", func(nodes []voter) bool {
			return slices.ContainsFunc(nodes, func(v voter) bool { return v.leads })
		}))
		s.Network, s.Faults.Crashes = explore.Once, 2
		return s, nil
	}
	target.Timeouts = 10
	target.Tolerates = func(_ *explore.World, lost []machine.NodeID) bool { return len(lost) <= tolerated }
	return target
}

func TestOnlyToleratedFaultsLast(t *testing.T) {
	in := Input{Steps: []Step{{Kind: Serve}}, Lost: 0b111}
	trace, failure, err := electing(1).Trace(in, nil)
	require.NoError(t, err)
	require.Nil(t, failure)
	require.Equal(t, []machine.NodeID{1}, trace.Lost)
	require.True(t, slices.ContainsFunc(trace.Run.Last().Nodes[1:], voters.Leads), "the partitioned leader does not count")

	failure, err = electing(2).Run(in)
	require.NoError(t, err)
	require.NotNil(t, failure, "one of three nodes elects nobody")

	// The target changes its mind once an election has begun.
	wavering := electing(2)
	wavering.Tolerates = func(w *explore.World, _ []machine.NodeID) bool { return plain.State[voter](w.Nodes[2]).term < 2 }
	in.Lost = 0b11
	trace, failure, err = wavering.Trace(in, nil)
	require.NoError(t, err)
	require.Nil(t, failure)
	require.Empty(t, trace.Lost)
}

func TestNewRequestsMustComplete(t *testing.T) {
	serving := func(writes int) Target {
		target := targetOf(register.System(register.Config{Backups: 1, Writes: writes}), 8)
		target.NewRequests = func(w *explore.World) []explore.Offer { return w.Ghost.Offers() }
		return target
	}
	trace, failure, err := serving(3).Trace(Input{}, nil)
	require.NoError(t, err)
	require.Nil(t, failure)
	require.True(t, slices.ContainsFunc(trace.Run.Transitions, func(t explore.Transition) bool { return len(t.Replies) > 0 }))

	for writes, fails := range map[int]bool{maxAttempts: true, maxAttempts - 1: false} {
		target := serving(writes)
		target.Completes = func(machine.Request, *explore.Step) bool { return false }
		failure, err = target.Run(Input{})
		require.NoError(t, err)
		require.Equal(t, fails, failure != nil, "%d offers", writes)
	}

	refusing := register.System(register.Config{Backups: 1, Writes: 1})
	refusing.Guard = func(_ *explore.Node, e explore.Event) bool { return e.Kind != explore.Ask }
	target := serving(1)
	target.System = targetOf(refusing, 0).System
	failure, err = target.Run(Input{})
	require.NoError(t, err)
	require.ErrorContains(t, failure.Violation, "a new request completes is violated")
	require.ErrorContains(t, failure.Violation, "node 1 refuses")
}

func TestAStallIsShrunkAndExplained(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	in := Input{Steps: []Step{{Kind: Serve}, {Kind: Elect, Variant: 14}, {Kind: Wait, Variant: 2}, {Kind: Restart}, {Kind: Elect, Variant: 14}}, Lost: 0b11}
	failure, err := electing(2).Run(in)
	require.NoError(t, err)
	require.Greater(t, failure.run.length(), 10)
	failure.Shrink(t.Context())
	require.Zero(t, failure.run.length(), "the lost majority is enough")
	requireRunOf(t, failure.System, failure.Violation.Run)
	report := failure.Report()
	require.Contains(t, report, "but the nodes [1 2] stay partitioned")
	require.Contains(t, report, "node 1 waits for the end of its partition")
	require.Contains(t, report, `node 3 waits for the timer "election"`)
	require.Contains(t, report, "node 3 waits for node 2, which has been silent since it was sent steps.ballot")
	require.Contains(t, report, "property: a node leads\n")
}

func TestAStallNamesALostMessage(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	failure, err := targetOf(callers(explore.Unreliable), 3).Run(Input{Steps: []Step{{Kind: Delay}}})
	require.NoError(t, err)
	require.Regexp(t, "node 2 has never received .*hello.* from node 1", failure.Report())
}

func TestAStallDoesNotBlameAPeerThatHasResponded(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	// A message from Start has no event, so node 1 of these rings sends on a timer.
	system := func() *explore.System {
		s := plain.System(2, plain.Eventually("never", func([]lapper) bool { return false }))
		s.Network = explore.Once
		return s
	}

	guarded := system()
	guarded.Guard = func(n *explore.Node, e explore.Event) bool { return n.ID != 1 || e.Kind != explore.Deliver }
	failure, err := targetOf(guarded, 3).Run(Input{})
	require.NoError(t, err)
	report := failure.Report()
	require.Regexp(t, "node 1 waits for the delivery of .*token.* from node 2, which the guard forbids", report)
	require.NotContains(t, report, "silent")

	// Node 1 sends once, node 2 responds, and the response is lost.
	lossy := system()
	r := begin(targetOf(lossy, 3), lossy)
	r.fireAny(Step{})
	r.turn(1, anyone, never)
	r.delay(Step{})
	lossy.Guard = func(_ *explore.Node, e explore.Event) bool { return e.Kind != explore.Fire }
	r.finish(nil)
	require.Regexp(t, "node 2, but has not received the .*token.* that it sent in event 2", r.waitsFor(0)[1])
}

func TestAStallNamesAForbiddenSync(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	s := withFalse(1)
	s.Guard = func(_ *explore.Node, e explore.Event) bool { return e.Kind != explore.Persist }
	failure, err := targetOf(s, 3).Run(Input{Steps: []Step{{Kind: Serve}}})
	require.NoError(t, err)
	require.Contains(t, failure.Report(), "node 1 waits for a sync of its disk, which the guard forbids")
}

// The name of a step can mislead: this protocol has no elections.
func TestTheSummaryNamesNoSteps(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	failure, err := targetOf(callers(explore.Once), 3).Run(Input{Steps: []Step{{Kind: Elect}}})
	require.NoError(t, err)
	require.Regexp(t, `\nsystem: .*\nproperty: heard\npicture: .*$`, failure.Report())
}

func TestShrinkingAStallKeepsItsLoss(t *testing.T) {
	failure := find(t, targetOf(callers(explore.Once), 0))
	failure.Shrink(t.Context())
	require.Len(t, failure.Violation.Run.Transitions, 1)
	require.Equal(t, explore.Drop, failure.Violation.Run.Transitions[0].Event.Kind)
}

func TestEveryDrawnInputIsARunOfTheSystem(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for range 100 {
		for _, target := range []Target{registers(register.Bugs{}), electing(1)} {
			trace, failure, err := target.Trace(Draw(random), nil)
			require.NoError(t, err)
			require.Nil(t, failure)
			requireRunOf(t, trace.System, trace.Run)
		}
	}
}

func TestDecodedInputsHaveNothingNew(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for range 1000 {
		in := Decode(Random(random))
		require.Zero(t, in.Choices>>32)
		require.Zero(t, in.Lost)
		require.False(t, slices.ContainsFunc(in.Steps, func(s Step) bool { return s.Kind >= Wait }))
	}
}
