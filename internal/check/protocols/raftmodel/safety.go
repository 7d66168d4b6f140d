package raftmodel

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

// The names of the properties that always hold. Those of Raft's figure 3 have
// its names.
const (
	// ElectionSafety says that at most one leader is ever elected in a term.
	ElectionSafety = "election safety"
	// LeaderAppendOnly says that leaders only append to their logs, and change
	// no entries in them.
	LeaderAppendOnly = "leader append-only"
	// LogMatching says that logs that have an entry of the same index and term
	// are the same up to there.
	LogMatching = "log matching"
	// LeaderCompleteness says that the entries that were committed in a term
	// are in the logs of the leaders of all later terms.
	LeaderCompleteness = "leader completeness"
	// StateMachineSafety says that no two applications apply different entries
	// at an index, and that they apply them in order, each once.
	StateMachineSafety = "state machine safety"
	// CommittedIsDurable says that an entry that any node knows to be committed
	// is in the storage of a quorum.
	CommittedIsDurable = "committed is durable"
	// AcknowledgementIsDurable says that the storage of a node has the entries
	// and the term that the node acknowledges. In the step in which the node
	// acknowledges them, the storage must have the node's own entries. As long
	// as the leader leads, it must have the leader's entries.
	AcknowledgementIsDurable = "acknowledgement is durable"
	// MemoryIsDisk says that the memory of a node agrees with its storage after
	// all writes in flight, except for the entries that a leader has not
	// written. This is about term, vote, snapshot, incoming snapshot and log.
	// It is checked in each step.
	MemoryIsDisk = "memory is disk"
	// VoteIsDurable says that if a node has told another one of its vote, its
	// storage has this vote, or a later term. The same holds for the vote of a
	// candidate for itself, of which its requests tell.
	VoteIsDurable = "vote is durable"
	// RoundsAreOwn says that a leader counts only answers to rounds that it has
	// begun in its term.
	RoundsAreOwn = "rounds are own"
	// RemovalIsCommitted says that a node stops only if its removal is committed.
	RemovalIsCommitted = "removal is committed"
	// LeaseIsExclusive says that a leader with a lease knows of all that is
	// committed.
	LeaseIsExclusive = "lease is exclusive"
	// AnswersAreTrue says that an attempt is committed if its client was told
	// that it is applied, and never committed if its client was told that it is
	// not. No client is told both.
	AnswersAreTrue = "answers are true"
	// ReadSafety says that a read sees everything that was committed before it
	// was asked, and nothing that is not committed.
	ReadSafety = "read safety"
)

// safety returns the properties of nodes and their history. nodes are those of
// the first members that count for quorums.
func safety(nodes []machine.NodeID) []explore.Property {
	return []explore.Property{
		props.Always(ElectionSafety, electionSafety),
		props.Always(LeaderAppendOnly, func(w *World) error { return props.Failure(w.History().Rewritten) }),
		props.Always(LogMatching, logMatching),
		props.Always(LeaderCompleteness, leaderCompleteness),
		props.Always(StateMachineSafety, stateMachineSafety),
		props.Always(CommittedIsDurable, func(w *World) error { return committedIsDurable(w, nodes) }),
		props.Always(AcknowledgementIsDurable, acknowledgementIsDurable),
		props.Always(MemoryIsDisk, func(w *World) error { return props.Failure(w.History().Apart) }),
		props.Always(VoteIsDurable, voteIsDurable),
		props.Always(RoundsAreOwn, roundsAreOwn),
		props.Always(RemovalIsCommitted, removalIsCommitted),
		props.Always(LeaseIsExclusive, leaseIsExclusive),
	}
}

// clientSafety returns the properties of what the clients of a Ghost are told.
func clientSafety() []explore.Property {
	return []explore.Property{props.Always(AnswersAreTrue, answersAreTrue), props.Always(ReadSafety, readSafety)}
}

func electionSafety(w *World) error {
	elections := w.History().Elections
	for i := 1; i < len(elections); i++ {
		if a, b := elections[i-1], elections[i]; a.Term == b.Term {
			return fmt.Errorf("nodes %d and %d were both elected in term %d", a.Leader, b.Leader, a.Term)
		}
	}
	return nil
}

func logMatching(w *World) error {
	for i, a := range w.Running() {
		for j, b := range w.Running() {
			if i >= j {
				continue
			}
			if err := logsMatch(viewOf(a), viewOf(b)); err != nil {
				return fmt.Errorf("the logs of nodes %d and %d: %w", i, j, err)
			}
		}
	}
	return nil
}

func leaderCompleteness(w *World) error {
	committed := &w.History().Committed
	for id, n := range w.Running() {
		if n.Role() != raft.Leader {
			continue
		}
		log := viewOf(n)
		for i := log.Base + 1; i <= committed.Len(); i++ {
			c := committed.At(i)
			if c.At >= n.Term() {
				continue
			}
			if e, ok := log.At(i); !ok || e != c.Entry {
				return fmt.Errorf("node %d leads term %d without %v at %d, which was committed in term %d", id, n.Term(), c.Entry, i, c.At)
			}
		}
	}
	return nil
}

