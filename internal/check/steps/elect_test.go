//go:build extended

package steps

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/plain"
)

// voter elects leaders as in Raft. It does not vote while it follows a leader.
type voter struct {
	term, votes    int
	leads, follows bool
}

type ballot struct {
	kind string
	term int
}

func (v *voter) Start(c *plain.Context) { c.SetTimer("election") }

func (v *voter) Timeout(c *plain.Context, timer string) {
	if timer == "leader" {
		v.follows = false
		return
	}
	c.SetTimer("election")
	if v.leads {
		v.broadcast(c, "heartbeat")
		return
	}
	*v = voter{term: v.term + 1, votes: 1}
	v.broadcast(c, "request")
}

func (v *voter) Receive(c *plain.Context, from plain.ID, message any) {
	switch m := message.(ballot); {
	case m.term < v.term:
		c.Send(from, ballot{"reject", v.term})
	case m.kind == "reject" && m.term > v.term:
		*v = voter{term: m.term}
	case m.kind == "heartbeat":
		*v = voter{term: m.term, follows: true}
		c.SetTimer("leader")
	case m.kind == "request" && m.term > v.term && !v.follows:
		*v = voter{term: m.term}
		c.Send(from, ballot{"vote", v.term})
	case m.kind == "vote" && v.votes > 0 && !v.leads:
		if v.votes++; 2*v.votes > int(c.Nodes) {
			v.leads = true
			v.broadcast(c, "heartbeat")
		}
	}
}

func (v *voter) broadcast(c *plain.Context, kind string) {
	for id := range c.Nodes {
		if id+1 != c.ID {
			c.Send(id+1, ballot{kind, v.term})
		}
	}
}

// voters has five nodes if all choices are 0.
var voters = Target{
	System: func(choose func(int) int) (*explore.System, error) {
		s := plain.System[voter](5 - choose(3))
		s.Network, s.Faults.Crashes = explore.Once, 2
		return s, nil
	},
	Leads:         func(n *explore.Node) bool { return plain.State[voter](n).leads },
	ElectionTimer: "election",
	LeaderTimer:   "leader",
}

func TestElections(t *testing.T) {
	// The variants of Elect.
	const withoutLeader, withoutMinority, healed, unchanged, untilQuiet = 0, 1, 2, 3, 12
	// The followers, in their order after the leader.
	const next, third, last = 0, 2, 3
	for name, c := range map[string]struct {
		steps     []Step
		terms     []int
		leaders   []plain.ID
		followers int
	}{
		"a request elects the first leader": {nil, []int{1, 1, 1, 1, 1}, []plain.ID{1}, 4},
		"a request keeps a leader":          {[]Step{{Serve, 1, 0}}, []int{1, 1, 1, 1, 1}, []plain.ID{1}, 4},
		"it stops when the node leads":      {[]Step{{Elect, next, healed}}, []int{2, 2, 2, 2, 2}, []plain.ID{2}, 0},
		"it goes on until quiet":            {[]Step{{Elect, next, healed + untilQuiet}}, []int{2, 2, 2, 2, 2}, []plain.ID{2}, 4},
		"the old leader is isolated":        {[]Step{{Elect, third, withoutLeader}}, []int{1, 2, 2, 2, 1}, []plain.ID{1, 4}, 0},
		"the minority lacks the candidate":  {[]Step{{Elect, next, withoutMinority}}, []int{1, 2, 1, 2, 2}, []plain.ID{1, 2}, 0},
		"an isolated node tries twice":      {[]Step{{Isolate, 1, 0}, {Elect, next, unchanged}}, []int{1, 3, 1, 1, 1}, []plain.ID{1}, 0},
		"a stale leader gets a new term":    {[]Step{{Elect, next, withoutLeader}, {Elect, last, healed}}, []int{3, 3, 3, 3, 3}, []plain.ID{1}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			r := pass(t, voters, Input{Steps: append([]Step{{Kind: Serve}}, c.steps...)})
			var terms []int
			var leaders []plain.ID
			followers := 0
			for _, n := range r.world().Nodes {
				v := plain.State[voter](n)
				terms = append(terms, v.term)
				if v.leads {
					leaders = append(leaders, n.ID)
				}
				if v.follows {
					followers++
				}
			}
			require.Equal(t, c.terms, terms)
			require.Equal(t, c.leaders, leaders)
			require.Equal(t, c.followers, followers)
			requireRunOf(t, r.system, r.course.Run())
		})
	}
}
