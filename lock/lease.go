package lock

import "time"

// Tick is the minimum duration of one tick of a [Table]. It is the same for all
// clients and versions, because a client with a shorter tick would expire other
// clients' sessions early.
const Tick = 500 * time.Millisecond

// Ticks converts a time to live to ticks, rounding up.
func Ticks(ttl time.Duration) uint64 { return uint64((max(ttl, 0) + Tick - 1) / Tick) }

// Lease tracks how long a client may rely on its session. Its methods take
// readings of the client's monotonic clock, which must not be negative. It is
// not safe for concurrent use.
//
// A session is renewed when the log applies a command, which happens after the
// client sent that command. The session then lasts for its TTL in ticks, each
// at least [Tick] long on some client's or node's clock. The client may
// therefore rely on the session for the TTL, measured from the send time, minus
// an allowance for clock drift.
type Lease struct {
	// Span is how long the session is valid after a command is sent. See [Span].
	Span time.Duration
	// Until is the time from which the client must treat the session as lost.
	Until time.Duration
	// Tick is the latest tick that the client has observed, and Since is when the
	// client first observed that tick.
	Tick  uint64
	Since time.Duration
}

// Span returns how long a client may rely on a session of ttl ticks. It assumes
// that while one clock advances by d, every other clock advances by at least
// d*(1-drift). ttl is at most [MaxTTL], and drift is from 0 to 1.
func Span(ttl uint64, drift float64) time.Duration {
	return time.Duration(float64(time.Duration(ttl)*Tick) * (1 - drift))
}

// Renewed extends the lease. Call it with the send time of the session's [Open],
// or of a [Renew], [Acquire] or [Release] that was neither Gone nor Malformed. A
// [RenewAll] is Done even if the session has ended, so it confirms nothing.
func (l *Lease) Renewed(sent time.Duration) { l.Until = max(l.Until, sent+l.Span) }

// See records the tick of a response received at time now.
func (l *Lease) See(tick uint64, now time.Duration) {
	if tick > l.Tick {
		l.Tick, l.Since = tick, now
	}
}

// Seen returns the value of Stamp.Seen for a command sent now: the latest tick
// if the client first observed it at least [Tick] ago, and otherwise 0.
func (l *Lease) Seen(now time.Duration) uint64 {
	if l.Tick == 0 || now-l.Since < Tick {
		return 0
	}
	return l.Tick
}
