package paxos

import (
	"cmp"
	"encoding/binary"
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// Ballot numbers an attempt of a proposer to have a value chosen. No two attempts
// have the same ballot: the proposer is a part of it, and a proposer never uses a
// round twice, even after a crash. The zero Ballot is lower than all others, and
// stands for none.
type Ballot struct {
	Round    uint64
	Proposer machine.NodeID
}

// MaxRound is far above all rounds that are ever reached. Nodes ignore messages
// with higher ones: after the last round there would be no other.
const MaxRound = 1 << 62

// Compare orders ballots by round and then by proposer.
func (b Ballot) Compare(c Ballot) int {
	if order := cmp.Compare(b.Round, c.Round); order != 0 {
		return order
	}
	return cmp.Compare(b.Proposer, c.Proposer)
}

// String returns the round and the proposer, as in 2.1.
func (b Ballot) String() string { return fmt.Sprintf("%d.%d", b.Round, b.Proposer) }

// AppendTo appends the canonical encoding to to.
func (b Ballot) AppendTo(to []byte) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(to, b.Round), uint64(b.Proposer))
}

// Vote is a value and the ballot in which an acceptor has accepted it. The zero
// Vote stands for none.
type Vote struct {
	Ballot Ballot
	Value  string
}

func (v Vote) String() string {
	if v.Ballot == (Ballot{}) {
		return "no vote"
	}
	return fmt.Sprintf("vote in %v for %q", v.Ballot, v.Value)
}

// AppendTo appends the canonical encoding to b.
func (v Vote) AppendTo(b []byte) []byte { return wire.AppendString(v.Ballot.AppendTo(b), v.Value) }
