package step

import (
	"sync"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/value"
)

// StepAlways reports whether a step is a step of the action whatever the
// unknown values in the two states are (see value.Unknown). Unknown values may
// be variables, values of a variable that is a tuple, and further elements of a
// variable that is a set. So one answer holds for all states that differ only
// in what the step does not touch. If StepAlways returns false, the step must
// be judged with all values.
//
// The formula of the action is evaluated as for any step. Where it needs to
// know an unknown value, the evaluation fails, and the answer is false.
// Statistics counts such a step as one step.
func (s *Stepper) StepAlways(name machine.Action, before, after value.State) bool {
	a, known := s.actions[name]
	if !known || s.models() {
		return false
	}
	w := s.worker(value.State{})
	defer s.release(w)
	from, to := make(eval.State, len(s.Variables())), make(eval.State, len(s.Variables()))
	if w.arrange(before) != nil || w.arrange(after) != nil {
		return false
	}
	w.given = nil
	for i, place := range w.places {
		var more, moreAfter value.Value
		from[i], more = w.partly(i, before.Values()[place])
		to[i], moreAfter = w.partly(i, after.Values()[place])
		if more != moreAfter || !more.IsZero() && !s.grows(a, i) {
			return false
		}
	}
	w.judged.steps++
	formula, err := s.steps.Find(string(name))
	if err != nil || !w.judges.HoldsSurely(formula, from, to) {
		return false
	}
	w.judged.accepted[a.at]++
	return true
}

// partly converts a value that may have unknown parts. If it is a set with
// unknown further elements, these are returned as more, and d has the others.
func (w *worker) partly(variable int, v value.Value) (d datum.Datum, more value.Value) {
	switch {
	case v.IsUnknown():
		return w.stepper.unknown(v), more
	case v.IsSet():
		if elems := v.Elements(); len(elems) > 0 && elems[0].IsUnknown() { // they come first
			return w.convert(variable, value.Set(elems[1:]...)), elems[0]
		}
	case v.IsTuple():
		elems, some := v.Elements(), false
		for _, e := range elems {
			some = some || e.IsUnknown()
		}
		if some {
			data := make([]datum.Datum, len(elems))
			for i, e := range elems {
				data[i], _ = w.partly(variable, e)
			}
			return datum.Tuple(data), more
		}
	}
	return w.convert(variable, v), more
}

// unknowns has what is needed to judge steps between states that are not known
// completely.
type unknowns struct {
	once      sync.Once
	hasModels bool
	mu        sync.Mutex
	data      map[value.Value]datum.Datum
	growing   map[int]map[string]bool // by variable: see eval.Steps.Growing
}

// models reports whether the specification has model values. They can be
// compared with any value, also with unknown ones.
func (s *Stepper) models() bool {
	s.partial.once.Do(func() { s.partial.hasModels = s.steps.HasModels() })
	return s.partial.hasModels
}

// unknown returns the datum for an unknown value.
func (s *Stepper) unknown(v value.Value) datum.Datum {
	u := &s.partial
	u.mu.Lock()
	defer u.mu.Unlock()
	d, made := u.data[v]
	if !made {
		if u.data == nil {
			u.data = map[value.Value]datum.Datum{}
		}
		d = datum.Unknown()
		u.data[v] = d
	}
	return d
}

// grows reports whether an action only adds elements to a variable.
func (s *Stepper) grows(a *action, variable int) bool {
	u := &s.partial
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.growing[variable] == nil {
		if u.growing == nil {
			u.growing = map[int]map[string]bool{}
		}
		u.growing[variable] = s.steps.Growing(variable)
	}
	return u.growing[variable][string(a.name)]
}
