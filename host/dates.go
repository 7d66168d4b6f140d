package host

import "time"

// dates are readings of this node's wall clock. A date that is unknown is zero,
// and so earlier than all others.
type dates struct {
	// Created and Founded are the earliest times at which the data directory may
	// have been created, and its cluster founded. A rival must precede them.
	Created time.Time `json:"created,omitzero"`
	Founded time.Time `json:"founded,omitzero"`
	// Claimed is the latest time at which the cluster may have been founded. It
	// gives the age that the node reports, and is Founded unless the clock has jumped.
	Claimed time.Time `json:"claimed,omitzero"`
}

// wallTime drops the monotonic reading, as a restart would. No timer may use it.
func wallTime(t time.Time) time.Time { return t.Round(0) }

func datesOf(created, founded time.Time) dates {
	return dates{Created: wallTime(created), Founded: wallTime(founded), Claimed: wallTime(founded)}
}

// widened adapts the dates to a jump of the clock. The clock may have been wrong
// before the jump or after it, or the machine was suspended, so the result covers
// all cases. The cluster was founded no later than started.
func (d dates) widened(jump time.Duration, started time.Time) dates {
	shift := func(t time.Time) time.Time {
		if t.IsZero() {
			return t
		}
		return t.Add(jump)
	}
	if jump < 0 {
		d.Created, d.Founded = shift(d.Created), shift(d.Founded)
	} else if d.Claimed.Before(started) {
		d.Claimed = earlier(shift(d.Claimed), started)
	}
	return d
}

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

// minJump is the smallest difference between the clocks that counts as a jump.
const minJump = time.Second

// jumpDetector has one instant on the monotonic and on the wall clock. The zero
// value detects no jump.
type jumpDetector struct{ monotonic, wall time.Time }

func newJumpDetector(now time.Time) jumpDetector { return jumpDetector{now, wallTime(now)} }

// jump returns how far the wall clock has jumped since the last call.
func (j *jumpDetector) jump(now time.Time) time.Duration {
	jump := now.Sub(j.wall) - now.Sub(j.monotonic)
	if jump.Abs() < minJump {
		return 0
	}
	j.wall = j.wall.Add(jump)
	return jump
}
