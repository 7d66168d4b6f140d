package scale

import (
	"errors"
	"fmt"
	"math"
	"time"
)

// MaxReplicas is the largest number of replicas in a policy or a sample.
const MaxReplicas = 1_000_000

// Policy holds the settings of a scaler. Start from [New]: a zero field means
// zero, not a default.
type Policy struct {
	// Target is the desired load per replica, in the unit of Sample.Load. Set it
	// below a replica's capacity, because new replicas take time to start.
	Target float64
	// Min and Max bound the replica count. Min 0 enables scale to zero.
	Min, Max int
	// Up and Down are the rules for scaling up and down.
	Up, Down Rules
	// Idle is the time without load after which the last replica is removed.
	Idle time.Duration
	// MaxAge is the age at which a sample becomes stale. It must exceed the
	// sampling interval, because scaling down is blocked while Down.Window
	// contains a gap between samples that is longer than MaxAge.
	MaxAge time.Duration
	// StartTimeout limits how long replicas that are still starting can block
	// scaling down. It is measured from the scale-up.
	StartTimeout time.Duration
	// Predict adds replicas for the forecast load. The zero value disables it.
	Predict Prediction
	// Request is the resource request of one replica, in the unit of Target. Set
	// it only if Target is a utilization of that request. When scaling down, a
	// replica without a metric is assumed to have a load of max(Request, Target),
	// as in the HPA.
	Request float64
}

// Rules limit scaling in one direction, like behavior.scaleUp and
// behavior.scaleDown of the HPA.
type Rules struct {
	// Tolerance is the largest relative deviation from the target that causes no
	// scaling. 0.1 means 10%.
	Tolerance float64
	// Window is the stabilization window. The policy makes the smallest change
	// that any sample in the window recommends.
	Window time.Duration
	// Limits bound the rate of change. The most permissive limit applies, or the
	// least permissive one if Strictest is set. If Limits is empty, the rate is
	// unlimited.
	Limits    []Limit
	Strictest bool
	// Disabled blocks scaling in this direction, except to enforce Min and Max
	// and to scale up from zero.
	Disabled bool
}

// Limit allows a change of at most Replicas, or of at most Percent rounded up,
// within any period of length Per. The percentage is of the replica count at
// the start of the period.
type Limit struct {
	Replicas, Percent int
	Per               time.Duration
}

// New returns a policy with the defaults of the HPA's behavior field, without
// prediction. It expects a sample about every 15 seconds.
func New(target float64, minReplicas, maxReplicas int) Policy {
	const period = 15 * time.Second
	return Policy{
		Target: target, Min: minReplicas, Max: maxReplicas,
		Up:   Rules{Tolerance: 0.1, Limits: []Limit{{Percent: 100, Per: period}, {Replicas: 4, Per: period}}},
		Down: Rules{Tolerance: 0.1, Window: 5 * time.Minute},
		Idle: 15 * time.Minute, MaxAge: 90 * time.Second, StartTimeout: 10 * time.Minute,
	}
}

// Validate returns an error that lists every invalid field, or nil.
func (p Policy) Validate() error {
	var w faults
	expect(&w, p.Target > 0 && finite(p.Target), "", "Target", p.Target, "a number above 0")
	expect(&w, p.Request >= 0 && finite(p.Request), "", "Request", p.Request, "a number of at least 0")
	expect(&w, p.Min >= 0, "", "Min", p.Min, "at least 0")
	expect(&w, p.Max >= max(p.Min, 1) && p.Max <= MaxReplicas, "", "Max", p.Max, "1 to a million, and at least Min")
	expect(&w, p.Idle >= 0, "", "Idle", p.Idle, "at least 0")
	expect(&w, p.MaxAge > 0, "", "MaxAge", p.MaxAge, "more than the time between two samples")
	expect(&w, p.StartTimeout >= 0, "", "StartTimeout", p.StartTimeout, "at least 0")
	p.Up.validate(&w, "Up.")
	p.Down.validate(&w, "Down.")
	p.Predict.validate(&w, "Predict.")
	return errors.Join(w...)
}

func (r *Rules) validate(w *faults, in string) {
	expect(w, r.Tolerance >= 0 && r.Tolerance < 1, in, "Tolerance", r.Tolerance, "at least 0 and below 1")
	expect(w, r.Window >= 0, in, "Window", r.Window, "at least 0")
	for _, l := range r.Limits {
		amount := max(l.Replicas, l.Percent)
		expect(w, min(l.Replicas, l.Percent) == 0 && amount > 0 && amount <= MaxReplicas && l.Per > 0,
			in, "Limits", l, "either Replicas or Percent from 1 to a million, and Per above 0")
	}
}

type faults []error

// expect is generic so that a valid value is not copied to the heap.
func expect[T any](w *faults, ok bool, in, field string, value T, expected string) {
	if !ok {
		*w = append(*w, fmt.Errorf("scale: %s%s is %+v, expected %s", in, field, value, expected))
	}
}

func finite(x float64) bool { return math.Abs(x) <= math.MaxFloat64 }
