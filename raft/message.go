package raft

import (
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/internal/digest"
	"github.com/tenet-go/tenet/machine"
)

// The messages. Each of them may be lost, repeated and reordered.
type (
	// VoteRequest asks for a vote (RequestVote RPC, Raft §5.2), or, if Pre is
	// set, asks whether a vote would be given (thesis §9.6).
	VoteRequest struct {
		// Term is the candidate's term or, if Pre is set, the term that it
		// would begin.
		Term Term
		Pre  bool
		// LastIndex and LastTerm are the index and the term of the candidate's
		// last entry.
		LastIndex Index
		LastTerm  Term
		// Transfer says that the leader has asked for the election: nodes that
		// still hear that leader may vote, too (thesis §4.2.3).
		Transfer bool
	}
	// TimeoutNow tells a follower to begin an election: the leader of Term
	// transfers its leadership to it (thesis §3.10).
	TimeoutNow struct{ Term Term }
	// VoteResponse answers VoteRequest.
	VoteResponse struct {
		// Term is the term of the request if Granted is set, or else the
		// sender's.
		Term    Term
		Pre     bool
		Granted bool
	}
	// Heartbeat asks whether the receiver follows the leader of Term. It is
	// small, and need not wait for other messages. Round is the leader's newest
	// round, in which it asks whether it still leads (thesis §6.4).
	Heartbeat struct {
		Term  Term
		Round uint64
	}
	// HeartbeatResponse answers Heartbeat, at once: the sender follows the
	// leader of Term.
	HeartbeatResponse struct {
		Term  Term
		Round uint64
	}
	// AppendRequest replicates entries. Without entries it says that the leader
	// is there (AppendEntries RPC, Raft §5.3).
	AppendRequest struct {
		Term Term
		// PrevIndex and PrevTerm are the index and the term of the entry before
		// Entries.
		PrevIndex Index
		PrevTerm  Term
		Entries   []Entry
		// Commit is the leader's commit index.
		Commit Index
		// Round is always 0, as in the other messages about the log and
		// snapshots. Heartbeat carries the round.
		Round uint64
	}
	// AppendResponse answers AppendRequest, and the last SnapshotRequest of a
	// snapshot.
	AppendResponse struct {
		Term     Term
		Rejected bool
		// Index is the index up to which the sender's log durably matches the
		// leader's or, if Rejected is set, the PrevIndex that was rejected.
		Index Index
		// HintIndex and HintTerm are set if Rejected is. They are the index and
		// the term of the last entry of the sender that may match: the entries
		// from there to the rejected index all have terms above PrevTerm.
		HintIndex Index
		HintTerm  Term
		Round     uint64
	}
	// SnapshotRequest carries a chunk of a snapshot (InstallSnapshot RPC, Raft
	// §7). The transport attaches the bytes from Offset to Offset+Length, which
	// the receiving host stores before it gives the message to the machine.
	SnapshotRequest struct {
		Term           Term
		Snapshot       SnapshotMeta
		Offset, Length uint64
		Round          uint64
	}
	// SnapshotResponse says which byte of a snapshot the sender wants next.
	SnapshotResponse struct {
		Term     Term
		Snapshot SnapshotMeta
		Offset   uint64
		Round    uint64
	}
	// ReadRequest is sent by a follower. It asks up to which index the follower
	// must have applied the log to answer a read (thesis §6.4).
	ReadRequest struct{ ID machine.RequestID }
	// ReadResponse answers ReadRequest.
	ReadResponse struct {
		ID    machine.RequestID
		Index Index
	}
	// BareSnapshot is the SnapshotRequest for a witness. It carries no bytes.
	BareSnapshot struct {
		Term     Term
		Snapshot SnapshotMeta
	}
	// Dismissal says that the removal of the receiver is committed.
	Dismissal struct{}
	// Call says that the sender needs a leader. It wakes a quiet node, and is
	// answered only if the sender was removed.
	Call struct{}
	// SleepRequest says that the leader of Term sends no more heartbeats. Its
	// log ends at Index, and is committed.
	SleepRequest struct {
		Term  Term
		Index Index
	}
	// RepairRequest asks a leader to readmit the sender. See Protocol.Repair.
	RepairRequest struct{ Nonce uint64 }
	// RepairResponse says that the leader of Term has appended the entry at
	// Index after it got the request, and has committed it.
	RepairResponse struct {
		Term  Term
		Nonce uint64
		Index Index
	}
	// Digest has checksums of the entries of the leader of Term, from index
	// First on. It is only for Node.Audit, and Step refuses it.
	Digest struct {
		Term  Term
		First Index
		Sums  string
	}
)

