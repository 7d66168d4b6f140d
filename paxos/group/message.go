package group

import (
	"crypto/sha256"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/register"
)

// notice is a message between applications. Unlike a report, it is not JSON.
type notice struct {
	kind noticeKind
	// ticket and lease are those of a claim.
	ticket uint64
	lease  time.Duration
}

type noticeKind uint8

const (
	claiming noticeKind = iota
	// A node of release 7 sends a greeting, and abbreviates its messages only after
	// the response, which is welcoming.
	greeting
	welcoming
)

func (n notice) String() string {
	return fmt.Sprintf("notice of kind %d: ticket %d for %v", n.kind, n.ticket, n.lease)
}

func (n notice) AppendTo(b []byte) []byte {
	return wire.AppendUints(b, uint64(n.kind), n.ticket, uint64(n.lease))
}

// Express implements machine.Express, so that no notice waits behind a large value.
func (n notice) Express() (machine.Message, bool) { return n, true }

func decodeNotice(b []byte) (notice, error) {
	r := wire.NewReader(b)
	n := notice{noticeKind(r.AtMost("the kind", uint64(welcoming))), r.Uvarint("the ticket"), time.Duration(r.AtMost("the lease", uint64(maxLease)))}
	return wire.Finish(r, "group: notice", n)
}

type digest = [sha256.Size]byte

// reference stands for a large value.
type reference struct {
	digest digest
	// copies is how often the sender of the value has sent it to this peer.
	copies uint64
}

// These messages travel with those of the machine, which never sees them.
type (
	// abbreviated is a message whose state ends before its value.
	abbreviated struct {
		reference
		message machine.Message
	}
	// missing is the response of a node that does not have the value.
	missing struct{ reference }
)

// The first byte of each, above those of package register.
const (
	tagAbbreviated = iota + 64
	tagMissing
)

func (m abbreviated) String() string { return fmt.Sprintf("%v, with value %.4x", m.message, m.digest) }
func (m missing) String() string     { return fmt.Sprintf("value %.4x is missing", m.digest) }

func (r reference) appendTo(b []byte) []byte {
	return wire.AppendUint(wire.AppendString(b, string(r.digest[:])), r.copies)
}

func (m abbreviated) AppendTo(b []byte) []byte {
	return wire.AppendString(m.appendTo(append(b, tagAbbreviated)), string(m.message.AppendTo(nil)))
}

func (m missing) AppendTo(b []byte) []byte { return m.appendTo(append(b, tagMissing)) }

// codec decodes these messages, and those of the machine.
type codec struct{ register.Codec }

func (c codec) DecodeMessage(b []byte) (machine.Message, error) {
	if len(b) == 0 || b[0] != tagAbbreviated && b[0] != tagMissing {
		return c.Codec.DecodeMessage(b)
	}
	r := wire.NewReader(b[1:])
	sum, ref := r.String("the digest"), reference{copies: r.Uvarint("the number of copies")}
	if copy(ref.digest[:], sum); len(sum) != sha256.Size {
		r.Fail("a digest has %d bytes, expected %d", len(sum), sha256.Size)
	}
	if b[0] == tagMissing {
		return wire.Finish[machine.Message](r, "group: message", missing{ref})
	}
	inner, err := c.Codec.DecodeMessage([]byte(r.String("the message")))
	if err != nil {
		r.Fail("%v", err)
	}
	return wire.Finish[machine.Message](r, "group: message", abbreviated{ref, inner})
}
