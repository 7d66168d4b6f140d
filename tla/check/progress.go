package check

import (
	"fmt"
	"time"
)

// Progress is a snapshot of a running search.
type Progress struct {
	Depth                      int
	Generated, Distinct, Queue int64
	// Generated and distinct states per minute, since the last call.
	GeneratedRate, DistinctRate int64
	Elapsed                     time.Duration
	// Visited is the number of nodes that the check of liveness has visited, or 0
	// while no such check runs. It may visit a state several times.
	Visited int64
}

// String returns the line that TLC prints about its progress, without the time
// of day.
func (p Progress) String() string {
	if p.Visited > 0 {
		return fmt.Sprintf("Progress(%d): checking liveness of %s distinct states, %s nodes visited.", p.Depth, grouped(p.Distinct), grouped(p.Visited))
	}
	return fmt.Sprintf("Progress(%d): %s states generated (%s s/min), %s distinct states found (%s ds/min), %s states left on queue.",
		p.Depth, grouped(p.Generated), grouped(p.GeneratedRate), grouped(p.Distinct), grouped(p.DistinctRate), grouped(p.Queue))
}

// grouped formats a number with commas between groups of digits.
func grouped(n int64) string {
	digits := fmt.Sprint(n)
	for at := len(digits) - 3; at > 0 && digits[at-1] != '-'; at -= 3 {
		digits = digits[:at] + "," + digits[at:]
	}
	return digits
}

// tell calls report with the result of current at intervals, until the returned
// function is called.
func tell(report func(Progress), interval time.Duration, current func() Progress) (stop func()) {
	if report == nil {
		return func() {}
	}
	if interval == 0 {
		interval = time.Minute
	}
	ended, done := make(chan struct{}), make(chan struct{})
	last := current() // a resumed search does not begin at 0
	go func() {
		defer close(done)
		ticker := time.NewTicker(interval)
		defer ticker.Stop()
		for {
			select {
			case <-ended:
				return
			case <-ticker.C:
			}
			p := current()
			if minutes := (p.Elapsed - last.Elapsed).Minutes(); minutes > 0 {
				p.GeneratedRate = int64(float64(p.Generated-last.Generated) / minutes)
				p.DistinctRate = int64(float64(p.Distinct-last.Distinct) / minutes)
			}
			last = p
			report(p)
		}
	}()
	return func() {
		close(ended)
		<-done
	}
}
