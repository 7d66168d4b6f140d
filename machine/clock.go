package machine

import (
	"fmt"
	"time"
)

// Clocked is a Protocol whose machines read a clock. The host wraps each input
// in an At. Recovery gets no reading, so a machine first learns the time from
// its first input.
type Clocked interface {
	Protocol
	// ReadsClock does nothing. It marks the protocol.
	ReadsClock()
}

// At is an input together with the time at which it happens.
type At struct {
	// Now is the host's monotonic clock. It is never negative, never decreases,
	// and keeps running while the node is paused. Its starting point is
	// arbitrary, so readings from different nodes or incarnations must not be
	// compared. Clock rates may differ slightly between nodes.
	Now time.Duration
	// Input is the wrapped input.
	Input Input
}

func (At) isInput()         {}
func (i At) String() string { return fmt.Sprintf("%v at %v", i.Input, i.Now) }

// Reading unwraps an At into its time and input. It returns other inputs
// unchanged, with time 0. The Step method of a clocked machine begins with
//
//	now, in := machine.Reading(in)
//	switch in := machine.Value(in).(type) {
//
// Reading does not allocate.
func Reading(in Input) (now time.Duration, inside Input) {
	switch in := in.(type) {
	case At:
		return in.Now, in.Input
	case *At:
		return in.Now, in.Input
	}
	return 0, in
}

// Leaseholder is a machine of a Clocked protocol that can authorize reads
// without a step. The host calls Lease after each step, before it releases the
// step's effects.
type Leaseholder interface {
	Machine
	// Lease returns the current lease. A read that begins before the next step,
	// while the clock is below until, may be served from any state that
	// includes the log up to index. until is 0 if there is no lease.
	Lease() (index uint64, until time.Duration)
}
