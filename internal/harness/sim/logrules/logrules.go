// Package logrules checks each step of Raft, Multi-Paxos and package vr in a
// simulation, for Tenet's own tests.
//
// A broken rule of a protocol harms clients only after several further faults.
// So each decision is compared at once with the messages that the node has
// received, with its durable storage, and with the other nodes. The quorum code
// of the logs is not used. Raft must run with PreVote and CheckQuorum, and all
// quorums must be majorities. Where the logs share the name of an action, the
// constant of package raft stands for all.
//
// # Rules
//
//   - Votes and acknowledgments are durable when they are sent. A node without
//     writes in flight has in memory what it has on disk.
//   - Every election, commit, and read without a lease has responses from a
//     majority of each voter set in effect. In a chain, a commit is durable at
//     each member instead. A membership entry of Multi-Paxos is not checked
//     this way.
//   - Each read index, and each lease of Raft or Multi-Paxos, covers all that
//     any node has committed. All nodes apply the same entry at each index.
//   - A lease counts from before the messages that a quorum has acknowledged. A
//     successor waits for earlier leases, also after a restart.
//   - A new leader has all committed entries: the highest votes in Multi-Paxos,
//     and the most recent log of a majority in a view change.
//   - Raft's rules for votes, pre-votes, log matching, witnesses, repairs and
//     membership changes hold.
//   - In Raft and Multi-Paxos, each role has its timers, a quorum check deposes
//     only a leader without a quorum, and lost snapshot parts are resent.
//   - Proposals, reads and transfers are not forgotten. Retries back off: Raft
//     or Multi-Paxos refuses one command at most 15 times a second.
package logrules

