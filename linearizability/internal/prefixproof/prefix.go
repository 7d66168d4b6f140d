// Package prefixproof certifies the violations of Porcupine models, in place of
// package certificate. It is trusted in the same way, so it is small and imports
// only the standard library.
package prefixproof

import (
	"context"
	"errors"
	"math"
	"slices"
)

// Interval is the Call and Return of an operation that must take effect.
type Interval struct{ Call, Return int64 }

// Check verifies that no order that begins in the given state has all
// operations that return by the moment cut. ops must be in the order of Call.
// States are small numbers, 0 or more, and step returns the state after an
// operation, or false if it cannot happen. Check returns false and no error if
// it gives up.
//
// It tries every order by brute force, and spends one unit of the budget on
// each configuration and on each 64 bytes that it keeps. But it remembers only
// one set of placed operations for each state, which needs no hashing. It suits
// states that a search has numbered by configuration.
func Check(ctx context.Context, initial int32, step func(state, op int32) (int32, bool), ops []Interval, cut int64, budget int) (certified bool, refuted error) {
	for i := 1; i < len(ops); i++ {
		if ops[i].Call < ops[i-1].Call {
			return false, errors.New("prefix: the operations are not in the order of their calls")
		}
	}
	p := prefix{ctx: ctx, step: step, ops: ops, cut: cut, budget: budget, lists: make([]int32, 0, 4*len(ops))}
	switch passes := p.passes(initial, 0, 0); {
	case p.budget < 0 || ctx.Err() != nil:
		return false, nil
	case passes:
		return false, errors.New("prefix: it is linearizable")
	}
	return true, nil
}

type prefix struct {
	ctx    context.Context
	step   func(state, op int32) (int32, bool)
	ops    []Interval
	cut    int64
	budget int
	// lists has, for one configuration after another, the unplaced operations
	// that may come next. These determine the placed ones.
	lists []int32
	seen  []span // of lists, by state
}

type span struct{ from, to int }

// passes reports whether an order gets past the cut, or the check must stop. Of
// the operations before called, those in p.lists[from:] are unplaced.
func (p *prefix) passes(state int32, from, called int) bool {
	due := int64(math.MaxInt64)
	for _, i := range p.lists[from:] {
		due = min(due, p.ops[i].Return)
	}
	for ; called < len(p.ops) && p.ops[called].Call <= due; called++ {
		p.lists, due = append(p.lists, int32(called)), min(due, p.ops[called].Return)
	}
	open, n := p.lists[from:], int(state)
	if p.budget--; len(open) == 0 || due > p.cut || p.budget < 0 {
		return true
	}
	if n >= len(p.seen) {
		p.seen = append(p.seen, make([]span, n+4)...)
	}
	if seen := p.seen[n]; slices.Equal(open, p.lists[seen.from:seen.to]) {
		p.lists = p.lists[:from]
		return false
	}
	p.seen[n] = span{from, len(p.lists)}
	p.budget -= len(open) / 16
	for k, i := range open {
		next, allowed := p.step(state, i)
		if !allowed {
			continue
		}
		end := len(p.lists)
		if cap(p.lists) < end+len(open) {
			p.lists = slices.Grow(p.lists, end) // append alone grows by only a quarter
		}
		p.lists = append(append(p.lists, open[:k]...), open[k+1:]...)
		if p.passes(next, end, called) {
			return true
		}
	}
	return p.ctx.Err() != nil
}
