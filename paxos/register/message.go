package register

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

// The messages of a register that has moved. All others are those of package paxos.
type (
	// Handover has a state of an epoch, for a node that may be in an earlier one.
	Handover struct{ Vote paxos.Vote }
	// Referral says that a quorum of the nodes of an epoch has the register. Its
	// Cell names them, and has no value.
	Referral struct{ Cell string }
	// Behind asks for one of these two, of Epoch or a later one.
	Behind struct{ Epoch uint64 }
)

func (m Handover) String() string { return fmt.Sprintf("handover of the %v", m.Vote) }
func (m Referral) String() string { return fmt.Sprintf("referral %q", m.Cell) }
func (m Behind) String() string   { return fmt.Sprintf("behind epoch %d", m.Epoch) }

// The first byte of each, above those of package paxos.
const (
	tagHandover = iota + 32
	tagReferral
	tagBehind
)

// AppendTo appends the canonical encoding to b.
func (m Handover) AppendTo(b []byte) []byte { return m.Vote.AppendTo(append(b, tagHandover)) }

// AppendTo appends the canonical encoding to b.
func (m Referral) AppendTo(b []byte) []byte { return wire.AppendString(append(b, tagReferral), m.Cell) }

// AppendTo appends the canonical encoding to b.
func (m Behind) AppendTo(b []byte) []byte { return wire.AppendUint(append(b, tagBehind), m.Epoch) }

// Codec decodes the messages and records of registers, and so those of package
// paxos too. It is a machine.Codec.
type Codec struct{ paxos.Codec }

// DecodeMessage decodes a message.
func (c Codec) DecodeMessage(b []byte) (machine.Message, error) {
	if len(b) == 0 || b[0] < tagHandover || b[0] > tagBehind {
		return c.Codec.DecodeMessage(b)
	}
	r := wire.NewReader(b)
	var m machine.Message
	switch r.Byte("the kind of message") {
	case tagHandover:
		v := paxos.Vote{Ballot: readBallot(r), Value: r.String("the state")}
		if EpochOf(v.Ballot) == 0 {
			r.Fail("a handover in ballot %v, expected one after the first epoch", v.Ballot)
		}
		m = Handover{v}
	case tagReferral:
		m = Referral{r.String("the state")}
	case tagBehind:
		m = Behind{r.Uvarint("the epoch")}
	}
	return wire.Finish(r, "register: message", m)
}

// sound reports whether a node of this protocol may have sent m. For the codec,
// each string is a state.
func (n *Node) sound(m machine.Message) bool {
	switch m := m.(type) {
	case paxos.Prepare:
		return !opens(m.Ballot) && inUse(m.Ballot)
	case paxos.Accept:
		return !opens(m.Ballot) && n.soundVote(paxos.Vote(m))
	case Handover:
		return n.soundVote(m.Vote)
	case paxos.Promise:
		return EpochOf(m.Vote.Ballot) == EpochOf(m.Ballot) && n.soundVote(m.Vote)
	case paxos.Decision:
		c, ok := n.soundCell(m.Value)
		return ok && c.Deleted
	case Referral:
		c, ok := n.soundCell(m.Cell)
		return ok && !c.Deleted
	case paxos.Reject:
		higher := paxos.Ballot{Round: m.Round}
		return inUse(higher) && EpochOf(higher) == EpochOf(m.Ballot)
	case Behind:
		return m.Epoch > 0 && m.Epoch <= LastEpoch
	}
	return true
}

func inUse(b paxos.Ballot) bool { return EpochOf(b) <= LastEpoch && b.Round%EpochRounds <= usedRounds }

func (n *Node) soundVote(v paxos.Vote) bool {
	c, ok := n.soundCell(v.Value)
	epoch := EpochOf(v.Ballot)
	return ok && inUse(v.Ballot) && (c.Epoch == epoch || c.Epoch == epoch+1 && !c.Deleted)
}

func (n *Node) soundCell(encoded string) (Cell, bool) {
	c, err := Decode(encoded)
	if err == nil && c.Epoch > 0 && c.Membership != n.Membership() { // its own was looked at before
		if _, err = quorum.Decode(c.Nodes); err == nil {
			_, err = quorum.Decode(c.Former)
		}
	}
	return c, err == nil
}
