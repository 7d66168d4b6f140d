//go:build proof

package multipaxos

// Which rules a step applies. That is read off the node's state before and after it.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// past is what the proof remembers of a node before a transition.
type past struct {
	leads                bool
	promised             paxos.Ballot
	chosen, written, end Index
	readRound            uint64
	// proposed has the latest proposal with each ID, including those of the step.
	proposed proposals
}

func noPast() past { return past{proposed: func(machine.RequestID) asked { return asked{} }} }

func (n *member) beforeStep(in machine.Input) {
	m := n.Machine
	if r, ok := in.(machine.Receive); ok && is[Promise](r.Message) {
		proof.Use("TypeOK") // the votes of other nodes are in ballots
	}
	n.was = past{
		leads: m.lead != nil, promised: m.promised, chosen: m.chosen, written: m.writtenEnd(), end: m.log.end(),
		readRound: m.readRound(), proposed: n.withProposals(in),
	}
	n.had.newest = m.snapshot
	n.had.incoming = m.incoming
}

//proof:around (*Node).Step
func aroundStep(m *Node, in machine.Input, out *machine.Output, n *member) {
	voted, issued, was, missing := n.inMemory(), n.after(n.Issued), n.was, Votes{}
	_, _, _, _ = voted, issued, was, missing // for contracts and loops
	voters, promised := m.voters(), m.promised
	_, _ = voters, promised // for the tally
	m.Step(in, out)
}

//proof:around recoverNode
func aroundRecover(c *Config, id machine.NodeID, s *Storage, out *machine.Output) *Node {
	was := noPast()
	_ = was // for the contract of choose
	return recoverNode(c, id, s, out)
}

func (n *member) stepped(in machine.Input, out *machine.Output) {
	m, was := n.Machine, n.was
	// A jump to an assumed bound would make all later steps vacuous.
	proof.Assert("a node begins the next round, or adopts a limited one", m.promised.Round <= max(was.promised.Round+1, paxos.MaxRound))
	proof.Assert("a step begins at most the next round of reads", m.readRound() <= was.readRound+1)
	proof.Assert("a promise and the chosen slot only grow", !isBelow(m.promised, was.promised) && m.chosen >= was.chosen)
	m.labelsSnapshots(&n.had, in, out)
	inherits(was.promised, m.promised)
	if was.leads && m.lead != nil {
		m.hasAppended(in, was.end)
	}

	switch leads := m.lead != nil; {
	case !was.leads && proof.Split(leads):
		m.proposesLog()
	case was.leads && !leads:
		withdraws(was.promised, was.written, was.end)
	case leads && m.lead.written != was.written:
		proposes(m.promised, was.written+1, m.log.part(was.written+1, m.lead.written))
	case leads && m.chosen != was.chosen:
		proof.Rule(`Decide(Number($1), $2)`, m.promised, m.chosen)
	}
	m.advancesApplication(was.chosen, out)
	n.takeNote(out)
}

//proof:lemma
func inherits(old, b paxos.Ballot) {
	proof.Use("ReachedGrows")
	proof.Assert("a later ballot has reached as much", isBelow(b, old) || proof.Holds(`reached[Number($1)] <= reached[Number($2)]`, old, b))
}

// proposesLog is for a new leader. It proposes what phase 1 has found, and the chosen
// entries that it may have to send to followers.
func (n *Node) proposesLog() {
	areGenuine(n.log.base+1, n.log.entries) // before the rules, so it has created no command
	proof.Use("DecisionsStand")
	proposes(n.promised, n.log.base+1, n.log.entries)
}

// withdraws lets a leader that steps down propose no-ops in place of its unwritten
// entries. No node hears of them, but the ballot can propose nothing else there.
func withdraws(b paxos.Ballot, written, end Index) {
	proposes(b, written+1, make([]Entry, end-written))
}

func isDecided(s Index, e Entry) bool {
	return proof.Holds(`<<$1, $2>> \in decisions`, s, proof.Name(e))
}

// areAllowed ranges over slots, and not over positions in the slice, so that the solver
// can match them with those of votes.
func areAllowed(b paxos.Ballot, first Index, entries []Entry) {
	proof.Assert("a quorum allows the entries that are not decided", isQuorum(func(id machine.NodeID) bool {
		return hasPromised(id, b) && proof.Forall(first, first+Index(len(entries)), func(s Index) bool {
			return allows(id, b, s, entries[s-first])
		})
	}))
}

