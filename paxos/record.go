package paxos

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
)

// The records of a proposer and of acceptors.
type (
	// RoundRecord says that the proposer has used all rounds up to Round.
	RoundRecord struct{ Round uint64 }

	// JoinRecord is what a Join has made of the acceptor. If New is false, the
	// storage is as if it were empty.
	JoinRecord struct{ New bool }
	// PromiseRecord says that the acceptor takes part in no lower ballot.
	PromiseRecord struct{ Ballot Ballot }
	// VoteRecord is a vote of the acceptor. It promises the same as a
	// PromiseRecord of its ballot.
	VoteRecord struct{ Vote Vote }
	// DecisionRecord says which value is chosen. The acceptor no longer votes
	// after it.
	DecisionRecord struct{ Value string }
)

func (r RoundRecord) String() string { return fmt.Sprintf("round %d", r.Round) }
func (r JoinRecord) String() string {
	if r.New {
		return "joins a new cluster"
	}
	return "joins again"
}
func (r PromiseRecord) String() string  { return fmt.Sprintf("promised %v", r.Ballot) }
func (r VoteRecord) String() string     { return r.Vote.String() }
func (r DecisionRecord) String() string { return fmt.Sprintf("decided %q", r.Value) }

// The first byte of each record.
const (
	tagRound = iota + 1
	tagJoin
	tagPromised
	tagVote
	tagDecided
)

// AppendTo appends the canonical encoding to b.
func (r RoundRecord) AppendTo(b []byte) []byte { return wire.AppendUint(append(b, tagRound), r.Round) }

// AppendTo appends the canonical encoding to b.
func (r JoinRecord) AppendTo(b []byte) []byte { return wire.AppendBool(append(b, tagJoin), r.New) }

// AppendTo appends the canonical encoding to b.
func (r PromiseRecord) AppendTo(b []byte) []byte { return r.Ballot.AppendTo(append(b, tagPromised)) }

// AppendTo appends the canonical encoding to b.
func (r VoteRecord) AppendTo(b []byte) []byte { return r.Vote.AppendTo(append(b, tagVote)) }

// AppendTo appends the canonical encoding to b.
func (r DecisionRecord) AppendTo(b []byte) []byte {
	return wire.AppendString(append(b, tagDecided), r.Value)
}
