//go:build proof

package multipaxos

// The proof that this package follows spec/multipaxos/FixedRules.tla, for any number
// of nodes, ballots and slots. docs/check/code-proofs.md explains the method.
//
// This file has the declaration, from which the verifier generates the theorems.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

var rules = proof.Rules{
	Config:    "multipaxos/FixedProof.cfg",
	Constants: "Node = Nat\nBallot = Nat\nSlot = Nat\nValue = Nat",
	Definitions: `
Span == 4294967296
Number(b) == b.Round * Span + b.Proposer
Owner(b) == b % Span
\* Node n has voted in ballot b for slot s, or the slot needs no more votes.
Accepts(n, b, s) == s <= reached[b] \/ <<n, b, s>> \in votes
\* Ballot b has proposed nothing after slot i.
Unused(b, i) == \A s \in Slot : i < s => proposal[b][s] = 0
\* Node n has promised b, and has no lower votes after slot i.
Cleared(n, b, i) == promised[n] >= b /\ \A <<m, c, s>> \in votes : m = n /\ c < b => s <= i
\* The findings f have a vote for slot s in ballot c or a higher one.
Finds(f, c, s) == s <= f.base + Len(f.votes) /\ 0 < c /\ c <= Number(f.votes[s - f.base].ballot)
\* Node n has promised b, and f covers its lower votes for the slots in S.
Told(n, b, f, S) ==
  promised[n] >= b /\ \A <<m, c, s>> \in votes : m = n /\ c < b /\ f.base < s /\ s \in S => Finds(f, c, s)
\* The Votes v have a vote for slot s in ballot c or a higher one.
Lists(v, c, s) == v.First <= s /\ s < v.First + Len(v.Entries) /\ c <= Number(v.Ballot)
`,
}

// member is a node with its disk.
type member struct {
	proof.Node[*Protocol, *Node, *Storage]
	notes proof.Map[machine.Seq, note]
	// future has the ballot of the disk's vote for each slot after each batch. It
	// keeps the slots that the log has dropped.
	future proof.Map[cell, paxos.Ballot]
	// durable is the future after the last durable batch. No step changes it, so that
	// the facts about the disk need no new proof.
	durable ballots
	was     past      // before the current transition
	had     snapshots // before the current step
}

// The key of the invariant is any batch.
//
//proof:node
//proof:split classify
//proof:uncalled (*Protocol).Survive
func node() proof.Kind[*member, machine.Seq] {
	return proof.Kind[*member, machine.Seq]{
		Network:       network(),
		Clocked:       true,
		New:           proof.Constructs(New, supports, isBuilt),
		Begins:        (*member).begins,
		Configured:    (*member).configured,
		Assumes:       (*member).assumes,
		Expects:       (*member).expects,
		Invariant:     (*member).invariant,
		Stored:        (*member).stored,
		Persisted:     (*member).persisted,
		Subject:       func(n *member, _ machine.Input, _ machine.Seq) machine.Seq { return n.Acknowledged + 1 },
		MachineMemory: (*member).owns,
		StorageMemory: func(n *member) { n.Storage.log.owns() },
		Recovered:     (*member).recovered,
		Cases:         func(n *member, in machine.Input) { classify(n.Machine, in) },
		BeforeStep:    (*member).beforeStep,
		Stepped:       (*member).stepped,
		Synced:        (*member).synced,

		MaxRecords: 2,
		Records: proof.Outputs[*member, machine.Seq, proof.Write]{
			Ruled: proof.List(Promised{}, Voted{}, Compact{}, Chunk{}, Install{}),
			Rule:  (*member).writes,
		},
		Messages: proof.Outputs[*member, machine.Seq, machine.Send]{
			Ruled:    proof.List(Prepare{}, Promise{}, Accept{}, Accepted{}, SnapshotRequest{}),
			Harmless: harmlessMessages(),
			Waits:    messageWaits,
			Rule:     (*member).holdsMessage,
			Due:      (*member).maySend,
			Release:  (*member).sends,
		},
		Replies: proof.Outputs[*member, machine.Seq, machine.Reply]{
			Ruled:    proof.List(NotApplied{}),
			Harmless: harmlessReplies(),
			Waits:    neverWaits[machine.Reply],
			Due:      (*member).mayRefuse,
			Release:  (*member).refuses,
		},
		Commands: proof.Outputs[*member, machine.Seq, machine.Apply]{
			Ruled:   proof.List(ApplyEntries{}, RestoreSnapshot{}),
			Waits:   neverWaits[machine.Apply],
			Due:     (*member).mayApply,
			Release: (*member).applies,
		},
		Errors: proof.Outputs[*member, machine.Seq, proof.Refusal]{Harmless: proof.List(&NotLeaderError{}, proof.PlainError{})},
	}
}

// harmlessMessages cannot break agreement: a node may promise any higher ballot, and
// begin one, at any time.
func harmlessMessages() proof.Types {
	return proof.List(Canvass{}, Support{}, Reject{}, Heartbeat{}, HeartbeatResponse{}, TakeOver{},
		SnapshotResponse{}, Dismiss{}, ReadRequest{}, ReadResponse{})
}

// harmlessReplies may have any ID and content. So the proof covers neither reads nor
// transfers, nor that their results never go to a proposal.
func harmlessReplies() proof.Types {
	return proof.List(Unknown{}, ReadAt{}, ReadFailed{}, SnapshotTaken{}, LeadershipTransferred{}, TransferFailed{})
}

func (*member) begins() {
	proof.Assume("the cluster begins with empty storage, and no node loses its disk", proof.Holds("Init"))
}

func (n *member) assumes() {
	m := n.Machine
	proof.Assume("slots and rounds of reads stay below 2^62, and rounds of ballots below 2^63",
		max(m.log.base, n.Storage.log.base, m.readRound()) < 1<<62 && m.promised.Round < 1<<63)
}

func (n *member) expects(in machine.Input) {
	request, _ := in.(machine.Request)
	proof.Assume("no client asks to change the members", !is[Change](request.Op))
	n.expectsNewIDs(in)
}

func (n *member) owns() {
	m := n.Machine
	m.log.owns()
	proof.Own(spare(m.proposals))
	if m.lead != nil {
		proof.Own(m.lead.tally.votes)
	}
}

// owns has only the spare capacity of the entries. Messages, records and the
// application share the rest.
func (l *log) owns() {
	proof.Own(spare(l.entries))
	proof.Own(l.spans)
}

func spare[E any](s []E) []E { return s[len(s):cap(s)] }

// classify has no effect. It makes a case of the proof for each kind of input, and
// one for the remaining kinds, with which go/ssa merges the last case of each switch.
func classify(n *Node, in machine.Input) {
	proof.Split(n.role == Leader)
	proof.Split(n.lead == nil)
	if (n.role == Leader) != (n.lead != nil) {
		return // the invariant excludes it
	}
	switch in := in.(type) {
	case machine.Receive:
		switch in.Message.(type) {
		case Accept:
		case *Accept:
		case Accepted:
		case *Accepted:
		case Prepare:
		case Promise:
		case SnapshotRequest:
		case Heartbeat:
		case Support:
		case TakeOver:
		case nil:
		}
	case machine.Request:
		switch in.Op.(type) {
		case Propose:
		case ProposeAll:
		case TakeSnapshot:
		case ReplaceSnapshot:
		case nil:
		}
	case machine.Fire:
		switch in.Timer {
		case ElectionTimer:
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
