package lemmas

import (
	"context"
	"errors"
	"slices"

	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/eval"
)

// Bounds of the sample of reachable states, for each instance.
const (
	maxInitial    = 100_000 // initial states that are enumerated
	keptInitial   = 300     // a uniform sample of those
	breadthStates = 1500    // of the breadth-first search
	walkSteps     = 6000    // of all random walks
	walkLength    = 60
)

// visit is a state with a path to it.
type visit struct {
	step
	before *visit
}

// explorer samples reachable states.
type explorer struct {
	*instance
	seen  map[uint64]bool
	found []*visit
	// wrong ends a path that violates a formula of the model.
	wrong *visit
}

func (in *instance) explorer() *explorer { return &explorer{instance: in, seen: map[uint64]bool{}} }

// explore fills in.states. It returns the model checker's report if it meets an error.
func (in *instance) explore(ctx context.Context) (*check.Result, error) {
	x := in.explorer()
	initial := x.initial()
	for _, v := range initial {
		x.record(v)
	}
	i := 0
	for ; i < len(x.found) && len(x.found) < breadthStates && x.wrong == nil && ctx.Err() == nil; i++ {
		for _, v := range x.expand(x.found[i]) {
			x.record(v)
		}
	}
	if i < len(x.found) {
		x.walk(ctx, initial, walkSteps)
	}
	if x.wrong != nil || len(initial) == 0 {
		return in.report(ctx, x.wrong)
	}
	in.states = x.states()
	return nil, context.Cause(ctx)
}

func (x *explorer) states() (all []eval.State) {
	for _, v := range x.found {
		all = append(all, v.to)
	}
	x.random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}

func (x *explorer) initial() (kept []*visit) {
	count := 0
	err := x.engine.Initial(func(s eval.State) bool {
		if count++; len(kept) < keptInitial {
			kept = append(kept, &visit{step: step{to: slices.Clone(s)}})
		} else if i := x.random.IntN(count); i < keptInitial {
			copy(kept[i].to, s)
		}
		return count < maxInitial
	})
	if err != nil {
		return nil
	}
	for _, v := range kept {
		if !x.safe(v.to, eval.AllVariables) {
			x.wrong = v
		}
	}
	return kept
}

func (x *explorer) record(v *visit) {
	if hash := v.to.Hash(); !x.seen[hash] {
		x.seen[hash], x.found = true, append(x.found, v)
	}
}

// expand returns the successors of a state within the model's constraints.
func (x *explorer) expand(v *visit) (all []*visit) {
	steps, undefined := x.steps(v.to)
	if undefined {
		x.wrong = v
		return nil
	}
	for _, next := range steps {
		if !x.allowed(v.to, next) {
			x.wrong = &visit{next, v}
			return nil
		}
		if x.bounded(next.to) && x.all(x.model.Program.ActionConstraints, v.to, next.to) {
			all = append(all, &visit{next, v})
		}
	}
	return all
}

// walk takes random steps. Each walk has its own weights for the actions, so
// that some get far although a crash or an abort is always possible.
func (x *explorer) walk(ctx context.Context, starts []*visit, steps int) {
	weights := make([]float64, len(x.model.Program.Actions))
	for steps > 0 && x.wrong == nil && ctx.Err() == nil {
		for i := range weights {
			weights[i] = 1 / float64(int(1)<<x.random.IntN(8))
		}
		v := starts[x.random.IntN(len(starts))]
		for i := 0; v != nil && i < walkLength; i++ {
			x.record(v)
			v, steps = x.choose(x.expand(v), weights), steps-1
		}
	}
}

// choose returns a step, or nil if there is none. An action has its weight
// however many steps it has.
func (x *explorer) choose(all []*visit, weights []float64) (chosen *visit) {
	counts, sum := make([]float64, len(weights)), 0.0
	for _, v := range all {
		counts[v.action]++
	}
	for _, v := range all {
		weight := weights[v.action] / counts[v.action]
		if sum += weight; x.random.Float64()*sum < weight {
			chosen = v
		}
	}
	return chosen
}

// report has the model checker follow a path, so that the error at its end is
// reported as usual. Without a path, it checks the initial states.
func (in *instance) report(ctx context.Context, end *visit) (*check.Result, error) {
	program := *in.model.Program
	program.CheckDeadlock, program.Symmetry, program.View = false, nil, nil
	program.Assumptions = slices.DeleteFunc(slices.Clone(program.Assumptions), func(p *eval.Predicate) bool {
		_, err := in.engine.Holds(p, nil, nil)
		return inconclusive(err)
	})
	onPath := map[uint64]bool{}
	for v := end; v != nil; v = v.before {
		onPath[v.to.Hash()] = true
	}
	spec := check.Of(&program)
	whole := spec.New
	spec.New = func(h eval.Host) check.Evaluator { return restricted{whole(h), onPath} }
	result, err := check.Run(ctx, spec, check.Options{Workers: 1, MaxStates: 2 * maxInitial})
	switch {
	case err != nil || ctx.Err() != nil:
		return nil, errors.Join(err, context.Cause(ctx))
	case result.Verdict != check.OK && result.Verdict != check.Undecided:
		return result, nil
	case end == nil:
		return nil, &InputError{"the model has no initial state: choose constants with which Init can be true"}
	}
	return nil, &InputError{"a formula of the model failed once and held on the same states later: inference needs formulas that depend only on the state"}
}

// restricted is an evaluator that expands only some states.
type restricted struct {
	check.Evaluator
	states map[uint64]bool
}

// Next implements check.Evaluator.
func (r restricted) Next(s eval.State, yield func(int, eval.State) bool) error {
	if !r.states[s.Hash()] {
		return nil
	}
	return r.Evaluator.Next(s, yield)
}
