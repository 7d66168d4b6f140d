//go:build proof

package multipaxos

// The two phases: from the code's counting to the quorums of the rules.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

// The quorums of the rules are by definition the sets that Config.Nodes accepts.

//proof:trusted (quorum.System).Phase1 each set that it accepts intersects each that `Phase2` accepts
func phase1Quorums(s quorum.System, votes quorum.Set, n *Node) bool {
	proof.Assert("the quorums are those of the Config", isCopy(s, n.config.first.nodes))
	ok := s.Phase1(votes)
	proof.Assert("the set has a quorum of phase 1", !ok || isQuorum(n.among(votes)))
	return ok
}

//proof:trusted (quorum.System).Phase2 it has no effects, and the sets that it accepts are the quorums of phase 2
func phase2Quorums(s quorum.System, votes quorum.Set, n *Node) bool {
	proof.Assert("the quorums are those of the Config", isCopy(s, n.config.first.nodes))
	ok := s.Phase2(votes)
	proof.Assert("the set has a quorum of phase 2", !ok || n.isPhase2(votes))
	return ok
}

func isCopy(s, t quorum.System) bool {
	return proof.Same(s.Listed(), t.Listed()) && proof.Same(s.Rules(), t.Rules())
}

func (n *Node) isPhase2(votes quorum.Set) bool {
	return proof.Holds(`\E Q \in Phase2 : \A n \in Q : n \in $1`, n.among(votes))
}

// among returns the nodes that the bits of a set stand for.
func (n *Node) among(votes quorum.Set) func(machine.NodeID) bool {
	voters := n.voters()
	return func(id machine.NodeID) bool {
		return proof.Exists(0, len(voters), func(j int) bool { return voters[j] == id && proof.Bit(votes, j) })
	}
}

// Phase 1.

func (f findings) end() Index { return f.base + Index(len(f.votes)) }

func (f findings) at(s Index) finding { return f.votes[s-f.base-1] }

func (f findings) areProposed() {
	proof.Each(0, Index(len(f.votes)), func(k Index) {
		s, v := f.base+1+k, f.votes[k]
		proof.Assert("phase 1 finds only proposals", isGenuine(s, v.entry) && (isNone(v.ballot) || isProposed(v.ballot, s, v.entry)))
	})
}

// includes says that findings have votes that are at least as high as some others.
func (f findings) includes(v Votes) {
	proof.Assert("the findings reach the last vote", len(v.Entries) == 0 || isNone(v.Ballot) || v.end()-1 <= f.end())
	proof.Each(0, Index(len(f.votes)), func(k Index) {
		proof.Assert("no vote is above the findings", !v.has(f.base+1+k) || !isBelow(f.votes[k].ballot, v.Ballot))
	})
}

// hasGrown says that findings are at least as high as at a moment.
func (f *findings) hasGrown(then proof.Moment) {
	count := proof.At(then, func() int { return len(f.votes) })
	proof.Assert("no slot is dropped from the findings", len(f.votes) >= count)
	proof.Each(0, count, func(k int) {
		old := proof.At(then, func() finding { return f.votes[k] })
		proof.Assert("the findings only rise", !isBelow(f.votes[k].ballot, old.ballot))
	})
}

//proof:contract (*log).findingsAfter
func findingsAfterContract(l *log, i Index, voted ballots) findings {
	l.isWellFormed(voted)
	proof.Assert("the slot is in the log", l.base <= i && i <= l.end())
	then := proof.Now()
	f := l.findingsAfter(i)
	proof.Assert("the findings are new, and have the later slots", f.base == i && f.end() == l.end() && proof.Fresh(then, f.votes))
	findingsLoop(l, i, f.votes, voted, len(f.votes))
	return f
}

//proof:loop (*log).findingsAfter 1
func findingsLoop(l *log, i Index, votes []finding, voted ballots, done int) {
	proof.Each(0, done, func(k int) {
		s := i + 1 + Index(k)
		proof.Assert("the findings are the votes of the log", votes[k] == finding{voted(s), l.entry(s)})
	})
}

