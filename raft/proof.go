//go:build proof

package raft

// The proof that this package follows spec/raft/RaftRules.tla, for any number of
// voters, terms and entries. docs/check/code-proofs.md explains the method.
//
// This file has the theorems. They are about one node, whose host keeps two
// queues: the records in flight, and the messages that wait for them. An image
// is a state that the disk has or will have.
//
//   - starts and recovers establish the invariants of the disk and of the node.
//   - steps keeps the invariant of the node. Its records lead from the node's
//     old image to its new one, so the records in flight always lead from the
//     image of the disk to that of the node.
//   - syncs takes the oldest record to the disk, which then has the next image.
//   - A message that waits is owed at the image for which it waits. When the disk
//     has that image, releases shows that the message may be sent.
//     A request for a vote, and a candidate's own vote, follow from syncs.
//   - All other effects are due at once, and the theorems emits... execute them.
//     A host that sends a message or a reply later is like a slow network.
//   - The theorems in proof_stable.go show that no step of the rules in between,
//     at any node, falsifies what the next theorem is given.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

var rules = proof.Rules{
	Config:    "raft/Proof.cfg",
	Constants: "Node = Nat\nTerm = Nat\nIndex = Nat\nRound = Nat\nCommand = Nat\nRead = Nat",
	Definitions: `
\* The last entry of log l is <<i, t>>.
Ends(l, i, t) == <<i, t>> \in l /\ \A e \in l : e[1] <= i
\* The leader of t has an entry at index i.
Reaches(t, i) == \E e \in leaderLog[t] : e[1] = i
\* Node m has acknowledged the entries of term t up to index i.
Acked(m, t, i) == \A e \in leaderLog[t] : 0 <= e[1] /\ e[1] <= i /\ e[2] = t => e \in acked[m]
\* Node m has responded to round k of term t.
Echoed(m, t, k) == k = 0 \/ k <= echoed[m][t]
\* A quorum has responded to a round after that of read r, if n has begun round own.
Confirmed(n, t, r, i, own) ==
  \E <<s, u, j, k>> \in waiting :
    /\ s = r /\ u = t /\ j = i
    /\ \E Q \in Quorum : \A m \in Q : (m = n /\ k < own) \/ k < echoed[m][t]
`,
}

// bounded assumes that a counter is far from overflowing.
func bounded(x uint64) {
	proof.Assume("terms, indexes, rounds and batch numbers stay below 2^62", x < 1<<62)
}

// hosted assumes a part of the host's side of the contract.
func hosted(ok bool) { proof.Assume("the host keeps the contract of package `machine`", ok) }

//proof:theorem
func starts(p *Protocol, id machine.NodeID, founders roster) *Storage {
	p.supports(id)
	proof.Given(func() { p.config.keeps(founders) })
	proof.Assume("the cluster begins with empty storage, and no node loses its disk", proof.Holds("Init"))
	s := p.Empty(id).(*Storage)
	p.config.keeps(founders)
	proof.Assert("an empty log shares no memory", cap(s.log.entries) == 0)
	s.invariant(id)
	roundsHaveLeaders()
	return s
}

// recovers covers a crash: the records in flight are lost, and so are the
// messages that wait for them.
//
//proof:theorem
func recovers(p *Protocol, id machine.NodeID, s *Storage, out *machine.Output, others neighbors, founders roster) *Node {
	p.supports(id)
	proof.Given(func() {
		s.invariant(id)
		roundsHaveLeaders()
		others.apart(&s.log)
		p.config.keeps(founders)
	})
	empty(out)
	was, watched := s.image(), others.watch()
	proof.Rule(`Crash($1)`, id)

	n := p.Recover(id, s, out).(*Node)

	proof.Assert("recovery leaves the disk as it is", s.image() == was)
	s.invariant(id)
	n.invariant()
	n.config.keeps(founders)
	proof.Assert("the node has its ID and configuration", n.id == id && n.config == p.config)
	proof.Assert("the node begins with the image of its disk", n.image() == was)
	issued, _ := n.journal.Counts()
	proof.Assert("recovery writes nothing, and the next batch is the first", len(out.Records) == 0 && issued == 0)
	proof.Assert("the log has no room in the disk's memory", len(n.log.entries) == cap(n.log.entries))
	proof.Assert("entries that others hold do not change", others.watch() == watched)
	others.apart(&s.log)
	others.lends(&s.log, n.log.entries)
	n.effects(out)
	n.applies(0, out)
	return n
}

// empty keeps the memory of out, which the host may reuse.
func empty(out *machine.Output) {
	hosted(out != nil && out.Empty())
	out.Records, out.Sends, out.Replies, out.Applies = out.Records[:0], out.Sends[:0], out.Replies[:0], out.Applies[:0]
}

//proof:theorem
//proof:split classify
func steps(n *Node, in machine.Input, out *machine.Output, others neighbors, founders roster) {
	proof.Given(func() {
		n.isWellFormed()
		classify(n, in)
		n.invariant()
		n.config.keeps(founders)
		others.apart(&n.log)
		n.takes(in, others)
	})
	empty(out)
	was, watched := n.past(), others.watch()
	proof.Separately(func() {
		was.view.consults(in)

		n.Step(in, out)

		proof.Assert("the node keeps its ID and configuration", n.id == was.view.id && n.config == was.config)
		n.config.keeps(founders)
		others.apart(&n.log)
		proof.Assert("entries that others hold do not change", others.watch() == watched)
		n.shares(out, others)
		n.numbers(&was, in, out)

		n.applyRules(&was, in, out)
		n.invariant()
		n.writes(&was, out)
		n.effects(out)
		n.applies(was.view.commit, out)
	})
}

