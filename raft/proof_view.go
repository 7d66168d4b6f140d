//go:build proof

package raft

// The rules of a node's memory. Each lemma applies a rule to a view, and returns
// the next view. proof.Rule must satisfy the guards in spec/raft/JointRules.tla,
// and proof.Use names lemmas of spec/raft/JointProof.tla.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// view is what the rules know of a node's memory. They have no pre-vote, and
// see a leader's entries only when it writes and sends them.
type view struct {
	id     machine.NodeID
	term   Term
	role   Role
	commit Index
	end    position
	start  Index  // of a leader
	round  uint64 // of a leader
}

func (n *Node) view() view {
	v := view{id: n.id, term: n.currentTerm, commit: n.commitIndex, end: n.log.at(n.writtenEnd())}
	if n.role != PreCandidate {
		v.role = n.role
	}
	if n.lead != nil {
		v.start, v.round = n.lead.start, n.lead.reads.Round
	}
	return v
}

func (n *Node) round() uint64 {
	if n.lead == nil {
		return 0
	}
	return n.lead.reads.Round
}

func (v view) invariant() {
	proof.Assert("the node has the term of the rules", proof.Holds(`term[$1] = $2`, v.id, v.term))
	proof.Assert("the node has the role of the rules", proof.Holds(
		`role[$1] = IF $2 THEN "leader" ELSE IF $3 THEN "candidate" ELSE "follower"`, v.id, v.role == Leader, v.role == Candidate))
	proof.Assert("the node has the commit index of the rules", proof.Holds(`commit[$1] = $2`, v.id, v.commit))
	proof.Assert("the node has the log of the rules", proof.Holds(`Ends(log[$1], $2, $3)`, v.id, v.end.index, v.end.term))
	requestsAreCurrent(v.id)
	roundsHaveLeaders()
	if v.role != Leader {
		return
	}
	v.speaksForTerm()
	proof.Assert("a leader has committed its own entries itself", v.commit < v.start || proof.Holds(`<<$1, $2>> \in committed`, v.commit, v.term))
	proof.Assert("a leader's first entry follows those of older terms",
		proof.Holds(`\A e \in log[$1] : e[2] < $2 => e[1] < $3`, v.id, v.term, v.start))
}

// speaksForTerm is what the messages of a leader rely on. It stays true when the leader
// steps down.
func (v view) speaksForTerm() {
	proof.Assert("a leader has its own log", proof.Holds(`Ends(leaderLog[$1], $2, $3)`, v.term, v.end.index, v.end.term))
	proof.Assert("a leader's commit index was reached", proof.Holds(`Announced($1, $2)`, v.term, v.commit))
	proof.Assert("a leader has the round of the rules", proof.Holds(`round[$2] = $3 /\ Echoed($1, $2, $3)`, v.id, v.term, v.round))
}

// requestsAreCurrent says that a candidate's log has the entry that its requests
// name. Both the node's steps and those of its disk must keep that true.
func requestsAreCurrent(id machine.NodeID) {
	proof.Assert("a candidate has the entry that its requests name", proof.Holds(
		`role[$1] = "candidate" => \A <<c, t, i, u>> \in requests : c = $1 /\ t = term[$1] => <<i, u>> \in log[$1]`, id))
}

// roundsHaveLeaders holds because in the code only a leader begins a round.
func roundsHaveLeaders() {
	proof.Assert("a term without a leader has no round", proof.Holds(`\A t \in Term : round[t] # 0 => HasLeader(t)`))
}

// requires gives a lemma the view's invariant and one more condition.
func (v view) requires(name string, ok bool) {
	proof.Given(func() {
		v.invariant()
		proof.Assert(name, ok)
	})
}

func (v view) as(role Role) view {
	v.role, v.start, v.round = role, 0, 0
	return v
}

//proof:lemma
func (v view) entersTerm(t Term, campaigns bool) view {
	v.requires("the term grows", t > v.term)
	proof.Use("TermsAreOrdered", "VotesAreDurable")
	if v.term = t; campaigns {
		proof.Rule(`Campaign($1, $2)`, v.id, t)
		v = v.as(Candidate)
	} else {
		proof.Rule(`AdvanceTerm($1, $2)`, v.id, t)
		v = v.as(Follower)
	}
	v.invariant()
	return v
}

