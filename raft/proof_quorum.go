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

// outvotes and decides are the only links between the counting and the constant Majority.
//
//proof:axiom the constant `Majority` of the rules has each set with more than half of a group
func (t *tally) outvotes(g group, voters quorum.Majority, backs func(machine.NodeID) bool) {
	proof.Given(func() {
		proof.Hide(func() { g.isListedIn(voters) })
		t.lists(voters, backs)
		proof.Assert("more than half of the voters are counted", 2*t.count > len(voters))
	})
	proof.Assert("the voters are a majority", g.isBacked(backs))
}

//proof:axiom the union of two majorities is a majority of both groups
func decides(config proof.Atom, backs func(machine.NodeID) bool) {
	proof.Given(func() {
		proof.Assert("both groups have a majority", oldOf(config).isBacked(backs) && newOf(config).isBacked(backs))
	})
	proof.Assert("the voters are a quorum", isQuorum(config, backs))
}

func (g group) isBacked(backs func(machine.NodeID) bool) bool {
	if g.isNew {
		return proof.Holds(`Outvote($2, New[$1])`, g.config, backs)
	}
	return proof.Holds(`Outvote($2, Old[$1])`, g.config, backs)
}

func isQuorum(config proof.Atom, backs func(machine.NodeID) bool) bool {
	return proof.Holds(`\E Q \in Group : Decides(Q, $1) /\ Q \subseteq $2`, config, backs)
}

// wins concludes from a tally of one of the members' majorities.
func (t *tally) wins(m *members, voters quorum.Majority, backs func(machine.NodeID) bool) {
	command := m.entry().command
	if proof.Same(voters, m.quorum[0]) {
		t.outvotes(oldOf(command), m.quorum[0], backs)
	}
	if last := m.quorum[len(m.quorum)-1]; proof.Same(voters, last) {
		t.outvotes(newOf(command), last, backs)
	}
}

// areBacked says that the first of the members' majorities, up to some count, back something.
func (m *members) areBacked(count int, backs func(machine.NodeID) bool) {
	command := m.entry().command
	proof.Assert("the old voters have a majority", count == 0 || m.areKnown() && oldOf(command).isBacked(backs))
	proof.Assert("the new voters have a majority", count < len(m.quorum) || newOf(command).isBacked(backs))
}

//proof:contract (*Node).addVote
func addVoteContract(n *Node, id machine.NodeID) {
	proof.Assert("a candidate counts only votes of its term", n != nil && (n.role != Candidate || n.hasVoteOf(id)))
	n.countsVotes()
	proof.Modifies(&n.votes)
	n.addVote(id)
	n.countsVotes()
}

//proof:contract (*Node).won
func wonContract(n *Node) bool {
	proof.Assert("the node has members", n != nil && n.members != nil)
	hidden(n.members, (*members).haveQuorum)
	n.countsVotes()
	won := n.won()
	if won && n.role == Candidate {
		proof.Assert("a candidate wins only among members that it knows", n.members.areKnown())
		proof.Assert("a candidate wins with the votes of a quorum", isQuorum(n.members.entry().command, n.hasVoteOf))
	}
	return won
}

// A pre-vote and a leader's check of its quorum prove nothing, so only a
// candidate keeps a tally.
//
//proof:around (quorum.Joint).Holds
func aroundJointHolds(j quorum.Joint, yes func(machine.NodeID) bool, n *Node) bool {
	holds := j.Holds(yes)
	if holds && n.role == Candidate {
		decides(n.members.entry().command, n.hasVoteOf)
	}
	return holds
}

