//go:build proof

package raft

// From the code's counting to the quorums of the rules.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft/quorum"
)

// tally lists voters by their places in a quorum.Majority.
type tally struct {
	place proof.Map[int, int]
	count int
	asked int // the number of voters that Holds has asked
}

// lists says that the tally has different voters, of which backs is true.
func (t *tally) lists(voters quorum.Majority, backs func(machine.NodeID) bool) {
	proof.Each(0, t.count, func(k int) {
		at := t.place(k)
		proof.Assert("only voters that agree are counted", 0 <= at && at < len(voters) && backs(voters[at]))
		proof.Each(0, k, func(j int) { proof.Assert("no voter is counted twice", t.place(j) != at) })
	})
}

// decides is the only link between the voters and the constant Quorum.
//
//proof:axiom the quorums of the rules are the majorities of `Protocol.Voters`, which all nodes share
func (t *tally) decides(c *Config, voters quorum.Majority, backs func(machine.NodeID) bool) {
	proof.Given(func() {
		proof.Assert("the configured voters are counted", proof.Same(voters, c.voters()))
		t.lists(voters, backs)
		proof.Assert("more than half of the voters are counted", 2*t.count > len(voters))
	})
	proof.Assert("the voters are a quorum", isQuorum(backs))
}

func isQuorum(backs func(machine.NodeID) bool) bool {
	return proof.Holds(`\E Q \in Quorum : \A m \in Q : m \in $1`, backs)
}

//proof:contract (*Node).won
func wonContract(n *Node) bool {
	n.hasFirstMembers()
	n.countsVotes()
	won := n.won()
	proof.Assert("a candidate wins with the votes of a quorum", !won || n.role != Candidate || isQuorum(n.hasVoteOf))
	return won
}

// A pre-vote and a leader's check of its quorum prove nothing, so only a
// candidate keeps a tally.
//
//proof:around (quorum.Majority).Holds
func aroundHolds(m quorum.Majority, yes func(machine.NodeID) bool, n *Node) bool {
	t := &tally{place: func(int) int { return 0 }}
	holds := m.Holds(yes)
	if holds && n.role == Candidate {
		t.decides(n.config, m, n.hasVoteOf)
	}
	return holds
}

//proof:around (*Node).isElector
func aroundIsElector(n *Node, id machine.NodeID, t *tally) bool {
	is := n.isElector(id)
	if is {
		t.place = t.place.With(t.count, t.asked)
		t.count++
	}
	t.asked++
	return is
}

//proof:loop (quorum.Majority).Holds 1
func holdsLoop(n *Node, m quorum.Majority, t *tally, count, done int) {
	proof.Assert("each voter counts at most once", 0 <= count && count <= done)
	proof.Assert("the tally is in range", 0 <= t.count && t.count <= t.asked && t.asked <= done)
	if n.role == Candidate {
		proof.Assert("the tally follows the count", t.asked == done && t.count == count)
		t.lists(m[:done], n.hasVoteOf)
	}
}

//proof:loop (quorum.Joint).Holds 1
func jointHoldsLoop(n *Node, done int) {
	proof.Assert("the first majority holds", done == 0 || n.role != Candidate || isQuorum(n.hasVoteOf))
}

// reaching reports whether a voter has reached a number, and so all below it.
type reaching func(id machine.NodeID, x uint64) bool

//proof:around (*Node).advanceCommit
func aroundAdvanceCommit(n *Node, out *machine.Output) {
	reached := reaching(func(id machine.NodeID, i Index) bool { return i <= n.lead.written && n.isAckedBy(id, i) })
	_ = reached // for the calls of Committed below
	n.advanceCommit(out)
}

//proof:contract (*Node).confirmReads
func confirmReadsContract(m *Node, out *machine.Output, n *member) {
	proof.Assert("the machine is that of the member", n != nil && n.Machine == m)
	m.hasFirstMembers()
	m.hasFollowers()
	m.readsWait()
	n.hasAnswered(out)
	proof.Each(0, len(m.lead.followers), func(i int) { m.hasRound(&m.lead.followers[i]) })
	m.beginsSending(out)
	proof.Modifies(&m.lead.reads.Waiting, m.lead.reads.Waiting, &out.Replies, out.Replies)
	waiting := len(m.lead.reads.Waiting)
	reached := reaching(func(id machine.NodeID, round uint64) bool {
		return id == m.id && round <= m.lead.reads.Round || proof.Holds(`Echoed($1, $2, $3)`, id, m.currentTerm, round)
	})
	_ = reached // for the calls of Committed below
	m.confirmReads(out)
	proof.Assert("no read is added", len(m.lead.reads.Waiting) <= waiting)
	m.readsWait()
	n.hasAnswered(out)
	m.hasLed(out)
}

// The voters with the largest numbers have reached the result.
//
//proof:around (quorum.Majority).Committed
func aroundCommitted(m quorum.Majority, index func(machine.NodeID) uint64, n *Node, reached reaching) uint64 {
	x, count := m.Committed(index), len(m)/2+1
	t := tally{place: func(k int) int { return proof.BeforeSort(len(m) - count + k) }, count: count}
	t.decides(n.config, m, func(id machine.NodeID) bool { return reached(id, x) })
	return x
}

//proof:loop (quorum.Majority).Committed 1
func committedLoop(m quorum.Majority, indexes []uint64, reached reaching, done int) {
	proof.Assert("each voter has a number", len(indexes) == done)
	proof.Each(0, done, func(k int) { proof.Assert("a voter has reached its number", reached(m[k], indexes[k])) })
}

//proof:loop (quorum.Joint).Committed 1
func jointCommittedLoop(least, least0 uint64) { proof.Assert("there is one majority", least == least0) }
