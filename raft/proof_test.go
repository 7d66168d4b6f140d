//go:build proof

package raft

import (
	"maps"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/proof/prooftest"
	"github.com/tenet-go/tenet/machine"
)

// ProofOptions lets proof_explored_test.go, which imports rafttest, run the
// theorems.
func ProofOptions(nodes int, constants map[string]string) prooftest.Options {
	return prooftest.Options{Rules: rules, Constants: constants, Largest: nodes, Cluster: provedCluster{}}
}

// provedCluster is a prooftest.Cluster. It calls the theorems in the order that
// proof.go describes, so each must be given what the earlier ones have proved.
type provedCluster map[machine.NodeID]*provedNode

type provedNode struct {
	*Node
	disk   *Storage
	flight []inFlight
}

// inFlight is a record, the image after it, and what that image owes.
type inFlight struct {
	record machine.Record
	next   image
	owed   []machine.Send
}

func (c provedCluster) Clone() prooftest.Cluster {
	clone := maps.Clone(c)
	for id, n := range c {
		clone[id] = &provedNode{n.Node.Clone().(*Node), n.disk.Clone().(*Storage), slices.Clone(n.flight)}
	}
	return clone
}

func (c provedCluster) Start(n *explore.Node) {
	config := n.Innermost().(*Node).config
	c[n.ID] = &provedNode{Node: &Node{config: config}, disk: starts(&Protocol{config}, n.ID, config.roster(0))}
	c.Recover(n.ID)
}

func (c provedCluster) Recover(id machine.NodeID) {
	n, out := c[id], &machine.Output{}
	n.Node, n.flight = recovers(&Protocol{n.config}, id, n.disk, out, neighbors{}, n.config.roster(0)), nil
	n.emit(out)
}

func (c provedCluster) Step(id machine.NodeID, in machine.Input) {
	n, out := c[id], &machine.Output{}
	between := n.image()
	steps(n.Node, in, out, neighbors{owned: n.disk.log.spare()}, n.config.roster(0))
	between.term, between.votedFor = n.currentTerm, n.votedFor
	for _, r := range out.Records {
		n.flight = append(n.flight, inFlight{record: r, next: between})
	}
	if len(out.Records) > 0 {
		n.flight[len(n.flight)-1].next = n.image()
		if b := n.batches[len(n.batches)-1]; b.written > 0 {
			n.owe(machine.Send{To: id, Message: AppendResponse{Term: b.term, Index: b.written}})
		}
	}
	n.emit(out)
}

func (n *provedNode) emit(out *machine.Output) {
	for _, s := range out.Sends {
		switch {
		case !needsDisk(s.Message):
			emitsMessage(n.Node, s.To, s.Message)
		case !is[VoteRequest](s.Message): // syncs has the requests
			n.owe(s)
		}
	}
	for _, reply := range out.Replies {
		if read, ok := reply.Result.(ReadAt); ok {
			emitsResult(n.Node, reply.ID, read.Index)
		}
	}
	for _, a := range out.Applies {
		applied, _ := a.Command.(ApplyEntries)
		for k := range applied.Entries {
			emitsEntry(n.Node, applied.First+Index(k))
		}
	}
}

func (n *provedNode) owe(s machine.Send) {
	if len(n.flight) == 0 {
		releases(n.id, n.disk, s.To, s.Message)
		return
	}
	last := &n.flight[len(n.flight)-1]
	last.owed = append(slices.Clip(last.owed), s)
}

func (c provedCluster) Sync(id machine.NodeID, r machine.Record) {
	n := c[id]
	oldest := n.flight[0]
	proof.Assert("the host syncs the record of the proof", r.String() == oldest.record.String())
	n.flight = n.flight[1:]
	syncs(id, n.disk, oldest.record, oldest.next, neighbors{seen: n.log.entries, owned: n.log.spare()})
	for _, s := range oldest.owed {
		releases(id, n.disk, s.To, s.Message)
	}
}

func (c provedCluster) Finish(s *explore.Step) {
	for _, e := range s.Sends {
		sent(e.From, e.To, e.Message)
	}
	for id, n := range c {
		n.invariant()
		n.disk.invariant(id)
	}
}

func (c provedCluster) Machine(id machine.NodeID) machine.Machine { return c[id].Node }
