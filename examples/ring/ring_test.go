package ring

import (
	"testing"

	"github.com/tenet-go/tenet/explore/plain"
)

type node struct{ leader bool }
type candidate struct{ id plain.ID }

func (n *node) Start(c *plain.Context) {
	c.Send(c.ID%c.Nodes+1, candidate{c.ID})
}

func (n *node) Receive(c *plain.Context, from plain.ID, message any) {
	if m := message.(candidate); m.id == c.ID {
		n.leader = true // its own ID has gone around the ring
	} else if m.id > c.ID {
		c.Send(c.ID%c.Nodes+1, m)
	}
}

func leaders(nodes []node) (count int) {
	for _, n := range nodes {
		if n.leader {
			count++
		}
	}
	return count
}

var (
	safe = plain.Always("at most one leader", func(n []node) bool { return leaders(n) <= 1 })
	live = plain.Eventually("a leader is elected", func(n []node) bool { return leaders(n) > 0 })
)

func TestElection(t *testing.T) {
	plain.Check(t, plain.System(3, safe, live))
}
