//go:build extended

package steps

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/plain"
)

// careless is single-decree Paxos with a textbook mistake: a vote does not raise the
// acceptor's promise. The harm needs three messages that each miss their turn.
type careless struct {
	promised, decided int
	vote, proposal    vote
	ballot            int
	promises, accepts int
}

type vote struct{ ballot, value int }

type note struct {
	kind   string
	ballot int
	vote   vote
}

func (n *careless) Start(c *plain.Context) { c.SetTimer("propose") }

func (n *careless) Timeout(c *plain.Context, _ string) {
	if n.decided != 0 {
		return
	}
	c.SetTimer("propose")
	n.ballot = (max(n.ballot, n.promised)/10+1)*10 + int(c.ID)
	n.proposal = vote{value: int(c.ID)}
	n.promises, n.accepts = 0, 0
	tellAll(c, note{kind: "prepare", ballot: n.ballot})
}

func (n *careless) Receive(c *plain.Context, from plain.ID, message any) {
	switch m := message.(note); {
	case m.kind == "prepare" && m.ballot > n.promised:
		n.promised = m.ballot
		c.Send(from, note{"promise", m.ballot, n.vote})
	case m.kind == "accept" && m.ballot >= n.promised:
		n.vote = m.vote
		c.Send(from, note{kind: "accepted", ballot: m.ballot})
	case m.kind == "promise" && m.ballot == n.ballot && n.promises < 2:
		if m.vote.ballot > n.proposal.ballot {
			n.proposal = m.vote
		}
		n.promises++
		if n.promises == 2 {
			tellAll(c, note{"accept", n.ballot, vote{n.ballot, n.proposal.value}})
		}
	case m.kind == "accepted" && m.ballot == n.ballot:
		n.accepts++
		if n.accepts == 2 {
			n.decided = n.proposal.value
		}
	}
}

func tellAll(c *plain.Context, m note) {
	for id := range c.Nodes {
		c.Send(id+1, m)
	}
}

func TestLateMessagesRevealAMistakeInPaxos(t *testing.T) {
	system := plain.System(3, plain.Always("one decision", func(nodes []careless) bool {
		decided := map[int]bool{0: true}
		for _, n := range nodes {
			decided[n.decided] = true
		}
		return len(decided) <= 2
	}))
	system.Network = explore.Once // so that the nodes need not recognize duplicates
	target := targetOf(system, 0)
	target.ElectionTimer = "propose"
	target.Leads = func(n *explore.Node) bool { return plain.State[careless](n).promises == 2 }

	random := rand.New(rand.NewPCG(1, 1))
	var failure *Failure
	for i := 0; failure == nil; i++ {
		require.Less(t, i, 60_000, "no input finds the mistake")
		var err error
		failure, err = target.Run(Draw(random))
		require.NoError(t, err)
	}
	failure.Shrink(t.Context())
	require.Less(t, len(failure.Violation.Run.Transitions), 40)
	requireRunOf(t, system, failure.Violation.Run)
}

func TestALateMessageIsNotLost(t *testing.T) {
	system := plain.System(5, plain.Eventually("all follow the first leader", func(nodes []voter) bool {
		return !slices.ContainsFunc(nodes[1:], func(v voter) bool { return !v.follows })
	}))
	system.Network = explore.Once
	// Only the first election may fire, so nothing is sent again.
	system.Guard = func(n *explore.Node, e explore.Event) bool {
		return e.Kind != explore.Fire || plain.State[voter](n).term == 0 && n.ID == 1
	}
	target := voters
	target.System = targetOf(system, 0).System

	held := 0
	for seed := range uint64(50) {
		r := begin(target, system)
		r.play(Input{Choices: seed, Steps: []Step{{Kind: SlowDown}, {Kind: Serve}}})
		if slices.ContainsFunc(r.hosts, func(h host) bool { return len(h.late) > 0 }) {
			held++
		}
		r.finish(nil)
		require.Nil(t, r.violation, "seed %d", seed)
	}
	require.Greater(t, held, 10, "runs whose steps end with late messages")
}