//proof:lemma
func (v view) stepsDown() view {
	proof.Given(v.invariant)
	proof.Rule(`StepDown($1)`, v.id)
	v = v.as(Follower)
	v.invariant()
	return v
}

func (v view) hasVoteOf(id machine.NodeID) bool {
	return proof.Holds(`<<$1, $2, $3>> \in votes`, id, v.term, v.id)
}

//proof:lemma
func (v view) wins(c configEntry) view {
	v.requires("a candidate wins with the votes of a quorum", v.role == Candidate && isQuorum(c.command, v.hasVoteOf))
	proof.Given(func() {
		bounded(v.end.index)
		proof.Assert("the commit index is in the log", v.commit <= v.end.index)
		c.isLastAt(v.end)
	})
	c.isUsedBy(v.id, v.end.term, v.end)
	proof.Use("TypeOK", "VotesAreRequested", "WinnersAreFirst", "EntriesAreOlder", "LogsAreRooted", "CommitsAreSettled")
	proof.Assert("the term has no log yet", proof.Holds(`\A e \in leaderLog[$1] : FALSE`, v.term))
	proof.Rule(`JointBecomeLeader($1, CHOOSE Q \in Group : Decides(Q, $3) /\ \A m \in Q : <<m, $2, $1>> \in votes)`, v.id, v.term, c.command)
	v.role, v.start, v.round = Leader, v.end.index+1, 0
	v.invariant()
	proof.Assert("a new leader has only older entries", proof.Holds(`\A e \in leaderLog[$1] : e[2] < $1`, v.term))
	return v
}

// appends takes the last configuration of the log, and that after the entries. It shows
// that they do not change the configuration of the snapshot.
//
//proof:lemma
func (v view) appends(entries []Entry, last, next configEntry, s SnapshotMeta) view {
	v.requires("a leader appends entries", v.role == Leader && len(entries) > 0)
	proof.Given(func() {
		bounded(v.end.index)
		proof.Assert("the snapshot is in the log", s.Index <= v.end.index)
		s.hasConfig()
		proof.Each(0, len(entries), func(k int) {
			e := entries[k]
			proof.Assert("a leader appends one configuration at a time", e.Kind != Members || next == configEntry{v.end.index + 1 + Index(k), e.command()})
		})
		if next.index > v.end.index {
			v.mayReconfigure(last, next)
		}
	})
	if next.index > v.end.index {
		last.passesTo(v.term, v.end)
	}
	for k, e := range entries {
		end := v.grownBy(k).end
		if e.Kind == Members {
			last.isUsedBy(v.id, v.term, end)
			proof.Rule(`Reconfigure($1, $2, $3)`, v.id, end.index+1, e.command())
		} else {
			isNoConfig(e)
			proof.Rule(`Propose($1, $2, $3)`, v.id, end.index+1, e.command())
		}
	}
	v = v.grownBy(len(entries))
	v.invariant()
	s.hasConfig()
	return v
}

// grownBy returns the view of a leader that has appended some entries.
func (v view) grownBy(count int) view {
	if count > 0 {
		v.end = position{v.end.index + Index(count), v.term}
	}
	return v
}

//proof:loop (view).appends 1
func appendsLoop(v view, entries []Entry, last, next configEntry, s SnapshotMeta, done int) {
	isNew := func(e position) bool {
		return e.term == v.term && v.end.index < e.index && e.index <= v.end.index+Index(done)
	}
	now := v.grownBy(done)
	now.invariant()
	s.hasConfig()
	if next.index > now.end.index {
		last.isLastOf(v.term, now.end.index)
	}
	proof.Every(func(leader Term) {
		proof.Every(func(e position) {
			has := func() bool { return leaderHas(leader, e) }
			proof.Assert("the leader's log has grown by these entries", has() == (atEntry(has) || leader == v.term && isNew(e)))
		})
	})
	proof.Every(func(command proof.Atom) {
		proof.Every(func(e position) {
			has := func() bool { return proof.Holds(`<<$1, $2, $3>> \in commands`, e.index, e.term, command) }
			proof.Assert("commands stay", has() || !atEntry(has))
		})
	})
	proof.Each(0, done, func(k int) {
		e := Entry{v.term, entries[k].Kind, entries[k].Data}
		proof.Assert("the entries have their commands", isCommand(v.end.index+1+Index(k), e) && (e.Kind == Members) == isConfig(e.command()))
	})
}

