//go:build proof

package raft

// The proof that this package follows spec/raft/JointRules.tla, for any number of
// nodes, terms, entries and changes of the members. docs/check/code-proofs.md explains
// the method.
//
// This file has the declaration, from which the verifier generates the theorems.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

var rules = proof.Rules{
	Config:    "raft/JointProof.cfg",
	Constants: "Node = Nat\nTerm = Nat\nIndex = Nat\nRound = Nat\nCommand = Nat\nRead = Nat\nQuorum = {}\nFirst = 0",
	Definitions: `
\* The last entry of log l is <<i, t>>.
Ends(l, i, t) == <<i, t>> \in l /\ \A e \in l : e[1] <= i
\* The leader of t has an entry at index i.
Reaches(t, i) == \E e \in leaderLog[t] : e[1] = i
\* Node m has acknowledged the entries of term t up to index i.
Acked(m, t, i) == \A e \in leaderLog[t] : 0 < e[1] /\ e[1] <= i /\ e[2] = t => e \in acked[m]
\* Node m has responded to round k of term t.
Echoed(m, t, k) == k = 0 \/ k <= echoed[m][t]
\* The leader of t has configuration c at index k.
HasConfig(t, k, c) ==
  /\ c \in Config
  /\ IF k = 0 THEN c = First ELSE \E <<j, u>> \in leaderLog[t] : j = k /\ <<j, u, c>> \in commands
\* It has other commands after k, up to i. Said so, that stays true when commands are added.
HasNoConfig(t, k, i) ==
  \A <<j, u>> \in leaderLog[t] :
    k < j /\ j <= i => \E <<l, s, v>> \in commands : l = j /\ s = u /\ v \notin Config
\* The last configuration of log l is c, at index k.
Uses(l, k, c) == IsLast(l, k) /\ \E <<j, u, d>> \in Configs(l) : j = k /\ d = c
\* The nodes S include a majority of the voters V.
Outvote(S, V) == \E Q \in Group : <<Q, V>> \in Majority /\ Q \subseteq S
\* A quorum of c has responded to a round after that of read r, if n has begun round own.
Confirmed(n, t, r, i, own, c) ==
  \E <<s, u, j, k>> \in waiting :
    /\ s = r /\ u = t /\ j = i
    /\ \E Q \in Group : Decides(Q, c) /\ \A m \in Q : (m = n /\ k < own) \/ k < echoed[m][t]
\* An entry of another term than t is committed at index i.
Overwritten(i, t) ==
  \E <<j, u>> \in committed : i <= j /\ \E e \in leaderLog[u] : e[1] = i /\ e[2] # t
\* Term t has had a leader, and has none now.
IsOver(t) == HasLeader(t) /\ \A m \in Node : role[m] = "leader" => term[m] # t
\* The leader of t has stepped down without creating an entry at index i.
Abandoned(i, t) == IsOver(t) /\ <<i, t>> \notin leaderLog[t]
`,
}