func (m Digest) String() string {
	return fmt.Sprintf("digest, term %d, %d entries from %d", m.Term, digest.Len(m.Sums), m.First)
}

func (m BareSnapshot) String() string  { return fmt.Sprintf("%v, term %d", m.Snapshot, m.Term) }
func (Dismissal) String() string       { return "dismissal" }
func (Call) String() string            { return "call" }
func (m SleepRequest) String() string  { return fmt.Sprintf("sleep, term %d, at %d", m.Term, m.Index) }
func (m RepairRequest) String() string { return fmt.Sprintf("repair request %d", m.Nonce) }

func (m RepairResponse) String() string {
	return fmt.Sprintf("repair %d readmitted, term %d, at %d", m.Nonce, m.Term, m.Index)
}

func (m VoteRequest) String() string {
	transfer := ""
	if m.Transfer {
		transfer = ", leadership transfer"
	}
	return fmt.Sprintf("%s request, term %d, log to %d:%d%s", ballot(m.Pre), m.Term, m.LastIndex, m.LastTerm, transfer)
}

func (m TimeoutNow) String() string { return fmt.Sprintf("timeout now, term %d", m.Term) }

func (m VoteResponse) String() string {
	answer := "no"
	if m.Granted {
		answer = "yes"
	}
	return fmt.Sprintf("%s %s, term %d", ballot(m.Pre), answer, m.Term)
}

func ballot(pre bool) string {
	if pre {
		return "pre-vote"
	}
	return "vote"
}

func (m Heartbeat) String() string {
	return fmt.Sprintf("heartbeat, term %d%s", m.Term, rounded(m.Round))
}

func (m HeartbeatResponse) String() string {
	return fmt.Sprintf("follows, term %d%s", m.Term, rounded(m.Round))
}

func (m AppendRequest) String() string {
	return fmt.Sprintf("append, term %d, after %d:%d [%s], commit %d%s",
		m.Term, m.PrevIndex, m.PrevTerm, listed(m.Entries), m.Commit, rounded(m.Round))
}

func (m AppendResponse) String() string {
	if m.Rejected {
		return fmt.Sprintf("rejected, term %d, after %d, hint %d:%d%s", m.Term, m.Index, m.HintIndex, m.HintTerm, rounded(m.Round))
	}
	return fmt.Sprintf("appended, term %d, to %d%s", m.Term, m.Index, rounded(m.Round))
}

func (m SnapshotRequest) String() string {
	return fmt.Sprintf("%v, term %d, bytes %d to %d%s", m.Snapshot, m.Term, m.Offset, m.Offset+m.Length, rounded(m.Round))
}

func (m SnapshotResponse) String() string {
	return fmt.Sprintf("%v, term %d, next byte %d%s", m.Snapshot, m.Term, m.Offset, rounded(m.Round))
}

func (m ReadRequest) String() string  { return fmt.Sprintf("read request %d", m.ID) }
func (m ReadResponse) String() string { return fmt.Sprintf("read %d at %d", m.ID, m.Index) }

func rounded(round uint64) string {
	if round == 0 {
		return ""
	}
	return fmt.Sprintf(", round %d", round)
}

func listed(entries []Entry) string {
	words := make([]string, len(entries))
	for i, e := range entries {
		words[i] = e.String()
	}
	return strings.Join(words, " ")
}
