package lock

import (
	"encoding/binary"
	"fmt"
	"math"
	"strings"

	"github.com/tenet-go/tenet/internal/wire"
)

// Command is an entry of the replicated log that a [Table] applies.
type Command struct {
	Stamp
	Op
}

// Stamp holds the sender's clock readings.
type Stamp struct {
	// Seen is a tick that the sender first observed at least [Tick] ago on its
	// monotonic clock, or 0 if there is none. See [Lease.Seen].
	Seen uint64
	// Wall is the sender's wall clock, in microseconds since the Unix epoch. It
	// affects session IDs and tokens, but never who holds a lock. See [Table].
	Wall uint64
}

// Op is the operation of a command: [Open], [Renew], [RenewAll], [Acquire],
// [Release] or [Close]. Acquire and Release also renew their session.
type Op interface {
	kind() byte
	appendTo(b []byte) []byte
	check() error
}

type (
	// Open creates a session.
	Open struct {
		// TTL is the number of ticks that the session survives without a command,
		// from 1 to MaxTTL.
		TTL uint64
	}
	// Renew keeps a session alive.
	Renew struct{ Session uint64 }
	// RenewAll renews those of the sessions that exist. Nodes send it only once
	// all members have announced a version that has it.
	RenewAll struct{ Sessions []uint64 }
	// Acquire requests a lock.
	Acquire struct {
		Session uint64
		// Request is a nonzero ID, chosen by the client, that the session has not
		// used before.
		Request uint64
		// Name is the name of the lock, 1 to MaxName bytes long.
		Name string
		// Limit is the maximum number of concurrent holders, including this one: 1
		// for an exclusive lock, more for a semaphore. If the holders have different
		// limits, the smallest applies. Requests with the limit Unlimited share the
		// lock only with each other.
		Limit uint64
		// Try makes the request fail instead of waiting.
		Try bool
		// Note is shown to callers of [Who]. It is at most MaxNote bytes long.
		Note string
	}
	// Release releases a lock or cancels a queued request.
	Release struct {
		Session uint64
		Request uint64
		// Last stops the session from accepting new requests, so that a delayed
		// Acquire has no effect.
		Last bool
	}
	// Close ends a session and releases all its requests.
	Close struct{ Session uint64 }
)

// Unlimited is the Limit of a shared lock, which any number of readers may
// hold.
const Unlimited = math.MaxUint64

// Upper bounds for the fields of commands.
const (
	MaxTTL  = 1 << 20 // in ticks: about six days
	MaxName = 1 << 10 // in bytes
	MaxNote = 1 << 12 // in bytes
	// maxWall leaves 2^62 further tokens before they overflow an int64.
	maxWall = 1 << 62
)

const (
	kindOpen byte = iota + 1
	kindRenew
	kindAcquire
	kindRelease
	kindClose
	kindRenewAll
)

func (Open) kind() byte     { return kindOpen }
func (Renew) kind() byte    { return kindRenew }
func (Acquire) kind() byte  { return kindAcquire }
func (Release) kind() byte  { return kindRelease }
func (Close) kind() byte    { return kindClose }
func (RenewAll) kind() byte { return kindRenewAll }

func (o Open) appendTo(b []byte) []byte  { return binary.AppendUvarint(b, o.TTL) }
func (o Renew) appendTo(b []byte) []byte { return binary.AppendUvarint(b, o.Session) }
func (o Close) appendTo(b []byte) []byte { return binary.AppendUvarint(b, o.Session) }

func (o RenewAll) appendTo(b []byte) []byte {
	return wire.AppendUints(binary.AppendUvarint(b, uint64(len(o.Sessions))), o.Sessions...)
}

func (o Acquire) appendTo(b []byte) []byte {
	b = binary.AppendUvarint(b, o.Session)
	b = binary.AppendUvarint(b, o.Request)
	b = wire.AppendString(b, o.Name)
	b = binary.AppendUvarint(b, o.Limit)
	return wire.AppendString(wire.AppendBool(b, o.Try), o.Note)
}

