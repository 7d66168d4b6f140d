package service

import "time"

// The default timers of the services, in classes. Each constant is the longest
// timer of its class. A test reads all durations from the code, and fails if
// LongestFault does not outlast one.
//
// Hints and tombstones have no timer of their own: they stay until their owners
// have the writes, or until a timer below has removed such an owner.
const (
	// SecondTimers end leases, locks, transactions and writes to a peer.
	SecondTimers = 10 * time.Second
	// MinuteTimers end idle connections, pinned snapshots and the wait for a
	// silent owner of eventual keys. The longest is the default ReplaceDead of
	// named nodes and of placed stores.
	MinuteTimers = 5 * time.Minute
	// SessionTimer is the Idle of replicated.DefaultLimits.
	SessionTimer = time.Hour
	// DayTimers cap forwarded deadlines, and the intervals of failure detectors.
	DayTimers = 24 * time.Hour
)

// LongestFault is the length of the longest fault.
var LongestFault = Outlast(DayTimers)

// Outlast returns a time in which a timer runs out, also on a slow clock.
func Outlast(timer time.Duration) time.Duration { return timer + timer/8 }
