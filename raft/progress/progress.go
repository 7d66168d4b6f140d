// Package progress tracks a Raft leader's replication state for one follower,
// for protocol authors. It has the match index, the entries in flight, and flow
// control (Raft §5.3; thesis §10.2.1).
package progress

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// State says how the leader sends to a follower.
type State uint8

const (
	// Probe means that the leader does not know up to where the logs match. It
	// sends one message at a time, until one is accepted.
	Probe State = iota
	// Replicate means that the follower accepts what it is sent: messages
	// follow each other without waiting for answers.
	Replicate
	// Snapshot means that the follower needs entries that the leader no longer
	// has. It is sent a snapshot, one chunk at a time.
	Snapshot
)

var states = [...]string{"probe", "replicate", "snapshot"}

func (s State) String() string { return states[s] }

// Follower is what a leader knows of one follower.
type Follower struct {
	ID    machine.NodeID
	State State
	// Match is the index up to which the follower's log is known to match and
	// to be durable (matchIndex).
	Match uint64
	// Next is the next entry to send (nextIndex), 0 while a snapshot is sent.
	Next uint64
	// Paused says that a probe or a chunk is on its way.
	Paused bool
	// Stalled says that the chunk on its way was already on its way when Look
	// was last called.
	Stalled bool
	// Inflight are the messages with entries on their way, while replicating.
	Inflight Inflight
	// Offset is the next byte of the snapshot to send.
	Offset uint64
	// CommitSent says that the follower was sent the leader's commit index.
	CommitSent bool
	// Round is the newest round that the follower has answered (thesis §6.4).
	Round uint64
	// Active says that the follower has answered since the last call of Look
	// (thesis §6.2).
	Active bool
	// Lost says that the follower has rejected entries that it had
	// acknowledged: its storage was lost, or the rejection is an old one that
	// came late. In the latter case the next answer resets Lost. Lost is only
	// shown to people, and changes nothing.
	Lost bool
}

// New returns a follower of a new leader, which probes it from the entry at
// next on.
func New(id machine.NodeID, next uint64) Follower { return Follower{ID: id, Next: next} }

// Probe goes back to probing from the entry at next on.
func (f *Follower) Probe(next uint64) {
	f.begin(Probe, next)
}

// Replicate switches to replicating the entries after Match.
func (f *Follower) Replicate() {
	f.begin(Replicate, f.Match+1)
}

// Snapshot switches to sending a snapshot.
func (f *Follower) Snapshot() {
	f.begin(Snapshot, 0)
	f.CommitSent = false
}

func (f *Follower) begin(s State, next uint64) {
	f.State, f.Next, f.Paused, f.Stalled, f.Offset = s, next, false, false, 0
	f.Inflight.Clear()
}

// Want notes that the follower wants the snapshot from offset on.
func (f *Follower) Want(offset uint64) { f.Offset, f.Paused, f.Stalled = offset, false, false }

// Look notes that an election timeout has passed. It reports whether the chunk
// on its way was already on its way when the timeout began, and must be sent
// again.
func (f *Follower) Look() (again bool) {
	again = f.Stalled
	f.Active, f.Stalled = false, f.State == Snapshot && f.Paused
	return again
}

// Accept notes that the follower has accepted entries up to index. A follower
// that is being sent a snapshot stays in that state: whether it still needs the
// snapshot depends on the leader's log.
func (f *Follower) Accept(index uint64) {
	proves := index >= f.Match
	f.Match = max(f.Match, index)
	f.Lost = f.Lost && !proves
	switch f.State {
	case Probe:
		if proves {
			f.Replicate()
		}
	case Replicate:
		f.Inflight.Free(index)
		f.Next = max(f.Next, f.Match+1)
	case Snapshot:
	}
}

// Reject notes that the follower has rejected entries after the index rejected,
// and that its log may match up to hint. It returns true if the follower is
// probed from an earlier entry on. It returns false if this is the answer to an
// older message, or if the follower had acknowledged these entries: then there
// is no earlier entry to go back to, and asking again would bring the same
// answer.
func (f *Follower) Reject(rejected, hint uint64) bool {
	if rejected <= f.Match {
		f.Lost = rejected > 0
		return false
	}
	if f.State == Snapshot || f.State == Probe && rejected != f.Next-1 {
		return false
	}
	f.Probe(max(f.Match+1, min(rejected, hint+1)))
	return true
}

// Full reports whether nothing more may be sent before the follower answers.
// entries and bytes limit what may be on its way to the follower. One message
// is always allowed.
func (f *Follower) Full(entries uint64, bytes int) bool {
	return f.Inflight.Len() > 0 && (f.Next-1-f.Match >= entries || f.Inflight.Total() >= bytes)
}

// Clone returns an independent copy.
func (f *Follower) Clone() Follower {
	c := *f
	c.Inflight.messages, c.Inflight.answered = slices.Clone(f.Inflight.messages[f.Inflight.answered:]), 0
	return c
}