import (
	"fmt"
	"hash/maphash"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/recovery/vr"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Group checks the nodes of one log against each other.
type Group struct {
	// Members are those of package vr. The other logs report their own.
	Members []replog.Member
	// Chain means that the strategy is vr.Chain.
	Chain bool
	// Lease is the longest time for which a node may rely on a lease, or 0 without leases.
	Lease time.Duration
	// Failf reports a violation.
	Failf func(property, format string, args ...any)

	nodes []*Node
	// committed is the highest commit index of any node, first seen in commitTerm.
	committed, commitTerm uint64
	entries               map[uint64]uint64 // hashes of the applied entries, by index
}

// Node checks one incarnation of a node.
type Node struct {
	group   *Group
	id      machine.NodeID
	durable machine.Durable
	// now is the machine's clock in the last step. clock runs ahead of it by offset.
	now, offset time.Duration
	clock       func() time.Duration
	started     time.Duration // by clock
	last        position
	responses
	raft  raftRules
	paxos paxosRules
	views viewRules
	// owed has the requests to which the node must respond.
	owed      []owed
	summaries int // how many were checked
	// reads has the reads of this node's clients that have no response yet.
	reads map[machine.RequestID]read
	// The last batch that was written, that is durable, and that is not routine.
	written, persisted, unusual machine.Seq
	timers                      timers
}

// Watch returns the checker of a node that starts. durable must stay up to date
// with the acknowledged records, and clock must run as fast as the machine's.
func (g *Group) Watch(id machine.NodeID, durable machine.Durable, clock func() time.Duration) *Node {
	if g.entries == nil {
		g.entries = map[uint64]uint64{}
	}
	n := &Node{group: g, id: id, durable: durable, clock: clock, reads: map[machine.RequestID]read{}, timers: timers{election: true}}
	g.nodes = append(slices.DeleteFunc(g.nodes, func(old *Node) bool { return old.id == id }), n)
	n.started = clock()
	return n
}

// Leads reports whether the node was a leader after its last step.
func (n *Node) Leads() bool { return n.last.leads }

// Voters returns the newest members that count in the node's quorums, with their learners.
func (n *Node) Voters() []replog.Member { return n.last.voters[1] }

func (n *Node) failf(property, format string, args ...any) {
	n.group.Failf(property, "node%d %s", n.id, fmt.Sprintf(format, args...))
}

// position is the state of a node, in terms that all logs share.
type position struct {
	leads bool
	// In Multi-Paxos, term is the round of the ballot. round counts heartbeats.
	term, commit, round uint64
	// voters are the sets of which a quorum needs a majority each.
	voters [2][]replog.Member
	// seats are those of a Multi-Paxos roster.
	seats  []multipaxos.Seat
	leader machine.NodeID
	// Reads may use leaseIndex until the time leaseEnd.
	leaseIndex uint64
	leaseEnd   time.Duration
}

func (n *Node) positionOf(m replog.Node) (p position) {
	switch m := m.(type) {
	case *raft.Node:
		c, _ := m.Configuration()
		p = position{leads: m.Role() == raft.Leader, term: uint64(m.Term()), commit: m.Commit(), round: m.Round()}
		p.voters = votersOf(c)
		p.leaseIndex, p.leaseEnd = m.Lease()
		p.leaseEnd = max(p.leaseEnd, m.Duties().Lease.Until) // the host gets only the first half
	case *multipaxos.Node:
		p = position{leads: m.Role() == multipaxos.Leader, term: m.Promised().Round, commit: m.Chosen(), round: m.Round()}
		p.voters, p.seats = [2][]replog.Member{m.Roster().Members, m.Roster().Members}, m.Roster().Seats
		p.leaseIndex, p.leaseEnd = m.Lease()
	default:
		s := m.State()
		p = position{leads: s.Role == "leader", term: s.Term, commit: s.Committed, voters: [2][]replog.Member{n.group.Members, n.group.Members}}
	}
	p.leader, _ = m.Reign()
	return p
}

func votersOf(c raft.Configuration) [2][]replog.Member {
	switch c.Phase {
	case raft.CatchingUp:
		return [2][]replog.Member{c.Old, c.Old}
	case raft.Joint:
		return [2][]replog.Member{c.Old, c.New}
	default:
		return [2][]replog.Member{c.New, c.New}
	}
}

// Check checks a step, before its output takes effect.
func (n *Node) Check(in machine.Input, m replog.Node, out *machine.Output) {
	n.now, in = machine.Reading(in)
	n.timers.update(in, out)
	if out.Empty() {
		return
	}
	before := n.last
	n.last, n.offset = n.positionOf(m), n.clock()-n.now
	if n.last.term != before.term || n.votes == nil {
		n.beginTerm(m)
		before.leads = false
	}
	n.noteSent(m)
	n.noteInput(in, before, out)
	switch m := m.(type) {
	case *raft.Node:
		n.checkRaft(in, m, before, out)
	case *multipaxos.Node:
		n.checkPaxos(in, m, before, out)
	case *vr.Node:
		n.checkViews(in, m, before, out)
	}
	n.checkStorage(in, m, out)
	if n.last.leads && !before.leads {
		n.checkElection(m)
	}
	if n.last.commit > before.commit {
		n.checkCommit(m, before)
	}
	if n.last.leaseEnd > before.leaseEnd {
		n.checkExtension(m)
	}
	if g := n.group; n.last.commit > g.committed {
		g.committed, g.commitTerm = n.last.commit, n.last.term
	}
	n.checkLeases()
	n.checkReads(m, out)
	n.checkApplied(out)
	n.checkRequests(in, m, out)
}

var hashSeed = maphash.MakeSeed()

// checkApplied checks that all nodes apply the same entry at each index.
func (n *Node) checkApplied(out *machine.Output) {
	for _, e := range applied(out) {
		hash := maphash.String(hashSeed, e.Data)
		if first, seen := n.group.entries[e.Index]; seen && first != hash {
			n.failf("logs agree", "applies %.40q at index %d, where another entry was applied before", e.Data, e.Index)
		}
		n.group.entries[e.Index] = hash
	}
}

func applied(out *machine.Output) (entries []replog.Entry) {
	for _, a := range out.Applies {
		if c, ok := a.Command.(replog.Committed); ok {
			entries = slices.AppendSeq(entries, c.Committed())
		}
	}
	return entries
}
