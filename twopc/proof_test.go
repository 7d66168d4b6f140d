//go:build proof

package twopc

import (
	"maps"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/proof/prooftest"
	"github.com/tenet-go/tenet/machine"
)

// ProofOptions lets proof_explored_test.go, which imports twopctest, run the
// theorems.
func ProofOptions(p *Protocol, constants map[string]string) prooftest.Options {
	return prooftest.Options{Rules: rules, Constants: constants, Cluster: &provedCluster{
		protocol:     p,
		coordinators: map[machine.NodeID]*coordinatorNode{}, participants: map[machine.NodeID]*participantNode{},
	}}
}

// provedCluster is a prooftest.Cluster.
type provedCluster struct {
	protocol     *Protocol
	coordinators map[machine.NodeID]*coordinatorNode
	participants map[machine.NodeID]*participantNode
	begun        []Txn
}

func (c *provedCluster) Clone() prooftest.Cluster {
	clone := &provedCluster{c.protocol, maps.Clone(c.coordinators), maps.Clone(c.participants), slices.Clip(c.begun)}
	for id, n := range c.coordinators {
		clone.coordinators[id] = &coordinatorNode{*n.Clone().(*Coordinator), n.batches, *n.disk.Clone().(*CoordinatorStorage)}
	}
	for id, n := range c.participants {
		clone.participants[id] = &participantNode{*n.Clone().(*Participant), n.batches, *n.disk.Clone().(*ParticipantStorage)}
	}
	return clone
}

// latest is the transaction that the theorems get as u. Finish checks all
// others.
func (c *provedCluster) latest() Txn {
	if len(c.begun) == 0 {
		return Txn{}
	}
	return c.begun[len(c.begun)-1]
}

func (c *provedCluster) Start(n *explore.Node) {
	if c.protocol.coordinators.Has(n.ID) {
		c.coordinators[n.ID] = &coordinatorNode{disk: *coordinatorStarts(*c.protocol, n.ID, Txn{})}
	} else {
		c.participants[n.ID] = &participantNode{disk: *participantStarts(*c.protocol, n.ID, Txn{})}
	}
	c.Recover(n.ID)
}

func (c *provedCluster) Step(id machine.NodeID, in machine.Input) {
	var out machine.Output
	if n := c.participants[id]; n != nil {
		participantSteps(n, waiting{}, in, &out, c.latest(), 0)
		return
	}
	coordinatorSteps(c.coordinators[id], waiting{}, in, &out, c.latest())
	if out.Action == ActionBegin {
		c.begun = append(c.begun, out.Replies[0].Result.(Began).Txn)
	}
}

func (c *provedCluster) Sync(id machine.NodeID, r machine.Record) {
	if n := c.participants[id]; n != nil {
		participantSyncs(n, r, waiting{}, c.latest(), 0)
	} else {
		coordinatorSyncs(c.coordinators[id], r, waiting{}, c.latest())
	}
}

func (c *provedCluster) Recover(id machine.NodeID) {
	if n := c.participants[id]; n != nil {
		c.participants[id] = participantRecovers(*c.protocol, id, n.disk, &machine.Output{}, 1, c.latest())
	} else {
		c.coordinators[id] = coordinatorRecovers(*c.protocol, id, c.coordinators[id].disk, &machine.Output{}, 1, c.latest())
	}
}

func (c *provedCluster) Finish(s *explore.Step) {
	for _, e := range s.Sends {
		sent(e.From, e.Message)
	}
	for _, a := range s.Applies {
		if commit, ok := a.Command.(CommitBranch); ok {
			participantCommits(c.participants[s.Event.Node], commit, 0, waiting{}, commit.Txn)
		}
	}
	if n := c.coordinators[s.Event.Node]; n != nil {
		for _, r := range s.Replies {
			n.holdsReply(machine.Reply{Result: r.Result})
		}
	}
	for _, t := range c.begun {
		for _, n := range c.coordinators {
			n.holds(waiting{seq: n.synced + 1}, t)
		}
		for _, n := range c.participants {
			n.holds(waiting{seq: n.synced + 1}, t)
		}
	}
	proof.Assert("the rules' properties hold", proof.Holds(`Atomicity /\ Durability`))
}

func (c *provedCluster) Machine(id machine.NodeID) machine.Machine {
	if n := c.participants[id]; n != nil {
		return &n.Participant
	}
	return &c.coordinators[id].Coordinator
}