//proof:lemma
func (v view) accepts(prev Index, end position) view {
	v.requires("a follower takes entries after a matching one", v.role == Follower && v.end.matches(v.term, prev))
	v.requires("a follower takes new entries of its leader", prev < end.index && leaderHas(v.term, end) && !v.end.covers(end))
	proof.Use("TypeOK", "LogsAreInherited")
	proof.Rule(`Accept($1, $2, $3)`, v.id, prev, end.index)
	v.end = end
	v.invariant()
	return v
}

//proof:lemma
func (v view) installs(s position) view {
	v.requires("a follower installs a committed entry of its leader",
		v.role == Follower && leaderHas(v.term, s) && proof.Holds(`Announced($1, $2)`, v.term, s.index))
	proof.Use("TypeOK", "LogsAreInherited", "TermsAscend")
	proof.Rule(`InstallSnapshot($1, $2)`, v.id, s.index)
	if v.commit = s.index; !v.end.covers(s) {
		v.end = s
	}
	v.invariant()
	return v
}

func (v view) isAckedBy(id machine.NodeID, i Index) bool {
	return proof.Holds(`Acked($1, $2, $3)`, id, v.term, i)
}

//proof:lemma
func (v view) commits(e position, c configEntry) view {
	v.requires("a leader commits an entry of its own term", v.role == Leader && e.index > v.commit && e.term == v.term && leaderHas(v.term, e))
	v.requires("a leader commits what a quorum has acknowledged",
		isQuorum(c.command, func(id machine.NodeID) bool { return v.isAckedBy(id, e.index) }))
	proof.Given(func() { c.isLastAt(v.end) })
	c.isUsedBy(v.id, v.end.term, v.end)
	proof.Rule(`JointCommit($1, $2, CHOOSE Q \in Group : Decides(Q, $4) /\ \A m \in Q : <<$2, $3>> \in acked[m])`, v.id, e.index, v.term, c.command)
	v.commit = e.index
	v.invariant()
	return v
}

//proof:lemma
func (v view) learns(e position) view {
	v.requires("a follower commits what its leader has committed",
		v.role == Follower && e.index > v.commit && proof.Holds(`Announced($1, $2)`, v.term, e.index))
	v.requires("a follower commits only entries that match its leader's", v.end.covers(e) && leaderHas(v.term, e))
	proof.Use("LogsAreInherited")
	proof.Rule(`LearnCommit($1, $2)`, v.id, e.index)
	v.commit = e.index
	v.invariant()
	return v
}

//proof:lemma
func beginsRead(r proof.Atom) {
	proof.Given(func() { proof.Assert("the read is new", !proof.Holds(`HasBegun($1)`, r)) })
	proof.Use("ReadsHaveBegun")
	proof.Rule(`BeginRead($1)`, r)
	proof.Assert("the read has begun", proof.Holds(`HasBegun($1)`, r))
}

//proof:lemma
func (v view) beginsRound(round uint64) view {
	v.requires("a leader begins a later round", v.role == Leader && round > v.round)
	proof.Use("LogsAreRooted")
	proof.Rule(`BeginRound($1, $2)`, v.term, round)
	proof.Rule(`Echo($1, $2, $3)`, v.id, v.term, round)
	v.round = round
	v.invariant()
	return v
}

// The lemmas that apply no rule.

//proof:lemma
func (v view) meets(leader Term, e position) {
	v.requires("the leader is not of an earlier term", leader >= v.term && leaderHas(leader, e))
	proof.Use("TypeOK", "LogsAreRooted", "LogsAreInherited", "CommitsAreStable")
	proof.Assert("a leader has what was committed", agree(v.end.term, leader, min(v.commit, v.end.index)))
}

//proof:lemma
func (v view) settles(e position) {
	v.requires("the entry is committed", v.end.covers(e) && e.index <= v.commit)
	proof.Use("LogsAreInherited", "CommitsAreSettled")
	e.isSettled(v.term)
}

func (e position) isSettled(t Term) {
	proof.Assert("the snapshot is committed", proof.Holds(
		`\E <<j, u>> \in committed : u <= $1 /\ $2 <= j /\ <<$2, $3>> \in leaderLog[u]`, t, e.index, e.term))
}
