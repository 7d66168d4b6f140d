package detector

import (
	"encoding/binary"
	"fmt"

	"github.com/tenet-go/tenet/machine"
)

// Status is a node's view of whether a member is alive.
type Status uint8

// The statuses. Within one incarnation, a later status overrides an earlier
// one.
const (
	Alive Status = iota
	// Suspect means that the member has not responded. It can refute the
	// suspicion until the suspicion times out.
	Suspect
	// Dead is final for an incarnation.
	Dead
	// Left means that the member announced its departure.
	Left
)

var statuses = [...]string{"alive", "suspect", "dead", "left"}

func (s Status) String() string { return statuses[s] }

// Member is one node's view of a group member.
type Member struct {
	ID          machine.NodeID
	Incarnation Incarnation
	Status      Status
}

func (m Member) String() string { return fmt.Sprintf("%d is %v in %v", m.ID, m.Status, m.Incarnation) }

// newer reports whether m overrides than, a view of the same member.
func (m Member) newer(than Member) bool {
	return m.Incarnation > than.Incarnation || m.Incarnation == than.Incarnation && m.Status > than.Status
}

// AppendTo appends the canonical encoding to b.
func (m Member) AppendTo(b []byte) []byte {
	return append(m.Incarnation.AppendTo(binary.AppendUvarint(b, uint64(m.ID))), byte(m.Status))
}

// News is a membership update in a message.
type News struct {
	Member
	// By is the member that raised the suspicion, or 0 if that is irrelevant.
	By machine.NodeID
}

func (n News) String() string {
	if n.By == 0 {
		return n.Member.String()
	}
	return fmt.Sprintf("%v, reported by %d", n.Member, n.By)
}

// AppendTo appends the canonical encoding to b.
func (n News) AppendTo(b []byte) []byte {
	return binary.AppendUvarint(n.Member.AppendTo(b), uint64(n.By))
}
