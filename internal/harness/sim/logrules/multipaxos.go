package logrules

import (
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/check/difference"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/paxos"
)

// paxosRules is what the rules of Multi-Paxos keep across ballots.
type paxosRules struct {
	// highest has the highest vote for each slot that the last phase 1 has seen.
	highest map[uint64]vote
	// grants has the leases that the node has granted, and that may not have ended.
	grants   []grant
	released paxos.Ballot // the last one in which it has sent TakeOver
}

type vote struct {
	ballot paxos.Ballot
	entry  multipaxos.Entry
}

type grant struct {
	to  paxos.Ballot
	end time.Duration
}

// merge adds the votes after a slot, where they are the highest.
func merge(highest map[uint64]vote, votes []multipaxos.Votes, after uint64) map[uint64]vote {
	for _, v := range votes {
		for slot := max(v.First, after+1); slot < v.First+uint64(len(v.Entries)); slot++ {
			if v.Ballot.Compare(highest[slot].ballot) > 0 {
				highest[slot] = vote{v.Ballot, v.Entries[slot-v.First]}
			}
		}
	}
	return highest
}

func (n *Node) checkPaxos(in machine.Input, m *multipaxos.Node, before position, out *machine.Output) {
	n.checkTimers(out)
	n.checkQuorumTimeout(m, before, out)
	received, _ := in.(machine.Receive)
	n.checkPhase1(received.Message, m, before)
	if t, ok := received.Message.(multipaxos.TakeOver); ok { // a sole voter sends no Prepare
		n.release(t.Ballot)
	}
	r := &n.paxos
	for _, s := range out.Sends {
		switch sent := s.Message.(type) {
		case multipaxos.HeartbeatResponse:
			n.release(sent.Ballot)
			r.grants = append(r.grants, grant{sent.Ballot, n.clock() + n.group.Lease})
		case multipaxos.Prepare:
			n.checkUnbound(sent)
		case multipaxos.Promise:
			n.checkPromise(received.Message.(multipaxos.Prepare), sent, m, before)
		case multipaxos.Support:
			if before.leader != 0 {
				n.failf(causedElections, "sends %v while it follows node %d", sent, before.leader)
			}
		case multipaxos.TakeOver:
			r.released = sent.Ballot
		}
	}
	if n.last.leaseEnd > 0 && (r.released == m.Promised() || m.Chosen() < m.Start()) {
		n.failf(freshReads, "has a lease in ballot %v, with %d of the %d slots of phase 1 chosen; it has last handed over ballot %v", m.Promised(), m.Chosen(), m.Start(), r.released)
	}
	if out.Action == multipaxos.ActionHeartbeatTimeout && m.Chosen() == m.Last() {
		n.checkDrained("uncommitted", field(m, "lead", "waiting").Int())
		for _, f := range field(m, "lead", "followers").Seq2() {
			if f.FieldByName("match").Uint() == m.Last() {
				n.checkDrained("in flight", f.FieldByName("bytes").Int())
			}
		}
	}
}

// checkPhase1 checks that a new leader proposes the highest vote in each slot.
func (n *Node) checkPhase1(received machine.Message, m *multipaxos.Node, before position) {
	r := &n.paxos
	if m.Role() == multipaxos.Preparing && n.last.term != before.term {
		r.highest = merge(map[uint64]vote{}, m.Votes(), m.Chosen())
	}
	if p, ok := received.(multipaxos.Promise); ok && p.Ballot == m.Promised() {
		merge(r.highest, p.Votes, m.Chosen())
	}
	if !n.last.leads || before.leads {
		return
	}
	proposed := merge(map[uint64]vote{}, m.Votes(), m.Chosen())
	for _, slot := range slices.Sorted(maps.Keys(r.highest)) {
		if want := r.highest[slot].entry; (m.Stop() == 0 || slot <= m.Stop()) && proposed[slot] != (vote{m.Promised(), want}) {
			got, highest := difference.Printed(proposed[slot].entry, want)
			n.failf("logs agree", "proposes %s for slot %d in ballot %v, but the highest vote is for %s", got, slot, m.Promised(), highest)
		}
	}
}

// checkPromise checks that a promise reports all votes, and that it deposes a
// leader only in a transfer.
func (n *Node) checkPromise(q multipaxos.Prepare, p multipaxos.Promise, m *multipaxos.Node, before position) {
	n.checkUnbound(q)
	own, reported := merge(map[uint64]vote{}, m.Votes(), q.After), merge(map[uint64]vote{}, p.Votes, q.After)
	if q.After < m.Base() || !p.More && !maps.Equal(own, reported) {
		n.failf(validVotes, "responds to %v with %d votes, but has %d and has compacted its log up to %d", q, len(reported), len(own), m.Base())
	}
	if before.leader != 0 && q.Succeeds.Round == 0 {
		n.failf(causedElections, "promises %v while it follows node %d", q.Ballot, before.leader)
	}
}

// release forgets the lease of a ballot, and those that have ended.
func (n *Node) release(b paxos.Ballot) {
	n.paxos.grants = slices.DeleteFunc(n.paxos.grants, func(g grant) bool { return g.to == b || g.end <= n.clock() })
}

// checkUnbound checks that a node takes part in a phase 1 only when its leases have ended.
func (n *Node) checkUnbound(q multipaxos.Prepare) {
	n.release(q.Succeeds)
	if len(n.paxos.grants) > 0 || n.clock()-n.started < n.group.Lease {
		n.failf(freshReads, "takes part in %v at %v after its start, while it may be bound by a lease (grants: %v)", q, n.clock()-n.started, n.paxos.grants)
	}
}
