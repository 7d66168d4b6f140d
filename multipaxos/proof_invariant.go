//go:build proof

package multipaxos

// The coupling invariant, which ties a node's memory to the rules.

import (
	"math"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

func (n *member) invariant(seq machine.Seq) {
	m := n.Machine
	proof.Assert("the node has its ID and configuration", m.id == n.ID && m.config == n.Protocol.config)
	m.config.isPlain()
	m.isWellFormed()
	n.numbers(seq)
	n.hasLog()
	n.hasVotes()
	m.ownsBallots()
	m.areWaiting(m.proposals, m.chosen, n.was.proposed)
	areInOrder(m.proposals)
	if m.role == Preparing {
		n.prepares()
	}
	if m.lead != nil {
		n.leads()
	}
}

// isWellFormed is the part of the invariant that does not mention the rules.
func (n *Node) isWellFormed() {
	proof.Assert("the members are the first ones", n.roster == n.config.first && n.snapshotRoster == "" && n.life == 0 && n.changed == 0)
	proof.Assert("exactly a leader has a leadership", n.role <= Leader && (n.role == Leader) == (n.lead != nil))
	proof.Assert("a proposer has promised its own ballot", n.role < Preparing || n.promised.Round > 0 && n.promised.Proposer == n.id)
	bounded(n.log.base)
	proof.Assert("the chosen slots are in the written log",
		n.log.base <= n.snapshot.Index && n.snapshot.Index <= n.chosen && n.chosen <= n.writtenEnd() && n.writtenEnd() <= n.log.end())
}

// writtenEnd returns the last slot that the node has passed to its disk.
func (n *Node) writtenEnd() Index {
	if n.lead != nil {
		return n.lead.written
	}
	return n.log.end()
}

func (n *Node) readRound() uint64 {
	if n.lead == nil {
		return 0
	}
	return n.lead.reads.Round
}

// inMemory returns the ballots of the node's log. Those of a leader's unwritten
// entries are its own.
func (n *member) inMemory() ballots {
	m := n.Machine
	voted := n.after(n.Issued)
	if m.lead == nil {
		return voted
	}
	return raised(voted, m.lead.written+1, math.MaxUint64, m.promised)
}

func (n *member) hasLog() {
	m, voted := n.Machine, n.after(n.Issued)
	m.log.isWellFormed(n.inMemory())
	m.log.hasProposals(voted, m.writtenEnd())
	areFinal(voted, m.log.base, m.chosen)
	proof.Each(m.writtenEnd()-m.log.base, Index(len(m.log.entries)), func(k Index) {
		proof.Assert("an unwritten entry is a command of the leader", m.log.entries[k].Ballot == m.promised)
	})
}

// hasVotes says that the disk is not ahead of the memory.
func (n *member) hasVotes() {
	m, voted := n.Machine, n.after(n.Issued)
	m.image().limits(voted)
	areHighest(n.ID, voted)
	proof.Assert("the disk has promised no more than the node", proof.Holds(`promised[$1] <= Number($2)`, m.id, m.promised))
	proof.Assert("the chosen slots are decided", isReached(m.promised, m.chosen))
}

// areHighest says that a node has no votes above these in the rules.
func areHighest(id machine.NodeID, voted ballots) {
	proof.Every(func(s Index) {
		proof.Assert("no durable vote is forgotten",
			proof.Holds(`\A c \in Ballot : <<$1, c, $2>> \in votes => c <= Number($3)`, id, s, voted(s)))
	})
	proof.Assert("votes are for ballots, and for slots of 64 bits", proof.Holds(`\A <<n, c, s>> \in votes : n = $1 => 0 < c /\ 0 <= s /\ s \div Span < Span`, id))
}

// ownsBallots says that a node can begin each of its ballots that a crash has lost.
func (n *Node) ownsBallots() {
	proof.Assert("a ballot that is not durable has no proposals",
		proof.Holds(`\A b \in Ballot : Owner(b) = $1 /\ b > promised[$1] => Unused(b, 0)`, n.id))
	proof.Assert("a ballot that is not durable has asked no node",
		proof.Holds(`\A <<b, n, s>> \in waived : Owner(b) = $1 => b <= promised[$1]`, n.id))
}

func hasPromised(id machine.NodeID, b paxos.Ballot) bool {
	return proof.Holds(`promised[$1] >= Number($2)`, id, b)
}

// prepares is the invariant of phase 1.
func (n *member) prepares() {
	m, voted := n.Machine, n.after(n.Issued)
	proof.Assert("phase 1 is for the slots that are not chosen", m.highest.base == m.chosen && m.highest.end() >= m.log.end())
	proof.Assert("the ballot has no proposals yet", proof.Holds(`Unused(Number($1), 0)`, m.promised))
	m.highest.areProposed()
	proof.Each(m.chosen+1, m.log.end()+1, func(s Index) {
		proof.Assert("phase 1 has the node's own votes", !isBelow(m.highest.at(s).ballot, voted(s)))
	})
	proof.Assert("only votes that have arrived are waived", proof.Holds(`\A <<b, n, s>> \in waived : b = Number($1) /\ $2.base < s =>
		promised[n] >= b /\ \A c \in Ballot : <<n, c, s>> \in votes /\ c < b => Finds($2, c, s)`, m.promised, m.highest))
	m.hasAnswers()
}

func (n *Node) hasAnswers() {
	n.eachOf(n.answers, func(id machine.NodeID) {
		proof.Assert("each counted node has promised, and its votes have arrived",
			proof.Holds(`Told($1, Number($2), $3, Slot)`, id, n.promised, n.highest))
	})
}

// leads is the invariant of phase 2.
func (n *member) leads() {
	m, voted := n.Machine, n.after(n.Issued)
	l := m.lead
	proof.Assert("the leader changes no members", l.stop == 0 && l.change.id == 0 && len(l.change.Members) == 0)
	proof.Assert("the leader's ballot is durable", hasPromised(m.id, m.promised))
	proof.Assert("phase 1 has found nothing in the unwritten slots", isQuorum(func(id machine.NodeID) bool {
		return proof.Holds(`Cleared($1, Number($2), $3)`, id, m.promised, l.written)
	}))
	proof.Assert("the unwritten slots have no proposals", proof.Holds(`Unused(Number($1), $2)`, m.promised, l.written))
	proof.Assert("the written slots have proposals",
		proof.Holds(`\A s \in Slot : $2 < s /\ s <= $3 => proposal[Number($1)][s] # 0`, m.promised, m.chosen, l.written))
	m.hasProposedLog()
	proof.Each(m.chosen+1, l.written+1, func(s Index) {
		proof.Assert("the leader has voted for its proposals", voted(s) == m.promised)
	})
	m.standsFor(l.self, m.id)
	m.hasFollowers(l.followers)
	proof.Assert("the tally begins after the chosen slots", l.tally.chosen == m.chosen)
	m.counts()
}

func (n *Node) hasProposedLog() {
	eachEntry(n.log.base+1, n.log.entries[:n.lead.written-n.log.base], func(s Index, e Entry) {
		proof.Assert("the leader has proposed its written entries", isProposed(n.promised, s, e))
	})
}

func (n *Node) isSeated(f *follower) {
	proof.Assert("a follower is a voter with its first storage", f.life == 0 && f.self != 0)
	n.standsFor(f.self, f.id)
}

func (n *Node) tracks(f *follower) {
	proof.Assert("a follower's progress is well formed, and in the written log",
		f.match <= n.lead.written && f.next <= n.lead.written+1 && f.sending <= Snapshot && (f.sending != Replicate || f.next > 0))
}

// counts says that the tally has only true votes, for written slots.
func (n *Node) counts() {
	t := &n.lead.tally
	proof.Assert("the tally is in the written log", 0 <= t.done && t.done <= len(t.votes) &&
		t.chosen <= n.lead.written && Index(len(t.votes)-t.done) <= n.lead.written-t.chosen)
	t.isTrue(n.voters(), n.promised)
}

func accepts(id machine.NodeID, b paxos.Ballot, s Index) bool {
	return proof.Holds(`Accepts($1, Number($2), $3)`, id, b, s)
}

func (n *Node) voters() []machine.NodeID { return n.config.first.nodes.Listed() }

// eachOf makes a claim for each node of a set.
func (n *Node) eachOf(set quorum.Set, claim func(machine.NodeID)) {
	eachIn(n.voters(), set, claim)
}

func eachIn(voters []machine.NodeID, set quorum.Set, claim func(machine.NodeID)) {
	proof.Each(0, len(voters), func(j int) {
		if proof.Bit(set, j) {
			claim(voters[j])
		}
	})
}

func (n *Node) standsFor(set quorum.Set, id machine.NodeID) {
	n.eachOf(set, func(voter machine.NodeID) { proof.Assert("a node counts only for itself", voter == id) })
}
