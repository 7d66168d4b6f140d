package pending

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// Proposal is a client request whose entry was appended at Index in Term. In
// Multi-Paxos, the term is the round of the node's own ballot.
type Proposal struct {
	Index, Term uint64
	ID          machine.RequestID
}

// Proposals has the operations on a log's queue of proposals, a []P in the
// order in which they were made. So terms never decrease along a queue, and
// indexes increase within a term.
//
// No operation writes to an element, because a queue shares memory with its
// clones and with the slices that Settle has returned.
type Proposals[P any] struct {
	// Of converts the log's own proposal type.
	Of func(P) Proposal
	// NotApplied and Unknown are the log's results for a proposal that will never
	// be applied, and for one whose outcome the node cannot learn.
	NotApplied, Unknown machine.Result
}

// minCapacity is the least room that Reserve adds to a queue.
const minCapacity = 64

// Reserve makes room for n more proposals. Settle gives away the front of the
// queue with its memory, so append alone would allocate for nearly every batch.
func (*Proposals[P]) Reserve(queue *[]P, n int) {
	if cap(*queue)-len(*queue) < n {
		*queue = slices.Grow(*queue, max(n, len(*queue), minCapacity))
	}
}

// Settle removes the proposals up to the commit index. It returns those for
// which committed reports true, and replies NotApplied to the others. A later
// proposal stays even if its entry was overwritten, because another leader may
// still commit that entry.
func (ps *Proposals[P]) Settle(queue *[]P, commit uint64, committed func(P) bool, out *machine.Output) []P {
	q, count := *queue, 0
	for count < len(q) && ps.Of(q[count]).Index <= commit && committed(q[count]) {
		count++
	}
	if areLater(q[count:], commit, ps.Of) { // the usual case, which needs no copy
		*queue = q[count:]
		return q[:count:count]
	}
	var applied, waiting []P
	for _, p := range q {
		switch {
		case ps.Of(p).Index > commit:
			waiting = append(waiting, p)
		case committed(p):
			applied = append(applied, p)
		default:
			out.Reply(ps.Of(p).ID, ps.NotApplied, 0)
		}
	}
	*queue = waiting
	return applied
}

// areLater reports whether the first and the last of some proposals show that all
// are after an index. They do so only within one term, where indexes increase.
func areLater[P any](rest []P, index uint64, of func(P) Proposal) bool {
	if len(rest) == 0 {
		return true
	}
	first, last := of(rest[0]), of(rest[len(rest)-1])
	return first.Index > index && first.Term == last.Term
}

// Abandon removes the proposals up to index and replies Unknown to them. It is
// for a node that will never see these entries, as after installing a snapshot.
func (ps *Proposals[P]) Abandon(queue *[]P, index uint64, out *machine.Output) {
	var waiting []P
	for _, p := range *queue {
		if ps.Of(p).Index <= index {
			out.Reply(ps.Of(p).ID, ps.Unknown, 0)
		} else {
			waiting = append(waiting, p)
		}
	}
	*queue = waiting
}

// DropUnwritten removes the proposals of term after index written, and replies
// NotApplied to them. It is for a leader that steps down: no disk and no other
// node has these entries.
func (ps *Proposals[P]) DropUnwritten(queue *[]P, term, written uint64, out *machine.Output) {
	q, kept := *queue, len(*queue)
	for kept > 0 && ps.Of(q[kept-1]).Index > written && ps.Of(q[kept-1]).Term == term {
		kept--
	}
	for _, p := range q[kept:] {
		out.Reply(ps.Of(p).ID, ps.NotApplied, 0)
	}
	*queue = slices.Clip(q[:kept])
}
