package term

import (
	"math/big"
	"slices"
)

var (
	one      = big.NewInt(1)
	minusOne = big.NewInt(-1)
)

// Int returns a constant.
func Int(n int64) *Term {
	t := all.ints[n]
	if t == nil {
		t = Big(big.NewInt(n))
		all.ints[n] = t
	}
	return t
}

// Big returns a constant. n must not change afterwards.
func Big(n *big.Int) *Term { return intern(Term{Op: OpSum, Num: n}) }

// Constant reports whether t is the integer t.Num.
func (t *Term) Constant() bool { return t.Op == OpSum && len(t.Args) == 0 }

// Linear returns t as a sum.
func (t *Term) Linear() (args []*Term, coefs []*big.Int, num *big.Int) {
	if t.Op == OpSum {
		return t.Args, t.Coefs, t.Num
	}
	return []*Term{t}, []*big.Int{one}, new(big.Int)
}

// Add returns a + b.
func Add(a, b *Term) *Term { return addition{a, one, b}.sum() }

// Sub returns a - b.
func Sub(a, b *Term) *Term { return addition{a, minusOne, b}.sum() }

// addition has the arguments of addScaled.
type addition struct {
	a *Term
	k *big.Int
	b *Term
}

// sum computes each addition only once. Every access to memory compares
// addresses, so the same differences are needed again and again.
func (s addition) sum() *Term {
	t := all.sums[s]
	if t == nil {
		t = addScaled(s.a, s.k, s.b)
		all.sums[s] = t
	}
	return t
}

// addScaled returns a + k*b, with the summands in the order of their IDs.
func addScaled(a *Term, k *big.Int, b *Term) *Term {
	args, coefs, num := a.Linear()
	args, coefs = slices.Clone(args), slices.Clone(coefs)
	more, factors, constant := b.Linear()
	for i, x := range more {
		c := new(big.Int).Mul(k, factors[i])
		at, found := slices.BinarySearchFunc(args, x, byID)
		if found {
			c.Add(c, coefs[at])
			args, coefs = slices.Delete(args, at, at+1), slices.Delete(coefs, at, at+1)
		}
		if c.Sign() != 0 {
			args, coefs = slices.Insert(args, at, x), slices.Insert(coefs, at, c)
		}
	}
	num = new(big.Int).Add(num, new(big.Int).Mul(k, constant))
	if len(args) == 1 && num.Sign() == 0 && coefs[0].Cmp(one) == 0 {
		return args[0]
	}
	return intern(Term{Op: OpSum, Args: args, Coefs: coefs, Num: num})
}

func (t *Term) rangeOfSum() Range {
	r := Range{t.Num, t.Num}
	for i, x := range t.Args {
		lo, hi := x.Range.Lo, x.Range.Hi
		if t.Coefs[i].Sign() < 0 {
			lo, hi = hi, lo
		}
		r = Range{addBound(r.Lo, t.Coefs[i], lo), addBound(r.Hi, t.Coefs[i], hi)}
	}
	return r
}

func addBound(a, k, b *big.Int) *big.Int {
	if a == nil || b == nil {
		return nil
	}
	return new(big.Int).Add(a, new(big.Int).Mul(k, b))
}

func byID(a, b *Term) int { return a.ID - b.ID }

// Mul returns a * b.
func Mul(a, b *Term) *Term {
	switch {
	case a.Constant():
		return addScaled(Int(0), a.Num, b)
	case b.Constant():
		return addScaled(Int(0), b.Num, a)
	}
	return intern(Term{Op: OpMul, Args: []*Term{a, b}})
}

// Div returns a / k, rounded down. k must be positive.
func Div(a *Term, k *big.Int) *Term {
	var r Range
	if a.Range.Lo != nil {
		r.Lo = new(big.Int).Div(a.Range.Lo, k)
	}
	if a.Range.Hi != nil {
		r.Hi = new(big.Int).Div(a.Range.Hi, k)
	}
	if r.Lo != nil && r.Hi != nil && r.Lo.Cmp(r.Hi) == 0 {
		return Big(r.Lo)
	}
	return intern(Term{Op: OpDiv, Args: []*Term{a}, Num: k, Range: r})
}

// Mod returns the remainder of Div.
func Mod(a *Term, k *big.Int) *Term { return Sub(a, Mul(Big(k), Div(a, k))) }

// Eq returns a = b, for two integers or two formulas.
func Eq(a, b *Term) *Term {
	if a.Bool {
		return Ite(a, b, Not(b))
	}
	d := Sub(a, b)
	switch {
	case d.Constant():
		return Bool(d.Num.Sign() == 0)
	case d.Range.Lo != nil && d.Range.Lo.Sign() > 0, d.Range.Hi != nil && d.Range.Hi.Sign() < 0:
		return False
	}
	if _, coefs, _ := d.Linear(); coefs[0].Sign() < 0 {
		d = Sub(b, a)
	}
	return compare(OpZero, d, Eq)
}

// Le returns a <= b.
func Le(a, b *Term) *Term {
	d := Sub(a, b)
	switch {
	case d.Range.Hi != nil && d.Range.Hi.Sign() <= 0:
		return True
	case d.Range.Lo != nil && d.Range.Lo.Sign() > 0:
		return False
	}
	if _, coefs, _ := d.Linear(); coefs[0].Sign() < 0 {
		return Not(Lt(b, a))
	}
	return compare(OpAtMost, d, Le)
}

// Lt returns a < b.
func Lt(a, b *Term) *Term { return Le(Add(a, Int(1)), b) }

// compare compares d with 0. It looks into a choice that has a constant, such as
// the result of cmp.Compare.
func compare(op Op, d *Term, relation func(a, b *Term) *Term) *Term {
	args, coefs, num := d.Linear()
	if x := args[0]; len(args) == 1 && x.Op == OpIte && (x.Args[1].Constant() || x.Args[2].Constant()) {
		branch := func(t *Term) *Term { return relation(addScaled(Big(num), coefs[0], t), Int(0)) }
		return Ite(x.Args[0], branch(x.Args[1]), branch(x.Args[2]))
	}
	return intern(Term{Op: op, Args: []*Term{d}, Bool: true})
}

// Between returns lo <= x < hi.
func Between(lo, x, hi *Term) *Term { return And(Le(lo, x), Lt(x, hi)) }

// Has returns the formula that x is in the range.
func (r Range) Has(x *Term) *Term {
	has := True
	if r.Lo != nil {
		has = Le(Big(r.Lo), x)
	}
	if r.Hi != nil {
		has = And(has, Le(x, Big(r.Hi)))
	}
	return has
}

func hull(a, b Range) (r Range) {
	if a.Lo != nil && b.Lo != nil {
		r.Lo = slices.MinFunc([]*big.Int{a.Lo, b.Lo}, (*big.Int).Cmp)
	}
	if a.Hi != nil && b.Hi != nil {
		r.Hi = slices.MaxFunc([]*big.Int{a.Hi, b.Hi}, (*big.Int).Cmp)
	}
	return r
}
