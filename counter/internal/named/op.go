package named

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// MaxValue limits amounts and values, and leaves room in 64 bits for the
// concurrent updates of all members.
const MaxValue = 1 << 56

// The causes of failed calls, which package group documents.
var (
	ErrSoldOut     = errors.New("sold out")
	ErrUnreachable = errors.New("other nodes are unreachable")
	ErrExpired     = errors.New("the counter has expired")
	ErrLimit       = errors.New("a limit is exceeded")
	ErrNotMember   = errors.New("the node is not an active member")
)

// Call adds to a counter, or reads it if Amount is 0.
type Call struct {
	Key        Key
	Amount     int64
	Replicated bool
	// Now is the node's Unix time in milliseconds.
	Now int64
}

// AppendTo implements machine.Data.
func (c Call) AppendTo(b []byte) []byte {
	b = binary.AppendVarint(c.Key.appendTo(append(b, tagCall)), c.Amount)
	return wire.AppendUint(wire.AppendBool(b, c.Replicated), c.Now)
}

func (c Call) String() string {
	return fmt.Sprintf("add %d to %+v at %d (replicated: %t)", c.Amount, c.Key, c.Now, c.Replicated)
}

// ReadCall decodes a call.
func ReadCall(r *wire.Reader) Call {
	if tag := r.Byte("the kind"); tag != tagCall {
		r.Fail("unknown kind %d", tag)
	}
	return Call{readKey(r), readAmount(r), r.Bool("the acknowledgment"), readTime(r)}
}

// Validate checks the limits that do not depend on a node.
func (c Call) Validate() error {
	if size := len(c.Key.Name); size == 0 || size > MaxName {
		return fmt.Errorf("%w: the name has %d bytes, expected 1 to %d", ErrLimit, size, MaxName)
	}
	if c.Amount < -MaxValue || c.Amount > MaxValue {
		return fmt.Errorf("%w: the amount is %d, expected at most ±2^56", ErrLimit, c.Amount)
	}
	return nil
}

// Tick is the request that the node needs twice a second. It has no response.
type Tick struct {
	// Now is the Unix time in milliseconds.
	Now          int64
	Disconnected []machine.NodeID
}

// AppendTo implements machine.Data.
func (t Tick) AppendTo(b []byte) []byte { return append(b, t.String()...) }
func (t Tick) String() string           { return fmt.Sprintf("tick at %d without %v", t.Now, t.Disconnected) }

// Signal is a request without arguments or a response of its own, or a timer.
type Signal string

const (
	// Cancel ends the call with the same request ID.
	Cancel Signal = "cancel"
	// Drain begins the handover before a shutdown. See Node.Drained.
	Drain Signal = "drain"
	// batchTimer paces the streams, and the requests for rights.
	batchTimer Signal = "batch"
)

// AppendTo implements machine.Data.
func (s Signal) AppendTo(b []byte) []byte { return wire.AppendString(b, string(s)) }
func (s Signal) String() string           { return string(s) }

// Result is the response to a Call or a Member. Err matches one of
// machine.ErrNotApplied and machine.ErrUnknown.
type Result struct {
	Value int64
	Err   error
}

// AppendTo implements machine.Data.
func (r Result) AppendTo(b []byte) []byte { return append(b, r.String()...) }
func (r Result) String() string           { return fmt.Sprint(r.Value, " ", r.Err) }