// allows reports whether ballot b may propose an entry, as far as one node is concerned.
func allows(id machine.NodeID, b paxos.Ballot, s Index, e Entry) bool {
	return isReached(b, s) && isDecided(s, e) || proof.Holds(`Allows($1, Number($2), $3, $4)`, id, b, s, proof.Name(e))
}

// proposes applies the rule Propose for consecutive slots.
//
//proof:lemma
func proposes(b paxos.Ballot, first Index, entries []Entry) {
	proof.Given(func() {
		bounded(first)
		proof.Assert("the slots have no proposals yet", first > 0 && proof.Holds(`Unused(Number($1), $2)`, b, first-1))
		areAllowed(b, first, entries)
	})
	proof.Use("TypeOK")
	for k, e := range entries {
		proof.Rule(`Propose(Number($1), $2, $3)`, b, first+Index(k), proof.Name(e))
	}
}

//proof:loop proposes 1
func proposesLoop(b paxos.Ballot, first Index, entries []Entry, done int) {
	proof.Every(func(c proof.Atom) {
		proof.Every(func(s proof.Atom) {
			value := func() proof.Atom { return proof.Eval[proof.Atom](`proposal[$1][$2]`, c, s) }
			isNew := proof.Holds(`$1 = Number($2) /\ $3 <= $4 /\ $4 < $3 + $5`, c, b, first, s, done)
			proof.Assert("the other proposals stay", isNew || value() == atEntry(value))
		})
	})
	proof.Each(0, done, func(k int) { proof.Assert("the entries are proposed", isProposed(b, first+Index(k), entries[k])) })
}

func isQuorum(backs func(machine.NodeID) bool) bool {
	return proof.Holds(`\E Q \in Phase1 : \A n \in Q : n \in $1`, backs)
}

// What the application gets.

// advancesApplication says that a step takes the application from the old chosen slot
// to the new one, without a gap.
func (n *Node) advancesApplication(old Index, out *machine.Output) {
	if len(out.Applies) == 0 {
		proof.Assert("the application gets all that is chosen", n.chosen == old)
		return
	}
	a := out.Applies[0]
	proof.Assert("a step has one command for the application, which does not wait", len(out.Applies) == 1 && a.After == 0 && n.chosen > old)
	if c, ok := a.Command.(ApplyEntries); ok {
		proof.Assert("the application gets the newly chosen entries", c.First == old+1)
	} else {
		proof.Assert("an installed snapshot ends at the chosen slot", n.snapshot.Index == n.chosen)
	}
}

// recoversApplication says that the application gets the snapshot, and then the chosen
// entries after it.
func (n *Node) recoversApplication(out *machine.Output) {
	rest := *out
	if n.snapshot.Index > 0 {
		_, restores := restoredFirst(out)
		proof.Assert("recovery begins with the snapshot", restores)
		rest.Applies = out.Applies[1:]
	}
	n.advancesApplication(n.snapshot.Index, &rest)
}

// mayApply says that a command has what the node knows to be chosen.
func (n *member) mayApply(a machine.Apply) {
	switch c := a.Command.(type) {
	case ApplyEntries:
		n.Machine.hasChosen(c, n.was.proposed)
	case RestoreSnapshot:
		proof.Assert("the application gets the node's snapshot", c.Snapshot == n.Machine.snapshot)
	}
}

func (n *Node) hasChosen(c ApplyEntries, proposed proposals) {
	proof.Assert("the application gets chosen entries of the log",
		n.log.base < c.First && c.First <= n.chosen && proof.Same(c.Entries, n.log.part(c.First, n.chosen)))
	n.areApplied(c.Requests, c.First, proposed)
}

// applies concludes what the application may rely on. By the theorem Agreement of the
// rules, a slot has only one decision.
func (n *member) applies(a machine.Apply) {
	c, ok := a.Command.(ApplyEntries)
	if !ok {
		return
	}
	proof.Use("DecisionsStand")
	areGenuine(c.First, c.Entries)
	proof.Each(0, Index(len(c.Entries)), func(k Index) {
		proof.Assert("an applied entry is the decision of its slot", isDecided(c.First+k, c.Entries[k]))
	})
	proof.Each(0, len(c.Requests), func(k int) {
		p := c.Requests[k]
		proof.Assert("the entry of an applied proposal is the one that was proposed", c.Entries[p.Index-c.First] == n.was.proposed(p.ID).entry)
	})
}