func (o Release) appendTo(b []byte) []byte {
	b = binary.AppendUvarint(b, o.Session)
	return wire.AppendBool(binary.AppendUvarint(b, o.Request), o.Last)
}

// Encode returns the binary encoding of c, which is proposed to the log.
func (c Command) Encode() string {
	b := append(make([]byte, 0, 64), c.kind())
	b = binary.AppendUvarint(b, c.Seen)
	b = binary.AppendUvarint(b, c.Wall)
	return string(c.appendTo(b))
}

// Check returns an error if the command is invalid.
func (c Command) Check() error {
	if c.Op == nil {
		return fmt.Errorf("lock: Command.Op is nil, expected an Op")
	}
	err := c.check()
	if err == nil && c.Wall > maxWall {
		err = fmt.Errorf("the wall clock is at %d, expected at most %d µs", c.Wall, uint64(maxWall))
	}
	if err != nil {
		return fmt.Errorf("lock: %w", err)
	}
	return nil
}

func (o Open) check() error {
	if o.TTL == 0 || o.TTL > MaxTTL {
		return fmt.Errorf("a time to live of %d ticks, expected 1 to %d", o.TTL, MaxTTL)
	}
	return nil
}

func (Renew) check() error    { return nil }
func (RenewAll) check() error { return nil }
func (Release) check() error  { return nil }
func (Close) check() error    { return nil }

func (o Acquire) check() error {
	var wrong []string
	if o.Request == 0 {
		wrong = append(wrong, "the request ID is 0")
	}
	if err := CheckName(o.Name); err != nil {
		wrong = append(wrong, err.Error())
	}
	if o.Limit == 0 {
		wrong = append(wrong, "the limit is 0, expected at least 1")
	}
	if len(o.Note) > MaxNote {
		wrong = append(wrong, fmt.Sprintf("the note has %d bytes, expected at most %d", len(o.Note), MaxNote))
	}
	if wrong != nil {
		return fmt.Errorf("%s", strings.Join(wrong, "; "))
	}
	return nil
}

// CheckName returns an error if name is not a valid lock name.
func CheckName(name string) error {
	if name == "" || len(name) > MaxName {
		return fmt.Errorf("the lock name has %d bytes, expected 1 to %d", len(name), MaxName)
	}
	return nil
}

// DecodeCommand decodes the output of [Command.Encode]. It returns an error for
// malformed input or an invalid command.
func DecodeCommand(s string) (Command, error) {
	r := wire.NewReader([]byte(s))
	kind := r.Byte("kind of command")
	c := Command{Stamp: Stamp{Seen: r.Uvarint("tick"), Wall: r.Uvarint("wall clock")}}
	switch kind {
	case kindOpen:
		c.Op = Open{r.Uvarint("time to live")}
	case kindRenew:
		c.Op = Renew{r.Uvarint("session")}
	case kindAcquire:
		c.Op = Acquire{
			Session: r.Uvarint("session"), Request: r.Uvarint("request"), Name: r.String("name"),
			Limit: r.Uvarint("limit"), Try: r.Bool("try"), Note: r.String("note"),
		}
	case kindRelease:
		c.Op = Release{r.Uvarint("session"), r.Uvarint("request"), r.Bool("last")}
	case kindClose:
		c.Op = Close{r.Uvarint("session")}
	case kindRenewAll:
		var op RenewAll
		for range r.CountOf("number of sessions", 1) {
			op.Sessions = append(op.Sessions, r.Uvarint("session"))
		}
		c.Op = op
	default:
		r.Fail("the command is of kind %d, expected %d to %d", kind, kindOpen, kindRenewAll)
	}
	if err := r.End(); err != nil {
		return Command{}, fmt.Errorf("lock: decode a command: %w", err)
	}
	return c, c.Check()
}
