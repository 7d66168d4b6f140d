package simulate

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/tenet-go/tenet/scale"
)

// HPA is a model of Kubernetes' horizontal pod autoscaler with its defaults. It
// follows the documentation and the controller in pkg/controller/podautoscaler,
// and is not Kubernetes' code. It shares no code with [scale.Policy], so that each
// is a check of the other.
//
// It remembers its recommendations, so each run needs its own.
type HPA struct {
	Target   float64
	Min, Max int
	// Window is the stabilization window for scaling down, 5 minutes in Kubernetes.
	Window time.Duration
	// Request is a pod's resource request if Target is a utilization of it, and 0
	// for a target average value. When scaling down, a pod without a metric counts
	// as using the larger of Request and Target.
	Request float64
	// Behavior reports that the autoscaler has a behavior field, whose default limit
	// is 100% or 4 more pods in 15 seconds. Without one, each decision goes to the
	// highest recommendation of the window, but from n pods to at most max(2n, 4).
	Behavior bool

	recommended, changed []event
}

type event struct {
	at       time.Time
	replicas int
}

func since(events []event, t time.Time) []event {
	for len(events) > 0 && !events[0].at.After(t) {
		events = events[1:]
	}
	return events
}

// Decide implements [Scaler]. It looks at the latest sample, which must exist.
func (h *HPA) Decide(now time.Time, history scale.History) scale.Decision {
	s := history[len(history)-1]
	if h.recommended == nil {
		h.recommended = []event{{now, s.Replicas}}
	}
	n := s.Replicas
	if s.Replicas > s.Starting+s.Missing {
		desired := h.desired(s)
		h.recommended = append(since(h.recommended, now.Add(-h.Window)), event{now, desired})
		highest := slices.MaxFunc(h.recommended, func(a, b event) int { return a.replicas - b.replicas })
		if n = highest.replicas; h.Behavior {
			n = min(n, max(s.Replicas, desired))
		}
	}
	h.changed = since(h.changed, now.Add(-15*time.Second))
	n = max(min(n, h.limit(s.Replicas), h.Max), h.Min, 1)
	if n == s.Replicas {
		return scale.Decision{Replicas: n}
	}
	h.changed = append(h.changed, event{now, n - s.Replicas})
	return scale.Decision{Replicas: n, Rule: scale.Loaded, Why: fmt.Sprintf("Go from %d to %d, at a load of %.6g.", s.Replicas, n, s.Load)}
}

// limit returns the most pods that one decision may scale up to.
func (h *HPA) limit(current int) int {
	if !h.Behavior {
		return max(2*current, 4)
	}
	before := current
	for _, e := range h.changed {
		before -= e.replicas
	}
	return max(2*before, before+4, current)
}

// desired follows the section "Algorithm details".
func (h *HPA) desired(s scale.Sample) int {
	const tolerance, rounding = 0.1, 1e-9
	pods, sum := s.Replicas-s.Starting-s.Missing, s.Load
	first := sum / float64(pods) / h.Target
	if first < 1 {
		pods, sum = pods+s.Missing, sum+float64(s.Missing)*max(h.Request, h.Target)
	} else {
		pods += s.Missing + s.Starting
	}
	ratio := sum / float64(pods) / h.Target
	if math.Abs(ratio-1) <= tolerance+rounding || (ratio < 1) != (first < 1) {
		return s.Replicas
	}
	return int(math.Ceil(min(ratio*float64(pods), scale.MaxReplicas) - rounding))
}
