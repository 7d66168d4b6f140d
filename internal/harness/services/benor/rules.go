package benor

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/benor"
	"github.com/tenet-go/tenet/internal/harness/services/steps"
	"github.com/tenet-go/tenet/machine"
)

// rules checks that each vote of a node follows from those that it has received, and
// is durable when it is sent.
type rules struct {
	*steps.Node
	disk     *benor.Storage
	majority int
	vote     benor.Vote
	senders  map[benor.Vote][]machine.NodeID
}

func newRules(n *steps.Node, nodes int) steps.Rules {
	disk := n.Durable.(*benor.Storage)
	r := &rules{Node: n, disk: disk, majority: nodes/2 + 1, vote: disk.Vote(), senders: map[benor.Vote][]machine.NodeID{}}
	return r.step
}

func (r *rules) step(in machine.Input, m machine.Machine, out *machine.Output) error {
	if in, is := in.(machine.Receive); is {
		if v := in.Message.(benor.Vote); !slices.Contains(r.senders[v], in.From) {
			r.senders[v] = append(r.senders[v], in.From)
		}
	}
	for _, s := range out.Sends {
		r.When(s.After, func() error {
			if v := s.Message.(benor.Vote); r.disk.Vote().Before(v) {
				return fmt.Errorf("it sends %q before that is durable", v)
			}
			return nil
		})
	}
	next := m.(*benor.Node).Vote()
	if next != r.vote && !r.justified(next) {
		return fmt.Errorf("it casts %q after %q, but has received only %v", next, r.vote, r.senders)
	}
	r.vote = next
	return nil
}

func (r *rules) justified(next benor.Vote) bool {
	count := func(v benor.Value) int {
		return len(r.senders[benor.Vote{Round: r.vote.Round, Phase: r.vote.Phase, Value: v}])
	}
	switch {
	case r.vote == benor.Vote{} || len(r.senders[next]) > 0: // a proposal or a copy
		return r.vote.Before(next)
	case count(benor.No)+count(benor.Yes)+count(benor.Abstain) < r.majority:
		return false
	case next.Round > r.vote.Round: // a confirmed value, or a coin
		return count(next.Value) > 0 || count(benor.Abstain) >= r.majority
	}
	return next.Value == benor.Abstain || count(next.Value) >= r.majority
}
