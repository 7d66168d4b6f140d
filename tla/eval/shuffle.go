package eval

import (
	"errors"
	"math"
	"math/rand/v2"

	"github.com/tenet-go/tenet/tla/datum"
)

// Shuffled compiles the program again, so that Next yields its successors in an
// order that Host.Random chooses. Each disjunction, \E and x' \in S tries its
// choices in a random order. So the first successor is a random one, and costs
// little even if there are billions, as with TLC's option -generate. Next may
// yield a successor more often than in the original program.
//
// The variables and actions of both programs have the same numbers. No other
// goroutine may use the program or its specification during the call.
func (p *Program) Shuffled() (*Program, error) {
	if p.spec == nil {
		return nil, errors.New("eval: the program was not made by Compile")
	}
	return compileProgram(p.spec, p.model, p.files.fsys, true)
}

// shuffles reports whether the choices that are being compiled are tried in a
// random order. That is decided here, so that a search does not pay for it.
func (c *compiler) shuffles() bool { return c.shuffled && c.unit.mode == stepping }

// shuffledBranches returns code that runs the branches of a disjunction in a
// random order.
func shuffledBranches(branches []act) act {
	return func(f *frame) bool {
		return eachIndex(uint64(len(branches)), f.evaluator.random(), func(i uint64) bool { return branches[i](f) })
	}
}

// shuffledLoop is loop with the bindings in a random order.
func shuffledLoop(gens []generator, body act) act {
	for i := len(gens) - 1; i >= 0; i-- {
		body = gens[i].shuffledLoop(body)
	}
	prepare := hold(gens)
	if prepare == nil {
		return body
	}
	return func(f *frame) bool {
		prepare(f)
		return body(f)
	}
}

func (g generator) shuffledLoop(body act) act {
	set, bind, at := g.values(), g.bind(), g.at
	return func(f *frame) bool {
		s := set(f)
		f.evaluator.at = at
		return f.evaluator.eachShuffled(s, func(x datum.Datum) bool {
			f.evaluator.poll(at)
			bind(f, x)
			return body(f)
		})
	}
}

// mostDraws is how many random elements of a large set are tried before all its
// elements are tried in order. Only that can show that none leads to a successor.
const mostDraws = 1 << 16

// eachShuffled is datum.Each in a random order. It may repeat elements.
func (e *Evaluator) eachShuffled(set datum.Datum, yield func(datum.Datum) bool) bool {
	random := e.random()
	if low, high, ok := datum.Bounds(set); ok && uint64(high-low) < math.MaxInt64 {
		return eachIndex(uint64(high-low)+1, random, func(i uint64) bool { return yield(datum.Int(low + int64(i))) })
	}
	if datum.IsLarge(set) {
		if draw, ok := datum.Drawer(set, random); ok {
			for range mostDraws {
				if !yield(draw()) {
					return false
				}
			}
			return datum.Each(set, yield)
		}
	}
	elems := datum.Elements(set)
	return eachIndex(uint64(len(elems)), random, func(i uint64) bool { return yield(elems[i]) })
}

// eachIndex calls yield with each number below n until yield returns false. It
// begins at a random number and takes random strides, which needs no memory. n is
// at most 2^63.
func eachIndex(n uint64, random *rand.Rand, yield func(uint64) bool) bool {
	if n == 0 {
		return true
	}
	// A stride that shares a divisor with n would miss some numbers.
	stride := 1 + random.Uint64N(n)
	for greatestCommonDivisor(stride, n) != 1 {
		stride = 1 + random.Uint64N(n)
	}
	at := random.Uint64N(n)
	for range n {
		if !yield(at) {
			return false
		}
		at = (at + stride) % n
	}
	return true
}

func greatestCommonDivisor(a, b uint64) uint64 {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}
