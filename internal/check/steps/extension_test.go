//go:build extended

package steps

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/plain"
)

// relay forwards a token around a ring on receipt, forever.
type relay struct{ received int }

func (n *relay) Start(c *plain.Context) {
	if c.ID == 1 {
		c.Send(2, "token")
	}
}

func (n *relay) Receive(c *plain.Context, _ plain.ID, token any) {
	n.received++
	c.Send(c.ID%c.Nodes+1, token)
}

// lapper sends a token once around a ring in each timeout.
type lapper struct{ relay }

func (n *lapper) Start(c *plain.Context) {
	if c.ID == 1 {
		c.SetTimer("lap")
	}
}

func (n *lapper) Timeout(c *plain.Context, _ string) {
	n.relay.Start(c)
	c.SetTimer("lap")
}

func (n *lapper) Receive(c *plain.Context, from plain.ID, token any) {
	if c.ID != 1 {
		n.relay.Receive(c, from, token)
	}
}

// ring has three nodes. Its properties see how often the nodes 2 and 3 have
// received the token.
func ring[N interface{ count() int }, P interface {
	*N
	plain.Node
}](properties map[string]func(second, third int) bool, names ...string) *explore.System {
	var all []plain.Property[N]
	for _, name := range names {
		all = append(all, plain.Eventually(name, func(n []N) bool { return properties[name](n[1].count(), n[2].count()) }))
	}
	s := plain.System[N, P](3, all...)
	s.Network = explore.Ordered
	return s
}

func (n relay) count() int { return n.received }

func TestPropertiesThatHoldInPassing(t *testing.T) {
	properties := map[string]func(second, third int) bool{
		"each lap":     func(second, third int) bool { return second > third },
		"each 5th lap": func(second, third int) bool { return second > third && second%5 == 0 },
		"first lap":    func(second, third int) bool { return second > third && second == 1 },
		"first 3 laps": func(second, third int) bool { return second > third && second <= 3 },
		"from 7th lap": func(second, _ int) bool { return second >= 7 },
		"never":        func(int, int) bool { return false },
	}
	endless := func(names ...string) *explore.System { return ring[relay](properties, names...) }
	timed := func(names ...string) *explore.System { return ring[lapper](properties, names...) }
	ending := rallies()
	ending.Properties = plain.System(2, plain.Eventually("node 1 returns the ball", func(n []rally) bool {
		return n[0].hits > n[1].hits && n[0].hits < 100
	})).Properties

	for name, c := range map[string]struct {
		target Target
		want   string // the violated property, or ""
	}{
		"the token never rests":            {targetOf(endless("each lap"), 10), ""},
		"the events end before the bound":  {targetOf(endless("each lap"), 1000), ""},
		"a timer starts each lap":          {targetOf(timed("each lap"), 1), ""},
		"the period is the bound":          {targetOf(timed("each lap", "each 5th lap"), 5), ""},
		"the period is beyond the bound":   {targetOf(timed("each 5th lap"), 4), "each 5th lap"},
		"it holds once before a livelock":  {targetOf(endless("first lap"), 10), "first lap"},
		"it holds only within the bound":   {targetOf(timed("first 3 laps"), 5), "first 3 laps"},
		"it holds until an exchange ends":  {targetOf(ending, 1), "node 1 returns the ball"},
		"another property is late":         {targetOf(timed("each lap", "from 7th lap"), 5), "from 7th lap"},
		"another property never holds":     {targetOf(endless("each lap", "never"), 10), "never"},
		"another property stops recurring": {targetOf(timed("each lap", "first lap"), 5), "first lap"},
	} {
		t.Run(name, func(t *testing.T) {
			failure, err := c.target.Run(Input{})
			require.NoError(t, err)
			if c.want == "" {
				require.Nil(t, failure)
				return
			}
			require.NotNil(t, failure)
			require.Equal(t, c.want, failure.Violation.Property)
		})
	}
}

func TestHoldingAtTheStartDoesNotExtendTheBound(t *testing.T) {
	s := plain.System(2, plain.Eventually("nothing received", func(n []rally) bool { return n[1].hits == 0 }))
	s.Network = explore.Ordered
	failure, err := targetOf(s, 3).Run(Input{})
	require.NoError(t, err)
	require.ErrorContains(t, failure.Violation, ": 3 timeouts after the last fault")
}

func TestAPropertyThatHoldsAfterTheLastEventIsNotViolated(t *testing.T) {
	// In a ring of three, node 1 receives the token in every third event.
	s := plain.System(3, plain.Eventually("last event", func(n []relay) bool { return n[0].received == calmEvents/3 }))
	s.Network = explore.Ordered
	failure, err := targetOf(s, 10).Run(Input{})
	require.NoError(t, err)
	require.Nil(t, failure)
}

func TestAFlushThatIsDueAtTheLimitRemainsDue(t *testing.T) {
	s := ring[relay](nil)
	r := begin(targetOf(s, 10), s)
	r.hosts[0].unflushed = true
	r.limit = r.events

	require.Nil(t, r.next(0, anyone))
	require.True(t, r.hosts[0].unflushed)
}
