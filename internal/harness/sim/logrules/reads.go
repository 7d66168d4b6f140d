package logrules

import (
	"cmp"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/recovery/vr"
	"github.com/tenet-go/tenet/rsm/replog"
)

const freshReads = "reads cover all earlier commits"

// read is a read of the node's own client.
type read struct {
	number uint64 // counts the reads of a term, from 1
	at     time.Duration
	floor  uint64 // the highest commit index of any node at its arrival
}

// request names a read at a leader.
type request struct {
	from machine.NodeID
	id   machine.RequestID
}

// sending says when the rounds or entries up to last were first sent.
type sending struct {
	last uint64
	at   time.Duration
}

func (n *Node) noteRead(id machine.RequestID) {
	n.arrivals++
	n.reads[id] = read{n.arrivals, n.now, n.group.committed}
	n.noteWaiting(request{n.id, id})
}

func (n *Node) noteWaiting(r request) {
	if n.now < n.last.leaseEnd {
		delete(n.waiting, r)
	} else if _, duplicate := n.waiting[r]; n.last.leads && !duplicate {
		n.waiting[r] = n.last.round
	}
}

// noteSent records what a lease can count from.
func (n *Node) noteSent(m replog.Node) {
	last := n.last.round
	if m, ok := m.(*raft.Node); ok {
		last = m.Written()
	}
	if n.last.leads && (len(n.sent) == 0 || last > n.sent[len(n.sent)-1].last) {
		n.sent = append(n.sent, sending{last, n.now})
	}
}

// checkExtension checks that a lease counts from before the messages that a quorum has acknowledged.
func (n *Node) checkExtension(m replog.Node) {
	start := n.last.leaseEnd - n.group.Lease
	first, _ := slices.BinarySearchFunc(n.sent, start, func(s sending, t time.Duration) int { return cmp.Compare(s.at, t) })
	least := uint64(1)
	if first > 0 {
		least = n.sent[first-1].last + 1
	}
	responses := n.rounds
	if _, ok := m.(*raft.Node); ok {
		responses = n.acks
	}
	n.demand("extends its lease", responses, least)
}

// checkLeases checks that no lease allows a stale read at this moment.
func (n *Node) checkLeases() {
	for _, holder := range n.group.nodes {
		if p := &holder.last; p.leaseEnd > 0 && p.leaseIndex < n.group.committed && holder.clock()-holder.offset < p.leaseEnd {
			holder.failf(freshReads, "has a lease for reads at index %d in term %d, but term %d has committed %d", p.leaseIndex, p.term, n.group.commitTerm, n.group.committed)
		}
	}
}

// checkReads checks the read indexes in an output.
func (n *Node) checkReads(m replog.Node, out *machine.Output) {
	for _, reply := range out.Replies {
		r, isRead := n.reads[reply.ID]
		delete(n.reads, reply.ID)
		answer := reply.Result.(replog.Answered).Answer()
		if !isRead || answer.Outcome != replog.Done {
			continue
		}
		if answer.Index < r.floor {
			n.failf(freshReads, "returns the read index %d, but %d was committed before the read began", answer.Index, r.floor)
		}
		if _, views := m.(*vr.Node); views {
			n.checkConfirmed(r)
		} else {
			n.checkRound(request{n.id, reply.ID})
		}
	}
	for _, send := range out.Sends {
		switch response := send.Message.(type) {
		case raft.ReadResponse:
			n.checkRound(request{send.To, response.ID})
		case multipaxos.ReadResponse:
			n.checkRound(request{send.To, response.ID})
		}
	}
}

// checkRound checks that a quorum has responded to a round that began after a read without a lease.
func (n *Node) checkRound(r request) {
	if round, waited := n.waiting[r]; waited {
		delete(n.waiting, r)
		n.demand("confirms a read", n.rounds, round+1)
	}
}

// checkConfirmed checks that a majority has confirmed the view since a read
// arrived or, in a chain, since one lease before that.
func (n *Node) checkConfirmed(r read) {
	if !n.last.isQuorum(func(id machine.NodeID) bool {
		c, ok := n.confirmed[id]
		return id == n.id || c.number >= r.number || ok && n.group.Chain && r.at < c.at+n.group.Lease
	}) {
		n.failf(backedByQuorum, "confirms the read %+v in view %d, but the latest reads that others have confirmed are %+v", r, n.last.term, n.confirmed)
	}
}
