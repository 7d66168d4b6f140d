//go:build proof

package raft

// From a client's proposal to its entry, and from there to its answer.
//
// Each proposal is given one position: the next index, in the node's term. A
// leader creates no other commands. So a proposal is applied if and only if the
// entry at its position is.

import (
	"math"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// proposed is what clients have proposed at a node since its start.
type proposed struct {
	byID    proof.Map[machine.RequestID, asked] // the latest proposal with each ID
	byIndex proof.Map[Index, Entry]             // the latest proposal for each index
}

// asked is a proposal with its position.
type asked struct {
	at   position
	data string
}

func (a asked) entry() Entry { return Entry{Term: a.at.term, Kind: Command, Data: a.data} }

func nothingProposed() proposed {
	return proposed{
		byID:    func(machine.RequestID) asked { return asked{} },
		byIndex: func(Index) Entry { return Entry{Kind: NoOp} },
	}
}

// commandsOf returns the commands that an input proposes, and the ID of the first.
func commandsOf(in machine.Input) (first machine.RequestID, commands []string) {
	request, _ := in.(machine.Request)
	switch op := request.Op.(type) {
	case Propose:
		return request.ID, []string{op.Data}
	case ProposeAll:
		return request.ID, op.Data
	}
	return 0, nil
}

// isAmong reports whether id is one of count IDs from first on.
func isAmong(id, first machine.RequestID, count uint64) bool {
	return first <= id && uint64(id-first) < count
}

func (n *member) expectsNewIDs(in machine.Input) {
	first, commands := commandsOf(in)
	if commands == nil {
		return
	}
	count := uint64(len(commands))
	proof.Assume("the IDs of a `ProposeAll` do not wrap around", count <= math.MaxUint64-uint64(first))
	queue := n.Machine.proposals
	proof.Assume("no proposal has the ID of one that waits at its node", proof.Forall(0, len(queue), func(k int) bool {
		return !isAmong(queue[k].ID, first, count)
	}))
}

// noteProposals gives positions to the commands of an input.
func (n *member) noteProposals(in machine.Input) {
	first, commands := commandsOf(in)
	if commands == nil {
		return
	}
	old := n.proposed
	count := uint64(len(commands))
	end, term := n.Machine.log.end(), n.Machine.currentTerm
	n.proposed.byID = func(id machine.RequestID) asked {
		if isAmong(id, first, count) {
			k := uint64(id - first)
			return asked{position{end + 1 + k, term}, commands[k]}
		}
		return old.byID(id)
	}
	n.proposed.byIndex = func(i Index) Entry {
		if end < i && i <= end+count {
			return Entry{Term: term, Kind: Command, Data: commands[i-end-1]}
		}
		return old.byIndex(i)
	}
}

// tracksProposals is the part of the invariant about proposals.
func (n *member) tracksProposals() {
	m := n.Machine
	n.areWaiting(m.proposals, m.commitIndex)
	areInOrder(m.proposals)
	if m.lead != nil {
		n.areProposed(m.lead.written, m.log.entries[m.lead.written-m.log.base:])
	}
}

// createsOnlyProposed is true of the entries for which a step applies the rule
// AppendEntry. No other rule adds a command.
func (n *member) createsOnlyProposed(out *machine.Output) {
	if r, ok := logRecord(out).(Append); ok && (n.Machine.lead != nil || n.retires()) {
		n.areProposed(n.was.view.end.index, r.Entries)
	}
}

// areProposed says that the commands among the entries after prev are the proposals
// for their positions.
func (n *member) areProposed(prev Index, entries []Entry) {
	proof.Each(0, Index(len(entries)), func(k Index) {
		e := entries[k]
		proof.Assert("a leader creates only the commands that were proposed", e.Kind != Command || e == n.proposed.byIndex(prev+1+k))
	})
}

// areWaiting is true of the proposals in the queue.
func (n *member) areWaiting(queue []Proposal, commit Index) {
	m := n.Machine
	proof.Each(0, len(queue), func(k int) {
		p := queue[k]
		a := n.proposed.byID(p.ID)
		proof.Assert("a proposal waits at its position", a.at == position{p.Index, p.Term})
		proof.Assert("a proposal waits until its index is committed", p.Index > commit)
		proof.Assert("a proposal is of a term that the node has led", p.Term < m.currentTerm || p.Term == m.currentTerm && m.role != Candidate)
		if m.lead == nil || p.Term < m.currentTerm || p.Index <= m.lead.written {
			proof.Assert("a written proposal has its command", isCommand(p.Index, a.entry()))
			return
		}
		proof.Assert("an unwritten proposal has its command", p.Index <= m.log.end() && m.log.entries[p.Index-m.log.base-1] == a.entry())
	})
}

// areInOrder says that proposals are in the order in which a node can make them.
func areInOrder(queue []Proposal) {
	proof.Each(0, len(queue), func(k int) {
		proof.Each(0, k, func(j int) { proof.Assert("the proposals are in order", precedes(queue[j], queue[k])) })
	})
}

func precedes(p, q Proposal) bool { return p.Term < q.Term || p.Term == q.Term && p.Index < q.Index }

// The proposals that are applied.

// areApplied is true of the proposals that a command reports as applied.
func (n *member) areApplied(requests []Proposal, first Index) {
	m := n.Machine
	proof.Each(0, len(requests), func(k int) {
		p := requests[k]
		a := n.proposed.byID(p.ID)
		proof.Assert("an applied proposal is among the entries",
			a.at == position{p.Index, p.Term} && first <= p.Index && p.Index <= m.commitIndex && m.log.holds(p.Index, p.Term))
		proof.Assert("an applied proposal has its command", isCommand(p.Index, a.entry()))
	})
}

// reportsApplied concludes what the application may rely on.
func (n *member) reportsApplied(c ApplyEntries) {
	proof.Use("OneCommand")
	proof.Each(0, len(c.Requests), func(k int) {
		p := c.Requests[k]
		proof.Assert("the entry of an applied proposal is the one that was proposed",
			c.Entries[p.Index-c.First] == n.proposed.byID(p.ID).entry())
	})
}

// The proposals that are not applied.

// isOverwritten reports whether the node has committed another entry at an index.
func (n *Node) isOverwritten(at position) bool {
	return at.index <= n.commitIndex && n.log.spans(at.index) && n.log.termAt(at.index) != at.term
}

// hadUnwritten reports whether the node led before the step, and has passed an
// entry neither to its disk nor to a follower.
func (was past) hadUnwritten(at position) bool {
	v := was.view
	return v.role == Leader && !was.flushes && at.term == v.term && at.index > v.end.index
}

// hasEnded reports whether the term of a leader is over, with the log of this view.
func (v view) hasEnded() bool {
	return proof.Holds(`IsOver($1) /\ Ends(leaderLog[$1], $2, $3)`, v.term, v.end.index, v.end.term)
}

// mayRefuse is true of the reply NotApplied.
func (n *member) mayRefuse(id machine.RequestID) {
	at := n.proposed.byID(id).at
	if !n.Machine.isOverwritten(at) {
		proof.Assert("a proposal that is not applied is overwritten or unwritten", n.was.hadUnwritten(at) && n.Machine.lead == nil)
		proof.Assert("the term of an unwritten proposal is over", n.was.view.hasEnded())
	}
}

// refuses concludes that the entry of a proposal will never be applied.
func (n *member) refuses(id machine.RequestID) {
	m := n.Machine
	at := n.proposed.byID(id).at
	if m.isOverwritten(at) {
		m.view().settles(m.log.at(at.index))
	}
	sent(n.ID, None, loss{at: at})
	isNotApplied(at)
}

// loss tells a client that the entry at a position is lost. No node sends this
// message. It is one so that the theorem Delivers shows that it stays true.
type loss struct {
	Call // for the methods of a message
	at   position
}

func (at position) isLost() {
	proof.Assert("the entry is lost", proof.Holds(`Overwritten($1, $2) \/ Abandoned($1, $2)`, at.index, at.term))
}

//proof:lemma
func isNotApplied(at position) {
	proof.Given(at.isLost)
	proof.Use("TypeOK", "AppliedIsCommitted", "EntriesExist", "LeaderCompleteness", "LogsAreRooted", "TermsAscend")
	proof.Assert("a lost entry is not applied", proof.Holds(`\A <<i, t, v>> \in applied : i # $1 \/ t # $2`, at.index, at.term))
}

// hasAbdicated is for a node that had the view v before a step, and leads no more.
//
//proof:lemma
func (v view) hasAbdicated() {
	proof.Given(func() {
		proof.Assert("the node was elected", proof.Holds(`<<$2, $1>> \in elected`, v.id, v.term))
		proof.Assert("the node leads no more", proof.Holds(`role[$1] # "leader"`, v.id))
		proof.Assert("the node had this log", proof.Holds(`Ends(leaderLog[$1], $2, $3)`, v.term, v.end.index, v.end.term))
	})
	proof.Use("RolesAreElected", "ElectionSafety", "ElectorsVoted")
	proof.Assert("the term is over", v.hasEnded())
}

//proof:lemma
func (v view) isElected() {
	v.requires("the node leads", v.role == Leader)
	proof.Use("RolesAreElected", "ReadsHaveBegun")
	proof.Assert("the reads that wait have begun", proof.Holds(`\A <<r, t, i, k>> \in waiting : HasBegun(r)`))
	proof.Assert("the node was elected", proof.Holds(`<<$2, $1>> \in elected`, v.id, v.term))
}
