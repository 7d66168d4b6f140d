package symbolic

import (
	"fmt"
	"go/token"
	"go/types"
	"math/big"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

var sizes = types.SizesFor("gc", "amd64")

func power(bits uint) *big.Int { return new(big.Int).Lsh(big.NewInt(1), bits) }

func width(t types.Type) uint { return 8 * uint(sizes.Sizeof(types.Default(t))) }

// rangeOf returns the values of an integer type. Strings are any numbers.
func rangeOf(t types.Type) term.Range {
	switch {
	case isAtom(t):
		return naturals
	case is(t, types.IsUnsigned):
		return term.Range{Lo: new(big.Int), Hi: new(big.Int).Sub(power(width(t)), big.NewInt(1))}
	case is(t, types.IsInteger):
		half := power(width(t) - 1)
		return term.Range{Lo: new(big.Int).Neg(half), Hi: new(big.Int).Sub(half, big.NewInt(1))}
	}
	return term.Range{}
}

// fit returns the exact result n of an operation as a t.
func (x *executor) fit(t types.Type, n *term.Term) *term.Term {
	if x.frame.fn.wraps || x.observing {
		return wrap(t, n)
	}
	x.safe("the result fits "+typeName(t.Underlying()), rangeOf(t).Has(n))
	return n
}

// wrap returns n modulo the size of t.
func wrap(t types.Type, n *term.Term) *term.Term {
	r, size := rangeOf(t), term.Big(power(width(t)))
	lo, hi := term.Big(r.Lo), term.Big(r.Hi)
	if term.And(term.Le(term.Sub(lo, size), n), term.Le(n, term.Add(hi, size))) == term.True {
		return term.Ite(term.Lt(n, lo), term.Add(n, size), term.Ite(term.Lt(hi, n), term.Sub(n, size), n))
	}
	return term.Add(lo, term.Mod(term.Sub(n, lo), size.Num))
}

func (x *executor) unary(op token.Token, t types.Type, a *term.Term) value {
	switch op {
	case token.NOT:
		return term.Not(a)
	case token.SUB:
		return x.fit(t, term.Sub(term.Int(0), a))
	case token.XOR:
		return term.Sub(term.Add(term.Big(rangeOf(t).Lo), term.Big(rangeOf(t).Hi)), a)
	default:
		panic(refuse("the operator %v", op))
	}
}

func (x *executor) binary(op token.Token, t types.Type, left, right value) value {
	switch {
	case op == token.EQL:
		return x.equal(t, left, right)
	case op == token.NEQ:
		return term.Not(x.equal(t, left, right))
	case op == token.ADD && is(t, types.IsString):
		return concatenation(scalar(left), scalar(right))
	case !is(t, types.IsInteger):
		panic(refuse("the operator %v on %v", op, t))
	}
	switch a, b := scalar(left), scalar(right); op {
	case token.LSS:
		return term.Lt(a, b)
	case token.LEQ:
		return term.Le(a, b)
	case token.GTR:
		return term.Lt(b, a)
	case token.GEQ:
		return term.Le(b, a)
	case token.ADD:
		return x.fit(t, term.Add(a, b))
	case token.SUB:
		return x.fit(t, term.Sub(a, b))
	case token.MUL:
		return x.fit(t, term.Mul(a, b))
	case token.QUO, token.REM:
		return x.divide(op, t, a, b)
	case token.SHL, token.SHR:
		return x.shift(op, t, a, b)
	default:
		return bitwise(op, t, a, b)
	}
}

// uninterpreted returns a result of which only the type and the axiom are known.
func uninterpreted(op token.Token, t types.Type, a, b *term.Term, axiom func(*term.Term) *term.Term) *term.Term {
	return term.Declare(term.Func{Name: fmt.Sprint(t.Underlying(), op), Range: rangeOf(t), Axiom: axiom}).Apply(a, b)
}

func (x *executor) divide(op token.Token, t types.Type, a, b *term.Term) *term.Term {
	x.safe("the divisor is not 0", term.Not(term.Eq(b, term.Int(0))))
	if !b.Constant() || b.Num.Sign() == 0 {
		if op == token.QUO && !is(t, types.IsUnsigned) { // a / -1 is -a
			x.fit(t, term.Ite(term.Eq(b, term.Int(-1)), term.Sub(term.Int(0), a), term.Int(0)))
		}
		return uninterpreted(op, t, a, b, nil)
	}
	k, minus := new(big.Int).Abs(b.Num), func(n *term.Term) *term.Term { return term.Sub(term.Int(0), n) }
	quotient := term.Ite(term.Le(term.Int(0), a), term.Div(a, k), minus(term.Div(minus(a), k)))
	switch {
	case op == token.REM:
		return term.Sub(a, term.Mul(term.Big(k), quotient))
	case b.Num.Sign() < 0:
		return x.fit(t, minus(quotient))
	}
	return quotient
}

func (x *executor) shift(op token.Token, t types.Type, a, count *term.Term) *term.Term {
	x.safe("the shift count is not negative", term.Le(term.Int(0), count))
	if count.Constant() && count.Num.Sign() >= 0 {
		factor := power(uint(term.Ite(term.Lt(count, term.Int(64)), count, term.Int(64)).Num.Int64()))
		if op == token.SHR {
			return term.Div(a, factor)
		}
		return wrap(t, term.Mul(a, term.Big(factor)))
	}
	return uninterpreted(op, t, a, count, bitAxiom(t, func(a, count, i *term.Term) *term.Term {
		if op == token.SHR {
			return bit(a, term.Add(i, count))
		}
		return bit(a, term.Sub(i, count))
	}))
}

func bitwise(op token.Token, t types.Type, a, b *term.Term) *term.Term {
	if a.Constant() && b.Constant() {
		ops := map[token.Token]func(z, x, y *big.Int) *big.Int{
			token.AND: (*big.Int).And, token.OR: (*big.Int).Or, token.XOR: (*big.Int).Xor, token.AND_NOT: (*big.Int).AndNot,
		}
		return term.Big(ops[op](new(big.Int), a.Num, b.Num))
	}
	return uninterpreted(op, t, a, b, bitAxiom(t, func(a, b, i *term.Term) *term.Term {
		p, q := bit(a, i), bit(b, i)
		return map[token.Token]*term.Term{
			token.AND: term.And(p, q), token.OR: term.Or(p, q), token.XOR: term.Not(term.Eq(p, q)), token.AND_NOT: term.And(p, term.Not(q)),
		}[op]
	}))
}

// bitAxiom returns the axiom that gives each bit of an operation on uint64.
func bitAxiom(t types.Type, bitOf func(a, b, i *term.Term) *term.Term) func(*term.Term) *term.Term {
	if !is(t, types.IsUnsigned) || width(t) != 64 {
		return nil
	}
	return func(result *term.Term) *term.Term {
		a, b := result.Args[0], result.Args[1]
		return term.Forall(func(i *term.Term) *term.Term {
			valid := term.And(term.Between(term.Int(0), i, term.Int(64)), rangeOf(t).Has(a), rangeOf(t).Has(b))
			return term.Implies(valid, term.Eq(bit(result, i), bitOf(a, b, i)))
		})
	}
}

// bit returns the formula that bit i of the uint64 n is set.
func bit(n, i *term.Term) *term.Term {
	if !n.Constant() {
		set := term.Declare(term.Func{Name: "bit", Bool: true}).Apply(n, i)
		return term.And(term.Between(term.Int(0), i, term.Int(64)), term.Not(term.Eq(n, term.Int(0))), set)
	}
	set := term.False
	for k := range 64 {
		set = term.Or(set, term.And(term.Bool(n.Num.Bit(k) == 1), term.Eq(i, term.Int(int64(k)))))
	}
	return set
}

// text returns the string that t is, if it is a constant.
func text(t *term.Term) (string, bool) {
	if !t.Constant() {
		return "", false
	}
	return term.Text(t.Num)
}

func stringLength(s *term.Term) *term.Term {
	if known, ok := text(s); ok {
		return term.Int(int64(len(known)))
	}
	length := term.Declare(term.Func{Name: "length", Range: term.Range{Lo: big.NewInt(1), Hi: maxLength}})
	return term.Ite(term.Eq(s, term.String("")), term.Int(0), length.Apply(s))
}

func concatenation(a, b *term.Term) *term.Term {
	if first, ok := text(a); ok {
		if second, ok := text(b); ok {
			return term.String(first + second)
		}
	}
	return term.Declare(term.Func{Name: "concatenation"}).Apply(a, b)
}
