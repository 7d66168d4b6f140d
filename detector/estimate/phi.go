package estimate

import (
	"fmt"
	"math"
	"math/bits"
	"time"
)

// Phi suspects a node whose silence is improbable, given the intervals between
// its recent heartbeats (Hayashibara, Défago, Yared, Katayama: The phi Accrual
// Failure Detector, 2004). With threshold 8, one in 10^8 heartbeats causes a
// false suspicion if the intervals are normally distributed. Real intervals
// seldom are.
//
// MinDeviation and Pause follow Akka, but phi is computed as in the paper.
// Akka's approximation reaches 8 at 5.2 standard deviations instead of 5.6.
// Cassandra assumes a different distribution, in which the deadline is a
// multiple of the mean.
type Phi struct {
	// Interval is the sender's heartbeat interval. It is the estimate until the
	// first interval has been measured.
	Interval time.Duration
	// Threshold is phi at the deadline, from 1 to 16.
	Threshold float64
	// MinDeviation is a lower bound on the standard deviation, so that a small
	// delay after very regular heartbeats causes no suspicion. 0 means a tenth of
	// Interval.
	MinDeviation time.Duration
	// Pause is added to the deadline. It allows for gaps such as a garbage
	// collection pause or a lost heartbeat.
	Pause time.Duration
	// Window is the number of intervals to remember, at most MaxWindow. 0 means
	// MaxWindow.
	Window int
}

func (s Phi) String() string { return fmt.Sprintf("phi %g", s.Threshold) }

func (s Phi) compile(c *checker) rule {
	r := phiRule{
		interval: c.duration("Interval", s.Interval, 8),
		least:    c.duration("MinDeviation", s.MinDeviation, 0),
		pause:    c.duration("Pause", s.Pause, 0),
		window:   c.window(s.Window),
	}
	if r.least == 0 {
		r.least = max(r.interval/10, 1)
	}
	if !(s.Threshold >= 1 && s.Threshold <= 16) { // false for NaN
		c.failf("Threshold is %g, expected 1 to 16", s.Threshold)
		return nil
	}
	r.threshold = int64(s.Threshold * 1000)
	r.deviations = deviationsAt(r.threshold)
	return r
}

// phiRule keeps a window of the intervals between heartbeats.
type phiRule struct {
	interval, least, pause time.Duration
	window                 int
	// threshold is phi at the deadline, and deviations is how many standard
	// deviations after the mean that is, both in thousandths.
	threshold, deviations int64
}

func (r phiRule) heartbeat(e *Estimator, now time.Duration) {
	interval := now - e.last
	// Heartbeats that come at once were held up together, or are copies. They say
	// nothing of the sender's interval.
	if e.measured && interval >= r.interval/2 {
		// A long silence counts only as far as it is not suspicious. Otherwise one
		// pause would make the next failures hard to see. A sender that has become
		// slower for good is still learned, step by step.
		e.push(min(interval, e.due-e.last-r.pause, Longest), r.window)
	}
	e.last, e.measured = now, true
}

// resume keeps the intervals. If there are none, it begins with two that have the
// expected mean and a large deviation, since nothing is known of the network.
func (r phiRule) resume(e *Estimator, _ time.Duration) {
	if e.n == 0 {
		e.push(r.interval-r.interval/4, r.window)
		e.push(r.interval+r.interval/4, r.window)
	}
}

func (r phiRule) patience(e *Estimator) time.Duration {
	mean, deviation := r.distribution(e)
	return mean + r.pause + thousandths(r.deviations, deviation)
}

func (r phiRule) level(e *Estimator, silence time.Duration) Level {
	mean, deviation := r.distribution(e)
	mean += r.pause
	var phi int64
	if begin := mean + thousandths(deviations[0], deviation); silence < begin {
		// Phi is small here, and grows in proportion to time.
		phi = int64(silence * phiStep / begin)
	} else {
		phi = phiAt(int64((silence - mean) * 1000 / deviation))
	}
	return Level(min(phi*int64(Suspicious)/r.threshold, int64(maxLevel)))
}

// distribution returns the mean of the intervals and their standard deviation, or
// the least one that is reckoned with. Neither is more than Longest.
func (r phiRule) distribution(e *Estimator) (mean, deviation time.Duration) {
	mean = e.mean()
	widest := time.Duration(0)
	for _, x := range e.window[:e.n] {
		widest = max(widest, x-mean, mean-x)
	}
	// The squares of 29 bits, of which there are at most 32, fit 63 bits.
	shift := max(bits.Len64(uint64(widest))-29, 0)
	sum := time.Duration(0)
	for _, x := range e.window[:e.n] {
		d := (x - mean) >> shift
		sum += d * d
	}
	// The square root is exact to the last bit on every architecture.
	root := time.Duration(math.Sqrt(float64(sum / time.Duration(e.n))))
	return mean, max(root<<shift, r.least)
}

// thousandths returns n thousandths of d.
func thousandths(n int64, d time.Duration) time.Duration { return time.Duration(n) * d / 1000 }