//proof:contract (*findings).merge
func mergeContract(f *findings, v Votes) {
	bounded(f.base)
	f.areProposed()
	v.areListed()
	proof.Modifies(&f.votes, f.votes)
	then := proof.Now()

	f.merge(v)

	f.areProposed()
	f.includes(v)
	f.hasGrown(then)
}

//proof:loop (*findings).merge 1
func extendLoop(f *findings) {
	isAppendedTo(func() []finding { return f.votes })
	f.areProposed()
	f.hasGrown(proof.Entry())
}

//proof:loop (*findings).merge 2
func mergeLoop(f *findings, v Votes, done int) {
	f.areProposed()
	f.includes(Votes{v.Ballot, v.First, v.Entries[:done]})
	f.hasGrown(proof.Entry())
}

//proof:loop (*Node).handlePromise 1
func promiseLoop(n *Node, m Promise, done int) {
	n.highest.areProposed()
	n.highest.hasGrown(proof.Entry())
	proof.Each(0, done, func(k int) { n.highest.includes(m.Votes[k]) })
}

//proof:loop (*findings).entries 1
func entriesLoop(f *findings, entries []Entry, done int) {
	proof.Each(0, done, func(k int) { proof.Assert("the entries are those that were found", entries[k] == f.votes[k].entry) })
}

// Phase 2.

//proof:contract (*tally).add
func addContract(t *tally, acceptors quorum.Set, i, last Index, voters []machine.NodeID, promised paxos.Ballot) {
	proof.Assert("the slots fit into memory", 0 <= t.done && t.done <= len(t.votes) && (last <= t.chosen || last-t.chosen <= 1<<48))
	proof.Assert("the tally is far from overflowing", t.chosen < 1<<63+1<<48)
	t.isTrue(voters, promised)
	eachIn(voters, acceptors, func(id machine.NodeID) {
		proof.Assert("the acceptors have accepted the slots",
			proof.Holds(`\A s \in Slot : $3 < s /\ s <= $4 => Accepts($1, Number($2), s)`, id, promised, max(i, t.chosen), last))
	})
	proof.Modifies(&t.votes, t.votes)
	then, old := proof.Now(), t.votes

	t.add(acceptors, i, last)

	proof.Assert("the tally grows at most to the last slot",
		len(t.votes) == len(old) || len(t.votes) > len(old) && last > t.chosen && Index(len(t.votes)-t.done) == last-t.chosen)
	isReused(then, t.votes, old)
	t.isTrue(voters, promised)
}

// isTrue says that the tally has only true votes in a ballot.
//
//proof:loop (*tally).add 1
//proof:loop (*tally).add 2
func (t *tally) isTrue(voters []machine.NodeID, promised paxos.Ballot) {
	proof.Each(t.done, len(t.votes), func(k int) {
		eachIn(voters, t.votes[k], func(id machine.NodeID) {
			proof.Assert("each counted node has accepted the slot", accepts(id, promised, t.chosen+1+Index(k-t.done)))
		})
	})
}

//proof:loop (*tally).add 1
func growLoop(t *tally, to int) {
	count := atEntry(func() int { return len(t.votes) })
	proof.Assert("the tally grows to the last slot", count <= len(t.votes) && len(t.votes) <= max(count, to))
	isAppendedTo(func() []quorum.Set { return t.votes })
}

//proof:loop (*tally).advance 1
func advanceLoop(n *Node, t *tally, quorate quorum.Set) {
	done := atEntry(func() int { return t.done })
	proof.Assert("the tally moves slot by slot", done <= t.done && t.done <= len(t.votes) && t.chosen == n.chosen+Index(t.done-done))
	proof.Assert("the last votes were a quorum", quorate == 0 || n.isPhase2(quorate))
	// The first condition is always true. It makes the solver look at the slot.
	proof.Assert("a quorum has voted for each slot that the tally has passed", proof.Holds(`\A s \in Slot :
		proposal[Number($1)][s] # 0 /\ reached[Number($1)] < s /\ s <= $2 => \E Q \in Phase2 : Voted(Q, Number($1), s)`, n.promised, t.chosen))
}
