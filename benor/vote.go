package benor

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// Value is what a node votes for.
type Value uint8

// The values. Only No and Yes can be proposed and decided.
const (
	No Value = iota + 1
	Yes
	// Abstain means that the node saw no majority for one value.
	Abstain
)

func (v Value) String() string {
	if v > Abstain {
		return fmt.Sprintf("value %d", uint8(v))
	}
	return [...]string{"none", "no", "yes", "abstain"}[v]
}

func (v Value) binary() bool { return v == No || v == Yes }

// Phase is a part of a round.
type Phase uint8

// The phases, in order.
const (
	// Report votes have each node's preferred value.
	Report Phase = iota + 1
	// Echo votes have the value that a majority has reported, or Abstain.
	Echo
	// Confirm votes have the value that a majority has echoed, or Abstain.
	Confirm
	// Decided votes have the value that a majority has confirmed. They are final.
	Decided
)

func (p Phase) String() string {
	if p > Decided {
		return fmt.Sprintf("phase %d", uint8(p))
	}
	return [...]string{"none", "report", "echo", "confirm", "decided"}[p]
}

// maxRound keeps rounds from overflowing. Undecided votes in it are ignored.
const maxRound = 1 << 62

// Vote is the protocol's only message, record and command. Rounds begin at 1.
// The zero Vote means that a node has not voted.
type Vote struct {
	Round uint64
	Phase Phase
	Value Value
}

// Before reports whether a node may cast w after v.
func (v Vote) Before(w Vote) bool {
	return v.Phase != Decided && (w.Phase == Decided || v.Round < w.Round || v.Round == w.Round && v.Phase < w.Phase)
}

func (v Vote) valid() bool {
	return v.Round >= 1 && v.Round <= maxRound && v.Phase >= Report && v.Phase <= Decided &&
		(v.Value.binary() || v.Value == Abstain && (v.Phase == Echo || v.Phase == Confirm))
}

func (v Vote) String() string {
	if v == (Vote{}) {
		return "no vote"
	}
	return fmt.Sprintf("%v %v, round %d", v.Phase, v.Value, v.Round)
}

// tagVote begins each vote, so that data of other protocols is rejected.
const tagVote = 0xB0

// AppendTo appends the canonical encoding to b.
func (v Vote) AppendTo(b []byte) []byte {
	return append(wire.AppendUint(append(b, tagVote), v.Round), byte(v.Phase), byte(v.Value))
}

// Codec decodes votes. It is a machine.Codec.
type Codec struct{}

// DecodeMessage decodes a message.
func (Codec) DecodeMessage(b []byte) (machine.Message, error) { return decode(b) }

// DecodeRecord decodes a record.
func (Codec) DecodeRecord(b []byte) (machine.Record, error) { return decode(b) }

func decode(b []byte) (machine.Data, error) {
	r := wire.NewReader(b)
	if tag := r.Byte("the type"); tag != tagVote {
		r.Fail("unknown type %d", tag)
	}
	v := Vote{r.Uvarint("the round"), Phase(r.Byte("the phase")), Value(r.Byte("the value"))}
	if !v.valid() {
		r.Fail("no node can cast %q", v)
	}
	return wire.Finish[machine.Data](r, "benor: vote", v)
}

type (
	// Propose is the request to vote for No or Yes in the first round. A node
	// refuses it if it has voted already.
	Propose struct{ Value Value }
	// Flip gives a node the result of a coin flip, No or Yes. A node refuses it
	// unless [Node.NeedsCoin] is true. Agreement holds for any results.
	Flip struct{ Value Value }
	// ResendTimer makes an undecided node send its latest vote again.
	ResendTimer struct{}
)

func (p Propose) String() string   { return "propose " + p.Value.String() }
func (f Flip) String() string      { return "coin " + f.Value.String() }
func (ResendTimer) String() string { return "resend" }

// AppendTo appends the canonical encoding to b.
func (p Propose) AppendTo(b []byte) []byte { return append(b, 1, byte(p.Value)) }

// AppendTo appends the canonical encoding to b.
func (f Flip) AppendTo(b []byte) []byte { return append(b, 2, byte(f.Value)) }

// AppendTo appends the canonical encoding to b.
func (ResendTimer) AppendTo(b []byte) []byte { return append(b, 3) }
