package explain

import (
	"context"
	"slices"
	"sort"
	"strings"

	"github.com/tenet-go/tenet/linearizability/certificate"
	"github.com/tenet-go/tenet/linearizability/engine"
)

// Explanation says why a history is not linearizable. If the history has
// several violations, all fields are about the same one.
type Explanation struct {
	// Earliest is the operation at whose return no order exists, as a position
	// in History.Operations. Exact is true if an order existed until then. If
	// Exact is false, there may be an earlier operation, since some prefix was
	// not decided; or the earliest violation was too hard to find or to
	// certify, and Earliest is the operation of Part that returned last.
	Earliest int32
	Exact    bool
	// Part is a small part of the history that proves that the whole history is
	// not linearizable.
	Part certificate.Witness
	// Begins is the state of the object at the beginning of Part, if it is not
	// the initial state. This happens if the model is a model.Accumulator: the
	// state then includes earlier operations that Part leaves out.
	Begins string
	// Pattern names the violation that the engine found, if it gave a reason,
	// for example "crossing zones".
	Pattern string
	// Sentence says in plain English what is wrong.
	Sentence string
	// Anomaly is set if two transactions of Part form a known anomaly. Pattern is
	// then its name, and Sentence describes it. It need not include Earliest.
	Anomaly *Anomaly
	// StatesBefore are the possible states of the object when the last
	// operation of Part ran, if they are known and not too many. WholeStates is
	// true if they follow from all operations up to that moment, and false if
	// they follow only from the operations of Part.
	StatesBefore []string
	WholeStates  bool
}

// Explain says why p is not linearizable. p must not be linearizable. w is the
// engine's witness, or nil; a witness that proves nothing is ignored. When ctx
// ends, Explain returns soon with the result so far; the part may then be all
// of p.
//
// If possible, the part is so small that the brute force of package certificate
// can decide it. The caller should verify Part with certificate.CheckWitness.
func Explain(ctx context.Context, p *engine.Problem, decide Decide, w *engine.Witness) (*Explanation, error) {
	f, err := find(ctx, p, decide, w)
	if err != nil {
		return nil, err
	}
	failing := f.failing
	if failing < 0 {
		failing = f.earliest
	}
	e := &Explanation{Earliest: p.Index[failing], Exact: f.exact && failing == f.earliest, Part: f.part.witness(p)}
	e.Begins = f.part.begins(p)
	states := e.findStates(ctx, p, f)
	if f.fromWitness && describes(p, w, f.part) {
		e.Pattern, e.Sentence = w.Pattern, w.Reason
	} else {
		e.Sentence = sentence(p, f.part, failing, states, e.WholeStates)
	}
	e.nameAnomaly(ctx, p, f.part, failing)
	return e, nil
}

// describes reports whether the engine's reason is about the part that remains
// of its witness. Outside the part it may name only writes that were called
// after the cut, too late to explain a result.
func describes(p *engine.Problem, w *engine.Witness, s part) bool {
	return w.Reason != "" && !slices.ContainsFunc(w.Ops, func(i int32) bool {
		_, kept := slices.BinarySearch(s.ops, i)
		tooLate := p.Operation(i).Call > s.cut && !p.Action(i).ReadOnly
		return !kept && !tooLate && strings.Contains(w.Reason, p.Describe(i))
	})
}

// findStates finds the possible states of the object. It first uses all
// operations. If these have too many orders, it uses only the operations of the
// part.
func (e *Explanation) findStates(ctx context.Context, p *engine.Problem, f *found) *possible {
	if f.failing < 0 {
		return nil
	}
	if called := sort.Search(p.Len(), func(i int) bool { return p.Call[i] > p.Return[f.failing] }); called > quickLen {
		return e.statesOfPart(ctx, p, f)
	}
	if prefix, err := Prefix(p, p.Return[f.failing]); err == nil {
		if states, ok := whenRan(ctx, p, prefix, f.failing); ok {
			e.StatesBefore, e.WholeStates = states.states, true
			return &states
		}
	}
	return e.statesOfPart(ctx, p, f)
}

func (e *Explanation) statesOfPart(ctx context.Context, p *engine.Problem, f *found) *possible {
	if problem, err := f.part.problem(p); err == nil {
		if states, ok := whenRan(ctx, p, problem, f.failing); ok {
			e.StatesBefore = states.states
			return &states
		}
	}
	return nil
}
