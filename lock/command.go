package lock

import (
	"encoding/binary"
	"fmt"
	"math"
	"strings"

	"github.com/tenet-go/tenet/internal/wire"
)

// Command is a command to a [Table].
type Command struct {
	Stamp
	Op
}

// Stamp is what a command says of time. Both clocks are read by whoever makes
// the command.
type Stamp struct {
	// Seen is a tick that the sender has seen for at least the duration Tick, by
	// its monotonic clock, or 0: see Lease.Seen.
	Seen uint64
	// Wall is the wall clock in microseconds since 1970. Only numbers that are
	// given out depend on it, never who holds a lock: see Table.
	Wall uint64
}

// Op is what a command does: Open, Renew, Acquire, Release or Close. Each but
// Open is part of a session, and renews it.
type Op interface {
	kind() byte
	appendTo(b []byte) []byte
	check() error
}

type (
	// Open begins a session.
	Open struct {
		// TTL is how many ticks the session lives without a command: 1 to MaxTTL.
		TTL uint64
	}
	// Renew keeps a session alive.
	Renew struct{ Session uint64 }
	// Acquire asks for a lock.
	Acquire struct {
		Session uint64
		// Request is the client's number for this request: one that the session has
		// not used before, and not 0.
		Request uint64
		// Name is that of the lock: 1 to MaxName bytes.
		Name string
		// Limit is how many may hold the lock at the same time, this one included: 1
		// for a lock of one's own, or more. Every holder's limit counts. Requests with
		// the limit Unlimited hold the lock together, but not beside others.
		Limit uint64
		// Try has the request fail instead of wait.
		Try bool
		// Note is for others to read: at most MaxNote bytes.
		Note string
	}
	// Release gives a lock back, or leaves the queue.
	Release struct {
		Session uint64
		Request uint64
		// Last says that the session acquires no more: an Acquire that comes later,
		// because it was delayed, has no effect.
		Last bool
	}
	// Close ends a session and releases all that it has.
	Close struct{ Session uint64 }
)

// Unlimited is the Limit of those that may hold a lock together in any number.
const Unlimited = math.MaxUint64

// Limits of commands.
const (
	MaxTTL  = 1 << 20 // in ticks: about six days
	MaxName = 1 << 10 // in bytes
	MaxNote = 1 << 12 // in bytes
	// maxWall leaves as many numbers again before tokens are no int64.
	maxWall = 1 << 62
)

const (
	kindOpen byte = iota + 1
	kindRenew
	kindAcquire
	kindRelease
	kindClose
)

func (Open) kind() byte    { return kindOpen }
func (Renew) kind() byte   { return kindRenew }
func (Acquire) kind() byte { return kindAcquire }
func (Release) kind() byte { return kindRelease }
func (Close) kind() byte   { return kindClose }

func (o Open) appendTo(b []byte) []byte  { return binary.AppendUvarint(b, o.TTL) }
func (o Renew) appendTo(b []byte) []byte { return binary.AppendUvarint(b, o.Session) }
func (o Close) appendTo(b []byte) []byte { return binary.AppendUvarint(b, o.Session) }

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

// Encode returns the encoding, which is what is given to the log.
func (c Command) Encode() string {
	b := append(make([]byte, 0, 64), c.kind())
	b = binary.AppendUvarint(b, c.Seen)
	b = binary.AppendUvarint(b, c.Wall)
	return string(c.appendTo(b))
}

// Check returns an error that says what is wrong with a command, or nil.
func (c Command) Check() error {
	if c.Op == nil {
		return fmt.Errorf("lock: a command does nothing: expected an Op")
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

func (Renew) check() error   { return nil }
func (Release) check() error { return nil }
func (Close) check() error   { return nil }

func (o Acquire) check() error {
	var wrong []string
	if o.Request == 0 {
		wrong = append(wrong, "the request has the number 0")
	}
	if err := CheckName(o.Name); err != nil {
		wrong = append(wrong, err.Error())
	}
	if o.Limit == 0 {
		wrong = append(wrong, "the limit is 0, so that nobody could hold the lock")
	}
	if len(o.Note) > MaxNote {
		wrong = append(wrong, fmt.Sprintf("the note has %d bytes, expected at most %d", len(o.Note), MaxNote))
	}
	if wrong != nil {
		return fmt.Errorf("%s", strings.Join(wrong, "; "))
	}
	return nil
}

// CheckName returns an error if a lock cannot have the name.
func CheckName(name string) error {
	if name == "" || len(name) > MaxName {
		return fmt.Errorf("the name of the lock has %d bytes, expected 1 to %d", len(name), MaxName)
	}
	return nil
}

// DecodeCommand reads what Command.Encode has written. It takes any bytes.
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
	default:
		r.Fail("the command is of kind %d, expected %d to %d", kind, kindOpen, kindClose)
	}
	if err := r.End(); err != nil {
		return Command{}, fmt.Errorf("lock: decode a command: %w", err)
	}
	return c, c.Check()
}
