package clock

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"time"
)

// Timestamp is a reading of a hybrid logical clock. It is comparable with ==.
type Timestamp struct {
	// Wall is the physical time, in nanoseconds since the Unix epoch.
	Wall int64
	// Logical orders events that have the same Wall.
	Logical uint32
}

// Compare returns -1, 0 or 1 if t is before, equal to, or after u. An event
// that happens before another has the earlier timestamp.
func (t Timestamp) Compare(u Timestamp) int {
	return cmp.Or(cmp.Compare(t.Wall, u.Wall), cmp.Compare(t.Logical, u.Logical))
}

// Time returns the physical part.
func (t Timestamp) Time() time.Time { return time.Unix(0, t.Wall) }

// next returns the timestamp after t.
func (t Timestamp) next() Timestamp {
	if t.Logical == math.MaxUint32 {
		return Timestamp{t.Wall + 1, 0}
	}
	return Timestamp{t.Wall, t.Logical + 1}
}

// String returns the physical time and the logical part, as in
// 2026-01-02T03:04:05.000000006Z+7.
func (t Timestamp) String() string {
	return fmt.Sprintf("%s+%d", t.Time().UTC().Format("2006-01-02T15:04:05.000000000Z07:00"), t.Logical)
}

// AppendTo appends the canonical encoding to b: 12 bytes that sort in timestamp
// order.
func (t Timestamp) AppendTo(b []byte) []byte {
	return binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(b, uint64(t.Wall)^sign), t.Logical)
}

// sign is the highest bit of 64. Negative numbers come first if it is inverted.
const sign = 1 << 63

// Hybrid is a hybrid logical clock (Kulkarni et al., "Logical Physical Clocks",
// 2014). Its timestamps always increase, even if the physical clock steps back,
// and an effect has a later timestamp than its cause.
//
// Create one with [NewHybrid]. It is not safe for concurrent use.
//
// The clock never goes back. After you correct a fast physical clock, peers keep
// rejecting that node for about as long as it was ahead. Either wait, or restart
// the node with a new node ID, no data and a new Hybrid. Its earlier events keep
// their future timestamps.
type Hybrid struct {
	last  Timestamp
	ahead time.Duration
}

// NewHybrid returns a clock that rejects remote timestamps that exceed local
// physical time by more than the duration ahead. This limit keeps a node with a
// fast clock from dragging the other clocks forward. ahead must be positive and
// should exceed the maximum clock skew; it need not include message delay.
//
// After a restart, last must be the latest timestamp that this node issued. It
// may be zero if physical time has certainly passed that timestamp.
func NewHybrid(ahead time.Duration, last Timestamp) (*Hybrid, error) {
	if ahead <= 0 {
		return nil, fmt.Errorf("clock: the limit for timestamps ahead of local time is %v, expected more than 0, such as 500ms", ahead)
	}
	return &Hybrid{last, ahead}, nil
}

// ErrAhead means that a remote timestamp is too far ahead of local physical
// time.
var ErrAhead = errors.New("timestamp too far ahead")

// AheadError describes a rejected timestamp. It matches ErrAhead.
type AheadError struct {
	Timestamp Timestamp
	// By is how far the timestamp is ahead of physical time, and Limit is the
	// allowed maximum.
	By, Limit time.Duration
}

func (e *AheadError) Error() string {
	return fmt.Sprintf("clock: the timestamp %v is %v ahead of this node's clock, expected at most %v: "+
		"the sender's clock is fast or this node's is slow; compare both with a time server", e.Timestamp, e.By, e.Limit)
}

// Is reports whether target is ErrAhead.
func (e *AheadError) Is(target error) bool { return target == ErrAhead }

// Now returns the timestamp for a local event, such as sending a message.
// physical is the node's current wall time.
func (h *Hybrid) Now(physical time.Time) Timestamp {
	h.last = later(Timestamp{Wall: physical.UnixNano()}, h.last.next())
	return h.last
}

// Receive returns the timestamp for the receipt of a message. The result is
// later than sent, the message's own timestamp. If sent is too far ahead of
// physical, Receive returns an [*AheadError] and leaves the clock unchanged;
// drop the message in that case.
func (h *Hybrid) Receive(sent Timestamp, physical time.Time) (Timestamp, error) {
	if wall := physical.UnixNano(); sent.Wall > wall {
		by := time.Duration(sent.Wall - wall)
		if by < 0 { // the difference has overflowed
			by = math.MaxInt64
		}
		if by > h.ahead || sent.Wall == math.MaxInt64 { // which has no later Wall
			return Timestamp{}, &AheadError{sent, by, min(h.ahead, by-1)}
		}
	}
	h.last = later(Timestamp{Wall: physical.UnixNano()}, later(h.last, sent).next())
	return h.last, nil
}

// Last returns the latest timestamp that the clock has issued.
func (h *Hybrid) Last() Timestamp { return h.last }

func later(a, b Timestamp) Timestamp {
	if a.Compare(b) < 0 {
		return b
	}
	return a
}
