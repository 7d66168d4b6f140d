package register

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/internal/harness/services/steps"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/register"
	"github.com/tenet-go/tenet/quorum"
)

// rules checks the steps of one register at one node.
type rules struct {
	*steps.Node
	disk *paxos.AcceptorStorage
	// promised has the other nodes that have promised each ballot.
	promised map[paxos.Ballot][]machine.NodeID
	pending  int // requests
}

func newRules(n *steps.Node) steps.Rules {
	r := &rules{Node: n, disk: n.Durable.(*paxos.AcceptorStorage), promised: map[paxos.Ballot][]machine.NodeID{}}
	return r.step
}

func (r *rules) step(in machine.Input, m machine.Machine, out *machine.Output) (err error) {
	switch in := in.(type) {
	case machine.Request:
		if !out.Empty() {
			r.pending++
		}
	case machine.Receive:
		if p, is := in.Message.(paxos.Promise); is {
			r.promised[p.Ballot] = append(r.promised[p.Ballot], in.From)
		}
	}
	if r.pending -= len(out.Replies); r.pending > 0 && r.Synced() && len(r.Timers) == 0 {
		return errors.New("a request is pending, but no timer would retry it")
	}
	for _, s := range out.Sends {
		r.When(s.After, func() error { return r.checkDurable(s.Message) })
		if accept, is := s.Message.(paxos.Accept); is {
			err = cmp.Or(err, r.checkPromises(accept.Ballot, m.(*register.Node).Nodes()))
		}
	}
	return err
}

func (r *rules) checkPromises(b paxos.Ballot, nodes quorum.System) error {
	set := nodes.Add(0, r.ID)
	for _, id := range r.promised[b] {
		set = nodes.Add(set, id)
	}
	if !nodes.Phase1(set) {
		return fmt.Errorf("it proposes in ballot %v with the promises of %v, which are no quorum of %v", b, nodes.Nodes(set), nodes)
	}
	return nil
}

// checkDurable checks that the disk backs a message, unless the register is deleted.
func (r *rules) checkDurable(m machine.Message) error {
	var claimed, stored paxos.Ballot
	switch m := m.(type) {
	case paxos.Promise:
		claimed, stored = m.Ballot, r.disk.Promised()
	case paxos.Accept:
		claimed, stored = m.Ballot, r.disk.Promised()
	case paxos.Accepted:
		claimed, stored = m.Ballot, r.disk.Vote().Ballot
	}
	if r.disk.Standing() == paxos.Voting && stored.Compare(claimed) < 0 {
		return fmt.Errorf("it sends %.100v, but its disk has only ballot %v", m, stored)
	}
	return nil
}
