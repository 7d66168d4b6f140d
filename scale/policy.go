package scale

import (
	"errors"
	"fmt"
	"math"
	"time"
)

// MaxReplicas is the largest number of replicas in a policy or a sample.
const MaxReplicas = 1_000_000

// Policy has the settings of a scaler. Begin with [New]: a field that is 0 means
// 0, and not a default.
type Policy struct {
	// Target is the load that one replica should have, in the unit of Sample.Load.
	// It is less than what a replica can take, because new ones need time.
	Target float64
	// Min and Max bound the replicas. With Min 0 the service scales to zero.
	Min, Max int
	// Up and Down say how replicas are added and removed.
	Up, Down Rules
	// Idle is how long there must be no load before the last replica goes.
	Idle time.Duration
	// MaxAge is how long a sample is trusted. It must be more than the time between
	// two samples, because nothing is removed while Down.Window has a longer gap.
	MaxAge time.Duration
	// StartTimeout is how long after a rise replicas that are still starting keep
	// the number from falling.
	StartTimeout time.Duration
	// Predict adds replicas for the load that is expected. The zero value does not.
	Predict Prediction
	// Request is the resource request of one replica, in the unit of Target, if
	// Target is a utilization of it, and otherwise 0. For a fall, a replica without
	// a metric counts as having the larger of Request and Target, as in the HPA.
	Request float64
}

// Rules limit scaling in one direction, like behavior.scaleUp and
// behavior.scaleDown of the HPA.
type Rules struct {
	// Tolerance is how far the load may be from the target without a change: 0.1
	// is 10%.
	Tolerance float64
	// Window is the stabilization window. A change goes only as far as all samples
	// of this time recommend.
	Window time.Duration
	// Limits bound the rate of change. The one that allows most counts, or with
	// Strictest the one that allows least. Without limits any rate is allowed.
	Limits    []Limit
	Strictest bool
	// Disabled allows no change, except to keep Min and Max and to wake from zero.
	Disabled bool
}

// Limit allows a change of so many Replicas, or of so many Percent rounded up,
// from the number that there was the time Per ago.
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

// Validate returns an error that lists what is wrong with the policy, or nil.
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
