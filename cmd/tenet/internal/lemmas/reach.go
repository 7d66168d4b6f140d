package lemmas

import (
	"cmp"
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
	walkLength    = 30
	// stepsPerUnit is the number of successors from which a step counts twice.
	stepsPerUnit = 64
	// maxChecked limits the states of a run of the model checker.
	maxChecked = 2 * maxInitial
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
	work  int
	// wrong ends a path that violates a formula of the model.
	wrong *visit
}

func (in *instance) explorer() *explorer { return &explorer{instance: in, seen: map[uint64]bool{}} }

// explore fills in.states. It returns the path to an error if it meets one, and
// whether it has found states and no error.
func (in *instance) explore(ctx context.Context) (wrong *visit, ok bool) {
	x := in.explorer()
	initial := x.initial()
	for _, v := range initial {
		x.record(v)
	}
	i := 0
	for ; i < len(x.found) && len(x.found) < breadthStates && x.wrong == nil && ctx.Err() == nil; i++ {
		for _, next := range x.expand(x.found[i]) {
			if v := x.take(x.found[i], next); v != nil {
				x.record(v)
			}
		}
	}
	if in.complete = i == len(x.found) && len(initial) < keptInitial; !in.complete {
		x.walk(ctx, initial, walkSteps, x.record)
	}
	in.states = x.found
	in.random.Shuffle(len(x.found), func(i, j int) { x.found[i], x.found[j] = x.found[j], x.found[i] })
	return x.wrong, x.wrong == nil && len(initial) > 0 && ctx.Err() == nil
}

// reachable returns a random reachable state.
func (in *instance) reachable() eval.State { return in.states[in.random.IntN(len(in.states))].to }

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

// expand returns the successors of a state.
func (x *explorer) expand(v *visit) []step {
	steps, undefined := x.steps(v.to)
	if x.work += 1 + len(steps)/stepsPerUnit; undefined {
		x.wrong = v
		return nil
	}
	return steps
}

// take returns the state after a step, or nil if it is wrong or outside the
// model's constraints.
func (x *explorer) take(v *visit, next step) *visit {
	if !x.allowed(v.to, next) {
		x.wrong = &visit{next, v}
		return nil
	}
	if !x.bounded(next.to) || !x.all(x.model.Program.ActionConstraints, v.to, next.to) {
		return nil
	}
	return &visit{next, v}
}

// walk takes about so many random steps. Uniform walks rarely get far when a crash
// or an abort is always possible. So each walk has its own weights for the
// actions, favors rare ones, and often continues after an earlier step of one.
func (x *explorer) walk(ctx context.Context, starts []*visit, steps int, arrive func(*visit)) {
	weights := make([]float64, len(x.model.Program.Actions))
	after := make([][]*visit, len(weights))
	for _, v := range starts {
		after[v.action] = append(after[v.action], v)
	}
	for end := x.work + steps; x.work < end && x.wrong == nil && ctx.Err() == nil; {
		for i := range weights {
			weights[i] = 1 / float64((1+len(after[i]))<<x.random.IntN(8))
		}
		from := after[x.random.IntN(len(after))]
		if len(from) == 0 || x.random.IntN(4) == 0 {
			from = starts
		}
		v := from[x.random.IntN(len(from))]
		for i := 0; v != nil && i < walkLength; i++ {
			arrive(v)
			all := x.expand(v)
			if len(all) == 0 {
				break
			}
			if v = x.take(v, x.choose(all, weights)); v != nil {
				after[v.action] = append(after[v.action], v)
			}
		}
	}
}

// choose returns one of some steps. An action has its weight however many steps
// it has.
func (x *explorer) choose(all []step, weights []float64) (chosen step) {
	counts, sum := make([]float64, len(weights)), 0.0
	for _, next := range all {
		counts[next.action]++
	}
	for _, next := range all {
		weight := weights[next.action] / counts[next.action]
		if sum += weight; x.random.Float64()*sum < weight {
			chosen = next
		}
	}
	return chosen
}

// check runs the model checker on at most maxChecked states. Unless only is nil,
// it expands no states but those with these hashes.
func (in *instance) check(ctx context.Context, only map[uint64]bool) (*check.Result, error) {
	program := *in.model.Program
	program.CheckDeadlock, program.Symmetry, program.View = false, nil, nil
	program.Assumptions = slices.DeleteFunc(slices.Clone(program.Assumptions), func(p *eval.Predicate) bool {
		_, err := in.engine.Holds(p, nil, nil)
		return inconclusive(err)
	})
	spec := check.Of(&program)
	if whole := spec.New; only != nil {
		spec.New = func(h eval.Host) check.Evaluator { return restricted{whole(h), only} }
	}
	result, err := check.Run(ctx, spec, check.Options{Workers: 1, MaxStates: maxChecked})
	return result, cmp.Or(context.Cause(ctx), err)
}

func isError(r *check.Result) bool { return r.Verdict != check.OK && r.Verdict != check.Undecided }

// report has the model checker follow a path, so that the error at its end is
// reported as usual. Without a path, it checks the initial states.
func (in *instance) report(ctx context.Context, end *visit) (*check.Result, error) {
	onPath := map[uint64]bool{}
	for v := end; v != nil; v = v.before {
		onPath[v.to.Hash()] = true
	}
	result, err := in.check(ctx, onPath)
	switch {
	case err != nil || isError(result):
		return result, err
	case result.Limit != "":
		return nil, errors.New("the model checker cannot sample the model: " + result.Limit)
	case end == nil:
		return nil, errors.New("the model has no initial state: choose constants with which Init can be true")
	}
	return nil, errors.New("a formula of the model failed once and held on the same states later: inference needs formulas that depend only on the state")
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