func stateMachineSafety(w *World) error {
	h := w.History()
	if h.Wrong != "" {
		return errors.New(h.Wrong)
	}
	for id, n := range w.Running() {
		witness := isWitness(n)
		if applied := h.Applied[id-1]; witness && applied > 0 || !witness && n.Commit() != applied || n.Commit() > h.Committed.Len() {
			return fmt.Errorf("node %d has committed up to %d, and applied up to %d", id, n.Commit(), applied)
		}
		log := viewOf(n)
		if !h.Committed.matches(log.Base, log.BaseTerm) {
			return fmt.Errorf("the log of node %d begins after %d:%d, which does not match the committed log", id, log.Base, log.BaseTerm)
		}
		for i := log.Base + 1; i <= n.Commit(); i++ {
			want := h.Committed.At(i).Entry
			if witness {
				want = withheld(want)
			}
			if e, _ := log.At(i); e != want {
				return fmt.Errorf("node %d has %v at %d, where another entry is committed", id, e, i)
			}
		}
	}
	return nil
}

func leaseIsExclusive(w *World) error {
	for id, n := range w.Running() {
		now, until := w.Nodes[id-1].Clock.Now, n.Duties().Lease.Until
		if committed := w.History().Committed.Len(); now < until && n.Commit() < committed {
			return fmt.Errorf("node %d has a lease at %v, until %v, but knows only %d of %d committed entries", id, now, until, n.Commit(), committed)
		}
	}
	return nil
}

// acknowledgementIsDurable compares the last entry of each acknowledgement with
// the entry of the leader that receives it. If these entries match, the ones
// before them do, too.
func acknowledgementIsDurable(w *World) error {
	if h := w.History(); h.Hasty != "" {
		return errors.New(h.Hasty)
	}
	for at, inbox := range w.Inboxes {
		leader := w.Nodes[at]
		if !Leads(leader) {
			continue
		}
		term, own := NodeOf(leader).Term(), viewOf(NodeOf(leader))
		for i := range inbox.Len() {
			e := inbox.At(i)
			m, ok := e.Message.(raft.AppendResponse)
			if !ok || m.Rejected || m.Term != term || forgets(w.Nodes[e.From-1]) {
				continue
			}
			s := StorageOf(w.Nodes[e.From-1])
			if s.Term() != term {
				continue // another leader may have removed entries that this one does not know to be committed
			}
			want, known := own.At(m.Index)
			if stored := StoredView(s); known && m.Index > stored.Base && !stored.has(m.Index, want) {
				return fmt.Errorf("node %d has sent %v, but its storage does not have the leader's %v at %d", e.From, m, want, m.Index)
			}
		}
	}
	return nil
}

func voteIsDurable(w *World) error {
	for _, inbox := range w.Inboxes {
		for i := range inbox.Len() {
			e := inbox.At(i)
			term, votedFor := voteIn(e)
			if term == 0 || forgets(w.Nodes[e.From-1]) {
				continue
			}
			s := StorageOf(w.Nodes[e.From-1])
			if s.Term() < term || s.Term() == term && s.VotedFor() != votedFor {
				return fmt.Errorf("node %d has sent node %d its vote for node %d in term %d, but its storage has term %d and the vote %d",
					e.From, e.To, votedFor, term, s.Term(), s.VotedFor())
			}
		}
	}
	return nil
}

// voteIn returns the vote that a message tells: the vote that it grants, or the
// vote of a candidate for itself. The term is 0 if there is no vote.
func voteIn(e explore.Envelope) (term raft.Term, votedFor machine.NodeID) {
	switch m := e.Message.(type) {
	case raft.VoteResponse:
		if m.Granted && !m.Pre {
			return m.Term, e.To
		}
	case raft.VoteRequest:
		if !m.Pre {
			return m.Term, e.From
		}
	}
	return 0, raft.None
}

func roundsAreOwn(w *World) error {
	for id, n := range w.Running() {
		for f := range n.Followers() {
			if f.Round > n.Round() {
				return fmt.Errorf("node %d has a response from node %d for round %d, but has started only %d rounds", id, f.ID, f.Round, n.Round())
			}
		}
	}
	return nil
}

func answersAreTrue(w *World) error {
	g := w.ghost()
	return g.AreTrue(func(data string) (times int) {
		for i := raft.Index(1); i <= g.Committed.Len(); i++ {
			e := g.Committed.At(i)
			times += boolean(e.Kind == raft.Command && e.Data == data)
		}
		return times
	})
}

func readSafety(w *World) error { return w.ghost().AreFresh(w.History().Committed.Len()) }
