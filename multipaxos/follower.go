package multipaxos

import (
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
)

// Sending says what the leader sends to a follower.
type Sending uint8

const (
	// Probe means that the leader waits for the follower to say up to where it
	// has accepted all slots. It sends only heartbeats.
	Probe Sending = iota
	// Replicate means that the leader sends entries, without waiting for answers.
	Replicate
	// Snapshot means that the follower needs entries that the leader no longer
	// has. It is sent a snapshot, one chunk at a time.
	Snapshot
)

var sendings = [...]string{"probe", "replicate", "snapshot"}

func (s Sending) String() string { return sendings[s] }

// follower is what a leader knows of another node.
type follower struct {
	id      machine.NodeID
	life    uint64
	self    quorum.Set // what its answers count for
	sending Sending
	match   Index  // up to where it has accepted all slots in the leader's ballot
	next    Index  // the next slot to send; 0 unless entries are sent
	told    Index  // the last value of chosen that it was sent
	round   uint64 // the newest round that it has answered
	active  bool   // it has answered since the last quorum timeout
	// goal is what a follower that does not count must have to have caught up: what
	// was chosen at most an election timeout ago.
	goal Index
	// late says that, at the last heartbeat, entries were on their way, of which
	// none was accepted since.
	late bool

	offset  uint64 // the next byte of the snapshot to send
	paused  bool   // a chunk is on its way
	stalled bool   // it was already on its way at the last quorum timeout

	lost  bool // it lacks slots that it had accepted; only shown to people
	bytes int  // size of the entries on their way, from match to next; follows from the log
}

// begin changes what is sent.
func (f *follower) begin(s Sending, next Index) {
	f.sending, f.next, f.bytes, f.late = s, next, 0, false
	f.offset, f.paused, f.stalled = 0, false, false
}

// ready reports whether the follower answers, and has caught up.
func (f *follower) ready() bool { return f.sending == Replicate && f.match >= f.goal }

// want notes that the follower wants the snapshot from offset on.
func (f *follower) want(offset uint64) { f.offset, f.paused, f.stalled = offset, false, false }

// full reports whether nothing more may be sent before the follower answers. One
// message may always be on its way.
func (f *follower) full(c *Config) bool {
	return f.bytes > 0 && (f.next-1-f.match >= c.MaxInflightEntries || f.bytes >= c.MaxInflightBytes)
}

func (f *follower) appendTo(b []byte) []byte {
	b = append(b, byte(f.sending))
	for _, is := range [...]bool{f.active, f.late, f.paused, f.stalled} {
		b = wire.AppendBool(b, is)
	}
	b = wire.AppendUints(b, f.match, f.next, f.told, f.round, f.offset, uint64(f.id), f.life, f.goal)
	return b
}
