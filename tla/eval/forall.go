package eval

import (
	"fmt"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/syntax"
)

// generateForAll compiles \A as the conjunction over its bindings, as TLC does.
// The body is generated for the first binding. For later bindings it is only
// tested if all variables have values.
func (c *compiler) generateForAll(e *syntax.Quantifier, sc *scope, k then) act {
	c.forgoes()
	chain := &conjunctChain{at: c.site(e, sc), from: c.unit.slots, next: k.act}
	gens, inner := c.bounds(e.Bounds, sc, false)
	for i := range gens {
		gens[i].set = c.reused(gens[i].set)
	}
	chain.gens, chain.each = gens, forEach(gens)
	for _, g := range gens {
		chain.slots = append(chain.slots, g.slots...)
	}
	chain.tested = c.expr(e.Body, inner, false).asTest(`\A`)
	chain.generated = c.generate(e.Body, inner, then{act: chain.advance})
	chain.to = c.unit.slots
	return chain.start
}

const (
	// maxBindings limits the memory of a conjunctChain, which needs a few hundred
	// bytes for each binding.
	maxBindings = 1 << 23
	// bindingsPerStack is how many nested runs share a stack.
	// Go ends the process if one stack exceeds 1 GB.
	bindingsPerStack = 1 << 16
)

// conjunctChain runs the body of a \A for each binding. The run for a binding
// contains the run for the next binding.
type conjunctChain struct {
	at        site
	gens      []generator
	slots     []int // that the generators bind
	each      func(f *frame, do func())
	from, to  int // the slots that its code uses
	tested    test
	generated act
	next      act
}

// start finds all bindings, and runs the body for the first one.
func (c *conjunctChain) start(f *frame) bool {
	state := f.evaluator.chain(c, f.chains)
	c.collect(f, state)
	f.chains = state
	more := c.run(f, 0)
	f.chains = state.outer
	f.evaluator.endChain(state)
	return more
}

// collect stores the values of all bindings in state.
func (c *conjunctChain) collect(f *frame, state *chainState) {
	if len(c.gens) == 1 && !c.gens[0].tuple {
		if elems, ok := datum.Enumerated(c.gens[0].set.asValue()(f)); ok {
			state.values, state.count = elems, len(elems)
			return
		}
	}
	c.each(f, func() {
		if state.count == maxBindings {
			c.refuse()
		}
		for _, s := range c.slots {
			state.own = append(state.own, f.slots[s])
		}
		state.count++
	})
	state.values = state.own
}

func (c *conjunctChain) refuse() {
	const format = `an action or an initial predicate has more than %d bindings of \A; ` +
		`if this one is only a condition, write (\A ...) = TRUE`
	panic(&failure{Limit, c.at, fmt.Sprintf(format, maxBindings)})
}

// chainState is the position in the bindings of a \A, for one frame.
type chainState struct {
	chain  *conjunctChain
	values []datum.Datum // of the slots, for each binding in turn
	own    []datum.Datum // memory for values, which is used again
	count  int           // of bindings
	at     int
	outer  *chainState
}

// chain returns an unused chainState.
func (e *Evaluator) chain(c *conjunctChain, outer *chainState) *chainState {
	state := &chainState{}
	if n := len(e.chains); n > 0 {
		state, e.chains = e.chains[n-1], e.chains[:n-1]
	}
	*state = chainState{chain: c, own: state.own[:0], outer: outer}
	return state
}

func (e *Evaluator) endChain(state *chainState) { e.chains = append(e.chains, state) }

// run runs the body for binding i and all later ones, and then what follows the \A.
func (c *conjunctChain) run(f *frame, i int) (more bool) {
	// The evaluator counts, because the runs of all chains of an action nest in each other.
	e := f.evaluator
	outer := e.nested
	if outer >= maxBindings {
		c.refuse()
	}
	e.nested = outer + 1
	if e.nested%bindingsPerStack == 0 {
		more = onNewStack(func() bool { return c.runHere(f, i) })
	} else {
		more = c.runHere(f, i)
	}
	e.nested = outer
	return more
}

// onNewStack calls do in another goroutine and waits for it. A panic of do
// continues in the caller, because that is how evaluations fail.
func onNewStack(do func() bool) (result bool) {
	ended := make(chan any)
	go func() {
		defer func() { ended <- recover() }()
		result = do()
	}()
	if reason := <-ended; reason != nil {
		panic(reason)
	}
	return result
}

func (c *conjunctChain) runHere(f *frame, i int) bool {
	state := f.chains
	if i == state.count {
		f.chains = state.outer
		more := c.next(f)
		f.chains = state
		return more
	}
	for place, s := range c.slots {
		f.slots[s] = state.values[i*len(c.slots)+place]
	}
	if i > 0 && f.evaluator.missing == 0 {
		return !c.tested(f) || c.run(f, i+1)
	}
	was := state.at
	state.at = i
	more := c.generated(f)
	state.at = was
	return more
}

// advance is the code that follows the body. It runs the same code for the next
// binding, within the run for this one, so it must restore the slots of the
// frame.
func (c *conjunctChain) advance(f *frame) bool {
	e := f.evaluator
	from := len(e.saved)
	e.saved = append(e.saved, f.slots[c.from:c.to]...)
	more := c.run(f, f.chains.at+1)
	copy(f.slots[c.from:c.to], e.saved[from:])
	e.saved = e.saved[:from]
	return more
}
