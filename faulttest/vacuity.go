package faulttest

import (
	"errors"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

var errAcceptsAll = errors.New("the model accepts each operation both before and after all others, so the run shows nothing: " +
	"Step must compare the output with the state, and reads must observe writes")

// rejectsAny reports whether a model rejects an operation of one object in a place
// where it may not belong: before all others, or after them. That is the evidence
// that the model can tell a right history from a wrong one.
func rejectsAny[State, Op any](initial State, ops []Op, step func(State, Op) (State, bool)) (rejected bool) {
	defer func() {
		// The model need not expect these places, and a panic is no acceptance.
		if recover() != nil {
			rejected = true
		}
	}()
	final := initial
	for _, op := range ops {
		next, ok := step(final, op)
		if !ok {
			return true
		}
		final = next
	}
	for _, op := range ops {
		_, fitsFirst := step(initial, op)
		_, fitsLast := step(final, op)
		if !fitsFirst || !fitsLast {
			return true
		}
	}
	return false
}

// requireRejection returns errAcceptsAll unless rejectsAny holds for some key.
func requireRejection(m model.Model, h *history.History) error {
	actions := map[history.Value][]model.Action{}
	for i := range h.Operations {
		op := &h.Operations[i]
		action, err := model.Decode(m, op)
		if err == nil && action.Op != model.Skip {
			actions[op.Key] = append(actions[op.Key], action)
		}
	}
	for key, ofKey := range actions {
		if rejectsAny(model.OfKey(m, key).Init(), ofKey, model.State.Step) {
			return nil
		}
	}
	return errAcceptsAll
}