//proof:around (quorum.Majority).Holds
func aroundHolds(m quorum.Majority, yes func(machine.NodeID) bool, n *Node) bool {
	t := &tally{place: func(int) int { return 0 }}
	holds := m.Holds(yes)
	if holds && n.role == Candidate {
		t.wins(n.members, m, n.hasVoteOf)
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
	if n.role == Candidate {
		n.members.areBacked(done, n.hasVoteOf)
	}
}

// reaching reports whether a voter has reached a number, and so all below it.
type reaching func(id machine.NodeID, x uint64) bool

func (r reaching) at(x uint64) func(machine.NodeID) bool {
	return func(id machine.NodeID) bool { return r(id, x) }
}

//proof:contract (*Node).quorumMatch
func quorumMatchContract(n *Node) Index {
	proof.Assert("a leader has members", n != nil && n.lead != nil && n.members != nil)
	hidden(n.members, (*members).haveQuorum)
	proof.Assert("a leader counts only its durable entries", n.lead.stable <= n.lead.written && n.isAckedBy(n.id, n.lead.stable))
	proof.Each(0, len(n.lead.followers), func(i int) { n.hasMatch(&n.lead.followers[i]) })
	reached := reaching(func(id machine.NodeID, i Index) bool { return i <= n.lead.written && n.isAckedBy(id, i) })
	_ = reached // for the calls of Committed below
	index := n.quorumMatch()
	proof.Assert("the index is written", index <= n.lead.written)
	proof.Assert("a quorum has acknowledged the index",
		index == 0 || isQuorum(n.members.entry().command, func(id machine.NodeID) bool { return n.isAckedBy(id, index) }))
	return index
}

//proof:contract (*Node).quorumRound
func quorumRoundContract(n *Node) uint64 {
	proof.Assert("a leader has members", n != nil && n.lead != nil && n.members != nil)
	hidden(n.members, (*members).haveQuorum)
	proof.Each(0, len(n.lead.followers), func(i int) { n.hasRound(&n.lead.followers[i]) })
	reached := reaching(func(id machine.NodeID, round uint64) bool {
		return id == n.id && round <= n.lead.reads.Round || proof.Holds(`Echoed($1, $2, $3)`, id, n.currentTerm, round)
	})
	round := n.quorumRound()
	proof.Assert("a quorum has responded to the round", round == 0 || isQuorum(n.members.entry().command, reached.at(round)))
	return round
}

//proof:contract (*Node).confirmReads
func confirmReadsContract(m *Node, out *machine.Output, n *member) {
	proof.Assert("the machine is that of the member", n != nil && n.Machine == m)
	proof.Assert("a leader has members", m != nil && m.lead != nil && m.members != nil)
	hidden(m.members, (*members).haveQuorum)
	m.readsWait()
	n.hasAnswered(out)
	proof.Each(0, len(m.lead.followers), func(i int) { m.hasRound(&m.lead.followers[i]) })
	m.beginsSending(out)
	proof.Modifies(&m.lead.reads.Waiting, m.lead.reads.Waiting, &out.Replies, out.Replies)
	waiting := len(m.lead.reads.Waiting)
	m.confirmReads(out)
	proof.Assert("no read is added", len(m.lead.reads.Waiting) <= waiting)
	m.readsWait()
	n.hasAnswered(out)
	m.hasLed(out)
}

//proof:around (quorum.Joint).Committed
func aroundJointCommitted(j quorum.Joint, index func(machine.NodeID) uint64, n *Node, reached reaching) uint64 {
	x := j.Committed(index)
	if x > 0 {
		decides(n.members.entry().command, reached.at(x))
	}
	return x
}

// The voters with the largest numbers have reached the result.
//
//proof:around (quorum.Majority).Committed
func aroundCommitted(m quorum.Majority, index func(machine.NodeID) uint64, n *Node, reached reaching) uint64 {
	x := m.Committed(index)
	if x > 0 {
		count := len(m)/2 + 1
		t := tally{place: func(k int) int { return proof.BeforeSort(len(m) - count + k) }, count: count}
		t.wins(n.members, m, reached.at(x))
	}
	return x
}

//proof:loop (quorum.Majority).Committed 1
func committedLoop(m quorum.Majority, indexes []uint64, reached reaching, done int) {
	proof.Assert("each voter has a number", len(indexes) == done)
	proof.Each(0, done, func(k int) { proof.Assert("a voter has reached its number", reached(m[k], indexes[k])) })
}

//proof:loop (quorum.Joint).Committed 1
func jointCommittedLoop(n *Node, reached reaching, least, least0 uint64, done int) {
	proof.Assert("the result only falls", least <= least0)
	if least > 0 {
		n.members.areBacked(1+done, reached.at(least))
	}
}