// member is a node with its disk.
type member struct {
	proof.Node[*Protocol, *Node, *Storage]
	notes    proof.Map[machine.Seq, note]
	proposed proposed
	// followed is the last configuration of the written log before the latest step.
	followed configEntry
	was      past // before the current transition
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
		Begins:        (*member).begins,
		New:           proof.Constructs(New, supports, isBuilt),
		Configured:    (*member).configured,
		Assumes:       (*member).assumes,
		Expects:       (*member).expects,
		Invariant:     (*member).invariant,
		Stored:        (*member).stored,
		Persisted:     (*member).persisted,
		Subject:       func(n *member, _ machine.Input, _ machine.Seq) machine.Seq { return n.Acknowledged + 1 },
		MachineMemory: (*member).owns,
		StorageMemory: func(n *member) { proof.Own(spare(n.Storage.log.entries)) },
		Crash:         func(n *member) { proof.Rule(`Crash($1)`, n.ID) },
		Recovered:     (*member).recovered,
		Cases:         func(n *member, in machine.Input) { classify(n.Machine, in) },
		BeforeStep:    (*member).beforeStep,
		Stepped:       (*member).stepped,
		BeforeSync:    (*member).beforeSync,
		Synced:        (*member).synced,

		MaxRecords: 3,
		Records: proof.Outputs[*member, machine.Seq, proof.Write]{
			Ruled: proof.List(HardState{}, Append{}, Compact{}, Chunk{}, Install{}, Standing{}),
			Rule:  (*member).writes,
		},
		Messages: proof.Outputs[*member, machine.Seq, machine.Send]{
			Ruled: proof.List(VoteRequest{}, VoteResponse{}, AppendRequest{}, AppendResponse{}, SnapshotRequest{},
				Heartbeat{}, HeartbeatResponse{}, ReadRequest{}, ReadResponse{}),
			Harmless: proof.List(SnapshotResponse{}, TimeoutNow{}, Call{}, SleepRequest{}, Dismissal{}, RepairRequest{}, RepairResponse{}),
			Waits:    messageWaits,
			Rule:     (*member).holdsMessage,
			Due:      (*member).maySend,
			Release:  (*member).sends,
		},
		Replies: proof.Outputs[*member, machine.Seq, machine.Reply]{
			Ruled: proof.List(NotApplied{}, ReadAt{}, ReadFailed{}, LeadershipTransferred{}, TransferFailed{}, SnapshotTaken{},
				MembersChanged{}),
			Harmless: proof.List(Unknown{}),
			Waits:    neverWaits[machine.Reply],
			Due:      (*member).mayAnswer,
			Release:  (*member).answers,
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

func (*member) begins() {
	proof.Assume("the cluster begins with empty storage, and no node loses its disk", proof.Holds("Init"))
}

func (n *member) assumes() {
	m := n.Machine
	proof.Assume("terms, indexes and rounds stay below 2^62", max(uint64(m.currentTerm), m.round(), m.log.base, n.Storage.log.base) < 1<<62)
}

func (n *member) expects(in machine.Input) {
	request, _ := in.(machine.Request)
	if change, ok := request.Op.(ChangeMembers); ok {
		proof.Assume("no client asks for a witness", proof.Forall(0, len(change.Members), func(k int) bool {
			return change.Members[k].Kind != replog.Witness
		}))
	}
	if is[Read](request.Op) {
		proof.Assume("no two reads at a node have the same ID", !proof.Holds(`HasBegun($1)`, readOf(n.ID, request.ID)))
	}
	n.expectsNewIDs(in)
}

func (n *member) invariant(seq machine.Seq) {
	proof.Assert("the node has its ID and configuration", n.Machine.id == n.ID && n.Machine.config == n.Protocol.config)
	n.Machine.invariant()
	n.numbers(seq)
	n.tracksProposals()
	n.awaitsFlush()
}

// owns has only spare capacity. Logs, messages, records and the application share
// the entries before it, and the application shares the proposals.
func (n *member) owns() {
	proof.Own(spare(n.Machine.log.entries))
	proof.Own(spare(n.Machine.proposals))
}

func spare[E any](s []E) []E { return s[len(s):cap(s)] }

func (n *member) recovered(out *machine.Output) {
	disk := n.Storage.image()
	n.notes = func(machine.Seq) note { return note{after: disk} }
	n.proposed = nothingProposed()
	n.was = past{image: disk}
	proof.Assert("the node begins with the image of its disk", n.Machine.image() == disk)
	n.takeNote(out)
	n.Machine.applies(0, out)
}

func (n *member) beforeStep(in machine.Input) {
	n.was = n.Machine.past(in)
	n.consults(in)
	n.followed = n.lastWritten()
	n.noteProposals(in)
}

func (n *member) stepped(in machine.Input, out *machine.Output) {
	m, was := n.Machine, n.was
	proof.Separately(func() {
		m.labelsSnapshots(&n.was.image, in, out)
		m.keepsTransfer(was.transfer, in)
		m.keepsChange(was.change, in)
		m.countsTerms(was.view.term, in, out)
		n.createsOnlyProposed(out)
		n.applyRules(in, out)
		m.applies(was.view.commit, out)
		m.waitsForDisk(out)
	})
	if was.view.role == Leader && m.lead == nil && !was.flushes {
		was.view.hasAbdicated()
	}
	n.takeNote(out)
}

// classify has no effect. It makes a case of the proof for each kind of input,
// and one for the remaining kinds, with which go/ssa merges the last case of
// each switch.
func classify(n *Node, in machine.Input) {
	proof.Split(n.role == Leader)
	proof.Split(n.lead == nil)
	if (n.role == Leader) != (n.lead != nil) {
		return // the invariant excludes it
	}
	switch in := in.(type) {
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
		case Dismissal:
		case RepairRequest:
		case nil:
		}
	case machine.Request:
		switch in.Op.(type) {
		case Propose:
		case ProposeAll:
		case Read:
		case TakeSnapshot:
		case ReplaceSnapshot:
		case ChangeMembers:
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

// A leader's Flush has three cases of its own.
//
//proof:around (*Node).isNextPhaseDue
func aroundIsNextPhaseDue(n *Node) bool {
	isDue := n.isNextPhaseDue()
	return proof.Split(isDue)
}

//proof:around (*Node).mustRetire
func aroundMustRetire(n *Node) bool {
	retires := n.mustRetire()
	return proof.Split(retires)
}

func is[T any](value any) bool {
	_, ok := value.(T)
	return ok
}
