package quality

import (
	"fmt"
	"time"
)

// Quality holds totals over all monitored nodes. Add combines the totals of
// several observers.
type Quality struct {
	// Watched is the total time for which live nodes were monitored.
	Watched time.Duration
	// Mistakes counts suspicions of live nodes. Mistaken is their total duration.
	Mistakes int
	Mistaken time.Duration
	// Detections counts crashes of nodes that are suspected. Detecting is the sum
	// of their detection times, and Slowest the longest of them.
	Detections         int
	Detecting, Slowest time.Duration
	// Undetected counts crashes of nodes that are not suspected.
	Undetected int
}

// DetectionTime returns the mean time from a crash to its detection, or 0 if there
// was none (T_D in the paper).
func (q Quality) DetectionTime() time.Duration { return mean(q.Detecting, q.Detections) }

// MistakesPerHour returns how often per hour one observer suspects a live node
// (lambda_M in the paper). It is 0 if no node was monitored.
func (q Quality) MistakesPerHour() float64 {
	if q.Watched <= 0 {
		return 0
	}
	return float64(q.Mistakes) / q.Watched.Hours()
}

// MistakeDuration returns the mean time for which a node that is up stays
// suspected, or 0 if there was no mistake (T_M in the paper).
func (q Quality) MistakeDuration() time.Duration { return mean(q.Mistaken, q.Mistakes) }

// Add returns the sum of two measurements.
func (q Quality) Add(other Quality) Quality {
	return Quality{
		Watched:  q.Watched + other.Watched,
		Mistakes: q.Mistakes + other.Mistakes, Mistaken: q.Mistaken + other.Mistaken,
		Detections: q.Detections + other.Detections, Detecting: q.Detecting + other.Detecting, Slowest: max(q.Slowest, other.Slowest),
		Undetected: q.Undetected + other.Undetected,
	}
}

// String returns the metrics on one line.
func (q Quality) String() string {
	s := fmt.Sprintf("%d crashes detected after %v on average, %v at most; %d mistakes in %v, %.3g an hour, which lasted %v on average",
		q.Detections, q.DetectionTime(), q.Slowest, q.Mistakes, q.Watched, q.MistakesPerHour(), q.MistakeDuration())
	if q.Undetected > 0 {
		s += fmt.Sprintf("; %d crashes not detected", q.Undetected)
	}
	return s
}

func mean(sum time.Duration, n int) time.Duration {
	if n == 0 {
		return 0
	}
	return sum / time.Duration(n)
}
