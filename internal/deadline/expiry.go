package deadline

import (
	"time"

	"github.com/tenet-go/tenet/machine"
)

// A deadline crosses the wire in three steps, which are the same for all services:
//
//  1. The caller sends its [Remaining] time with the request. It sends no instant,
//     since the clocks have no common origin.
//  2. The receiver turns that into an [Expiry] on its own clock.
//  3. Its send queue drops a response that has not begun by then. A response that has
//     begun is finished, because the stream cannot skip the rest.

const (
	// MaxRemaining is the longest time in a request. It stands for any longer one.
	MaxRemaining = 24 * time.Hour
	// SmallResponse is the size in bytes up to which a result is sent even if it has
	// expired. It costs little more than its request did.
	SmallResponse = 256
)

// Remaining converts a deadline for a request. Zero means none in both forms.
func Remaining(now, deadline time.Time) time.Duration {
	if deadline.IsZero() {
		return 0
	}
	// A deadline that has passed must not be encoded as 0 microseconds.
	remaining := max(deadline.Sub(now), time.Microsecond)
	return min(remaining, MaxRemaining)
}

// Microseconds converts a remaining time from its unit on the wire.
func Microseconds(n uint64) time.Duration {
	// The bound comes first, so that the multiplication cannot overflow.
	return time.Duration(min(n, uint64(MaxRemaining.Microseconds()))) * time.Microsecond
}

// Expiry returns when the caller of a request has certainly left, or zero if it may wait
// forever. The request's time in transit only makes that later. The result allows for a
// receiver whose clock runs up to an eighth faster than the caller's.
func Expiry(received time.Time, remaining time.Duration) time.Time {
	if remaining <= 0 || remaining >= MaxRemaining {
		return time.Time{}
	}
	return received.Add(remaining + remaining/8)
}

// Until returns about how much of its time a caller has left. It removes the allowance
// of an [Expiry].
func Until(now, expiry time.Time) time.Duration {
	left := expiry.Sub(now)
	return left - left/9
}

// Passed reports whether an expiry has passed. The zero time never does.
func Passed(expiry, now time.Time) bool { return !expiry.IsZero() && now.After(expiry) }

// Expiring is a message that is of no use after some time. Its encoding is that of Data.
type Expiring struct {
	machine.Data
	// At is the expiry on the sender's clock, or zero for none.
	At time.Time
	// Instead, unless it is nil, is sent in place of Data after At. It must not change
	// while it is queued.
	Instead machine.Data
}
