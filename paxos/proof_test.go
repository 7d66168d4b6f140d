//go:build proof

package paxos

import (
	"maps"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/proof/prooftest"
	"github.com/tenet-go/tenet/machine"
)

// ProofOptions lets proof_explored_test.go, which imports paxostest, run the
// theorems.
func ProofOptions(p *Protocol, constants map[string]string) prooftest.Options {
	return prooftest.Options{Rules: rules, Constants: constants, Largest: len(p.acceptors.Members()) + len(p.proposers), Cluster: &provedCluster{
		protocol: p, rounds: func(machine.NodeID) uint64 { return 0 },
		acceptors: map[machine.NodeID]*acceptorNode{}, proposers: map[machine.NodeID]*proposerNode{},
	}}
}

// provedCluster is a prooftest.Cluster.
type provedCluster struct {
	protocol  *Protocol
	rounds    disks
	acceptors map[machine.NodeID]*acceptorNode
	proposers map[machine.NodeID]*proposerNode
}

func (c *provedCluster) Clone() prooftest.Cluster {
	clone := &provedCluster{c.protocol, c.rounds, maps.Clone(c.acceptors), maps.Clone(c.proposers)}
	for id, n := range c.acceptors {
		clone.acceptors[id] = new(*n)
	}
	for id, n := range c.proposers {
		clone.proposers[id] = new(*n)
		clone.proposers[id].requests = slices.Clone(n.requests)
	}
	return clone
}

func (c *provedCluster) Start(n *explore.Node) {
	if c.protocol.proposes(n.ID) {
		c.proposers[n.ID] = proposerStarts(c.rounds, *c.protocol, n.ID, &machine.Output{}, place{})
		return
	}
	c.acceptors[n.ID] = acceptorStarts(c.rounds, *c.protocol, n.ID, &machine.Output{}, place{})
	// The explorer's acceptors have joined before its first state.
	c.Step(n.ID, machine.Request{Op: Join{New: true}})
	c.Sync(n.ID, JoinRecord{New: true})
	c.Recover(n.ID)
}

func (c *provedCluster) Step(id machine.NodeID, in machine.Input) {
	if n := c.acceptors[id]; n != nil {
		acceptorSteps(c.rounds, n, machine.Send{}, in, &machine.Output{}, place{})
	} else {
		proposerSteps(c.rounds, c.proposers[id], machine.Send{}, in, &machine.Output{}, place{})
	}
}

func (c *provedCluster) Sync(id machine.NodeID, r machine.Record) {
	if n := c.acceptors[id]; n != nil {
		acceptorSyncs(c.rounds, n, machine.Send{})
		proof.Assert("the host syncs the record of the proof", n.record(n.synced) == r)
		return
	}
	n := c.proposers[id]
	c.rounds = proposerSyncs(c.rounds, n, machine.Send{})
	proof.Assert("the host syncs the record of the proof", n.record(n.synced) == r)
}

func (c *provedCluster) Recover(id machine.NodeID) {
	if n := c.acceptors[id]; n != nil {
		c.acceptors[id] = acceptorRecovers(c.rounds, *n, &machine.Output{}, place{})
	} else {
		c.proposers[id] = proposerRecovers(c.rounds, *c.proposers[id], &machine.Output{}, place{})
	}
}

func (c *provedCluster) Finish(s *explore.Step) {
	for _, e := range s.Sends {
		sent(c.rounds, e.From, e.Message)
	}
	for _, n := range c.acceptors {
		n.invariant()
	}
	for _, n := range c.proposers {
		n.invariant(c.rounds)
	}
	// Only the verifier calls trusted contracts.
	if n := c.proposers[s.Event.Node]; n != nil {
		for _, a := range c.protocol.acceptors.Members() {
			phase1Quorums(c.protocol.acceptors, c.protocol.acceptors.Add(n.answers, a), c.protocol.acceptors)
			phase2Quorums(c.protocol.acceptors, c.protocol.acceptors.Add(n.answers, a), c.protocol.acceptors)
		}
	}
}

func (c *provedCluster) Machine(id machine.NodeID) machine.Machine {
	if n := c.acceptors[id]; n != nil {
		return &n.Acceptor
	}
	return &c.proposers[id].Proposer
}
