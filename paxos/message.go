package paxos

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
)

// The messages. They may be lost, repeated and reordered. None is sent again by
// itself: if answers are missing, the proposer begins another ballot.
type (
	// Prepare asks an acceptor to take part in no lower ballot (PMS, phase 1a).
	Prepare struct{ Ballot Ballot }
	// Promise answers Prepare (phase 1b). Vote is the last vote of the acceptor,
	// which is in a lower ballot, or none.
	Promise struct {
		Ballot Ballot
		Vote   Vote
	}
	// Accept asks an acceptor to vote for a value in a ballot (phase 2a).
	Accept struct {
		Ballot Ballot
		Value  string
	}
	// Accepted says that the acceptor has voted in the ballot (phase 2b).
	Accepted struct{ Ballot Ballot }
	// Reject says that the acceptor does not take part in Ballot, because it has
	// promised a higher one, of round Round.
	Reject struct {
		Ballot Ballot
		Round  uint64
	}
	// Decision says which value is chosen.
	Decision struct{ Value string }
	// Inquiry asks a proposer which value is chosen. It comes from an acceptor
	// that cannot vote.
	Inquiry struct{}
)

func (m Prepare) String() string  { return fmt.Sprintf("prepare %v", m.Ballot) }
func (m Promise) String() string  { return fmt.Sprintf("promise %v, %v", m.Ballot, m.Vote) }
func (m Accept) String() string   { return fmt.Sprintf("accept %q in %v", m.Value, m.Ballot) }
func (m Accepted) String() string { return fmt.Sprintf("accepted in %v", m.Ballot) }
func (m Reject) String() string   { return fmt.Sprintf("reject %v, round is %d", m.Ballot, m.Round) }
func (m Decision) String() string { return fmt.Sprintf("decision %q", m.Value) }
func (Inquiry) String() string    { return "inquiry" }

// The first byte of each message.
const (
	tagPrepare = iota + 1
	tagPromise
	tagAccept
	tagAccepted
	tagReject
	tagDecision
	tagInquiry
)

// AppendTo appends the canonical encoding to b.
func (m Prepare) AppendTo(b []byte) []byte { return m.Ballot.AppendTo(append(b, tagPrepare)) }

// AppendTo appends the canonical encoding to b.
func (m Promise) AppendTo(b []byte) []byte {
	return m.Vote.AppendTo(m.Ballot.AppendTo(append(b, tagPromise)))
}

// AppendTo appends the canonical encoding to b.
func (m Accept) AppendTo(b []byte) []byte {
	return wire.AppendString(m.Ballot.AppendTo(append(b, tagAccept)), m.Value)
}

// AppendTo appends the canonical encoding to b.
func (m Accepted) AppendTo(b []byte) []byte { return m.Ballot.AppendTo(append(b, tagAccepted)) }

// AppendTo appends the canonical encoding to b.
func (m Reject) AppendTo(b []byte) []byte {
	return wire.AppendUint(m.Ballot.AppendTo(append(b, tagReject)), m.Round)
}

// AppendTo appends the canonical encoding to b.
func (m Decision) AppendTo(b []byte) []byte {
	return wire.AppendString(append(b, tagDecision), m.Value)
}

// AppendTo appends the canonical encoding to b.
func (Inquiry) AppendTo(b []byte) []byte { return append(b, tagInquiry) }
