package lock

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
)

// Outcome is the status of a command or of a lock request.
type Outcome byte

// The outcomes.
const (
	// Malformed means that the command could not be decoded or failed Check.
	Malformed Outcome = iota
	// Done means that a session was opened, renewed or closed, or that a request
	// was released.
	Done
	// Granted means that the request holds the lock.
	Granted
	// Waiting means that the request is queued.
	Waiting
	// Busy means that a request with Acquire.Try found the lock unavailable.
	Busy
	// Absent means that the session has no such request: the request was released,
	// or the session accepts no more requests.
	Absent
	// Gone means that the session has expired or was closed.
	Gone
	lastOutcome = Gone
)

func (o Outcome) String() string {
	names := [...]string{"malformed", "done", "granted", "waiting", "busy", "absent", "gone"}
	if int(o) >= len(names) {
		return fmt.Sprintf("outcome %d", byte(o))
	}
	return names[o]
}

// Grant describes a granted lock.
type Grant struct {
	Token Token
	// Permit is the holder's slot among the concurrent holders, counted from 0.
	// It is less than the holder's limit.
	Permit uint64
}

// Answer is a [Table]'s response to a command or a [Standing] query.
type Answer struct {
	Outcome Outcome
	// Tick is the table's logical time after the command.
	Tick uint64
	// Session is the ID of the session that [Open] created.
	Session uint64
	// Grant is set if the outcome is Granted.
	Grant Grant
}

// Encode returns the binary encoding of a.
func (a Answer) Encode() string {
	b := append(make([]byte, 0, 32), byte(a.Outcome))
	b = wire.AppendUints(b, a.Tick, a.Session, uint64(a.Grant.Token), a.Grant.Permit)
	return string(b)
}

// DecodeAnswer decodes the output of [Answer.Encode]. It returns an error for
// malformed input.
func DecodeAnswer(s string) (Answer, error) {
	r := wire.NewReader([]byte(s))
	a := Answer{Outcome: Outcome(r.Byte("outcome"))}
	if a.Outcome > lastOutcome {
		r.Fail("the outcome is %d, expected at most %d", a.Outcome, lastOutcome)
	}
	a.Tick, a.Session = r.Uvarint("tick"), r.Uvarint("session")
	a.Grant = Grant{Token(r.Uvarint("token")), r.Uvarint("permit")}
	return wire.Finish(r, "lock: decode response", a)
}
