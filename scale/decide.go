package scale

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Decision is a desired replica count, with its reason.
type Decision struct {
	Replicas int
	// Rule is the last rule that determined the count, for programs and metrics.
	Rule Rule
	// Why is a human-readable sentence. Its wording may change.
	Why string
}

// Rule names a reason for a decision.
type Rule string

// The rules, in the order in which they apply.
const (
	Invalid      Rule = "invalid"       // the policy is not valid
	NoData       Rule = "no data"       // no recent sample has a load
	Tolerated    Rule = "tolerated"     // the replicas suit the load
	Loaded       Rule = "load"          // the current load needs this count
	Stabilized   Rule = "stabilized"    // an earlier sample in the window limits the change
	Predicted    Rule = "predicted"     // the forecast needs this count
	ShortHistory Rule = "short history" // the window has a gap
	Starting     Rule = "starting"      // replicas were just added
	Limited      Rule = "limited"       // a rate limit applies
	NotIdle      Rule = "not idle"      // one replica is kept or started
	Bounded      Rule = "bounded"       // Min or Max
	Blocked      Rule = "blocked"       // a Loop postpones a scale-down; Decide never returns it
)

// Decide returns the desired replica count at the time now. It ignores samples
// after now.
//
// If the policy is invalid or the latest sample has no metric, Decide returns
// the replica count of the latest sample. A sample older than MaxAge can only
// raise the count. For an empty history it returns Max, the only count that
// cannot remove a needed replica.
func (p Policy) Decide(now time.Time, history History) Decision {
	return p.DecideWith(now, history, p.Predict.Forecast)
}

// DecideWith is like [Policy.Decide], but gets the forecast from a function, such
// as a cache of [Prediction.Forecast]. The function receives the samples up to
// now. It is not called if Predict.Lead is 0.
func (p Policy) DecideWith(now time.Time, history History, forecast func(History) Forecast) Decision {
	if len(history) == 0 {
		return Decision{p.Max, NoData, fmt.Sprintf("Use the maximum of %d, because there is no sample of the current replica count.", p.Max)}
	}
	h := history.until(now)
	current := history.latest().Replicas
	if len(h) > 0 {
		current = h.latest().Replicas
	}
	var d Decision
	if err := p.Validate(); err != nil {
		d.set(current, Invalid, "the policy is not valid (%s)", strings.ReplaceAll(err.Error(), "\n", "; "))
		return d.from(current)
	}
	switch {
	case len(h) == 0:
		d.set(current, NoData, "all samples are in the future")
	case !h.latest().hasLoad():
		d.set(current, NoData, "no ready replica has reported its load")
	default:
		p.follow(&d, h.latest())
		p.stabilize(&d, h)
		p.predict(&d, h, forecast)
		p.hesitate(&d, h)
		p.limit(&d, h)
		p.stayAwake(&d, h)
		// The sample shows the replicas from before the decision that it caused. To
		// stay at those would undo a rise.
		if age := now.Sub(h.latest().At); age > p.MaxAge {
			d.setStale(max(d.Replicas, current), current, age.Round(time.Second))
		}
	}
	if d.Replicas > p.Max {
		d.set(p.Max, Bounded, "that is the maximum; the count would otherwise be %d", d.Replicas)
	} else if d.Replicas < p.Min {
		d.set(p.Min, Bounded, "%s", whyMinimum(p.Min, d.Replicas, current))
	}
	return d.from(current)
}

// setStale sets the count for a sample that is older than MaxAge. A rise keeps its reason.
func (d *Decision) setStale(replicas, current int, age time.Duration) {
	if replicas > current {
		d.set(replicas, NoData, "%s, although the latest sample is %v old", d.Why, age)
		return
	}
	d.set(replicas, NoData, "the latest sample is %v old, too stale to scale down", age)
}

func whyMinimum(minimum, needed, current int) string {
	if current > minimum {
		return fmt.Sprintf("%d would be enough, but the minimum is %d", needed, minimum)
	}
	return "that is the minimum"
}

func (d *Decision) set(replicas int, rule Rule, because string, args ...any) {
	*d = Decision{replicas, rule, fmt.Sprintf(because, args...)}
}

// from turns the reason into a sentence.
func (d *Decision) from(current int) Decision {
	what := "Stay at "
	if d.Replicas != current {
		what = "Go from " + strconv.Itoa(current) + " to "
	}
	return Decision{d.Replicas, d.Rule, what + strconv.Itoa(d.Replicas) + ", because " + d.Why + "."}
}

// slack keeps rounding errors from deciding: 2.1/0.7 is a little more than 3.
const slack = 1e-9

func roundUp(replicas float64) int { return int(math.Ceil(min(replicas, MaxReplicas) - slack)) }

// amount formats a load with about three digits.
func amount(load float64) string {
	if load >= 100 && load < 1e15 {
		return strconv.FormatInt(int64(math.Round(load)), 10)
	}
	return strconv.FormatFloat(load, 'g', 3, 64)
}