// classify has no effect. It makes a case of the proof for each kind of input,
// and one for the remaining kinds, with which go/ssa merges the last case of
// each switch.
func classify(n *Node, in machine.Input) {
	proof.Split(n.role == Leader)
	proof.Split(n.lead == nil)
	switch in := unwrapped(in).(type) {
	case machine.Receive:
		switch in.Message.(type) {
		case AppendRequest:
		case *AppendRequest:
		case AppendResponse:
		case *AppendResponse:
		case VoteRequest:
		case VoteResponse:
		case SnapshotRequest:
		case SnapshotResponse:
		case Heartbeat:
		case HeartbeatResponse:
		case TimeoutNow:
		case nil:
		}
	case machine.Request:
		switch in.Op.(type) {
		case Propose:
		case ProposeAll:
		case Read:
		case TakeSnapshot:
		case ReplaceSnapshot:
		case nil:
		}
	case machine.Fire:
		switch in.Timer {
		case ElectionTimer:
		case HeartbeatTimer:
		case QuorumTimer:
		case LeaderTimer:
		}
	case machine.Persisted:
	case machine.Flush:
	case nil:
	}
}

func is[T any](value any) bool {
	_, ok := value.(T)
	return ok
}

// syncs runs the real Storage.Add, which must accept the record.
//
//proof:theorem
func syncs(id machine.NodeID, s *Storage, r machine.Record, next image, others neighbors) {
	proof.Split(is[Append](r))
	proof.Split(is[Compact](r))
	proof.Split(is[Install](r))
	proof.Given(func() {
		s.invariant(id)
		requestsAreCurrent(id)
		s.image().leadsTo(id, next, r)
		others.apart(&s.log)
		others.lends(&s.log, entriesOf(r))
	})
	was, watched := s.image(), others.watch()
	proof.Separately(func() {
		isFunction(was.end.term)
		ascends(was.term)
		if r, ok := r.(Append); ok {
			compare(was.end.term, was.term, s.log.at(r.PrevIndex))
		}

		proof.Assert("the storage accepts the record", s.Add(r) == nil)

		others.apart(&s.log)
		proof.Assert("entries that others hold do not change", others.watch() == watched)
		proof.Assert("the disk has the next image", s.image() == next)
		if next.end != was.end {
			inherits(was.term, next.end)
		}
		was.advances(id, next, r)
		s.invariant(id)
		requestsAreCurrent(id)
	})
}

// releases applies the rule of a vote or an acknowledgment that the disk backs.
//
//proof:theorem
//proof:split releases
func releases(id machine.NodeID, s *Storage, to machine.NodeID, m machine.Message) {
	proof.Given(func() {
		s.invariant(id)
		s.image().owes(to, m)
	})
	proof.Use("TypeOK", "TermsAscend", "DisksAreInherited")
	switch m := m.(type) {
	case VoteResponse:
		proof.Rule(`Vote($1, $2, $3)`, id, m.Term, to)
	case AppendResponse:
		proof.Rule(`Acknowledge($1, $2, $3)`, id, m.Term, m.Index)
	}
	s.invariant(id)
	sent(id, to, m)
}

//proof:theorem
//proof:split emitsMessage
func emitsMessage(n *Node, to machine.NodeID, m machine.Message) {
	proof.Given(func() {
		n.invariant()
		n.maySendNow(to, m)
	})
	switch m := m.(type) {
	case AppendRequest, SnapshotRequest:
		inherits(n.currentTerm, n.view().end)
	case HeartbeatResponse:
		proof.Rule(`Echo($1, $2, $3)`, n.id, m.Term, m.Round)
	case ReadResponse:
		confirmRead(n.id, readOf(to, m.ID), m.Index)
	}
	proof.Separately(func() { sent(n.id, to, m) })
}

//proof:theorem
func emitsResult(n *Node, id machine.RequestID, i Index) {
	proof.Given(func() {
		n.invariant()
		n.mayAnswer(id, i)
	})
	r := readOf(n.id, id)
	if !proof.Holds(`<<$1, $2>> \in answers`, r, i) {
		confirmRead(n.id, r, i)
	}
	proof.Rule(`EndRead($1, $2)`, r, i)
}

func confirmRead(id machine.NodeID, r proof.Atom, i Index) {
	proof.Use("TypeOK")
	proof.Rule(`ConfirmRead($1, $2, $3, CHOOSE Q \in Quorum : \E <<s, t, j, k>> \in waiting :
		s = $2 /\ t = term[$1] /\ j = $3 /\ \A m \in Q : echoed[m][t] > k)`, id, r, i)
}

//proof:theorem
func emitsEntry(n *Node, i Index) {
	proof.Given(n.invariant)
	if n.log.base < i && i <= n.commitIndex {
		e := n.log.between(i, i)[0]
		proof.Use("TypeOK", "LogsAreInherited")
		proof.Rule(`Apply($1, $2, $3, $4)`, n.id, i, e.Term, proof.Name(e))
	}
}
