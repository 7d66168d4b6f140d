package symbolic

import (
	"go/types"
	"math/big"
	"math/bits"
	"slices"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// model implements a function in the verifier.
type model func(x *executor, c invocation) value

// library has the trusted models of the standard library, for functions that have
// loops or unsafe code. The others of packages slices and cmp run from source.
var library map[string]model

func init() {
	library = map[string]model{
		"fmt.Sprint": printing(anything), "fmt.Sprintf": printing(anything), "fmt.Errorf": printing(someError),
		"strings.Join": anything, "errors.New": someError,
		"math/bits.OnesCount64": bitCount, "math/bits.TrailingZeros64": bitCount,

		"slices.Insert": func(x *executor, c invocation) value {
			x.safe("the index is in range", term.And(term.Le(term.Int(0), c.number(1)), term.Le(c.number(1), c.slice(0).len)))
			return x.insert(x.root(element(c.typ(0))), c.slice(0), c.number(1), c.slice(2))
		},
		"slices.Contains":     func(x *executor, c invocation) value { return x.exists(term.Int(0), c.slice(0).len, x.equalTo(c)) },
		"slices.ContainsFunc": func(x *executor, c invocation) value { return x.exists(term.Int(0), c.slice(0).len, x.satisfying(c)) },
		"slices.Index":        func(x *executor, c invocation) value { return x.first(c.slice(0).len, x.equalTo(c)) },
		"slices.IndexFunc":    func(x *executor, c invocation) value { return x.first(c.slice(0).len, x.satisfying(c)) },
		"slices.Equal":        equalSlices,
		"slices.BinarySearch": binarySearch,
		"sort.Search": func(x *executor, c invocation) value {
			return x.bisect(c.number(0), func(i *term.Term) *term.Term { return x.test(c, 1, i) })
		},
		"slices.DeleteFunc": func(x *executor, c invocation) value { return x.without(c, x.deleted(c)) },
		"slices.Compact": func(x *executor, c invocation) value {
			return x.without(c, func(i *term.Term) *term.Term {
				return term.And(term.Lt(term.Int(0), i), x.equal(element(c.typ(0)), x.item(c, 0, i), x.item(c, 0, term.Sub(i, term.Int(1)))))
			})
		},
		"slices.Sort": sortSlice,
	}
}

func anything(x *executor, c invocation) value {
	return x.unknown(resultType(c.fn.Signature), x.fresh(c.fn.Name()))
}

func someError(x *executor, c invocation) value {
	s := x.fresh("error")
	if x.frame.fn.Synthetic != "" && x.frame.fn.Name() == "init" {
		s.args = nil // a package variable does not depend on the quantifiers around its use
	}
	box := s.reference("")
	x.libraryErrors = append(x.libraryErrors, box)
	return only(opaque{}, box)
}

func bitCount(_ *executor, c invocation) value {
	if n := c.number(0); n.Constant() {
		count := map[string]func(uint64) int{"OnesCount64": bits.OnesCount64, "TrailingZeros64": bits.TrailingZeros64}[c.fn.Name()]
		return term.Int(int64(count(n.Num.Uint64())))
	}
	return term.Declare(term.Func{Name: c.fn.Name(), Range: term.Range{Lo: new(big.Int), Hi: big.NewInt(64)}}).Apply(c.number(0))
}

// item returns element i of an argument.
func (x *executor) item(c invocation, argument int, i *term.Term) value {
	return x.at(x.memory, x.root(element(c.typ(argument))), c.slice(argument), i)
}

func (x *executor) equalTo(c invocation) func(i *term.Term) *term.Term {
	return func(i *term.Term) *term.Term { return x.equal(c.typ(1), x.item(c, 0, i), c.args[1]) }
}

func (x *executor) satisfying(c invocation) func(i *term.Term) *term.Term {
	return func(i *term.Term) *term.Term { return x.test(c, 1, x.item(c, 0, i)) }
}

// deleted is satisfying for DeleteFunc, which moves elements between the calls of
// its function. So that function sees unknown ones if it reads the slice.
func (x *executor) deleted(c invocation) func(i *term.Term) *term.Term {
	return func(i *term.Term) *term.Term {
		s, item := c.slice(0), x.item(c, 0, i)
		for _, leaf := range x.root(element(c.typ(0))).leaves {
			moved := x.fresh("moved")
			x.overlay(leaf, area{leaf, s.ref, s.offset, term.Add(s.offset, s.len), term.True}.has, func(_, index *term.Term) value {
				at := moved
				at.args = append(slices.Clip(moved.args), index)
				return x.unknown(leaf.typ, at)
			})
		}
		return x.test(c, 1, item)
	}
}

func equalSlices(x *executor, c invocation) value {
	return term.And(term.Eq(c.slice(0).len, c.slice(1).len), x.forall(term.Int(0), c.slice(0).len, func(i *term.Term) *term.Term {
		return x.equal(element(c.typ(0)), x.item(c, 0, i), x.item(c, 1, i))
	}))
}

// tabulate executes holds for all indexes below n, which proves that it is safe
// and has no effects. It returns the result as a function.
func (x *executor) tabulate(n *term.Term, holds func(i *term.Term) *term.Term) (table func(i *term.Term) *term.Term) {
	x.quantify(1, func(vars []*term.Term) {
		x.state = x.given(term.Between(term.Int(0), vars[0], n))
		result := holds(vars[0])
		table = func(i *term.Term) *term.Term { return term.Substitute(result, map[*term.Term]*term.Term{vars[0]: i}) }
	})
	return table
}

func below(n *term.Term, holds func(i *term.Term) *term.Term) *term.Term {
	return term.Forall(func(i *term.Term) *term.Term { return term.Implies(term.Between(term.Int(0), i, n), holds(i)) })
}

// first returns the least index below n that holds, or -1.
func (x *executor) first(n *term.Term, holds func(i *term.Term) *term.Term) *term.Term {
	holds = x.tabulate(n, holds)
	at := x.fresh("first").symbol("", term.Func{Range: lengths})
	x.assume(term.And(
		term.Le(at, n), term.Implies(term.Lt(at, n), holds(at)),
		below(at, func(i *term.Term) *term.Term { return term.Not(holds(i)) }),
	))
	return term.Ite(term.Lt(at, n), at, term.Int(-1))
}

// bisect returns an index up to n at which holds becomes true. A binary search
// finds one whether or not holds is monotonic, and the same one each time.
func (x *executor) bisect(n *term.Term, holds func(i *term.Term) *term.Term) *term.Term {
	holds = x.tabulate(n, holds)
	index := term.Var(len(term.Scope()))
	key := [3]*term.Term{n, index, holds(index)}
	if x.searches[key] == nil {
		x.searches[key] = x.fresh("search").symbol("", term.Func{Range: term.Range{Lo: new(big.Int), Hi: n.Range.Hi}})
	}
	at := x.searches[key]
	x.safe("the length is not negative", term.Le(term.Int(0), n))
	x.assume(term.And(
		term.Le(at, n), term.Implies(term.Lt(at, n), holds(at)),
		term.Implies(term.Lt(term.Int(0), at), term.Not(holds(term.Sub(at, term.Int(1))))),
	))
	return at
}

func needIntegers(c invocation) {
	if !is(element(c.typ(0)), types.IsInteger) {
		panic(refuse("%s of anything but integers", c.fn.Name()))
	}
}

func binarySearch(x *executor, c invocation) value {
	needIntegers(c)
	at := x.bisect(c.slice(0).len, func(i *term.Term) *term.Term { return term.Le(c.number(1), scalar(x.item(c, 0, i))) })
	return tuple{at, term.And(term.Lt(at, c.slice(0).len), x.equalTo(c)(at))}
}

// rearrange replaces the elements of the first argument with n of them, and zeros.
// It returns where each comes from, and where each of those that stay goes.
func (x *executor) rearrange(c invocation, n *term.Term, stays func(i *term.Term) *term.Term) (from func(*term.Term) *term.Term) {
	s, before := c.slice(0), x.memory
	function := func(name string) func(*term.Term) *term.Term {
		f, scope := term.Fresh(term.Func{Name: name}), term.Scope()
		return func(i *term.Term) *term.Term { return f.Apply(append(scope[:len(scope):len(scope)], i)...) }
	}
	from, to := function("from"), function("to")
	x.assume(below(n, func(k *term.Term) *term.Term {
		return term.And(term.Between(term.Int(0), from(k), s.len), stays(from(k)), term.Eq(to(from(k)), k))
	}))
	x.assume(below(s.len, func(i *term.Term) *term.Term {
		// The equation of the elements makes a read of the old one a trigger. A
		// permutation does without: there the instances would have no end.
		p := x.root(element(c.typ(0)))
		same := term.True
		for _, leaf := range p.leaves {
			if old, ok := x.at(before, leaf, s, i).(*term.Term); ok && n != s.len {
				same = term.And(same, term.Eq(old, scalar(x.at(before, leaf, s, from(to(i))))))
			}
		}
		return term.Implies(stays(i), term.And(term.Between(term.Int(0), to(i), n), term.Eq(from(to(i)), i), same))
	}))
	x.mentionEach(s.len, from, to)
	x.assign(x.root(element(c.typ(0))), s, term.Int(0), s.len, func(leaf *place, k *term.Term) value {
		return merge(term.Lt(k, n), x.at(before, leaf, s, from(k)), zero(leaf.typ))
	})
	return from
}

// ascending returns the formula that relation holds for all i < j < n.
func ascending(n *term.Term, relation func(i, j *term.Term) *term.Term) *term.Term {
	return below(n, func(j *term.Term) *term.Term {
		return below(j, func(i *term.Term) *term.Term { return relation(i, j) })
	})
}

// without removes the elements of the first argument whose index is dropped.
func (x *executor) without(c invocation, dropped func(i *term.Term) *term.Term) value {
	s := c.slice(0)
	dropped = x.tabulate(s.len, dropped)
	n := x.fresh("kept").symbol("", term.Func{Range: lengths})
	x.assume(term.Le(n, s.len))
	from := x.rearrange(c, n, func(i *term.Term) *term.Term { return term.Not(dropped(i)) })
	x.assume(ascending(n, func(i, j *term.Term) *term.Term { return term.Lt(from(i), from(j)) }))
	s.len = n
	return s
}

func sortSlice(x *executor, c invocation) value {
	needIntegers(c)
	s, before := c.slice(0), x.memory
	from := x.rearrange(c, s.len, func(*term.Term) *term.Term { return term.True })
	sorted := func(i *term.Term) *term.Term { return scalar(x.at(before, x.root(element(c.typ(0))), s, from(i))) }
	x.assume(ascending(s.len, func(i, j *term.Term) *term.Term { return term.Le(sorted(i), sorted(j)) }))
	x.sorted = from
	return tuple{}
}
