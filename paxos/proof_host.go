//go:build proof

package paxos

import (
	"errors"
	"slices"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
)

// none is the key of both kinds of node: their invariants need none.
type none struct{}

// future is the storage, of type S, after each batch that is in flight. Each batch
// has one record, so a crash leaves the storage after some batch.
type future[S comparable] struct {
	after proof.Map[machine.Seq, S]
}

func newFuture[S comparable](storage S) future[S] {
	return future[S]{func(machine.Seq) S { return storage }}
}

// note adds the batch of a step that has led to a state.
func (f future[S]) note(out *machine.Output, state S) future[S] {
	if len(out.Records) > 0 {
		f.after = f.after.With(out.Seq, state)
	}
	return f
}

// fits says that the batches in flight lead from the disk to the node's state.
func (f future[S]) fits(h proof.Host, j *machine.Journal, disk, state S) {
	issued, acknowledged := j.Counts()
	proof.Assert("the journal counts the batches", issued == h.Issued && acknowledged == h.Acknowledged && h.Partial == 0)
	proof.Assert("the disk has the state after its last batch", f.after(h.Synced) == disk)
	proof.Assert("the node has the state after its last batch", f.after(h.Issued) == state)
}

// maxCount bounds what is counted up in steps of one.
const maxCount = 1 << 63

const configured = "all nodes have the same `Protocol`, which is from `New` and lists them"

func constructor() proof.Constructor { return proof.Constructs(New, acceptsConfig, isBuilt) }

func acceptsConfig(c Config) {
	members := c.Acceptors.Listed()
	proof.Assume("`Config.Acceptors` lists at most 64 nodes in order, as the constructors of package `quorum` do",
		len(members) <= quorum.MostMembers && ascends(members))
}

func isBuilt(p *Protocol) {
	members := p.acceptors.Listed()
	proof.Assert("the acceptors are few, and in order", len(members) <= quorum.MostMembers && ascends(members))
	proof.Assert("the proposers are in order", ascends(p.proposers))
	proof.Each(0, len(p.proposers), func(i int) { proof.Assert("no proposer is an acceptor", !lists(members, p.proposers[i])) })
}

// sortContract leaves out where the elements come from, which would send the solver
// in circles.
//
//proof:contract slices.Sort
func sortContract(nodes []machine.NodeID) {
	proof.Modifies(nodes)
	slices.Sort(nodes)
	proof.Each(0, len(nodes), func(j int) {
		proof.Each(0, j, func(i int) { proof.Assert("the nodes are sorted", nodes[i] <= nodes[j]) })
	})
}

//proof:trusted errors.Join it has no effects
func joinContract(errs []error) error { return errors.Join(errs...) }

//proof:loop New 1
func checkedProposers(p *Protocol, wrong []error, done int) {
	if len(wrong) > 0 {
		return
	}
	proof.Assert("the proposers so far are in order", ascends(p.proposers[:done]))
	proof.Each(0, done, func(i int) {
		proof.Assert("no proposer so far is an acceptor", !lists(p.acceptors.Listed(), p.proposers[i]))
	})
}

func lists(nodes []machine.NodeID, id machine.NodeID) bool {
	return proof.Exists(0, len(nodes), func(i int) bool { return nodes[i] == id })
}

func ascends(nodes []machine.NodeID) bool {
	return proof.Forall(0, len(nodes), func(j int) bool {
		return proof.Forall(0, j, func(i int) bool { return nodes[i] < nodes[j] })
	})
}

// Storage rejects only corrupt records, and no node writes one.
//
//proof:unreachable (*ProposerStorage).Add !(ok)
//proof:unreachable (*ProposerStorage).Add round.Round <= s.round
//proof:unreachable (*AcceptorStorage).Add !(case DecisionRecord:)
func _() {}
