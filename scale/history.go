package scale

import (
	"slices"
	"sort"
	"time"
)

// Sample is an observation of a service at one point in time.
type Sample struct {
	At time.Time
	// Replicas is the desired replica count, usually that of the last decision.
	Replicas int
	// Starting counts the replicas that are not ready. Missing counts those that
	// are ready but have not reported a metric.
	Starting, Missing int
	// Load is the sum of the metric over the replicas that are neither Starting
	// nor Missing. The metric may be, for example, requests per second or CPU
	// cores. If no replica reports, it is the load that arrives for the service,
	// as measured in front of it. While there are replicas, such a load can only
	// add more. A negative, infinite or NaN load counts as unknown, like a missed
	// sample.
	Load float64
}

// known reports whether the sample has a usable load.
func (s *Sample) known() bool {
	return s.Load >= 0 && finite(s.Load) && s.Starting >= 0 && s.Missing >= 0 && s.Starting <= s.Replicas &&
		(s.Missing < s.Replicas-s.Starting || s.Replicas == 0 && s.Missing == 0)
}

// hasLoad reports whether the sample can justify a scale-up. Unlike known, it
// also holds if no replica reports but load arrives: overload is a common reason
// why none is ready. A load of 0 is then only a sum over no replicas.
func (s *Sample) hasLoad() bool {
	counted := s.Starting >= 0 && s.Missing >= 0 && s.Starting <= s.Replicas && s.Missing <= s.Replicas-s.Starting
	return s.known() || counted && s.Load > 0 && finite(s.Load)
}

// whole reports whether the sample has all of the load.
func (s *Sample) whole() bool { return s.Missing == 0 && s.known() }

// History is a list of samples, sorted by time.
type History []Sample

// Trim returns the suffix of h that later decisions of the policy may need.
func (p Policy) Trim(h History) History {
	if len(h) == 0 {
		return h
	}
	kept := h.around(p.reach())
	if kept[0].known() {
		return kept
	}
	// An earlier sample may bridge the gap at the beginning of a window.
	earlier := h[:len(h)-len(kept)+1]
	return h[len(earlier)-len(earlier.around(p.MaxAge)):]
}

// reach returns how far a decision looks back.
func (p *Policy) reach() time.Duration {
	return max(p.Up.reach(), p.Down.reach(), p.Idle, p.StartTimeout, p.Predict.reach())
}

func (r *Rules) reach() time.Duration {
	reach := r.Window
	for _, l := range r.Limits {
		reach = max(reach, l.Per)
	}
	return reach
}

func (h History) latest() *Sample { return &h[len(h)-1] }

// until returns the samples that are not after t. It searches from the end,
// because t is usually recent.
func (h History) until(t time.Time) History {
	back := 1
	for back < len(h) && h[len(h)-back].At.After(t) {
		back *= 2
	}
	from := max(len(h)-back, 0)
	return h[:from+sort.Search(len(h)-from, func(i int) bool { return h[from+i].At.After(t) })]
}

// older returns how many samples are at least d older than the latest.
func (h History) older(d time.Duration) int { return len(h.until(h.latest().At.Add(-d))) }

// window returns the latest sample and those that are less than d older.
func (h History) window(d time.Duration) History { return h[min(h.older(d), len(h)-1):] }

// around returns the shortest end of h that reaches back by d, or all of h.
func (h History) around(d time.Duration) History { return h[max(h.older(d)-1, 0):] }

// covers reports whether the samples with a known load reach back by d without
// a longer gap.
func (h History) covers(d, gap time.Duration) bool {
	later := h.latest().At
	for _, s := range slices.Backward(h) {
		if !s.known() {
			continue
		}
		if later.Sub(s.At) > gap {
			return false
		}
		if h.latest().At.Sub(s.At) >= d {
			return true
		}
		later = s.At
	}
	return false // the history is too short
}

// rose reports whether replicas were added less than d ago.
func (h History) rose(d time.Duration) bool {
	h = h.window(d)
	for i := 1; i < len(h); i++ {
		if h[i].Replicas > h[i-1].Replicas {
			return true
		}
	}
	return false
}
