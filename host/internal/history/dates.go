package history

import "time"

// Dates are readings of this node's wall clock. A date that is unknown is zero, and so
// earlier than all others.
type Dates struct {
	// Created is the earliest time at which the data directory may have been created.
	Created time.Time `json:"created,omitzero"`
	// EarliestFounded is the earliest time at which the cluster may have been founded.
	// Another cluster must precede it to count as older.
	EarliestFounded time.Time `json:"founded,omitzero"`
	// LatestFounded is the latest such time. It gives the age that the node reports,
	// and equals EarliestFounded unless the clock has jumped.
	LatestFounded time.Time `json:"claimed,omitzero"`
}

// NewDates returns the Dates for two times that are known exactly.
func NewDates(created, founded time.Time) Dates {
	return Dates{
		Created:         WallTime(created),
		EarliestFounded: WallTime(founded),
		LatestFounded:   WallTime(founded),
	}
}

// WallTime drops the monotonic reading, as a restart would. No timer may use it.
func WallTime(t time.Time) time.Time { return t.Round(0) }

// widened adapts the dates to a jump of the clock. The clock may have been wrong
// before the jump or after it, or the machine was suspended, so the result covers
// all cases. The cluster was founded no later than started.
func (d Dates) widened(jump time.Duration, started time.Time) Dates {
	shift := func(t time.Time) time.Time {
		if t.IsZero() {
			return t
		}
		return t.Add(jump)
	}
	if jump < 0 {
		d.Created = shift(d.Created)
		d.EarliestFounded = shift(d.EarliestFounded)
	} else if d.LatestFounded.Before(started) {
		d.LatestFounded = Earlier(shift(d.LatestFounded), started)
	}
	return d
}

// Earlier returns the earlier of two times.
func Earlier(a, b time.Time) time.Time {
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

func newJumpDetector(now time.Time) jumpDetector {
	return jumpDetector{monotonic: now, wall: WallTime(now)}
}

// advance returns how far the wall clock has jumped since the last call.
func (j *jumpDetector) advance(now time.Time) time.Duration {
	jump := now.Sub(j.wall) - now.Sub(j.monotonic)
	if jump.Abs() < minJump {
		return 0
	}
	j.wall = j.wall.Add(jump)
	return jump
}
