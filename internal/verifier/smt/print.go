package smt

import (
	"fmt"
	"math/big"
	"strings"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// printer writes one formula in SMT-LIB. Compound terms without variables
// become constants of the solver, and the others are shared with let.
type printer struct {
	*Solver
	local map[*term.Term]string
	lets  []string
}

func (s *Solver) print(t *term.Term) string {
	p := printer{Solver: s, local: map[*term.Term]string{}}
	body := p.name(t)
	return strings.Join(p.lets, "") + body + strings.Repeat(")", len(p.lets))
}

func (p *printer) name(t *term.Term) string {
	if name, ok := p.defined[t]; ok {
		return name
	}
	if name, ok := p.local[t]; ok {
		return name
	}
	name := fmt.Sprint("t", t.ID)
	switch {
	case t.Op == term.OpSum, t.Op == term.OpVar, t.Op == term.OpNot, t == term.True:
		return p.expression(t)
	case t.Free != 0 && t.Op == term.OpApply:
		p.local[t] = p.expression(t)
		return p.local[t]
	case t.Free != 0:
		p.lets = append(p.lets, fmt.Sprintf("(let ((%s %s)) ", name, p.expression(t)))
		p.local[t] = name
	case t.Op == term.OpForall:
		p.send("(declare-const %s Bool)", name) // see defineQuantifiers
		p.define(t, name)
	case t.Op == term.OpApply && len(t.Args) == 0, t.Op == term.OpZero, t.Op == term.OpAtMost:
		name = p.expression(t)
		p.define(t, name)
	default:
		text := p.expression(t)
		p.send("(declare-const %s %s)\n(assert (= %[1]s %[3]s))", name, sort(t.Bool), text)
		p.define(t, name)
	}
	return name
}

func (p *printer) expression(t *term.Term) string {
	switch t.Op {
	case term.OpVar:
		return fmt.Sprint("v", t.Level)
	case term.OpSum:
		return p.sum(t, func(c *big.Int) *big.Int { return c })
	case term.OpZero:
		return p.comparison("=", t.Args[0])
	case term.OpAtMost:
		return p.comparison("<=", t.Args[0])
	case term.OpForall:
		return fmt.Sprintf("(forall ((v%d Int)) %s)", t.Level, p.print(t.Args[0]))
	default:
	}
	var args []string
	for _, a := range t.Args {
		args = append(args, p.name(a))
	}
	switch {
	case t == term.True:
		return "true"
	case t.Op == term.OpApply:
		return p.application(t, args)
	case t.Op == term.OpDiv:
		return call("div", args[0], number(t.Num))
	}
	return call([...]string{term.OpMul: "*", term.OpIte: "ite", term.OpNot: "not", term.OpAnd: "and"}[t.Op], args...)
}

// comparison writes a - b = 0 as a = b, which the solver uses for congruence.
func (p *printer) comparison(relation string, d *term.Term) string {
	side := func(sign int) string {
		return p.sum(d, func(c *big.Int) *big.Int {
			if c.Sign() != sign {
				return new(big.Int)
			}
			return new(big.Int).Abs(c)
		})
	}
	return call(relation, side(1), side(-1))
}

func (p *printer) sum(t *term.Term, coefficient func(*big.Int) *big.Int) string {
	args, coefs, num := t.Linear()
	var parts []string
	for i, a := range args {
		switch c := coefficient(coefs[i]); {
		case c.Cmp(big.NewInt(1)) == 0:
			parts = append(parts, p.name(a))
		case c.Sign() != 0:
			parts = append(parts, call("*", number(c), p.name(a)))
		}
	}
	if num = coefficient(num); num.Sign() != 0 || len(parts) == 0 {
		parts = append(parts, number(num))
	}
	if len(parts) == 1 {
		return parts[0]
	}
	return call("+", parts...)
}

// application declares the function, and asserts what is known of its results.
func (p *printer) application(t *term.Term, args []string) string {
	name := "|" + strings.NewReplacer("%", "%25", "|", "%7C", "\\", "%5C").Replace(t.Func.Name) + "|"
	if p.define(t.Func, name) {
		p.send("(declare-fun %s (%s) %s)", name, strings.Repeat("Int ", len(args)), sort(t.Bool))
	}
	if t.Free == 0 {
		if bounds := within(call(name, args...), t.Range); bounds != "" {
			p.send("(assert %s)", bounds)
		}
		if t.Func.Axiom != nil {
			p.pending = append(p.pending, t.Func.Axiom(t))
		}
	} else if p.define(fmt.Sprint(name, t.Range), "") {
		p.axioms(name, t)
	}
	return call(name, args...)
}

// axioms asserts for all arguments what application asserts for given ones.
func (p *printer) axioms(name string, t *term.Term) {
	levels := uint64(1)<<len(t.Args) - 1
	var args []string
	for _, v := range term.Vars(levels) {
		args = append(args, p.name(v))
	}
	if bounds := within(call(name, args...), t.Range); bounds != "" {
		if t.Func.Blockwise && t.Range.Hi != nil {
			bounds = call("=>", call("<=", args[0], number(t.Range.Hi)), bounds)
		}
		p.send("(assert (forall (%s) (! %s :pattern (%s))))", declarations(levels), bounds, call(name, args...))
	}
	if t.Func.Axiom != nil {
		term.With(len(t.Args), func(vars []*term.Term) {
			p.pending = append(p.pending, term.Bind(t.Func.Axiom(t.Func.Apply(vars...)), vars...))
		})
	}
}

func within(text string, r term.Range) string {
	switch {
	case r.Lo != nil && r.Hi != nil:
		return call("<=", number(r.Lo), text, number(r.Hi))
	case r.Lo != nil:
		return call("<=", number(r.Lo), text)
	case r.Hi != nil:
		return call("<=", text, number(r.Hi))
	}
	return ""
}

func declarations(levels uint64) string {
	var text string
	for _, v := range term.Vars(levels) {
		text += fmt.Sprintf("(v%d Int)", v.Level)
	}
	return text
}

func call(name string, args ...string) string {
	if len(args) == 0 {
		return name
	}
	return "(" + name + " " + strings.Join(args, " ") + ")"
}

func number(n *big.Int) string {
	if n.Sign() < 0 {
		return call("-", new(big.Int).Neg(n).String())
	}
	return n.String()
}

func sort(boolean bool) string {
	if boolean {
		return "Bool"
	}
	return "Int"
}
