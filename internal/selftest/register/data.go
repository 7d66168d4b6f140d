package register

import (
	"encoding/binary"
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// Entry is the register's content: the value of a write, and its version.
type Entry struct{ Version, Value uint64 }

func (e Entry) String() string { return fmt.Sprintf("%d=%d", e.Version, e.Value) }

// AppendTo appends the canonical encoding to b.
func (e Entry) AppendTo(b []byte) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(b, e.Version), e.Value)
}

type (
	// Write is the message of a primary that asks for an entry to be kept.
	Write struct{ Entry Entry }
	// Ack is the message of a backup that keeps a version.
	Ack struct{ Version uint64 }
	// Kept is the record of an entry.
	Kept struct{ Entry Entry }
	// Put is the request to write a value.
	Put struct{ Value uint64 }
	// Done is the answer to Put: the value is safe.
	Done struct{ Version uint64 }
	// Show is the command to show an entry to the application.
	Show struct{ Entry Entry }
	// Resend is the timer after which a version is sent again to the backups
	// that are silent.
	Resend struct{ Version uint64 }
)

func (m Write) String() string  { return "write " + m.Entry.String() }
func (m Ack) String() string    { return fmt.Sprintf("ack %d", m.Version) }
func (r Kept) String() string   { return "kept " + r.Entry.String() }
func (o Put) String() string    { return fmt.Sprintf("put %d", o.Value) }
func (r Done) String() string   { return fmt.Sprintf("done %d", r.Version) }
func (c Show) String() string   { return "show " + c.Entry.String() }
func (t Resend) String() string { return fmt.Sprintf("resend %d", t.Version) }

// The first bytes of messages.
const (
	writeTag = 'w'
	ackTag   = 'a'
)

// AppendTo appends the canonical encoding to b.
func (m Write) AppendTo(b []byte) []byte { return m.Entry.AppendTo(append(b, writeTag)) }

// AppendTo appends the canonical encoding to b.
func (m Ack) AppendTo(b []byte) []byte { return binary.AppendUvarint(append(b, ackTag), m.Version) }

// AppendTo appends the canonical encoding to b.
func (r Kept) AppendTo(b []byte) []byte { return r.Entry.AppendTo(b) }

// AppendTo appends the canonical encoding to b.
func (o Put) AppendTo(b []byte) []byte { return binary.AppendUvarint(b, o.Value) }

// AppendTo appends the canonical encoding to b.
func (r Done) AppendTo(b []byte) []byte { return binary.AppendUvarint(b, r.Version) }

// AppendTo appends the canonical encoding to b.
func (c Show) AppendTo(b []byte) []byte { return c.Entry.AppendTo(b) }

// AppendTo appends the canonical encoding to b.
func (t Resend) AppendTo(b []byte) []byte { return binary.AppendUvarint(b, t.Version) }

// Codec decodes messages and records.
type Codec struct{}

// DecodeMessage decodes a message.
func (Codec) DecodeMessage(b []byte) (m machine.Message, err error) {
	r := wire.NewReader(b)
	switch tag := r.Byte("the message type"); tag {
	case writeTag:
		m = Write{readEntry(r)}
	case ackTag:
		m = Ack{r.Uvarint("the version")}
	default:
		r.Fail("%d is not a known message type", tag)
	}
	return wire.Finish(r, "register: message", m)
}

// DecodeRecord decodes a record.
func (Codec) DecodeRecord(b []byte) (machine.Record, error) {
	r := wire.NewReader(b)
	return wire.Finish[machine.Record](r, "register: record", Kept{readEntry(r)})
}

func readEntry(r *wire.Reader) Entry { return Entry{r.Uvarint("the version"), r.Uvarint("the value")} }
