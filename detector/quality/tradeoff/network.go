package tradeoff

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector/estimate"
)

// Network describes the heartbeats of a live node and the network that carries
// them.
type Network struct {
	// Interval is the time between two heartbeats.
	Interval time.Duration
	// Duration is the length of the trace.
	Duration time.Duration
	// Jitter is the mean of the exponentially distributed delay. A constant delay
	// would not affect the results.
	Jitter time.Duration
	// Busy replaces Jitter during every second hour. The default is Jitter.
	Busy time.Duration
	// Loss is the probability that a heartbeat is lost, from 0 to less than 1.
	Loss float64
	// Pauses is the number of sender pauses per hour, and Pause their mean
	// length. After a pause, the sender sends one heartbeat and resumes its
	// schedule.
	Pauses float64
	Pause  time.Duration
	// Seed is the random seed.
	Seed uint64
}

// maxHeartbeats is how many heartbeats a generated trace can have.
const maxHeartbeats = 20_000_000

// Validate returns an error that lists the invalid fields.
func (n Network) Validate() error {
	var wrong []error
	check := func(ok bool, format string, args ...any) {
		if !ok {
			wrong = append(wrong, fmt.Errorf(format, args...))
		}
	}
	check(n.Interval > 0, "the interval is %v, expected more than 0", n.Interval)
	check(n.Interval <= 0 || n.Duration >= 2*n.Interval && n.Duration/n.Interval <= maxHeartbeats,
		"the duration is %v, expected 2 to %d intervals", n.Duration, maxHeartbeats)
	check(min(n.Jitter, n.Busy, n.Pause) >= 0 && max(n.Jitter, n.Busy, n.Pause) <= estimate.Longest,
		"the jitter is %v, %v in busy hours, and the pause %v: expected 0 to %v", n.Jitter, n.Busy, n.Pause, estimate.Longest)
	check(n.Loss >= 0 && n.Loss < 1, "the loss is %g, expected at least 0 and less than 1", n.Loss)
	check(n.Pauses >= 0 && n.Pauses <= 3600, "there are %g pauses an hour, expected 0 to 3600", n.Pauses)
	return errors.Join(wrong...)
}

// Trace generates the arrivals. The same description gives the same trace.
func (n Network) Trace() (Trace, error) {
	if err := n.Validate(); err != nil {
		return Trace{}, err
	}
	random := random(n.Seed)
	nextPause := func(now time.Duration) time.Duration {
		if n.Pauses == 0 {
			return math.MaxInt64
		}
		return now + random.exponential(time.Duration(float64(time.Hour)/n.Pauses))
	}
	var t Trace
	pause := nextPause(0)
	for planned := time.Duration(0); planned <= n.Duration; planned += n.Interval {
		sent := planned
		if planned >= pause {
			sent = pause + random.exponential(n.Pause)
			pause = nextPause(max(sent, planned))
			if sent > planned { // heartbeats that were due meanwhile are left out
				planned += (sent - planned) / n.Interval * n.Interval
			} else {
				sent = planned
			}
		}
		jitter := n.Jitter
		if n.Busy > 0 && planned/time.Hour%2 == 1 {
			jitter = n.Busy
		}
		delay, lost := random.exponential(jitter), random.fraction() < n.Loss
		if !lost {
			t.Arrivals = append(t.Arrivals, sent+delay)
		}
	}
	slices.Sort(t.Arrivals)
	return t, nil
}

// random is a SplitMix64 generator (Steele, Lea, Flood: Fast Splittable
// Pseudorandom Number Generators, 2014).
type random uint64

func (r *random) next() uint64 {
	*r += 0x9e3779b97f4a7c15
	z := uint64(*r)
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

// fraction returns a number from 0 to less than 1.
func (r *random) fraction() float64 { return float64(r.next()>>11) / (1 << 53) }

// exponential returns a time from an exponential distribution with that mean.
func (r *random) exponential(mean time.Duration) time.Duration {
	return time.Duration(-math.Log(1-r.fraction()) * float64(mean))
}
