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

// shifted returns the same instants on a clock that has jumped.
func (d dates) shifted(jump time.Duration) dates {
	shift := func(t time.Time) time.Time {
		if t.IsZero() {
			return t
		}
		return t.Add(jump)
	}
	return dates{shift(d.Created), shift(d.Founded), shift(d.Claimed)}
}

// widened is like shifted, for dates that precede the start of the process. The
// jump may have corrected the clock or falsified it, so the result covers both.
func (d dates) widened(jump time.Duration, started time.Time) dates {
	wide := d.shifted(min(jump, 0))
	wide.Claimed = earlier(d.shifted(max(jump, 0)).Claimed, started)
	return wide
}

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

// minJump is the smallest difference between the clocks that counts as a jump.
const minJump = time.Second

// jumpDetector has the start of the host on the monotonic and on the wall clock.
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
