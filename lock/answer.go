package lock

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
)

// Outcome says what became of a command, or how a request stands.
type Outcome byte

// The outcomes.
const (
	// Malformed means that the bytes were no command, or one that Check refuses.
	Malformed Outcome = iota
	// Done means that a session was opened, renewed or closed, or that a request
	// has ended.
	Done
	// Granted means that the request holds the lock.
	Granted
	// Waiting means that the request is in the queue.
	Waiting
	// Busy means that the lock was not free for a request that does not wait.
	Busy
	// Absent means that the session has no such request: it was released, or the
	// session acquires no more.
	Absent
	// Gone means that there is no such session: it has expired or was closed.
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

// Grant is a lock that is held.
type Grant struct {
	Token Token
	// Permit is the holder's place among those that hold the lock at the same
	// time, from 0. It is below every holder's limit.
	Permit uint64
}

// Answer is what a Table answers to a command, and to the question Standing.
type Answer struct {
	Outcome Outcome
	// Tick is the time of the table after the command.
	Tick uint64
	// Session is the number of the session that was opened.
	Session uint64
	// Grant is not zero if the outcome is Granted.
	Grant Grant
}

// Encode returns the encoding.
func (a Answer) Encode() string {
	b := append(make([]byte, 0, 32), byte(a.Outcome))
	b = wire.AppendUints(b, a.Tick, a.Session, uint64(a.Grant.Token), a.Grant.Permit)
	return string(b)
}

// DecodeAnswer reads what Answer.Encode has written. It takes any bytes.
func DecodeAnswer(s string) (Answer, error) {
	r := wire.NewReader([]byte(s))
	a := Answer{Outcome: Outcome(r.Byte("outcome"))}
	if a.Outcome > lastOutcome {
		r.Fail("the outcome is %d, expected at most %d", a.Outcome, lastOutcome)
	}
	a.Tick, a.Session = r.Uvarint("tick"), r.Uvarint("session")
	a.Grant = Grant{Token(r.Uvarint("token")), r.Uvarint("permit")}
	return wire.Finish(r, "lock: decode an answer", a)
}
