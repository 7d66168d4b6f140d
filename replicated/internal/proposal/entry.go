package proposal

import (
	"encoding/binary"
	"math"
	"strings"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/shared"
	"github.com/tenet-go/tenet/rsm"
)

const (
	// MaxCommand is the maximum size of a command in bytes.
	MaxCommand = 32 << 20
	// Overhead is more than what a session adds to a command.
	Overhead = 1 << 10
	// Large is the size of an entry from which a copy costs more than a round trip.
	Large = 64 << 10
)

var (
	// Probe is an entry without an effect: its session never exists.
	Probe = Encode(rsm.Command{Session: math.MaxUint64, Seq: 1})
	// Overloaded is the outcome of an attempt that the leader rejects as late.
	Overloaded = rsm.Outcome{Kind: rsm.NotApplied, Result: "overloaded"}
	// MarkOverloaded is reached when a session or the leader rejects a command.
	MarkOverloaded = sched.NewMark("replicated: a command is rejected under overload")

	registerTag     = string(rsm.Register{}.AppendTo(nil)[:1])
	encodedFenceSeq = string(binary.AppendUvarint(nil, fenceSeq))
)

// Encode encodes a command with one allocation.
func Encode(c rsm.Command) string {
	data := c.Data
	c.Data = ""
	head := c.AppendTo(make([]byte, 0, 1+5*binary.MaxVarintLen64))
	head = binary.AppendUvarint(head[:len(head)-1], uint64(len(data))) // in place of the length 0
	return string(head) + data
}

// fenceSeq tells a Fence from the entries that reclaim results or mark a term's session,
// whose number is the highest of all.
const fenceSeq = math.MaxUint64 - 1

// Fence returns an entry whose only effect is to acknowledge a number of a session. Its
// own number is too far ahead, so its outcome is Crowded.
func Fence(session, acknowledged, now uint64) string {
	return Encode(rsm.Command{Session: session, Seq: fenceSeq, Acknowledged: acknowledged, Now: now})
}

// IsFence reports whether an entry is a result of Fence. A fence bypasses the leader's
// gate: reads wait for it, and it takes no time in Apply.
func IsFence(entry string) bool {
	if len(entry) > Overhead || !strings.Contains(entry, encodedFenceSeq) { // most entries are not decoded
		return false
	}
	c, ok := Command(entry)
	return ok && c.Seq == fenceSeq && c.Data == ""
}

// IsRegistration reports whether an entry is an rsm.Register.
func IsRegistration(entry string) bool { return strings.HasPrefix(entry, registerTag) }

// IsControl reports whether an entry is one of the node's own. rsm finds such an
// entry malformed, so a node that does not know it ignores it.
func IsControl(entry string) bool { return strings.HasPrefix(entry, "\xff") }

// referenceTag precedes the rsm.Command of a Reference.
const referenceTag = "\xfe"

// Reference is a command whose Data is a token for data that the leader holds. See
// package intake.
type Reference struct{ rsm.Command }

// AppendTo appends the encoding to b.
func (r Reference) AppendTo(b []byte) []byte { return r.Command.AppendTo(append(b, referenceTag...)) }

// IsReference reports whether an entry claims to be a Reference.
func IsReference(entry string) bool { return strings.HasPrefix(entry, referenceTag) }

// Decode is rsm.DecodeEntry for an entry that may be a Reference or a shared.Entry.
func Decode(entry string) (rsm.Entry, error) {
	if run, _, ok := shared.Decode(entry); ok {
		return run, nil
	}
	if rest, tagged := strings.CutPrefix(entry, referenceTag); tagged {
		if c, ok := Command(rest); ok {
			return Reference{c}, nil
		}
	}
	return rsm.DecodeEntry(entry)
}

// Command decodes an entry if it is an rsm.Command. It does not copy the data.
func Command(entry string) (c rsm.Command, ok bool) {
	e, _ := rsm.DecodeEntry(entry) // nil if it is malformed
	c, ok = e.(rsm.Command)
	return c, ok
}

// Time returns that of an entry with commands, in milliseconds, or 0 for any other.
func Time(entry string) uint64 {
	if run, _, ok := shared.Decode(entry); ok {
		return run.Now
	}
	c, _ := Command(entry)
	return c.Now
}

// WithTime returns a decoded entry with another time. ok is false unless it has one.
func WithTime(e rsm.Entry, now uint64) (entry string, ok bool) {
	switch e := e.(type) {
	case rsm.Register:
		e.Now = now
		return string(e.AppendTo(nil)), true
	case rsm.Command:
		e.Now = now
		return Encode(e), true
	case Reference:
		e.Now = now
		return string(e.AppendTo(nil)), true
	case shared.Entry:
		e.Now = now
		return string(e.AppendTo(nil)), true
	}
	return "", false
}
