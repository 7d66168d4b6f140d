package multipaxos

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/digest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// The messages. Each of them may be lost, repeated and reordered. The Life in an
// answer is that of its sender (see Seat).
type (
	// Canvass asks whether the receiver would promise Ballot. Nobody promises
	// anything yet: a node that was cut off does not interrupt the leader.
	Canvass struct {
		Ballot paxos.Ballot
		// Chosen is the slot up to which the sender knows what is chosen, and Last
		// the last slot for which it has voted.
		Chosen, Last Index
	}
	// Support answers Canvass: the sender would promise Ballot.
	Support struct {
		Ballot paxos.Ballot
		Life   uint64
	}
	// Prepare asks an acceptor to take part in no lower ballot, and to tell its
	// votes for all slots after After (PMS, phase 1a, for all slots at once).
	Prepare struct {
		Ballot paxos.Ballot
		After  Index
		// Succeeds, unless it is zero, is a ballot whose leader has asked for this
		// one and given up its lease: nodes that still hear a leader promise, too.
		Succeeds paxos.Ballot
	}
	// Promise answers Prepare (phase 1b). Votes are those of the acceptor for the
	// slots that it was asked for, in their order. Slots that are left out have no
	// vote. If More is set, the acceptor has votes for later slots, too, which the
	// proposer asks for with another Prepare.
	Promise struct {
		Ballot paxos.Ballot
		Votes  []Votes
		More   bool
		Life   uint64
	}
	// Reject says that the sender has promised Ballot, and so takes part in no
	// lower one.
	Reject struct{ Ballot paxos.Ballot }
	// Accept asks an acceptor to vote for entries (phase 2a). The leader has
	// found that the slots up to Chosen are chosen. Without entries, it only tells
	// this, and is not answered.
	Accept struct {
		Votes
		Chosen Index
	}
	// Accepted says that the sender has accepted the slots after After up to
	// Last in Ballot (phase 2b): they have its vote, or it knows that they are
	// chosen.
	Accepted struct {
		Ballot      paxos.Ballot
		After, Last Index
		Life        uint64
	}
	// Heartbeat asks whether the receiver follows the leader of Ballot. Round is
	// the leader's newest round, in which it asks whether it still leads. If Ask is
	// set, the leader also wants an Accepted.
	Heartbeat struct {
		Ballot paxos.Ballot
		Round  uint64
		Ask    bool
	}
	// HeartbeatResponse answers Heartbeat, at once: the sender has promised no
	// higher ballot.
	HeartbeatResponse struct {
		Ballot paxos.Ballot
		Round  uint64
		// Roster is the slot of the sender's roster. If it is older than the leader's,
		// the answer may be meant for an earlier life of the leader.
		Roster Index
		Life   uint64
	}
	// TakeOver tells a follower to begin a ballot: the leader of Ballot transfers
	// its leadership to it.
	TakeOver struct{ Ballot paxos.Ballot }
	// SnapshotRequest carries a chunk of a snapshot. The transport attaches the
	// bytes from Offset to Offset+Length, which the receiving host stores before
	// it gives the message to the machine.
	SnapshotRequest struct {
		Ballot         paxos.Ballot
		Snapshot       machine.Blob
		Offset, Length uint64
		// Roster is the encoded roster of the snapshot, "" for the first one.
		Roster string
	}
	// SnapshotResponse says which byte of a snapshot the sender wants next.
	SnapshotResponse struct {
		Ballot   paxos.Ballot
		Snapshot machine.Blob
		Offset   uint64
	}
	// Dismiss tells a node that it is removed, and no longer needed.
	Dismiss struct{}
	// ReadRequest is sent by a follower. It asks up to which slot the follower
	// must have applied the log to answer a read.
	ReadRequest struct{ ID machine.RequestID }
	// ReadResponse answers ReadRequest.
	ReadResponse struct {
		ID    machine.RequestID
		Index Index
	}
	// Digest has checksums of the entries from slot First on: those that the
	// leader of Ballot proposes or, if Ballot is zero, those that the sender
	// knows to be chosen. It is only for Node.Audit, and Step refuses it.
	Digest struct {
		Ballot paxos.Ballot
		First  Index
		Sums   string
	}
)

func (m Digest) String() string {
	return fmt.Sprintf("digest in %v of %d slots from %d", m.Ballot, digest.Len(m.Sums), m.First)
}

func (m Canvass) String() string {
	return fmt.Sprintf("canvass %v, chosen to %d, votes to %d", m.Ballot, m.Chosen, m.Last)
}

func (m Support) String() string {
	return fmt.Sprintf("support %v", m.Ballot) + unlessZero(", life %d", m.Life)
}

func (m Prepare) String() string {
	return fmt.Sprintf("prepare %v after %d%s", m.Ballot, m.After, unlessZero(", succeeds %v", m.Succeeds))
}

func (m Promise) String() string {
	more := ""
	if m.More {
		more = " and more"
	}
	return fmt.Sprintf("promise %v, votes (%s)%s", m.Ballot, listed(m.Votes), more) + unlessZero(", life %d", m.Life)
}

func (m Reject) String() string { return fmt.Sprintf("reject, promised %v", m.Ballot) }

func (m Accept) String() string { return fmt.Sprintf("accept %v, chosen to %d", m.Votes, m.Chosen) }

func (m Accepted) String() string {
	return fmt.Sprintf("accepted in %v after %d to %d", m.Ballot, m.After, m.Last) + unlessZero(", life %d", m.Life)
}

func (m Heartbeat) String() string {
	ask := ""
	if m.Ask {
		ask = ", what is accepted?"
	}
	return fmt.Sprintf("heartbeat %v, round %d%s", m.Ballot, m.Round, ask)
}

func (m HeartbeatResponse) String() string {
	return fmt.Sprintf("follows %v, round %d", m.Ballot, m.Round) + unlessZero(", roster %d", m.Roster) + unlessZero(", life %d", m.Life)
}

func (m TakeOver) String() string { return fmt.Sprintf("take over from %v", m.Ballot) }

func (m SnapshotRequest) String() string {
	return fmt.Sprintf("chunk in %v, %v", m.Ballot, m.Part()) + unlessZero(" %s", describeRoster(m.Roster))
}

func (m SnapshotResponse) String() string {
	return fmt.Sprintf("wants in %v byte %d of %v", m.Ballot, m.Offset, m.Snapshot)
}

func (Dismiss) String() string        { return "dismiss" }
func (m ReadRequest) String() string  { return fmt.Sprintf("read request %d", m.ID) }
func (m ReadResponse) String() string { return fmt.Sprintf("read %d at %d", m.ID, m.Index) }