// recommend returns the replica count that a sample with a load needs.
// Missing data is assumed to oppose a change: when scaling up, starting and
// silent replicas count as idle; when scaling down, silent ones count as being
// at the target or at their request.
func (p *Policy) recommend(s *Sample) int {
	least := s.Load / p.Target
	most := least + float64(s.Missing)*(max(p.Request, p.Target)/p.Target)
	switch {
	case least > float64(s.Replicas)*(1+p.Up.Tolerance)+slack:
		return roundUp(least)
	case most < float64(s.Replicas-s.Starting)*(1-p.Down.Tolerance)-slack:
		return roundUp(most)
	}
	return s.Replicas
}

func (p *Policy) follow(d *Decision, s *Sample) {
	if n := p.recommend(s); n == s.Replicas {
		d.set(n, Tolerated, "a load of %s is within tolerance at %s per replica", amount(s.Load), amount(p.Target))
	} else {
		d.set(n, Loaded, "a load of %s needs that many at %s per replica", amount(s.Load), amount(p.Target))
	}
	if s.Missing+s.Starting > 0 {
		d.Why += fmt.Sprintf(", with %d starting and %d without a metric", s.Starting, s.Missing)
	}
}

// stabilize takes the smallest change that a sample of the window recommends. A
// sample without a load recommends nothing: it is a gap, which hesitate checks.
func (p *Policy) stabilize(d *Decision, h History) {
	n, current := d.Replicas, h.latest().Replicas
	switch {
	case n > current:
		for _, s := range h.window(p.Up.Window) {
			if s.hasLoad() {
				n = min(n, max(p.recommend(&s), current))
			}
		}
		if n != d.Replicas {
			because := "every sample in the last %v needed at least that many"
			if n == current {
				because = "more replicas were not needed throughout the last %v"
			}
			d.set(n, Stabilized, because, p.Up.Window)
		}
	case n < current:
		for _, s := range h.window(p.Down.Window) {
			if s.hasLoad() {
				n = max(n, min(p.recommend(&s), current))
			}
		}
		if n != d.Replicas {
			because := "no sample in the last %v needed more"
			if n == current {
				because = "a sample in the last %v does not allow fewer"
			}
			d.set(n, Stabilized, because, p.Down.Window)
		}
	}
}

// hesitate blocks a scale-down that is based on too little data.
func (p *Policy) hesitate(d *Decision, h History) {
	switch s := h.latest(); {
	case d.Replicas >= s.Replicas:
	case !h.covers(p.Down.Window, p.MaxAge):
		d.set(s.Replicas, ShortHistory, "the samples of the last %v are incomplete or have a gap longer than %v", p.Down.Window, p.MaxAge)
	case s.Starting > 0 && h.rose(p.StartTimeout):
		d.set(s.Replicas, Starting, "new replicas are still starting")
	case h.rose(p.Down.Window):
		d.set(s.Replicas, Starting, "replicas were added in the last %v", p.Down.Window)
	}
}

// limit bounds the rate of change.
func (p *Policy) limit(d *Decision, h History) {
	current := h.latest().Replicas
	rules, sign, way := &p.Up, 1, "up"
	if d.Replicas < current {
		rules, sign, way = &p.Down, -1, "down"
	}
	if allowed := rules.allowed(h, sign); sign*(d.Replicas-current) > allowed {
		d.set(current+sign*allowed, Limited, "the load calls for %d, but the scale-%s rate limit does not allow that yet", d.Replicas, way)
	}
}

// allowed returns how many replicas may be added (sign 1) or removed (sign -1).
func (r *Rules) allowed(h History, sign int) int {
	if r.Disabled {
		return 0
	}
	allowed := math.MaxInt
	for i, l := range r.Limits {
		before := h.window(l.Per)[0].Replicas
		used := sign * (h.latest().Replicas - before)
		// A percentage of no replicas would never let a forecast wake the service.
		left := l.Replicas + roundUp(float64(max(before, 1))*float64(l.Percent)/100) - used
		if i == 0 || (left < allowed) == r.Strictest {
			allowed = left
		}
	}
	return max(allowed, 0)
}

// stayAwake keeps the last replica until the service is known to be idle, and
// starts the first one without delay.
func (p *Policy) stayAwake(d *Decision, h History) {
	switch s := h.latest(); {
	case d.Replicas > 0 || p.Min > 0:
	case s.Load > 0:
		d.set(1, NotIdle, "there is a load of %s", amount(s.Load))
	case s.Replicas == 0:
	case !p.idle(h):
		d.set(1, NotIdle, "there is no load, but the service is not known to have been idle for %v", p.Idle)
	default:
		d.set(0, Loaded, "there was no load for %v", p.Idle)
	}
}

// idle reports whether it is known that there was no load for the time Idle.
func (p *Policy) idle(h History) bool {
	busy := func(s Sample) bool {
		hasLoad := s.Load > 0 && finite(s.Load)
		mayHideLoad := s.known() && s.Missing > 0
		return hasLoad || mayHideLoad
	}
	return !slices.ContainsFunc(h.window(p.Idle), busy) && h.covers(p.Idle, p.MaxAge)
}
