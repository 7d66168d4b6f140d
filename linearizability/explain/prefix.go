package explain

import (
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/linearizability/certificate"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// Prefix returns the part of p up to a moment: the operations called until
// then. Operations that had not returned have an unknown outcome. If p is
// linearizable, so is every prefix. Index still refers to p.History, which
// still has the outcomes. An error means that the model does not understand an
// operation without its outcome.
func Prefix(p *engine.Problem, moment int32) (*engine.Problem, error) {
	ops := make([]int32, 0, p.Len())
	for i := range int32(p.Len()) {
		if p.Call[i] <= moment {
			ops = append(ops, i)
		}
	}
	return derive(p, ops, func(i int32) bool { return p.Return[i] > moment })
}

// asPending returns op as it would be recorded if it had not returned.
func asPending(op history.Operation) history.Operation {
	op.Status, op.Output = history.Info, history.Nil
	op.Return, op.ReturnTime, op.ReturnLine = history.Never, history.NoTime, 0
	return op
}

// derive returns the problem of some operations of p, given in increasing
// order. Those for which pending returns true become pending.
func derive(p *engine.Problem, ops []int32, pending func(i int32) bool) (*engine.Problem, error) {
	d := &engine.Problem{Model: p.Model, History: p.History}
	kept := make([]int32, 0, len(ops))
	numbers := map[model.Action]int32{}
	known := map[int32]int32{} // class of p -> class of d
	for _, i := range ops {
		opened := !p.Pending(i) && pending(i)
		class, some := known[p.Class[i]]
		if opened || !some {
			action := *p.Action(i)
			if opened {
				var err error
				if action, err = decodePending(p, i); err != nil {
					return nil, err
				}
			}
			if action.Op == model.Skip {
				continue
			}
			class, some = numbers[action]
			if !some {
				class = int32(len(d.Classes))
				numbers[action] = class
				d.Classes = append(d.Classes, action)
			}
			if !opened {
				known[p.Class[i]] = class
			}
		}
		kept = append(kept, i)
		d.Index, d.Class = append(d.Index, p.Index[i]), append(d.Class, class)
	}
	d.Call, d.Return = moments(p, kept, pending)
	return d, nil
}

func decodePending(p *engine.Problem, i int32) (model.Action, error) {
	op := asPending(*p.Operation(i))
	action, err := model.Decode(p.Model, &op)
	if err != nil {
		return action, &history.Error{
			Name: p.History.Name, Line: int(op.CallLine),
			Msg: fmt.Sprintf("model %s: without its outcome: %v", p.Model.Name(), err),
		}
	}
	return action, nil
}

// moments numbers the moments of some operations of p again, without gaps and
// in the same order.
func moments(p *engine.Problem, ops []int32, pending func(i int32) bool) (calls, returns []int32) {
	type end struct {
		moment, at int32
		isReturn   bool
	}
	ends := make([]end, 0, 2*len(ops))
	calls, returns = make([]int32, len(ops)), make([]int32, len(ops))
	for at, i := range ops {
		ends = append(ends, end{p.Call[i], int32(at), false})
		returns[at] = engine.Never
		if !p.Pending(i) && !pending(i) {
			ends = append(ends, end{p.Return[i], int32(at), true})
		}
	}
	slices.SortFunc(ends, func(a, b end) int { return int(a.moment) - int(b.moment) })
	for moment, e := range ends {
		if e.isReturn {
			returns[e.at] = int32(moment)
		} else {
			calls[e.at] = int32(moment)
		}
	}
	return calls, returns
}

// SubHistory returns a history of the given operations of h, as positions in
// h.Operations, cut as described at certificate.Witness.Cut. It can be written
// to a file and checked. The model should not skip any of the operations, since
// a failed operation counts as pending if it returned after the cut.
func SubHistory(h *history.History, ops []int32, cut int64) *history.History {
	sub := &history.History{Name: h.Name, TimeScale: h.TimeScale}
	sorted := slices.Clone(ops)
	slices.Sort(sorted)
	for _, i := range slices.Compact(sorted) {
		op := h.Operations[i]
		if op.Call > cut {
			continue
		}
		if op.Return > cut {
			op = asPending(op)
		}
		sub.Operations = append(sub.Operations, op)
	}
	return sub
}

// part is a part of a problem: some of its operations, cut at a moment of p's
// history.
type part struct {
	ops []int32 // of the problem, increasing
	cut int64   // as certificate.Witness.Cut
}

// errNeeded says that a part proves nothing, because it leaves out operations
// on which others depend.
var errNeeded = errors.New("explain: the part leaves out what others depend on")

// problem returns the part as a problem. For some models, leaving out
// operations changes the remaining ones. For other models, the caller must not
// leave out operations that are needed.
func (s part) problem(p *engine.Problem) (*engine.Problem, error) {
	d, err := derive(p, s.ops, func(i int32) bool { return p.Operation(i).Return > s.cut })
	if err != nil || !adapts(p.Model) {
		return d, err
	}
	dropped, err := s.dropped(p)
	if err != nil {
		return nil, err
	}
	kept := make([]model.Timed, d.Len())
	for k := range kept {
		op := d.Operation(int32(k))
		kept[k] = timed(*d.Action(int32(k)), op, s.cut)
	}
	left, kept, needed := model.LeaveOut(p.Model, kept, slices.Values(dropped))
	if needed != nil {
		return nil, errNeeded
	}
	d.Model, d.Classes = left, nil
	numbers := map[model.Action]int32{}
	for k := range kept {
		class, some := numbers[kept[k].Action]
		if !some {
			class = int32(len(d.Classes))
			numbers[kept[k].Action] = class
			d.Classes = append(d.Classes, kept[k].Action)
		}
		d.Class[k] = class
	}
	return d, nil
}

// begins describes the initial state of the part, if it differs from that of p.
func (s part) begins(p *engine.Problem) string {
	if _, accumulates := p.Model.(model.Accumulator); !accumulates {
		return ""
	}
	d, err := s.problem(p)
	if err != nil || d.Model.Init().String() == p.Model.Init().String() {
		return ""
	}
	return d.Model.Init().String()
}

// adapts reports whether leaving out operations of a model changes the
// remaining ones.
func adapts(m model.Model) bool {
	_, accumulates := m.(model.Accumulator)
	_, forgets := m.(model.Forgetter)
	return accumulates || forgets
}

// timed returns an action with the times of its operation, as known at the
// moment cut.
func timed(a model.Action, op *history.Operation, cut int64) model.Timed {
	if op.Status == history.Info || op.Return > cut {
		return model.Timed{Action: a, Call: op.Call, Return: history.Never, Optional: true}
	}
	return model.Timed{Action: a, Call: op.Call, Return: op.Return}
}

// dropped lists the operations of p that the part leaves out, except those that
// change nothing.
func (s part) dropped(p *engine.Problem) ([]model.Timed, error) {
	var dropped []model.Timed
	next := 0
	for i := range int32(p.Len()) {
		op := p.Operation(i)
		switch {
		case next < len(s.ops) && s.ops[next] == i:
			next++
			continue
		case op.Call > s.cut:
			return dropped, nil
		case p.Action(i).ReadOnly:
			continue
		}
		action := *p.Action(i)
		if op.Return > s.cut && !p.Pending(i) {
			var err error
			if action, err = decodePending(p, i); err != nil {
				return nil, err
			}
		}
		if action.Op != model.Skip {
			dropped = append(dropped, timed(action, op, s.cut))
		}
	}
	return dropped, nil
}

// witness returns the part as a witness.
func (s part) witness(p *engine.Problem) certificate.Witness {
	w := certificate.Witness{Ops: make([]int32, len(s.ops)), Cut: s.cut}
	for k, i := range s.ops {
		w.Ops[k] = p.Index[i]
	}
	return w
}

// cutAt returns the part of ops up to a moment of p. Operations that return at
// the same clock reading as the last event count as complete. If the part with
// the earlier cut is not linearizable, neither is this one.
func cutAt(p *engine.Problem, ops []int32, moment int32) part {
	if moment == engine.Never {
		return part{ops: ops, cut: history.Never}
	}
	clock := int64(0)
	some := false
	at := func(time int64) {
		if !some || time > clock {
			clock, some = time, true
		}
	}
	for i := range int32(p.Len()) {
		if p.Call[i] <= moment {
			at(p.Operation(i).Call)
		}
		if p.Return[i] <= moment {
			at(p.Operation(i).Return)
		}
	}
	s := part{cut: clock}
	for _, i := range ops {
		if p.Operation(i).Call <= clock {
			s.ops = append(s.ops, i)
		}
	}
	return s
}
