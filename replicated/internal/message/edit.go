package message

import (
	"encoding/binary"
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Edit is a membership request to the leader. The leader applies it to its
// current members, so concurrent edits do not undo each other.
//
// The response is an rsm.Outcome. Applied means done, and Malformed means
// invalid. After NotApplied or Unknown, the caller retries. Result holds the
// reason for a failure, and Seq the leader's membership version, or 0. Unknown
// with Cached means that a learner cannot apply the log, so a retry is useless.
type Edit struct {
	ID   machine.RequestID
	Verb Verb
	// Version must equal the leader's membership version, so that a delayed
	// attempt cannot take effect after its caller has made other changes.
	Version uint64
	// Members has all members for SetMembers, none for ListMembers, and
	// otherwise one.
	Members []replog.Member
}

// Verb is what an Edit does.
type Verb uint8

// The verbs. Their values are part of the wire format.
const (
	ListMembers Verb = iota
	SetMembers
	AddMember
	RemoveMember
	PromoteMember
	TransferLeadership
)

var verbTexts = [...]string{
	ListMembers:        "list the members",
	SetMembers:         "change the members",
	AddMember:          "add",
	RemoveMember:       "remove",
	PromoteMember:      "promote",
	TransferLeadership: "transfer leadership to",
}

func (e Edit) String() string {
	if e.Verb == ListMembers || e.Verb == SetMembers {
		return verbTexts[e.Verb]
	}
	return fmt.Sprintf("%s node %d", verbTexts[e.Verb], e.Members[0].ID)
}

// AppendTo appends the encoding to b.
func (e Edit) AppendTo(b []byte) []byte {
	b = append(b, tagEdit)
	b = binary.AppendUvarint(b, uint64(e.ID))
	b = append(b, byte(e.Verb))
	return appendMembers(b, e.Version, e.Members)
}

func readEdit(r *wire.Reader) Edit {
	e := Edit{ID: readID(r), Verb: Verb(r.Byte("the kind of edit"))}
	e.Version, e.Members = readMembers(r)
	if !e.valid() {
		r.Fail("invalid edit of kind %d with %d members", e.Verb, len(e.Members))
	}
	return e
}

// valid reports whether an edit has as many members as its verb takes.
func (e Edit) valid() bool {
	switch e.Verb {
	case ListMembers:
		// Every role may list the members, and the leader connects to the witnesses
		// that an edit names.
		return len(e.Members) == 0
	case SetMembers:
		return true
	case AddMember, RemoveMember, PromoteMember, TransferLeadership:
		return len(e.Members) == 1
	}
	return false
}
