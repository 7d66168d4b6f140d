package group

import (
	"fmt"
	"time"

	"github.com/tenet-go/tenet/counter/internal/named"
)

// Key identifies a counter, whose value is 0 until its first update. Keys that
// differ in any field are different counters.
type Key struct {
	// Name has 1 to 512 bytes.
	Name string
	// Expires, unless it is zero, is when the counter is deleted, to the
	// millisecond. All callers must compute the same time, such as the end of the
	// current minute.
	Expires time.Time
	// Bounded keeps the counter from going below zero.
	Bounded bool
}

// The causes of failed calls. Each error of an update also matches either
// machine.ErrNotApplied or machine.ErrUnknown.
var (
	// ErrSoldOut means that a bounded counter is less than the decrement, counting
	// all increments that were acknowledged before the call.
	ErrSoldOut = named.ErrSoldOut
	// ErrUnreachable means that the call needs a node that does not respond, for a
	// second copy or for its rights to decrement. There may be enough in stock.
	ErrUnreachable = named.ErrUnreachable
	// ErrExpired means that Key.Expires has passed.
	ErrExpired = named.ErrExpired
	// ErrLimit means that a name has an invalid length, an amount or value is
	// beyond ±2^56, or the node has Config.MaxCounters counters.
	ErrLimit = named.ErrLimit
	// ErrNotMember means that the node has not been added yet, was removed, or
	// runs on an old copy of its data directory.
	ErrNotMember = named.ErrNotMember
)

func (k Key) call(amount int64, replicated bool) named.Call {
	c := named.Call{Key: named.Key{Name: k.Name, Bounded: k.Bounded}, Amount: amount, Replicated: replicated}
	if !k.Expires.IsZero() {
		c.Key.Expires = millis(k.Expires)
	}
	return c
}

func millis(t time.Time) int64 { return max(t.UnixMilli(), 1) }

// describe adds the counter's name to the error of a call.
func (k Key) describe(value int64, err error) (int64, error) {
	if err != nil {
		return 0, fmt.Errorf("counter %.64q: %w", k.Name, err)
	}
	return value, nil
}
