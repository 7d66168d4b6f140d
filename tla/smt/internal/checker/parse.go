package checker

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// An Op is a kind of symbol. The parser reduces all connectives to these.
type Op int

// The kinds of symbols.
const (
	Function Op = iota // declared by the script; a predicate if its sort is Bool
	Variable
	Equal
	Not
	And
	Forall
	ite // on terms; the parser lifts it out of each atom
)

// Bool is the sort of formulas. Declared sorts are numbered from 1.
const Bool = 0

// A Symbol is the head of an expression. Each quantifier of the script has its
// own symbol, which is applied to the quantifier's free variables.
type Symbol struct {
	ID          int    // index in Script.Symbols
	Name        string // of a Function or Variable
	Op          Op
	Sort        int
	Free, Bound []*Symbol // of a Forall
	Body        *Expr     // of a Forall
	params      []int     // of a Function
}

// An Expr is a well-sorted term or formula.
type Expr struct {
	*Symbol
	Args []*Expr
	size int // as a tree
}

// A Script is a parsed SMT-LIB script, up to its first check-sat.
type Script struct {
	Symbols []*Symbol
	Sorts   int                // including Bool
	SortOf  map[string]int     // by name
	Names   []string           // of the assertions, with _ for white space
	Named   map[string][]*Expr // assertions without a name are named _
}

const (
	maxDepth = 1000    // of parentheses
	maxSize  = 1 << 21 // of one expression as a tree, and of all as a graph
)

type syntaxError struct{ error }

type parser struct {
	Script
	text                 string // what is left to read
	sorts                map[string]int
	scope                map[string]*Symbol
	equal, not, and, ite *Symbol
	exprs                int
}

// Parse reads a script over uninterpreted sorts and functions. It rejects let,
// definitions, theories, push, and Bool as the sort of a parameter or variable.
func Parse(text string) (script *Script, err error) {
	p := &parser{text: text, sorts: map[string]int{"Bool": Bool}, scope: map[string]*Symbol{}}
	p.Named = map[string][]*Expr{}
	p.equal, p.not, p.and, p.ite = p.symbol(Equal, Bool), p.symbol(Not, Bool), p.symbol(And, Bool), p.symbol(ite, -1)
	defer func() {
		if r := recover(); r != nil {
			cause, ok := r.(syntaxError)
			if !ok {
				panic(r)
			}
			err = fmt.Errorf("script line %d: %w", 1+strings.Count(text[:len(text)-len(p.text)], "\n"), cause.error)
		}
	}()
	for p.command() {
	}
	p.Sorts, p.SortOf = len(p.sorts), p.sorts
	return &p.Script, nil
}

func demand(ok bool, format string, word string) {
	if !ok {
		panic(syntaxError{fmt.Errorf(format, word)})
	}
}

// accept skips white space and comments, and then c if it comes next.
func (p *parser) accept(c byte) bool {
	for p.text != "" && (p.text[0] <= ' ' || p.text[0] == ';') {
		n := 1
		if p.text[0] == ';' {
			n = strings.IndexAny(p.text, "\r\n")
			demand(n > 0, "missing %s", "(check-sat)")
		}
		p.text = p.text[n:]
	}
	demand(p.text != "", "missing %s", "(check-sat)")
	if p.text[0] != c {
		return false
	}
	p.text = p.text[1:]
	return true
}

func (p *parser) expect(c byte) { demand(p.accept(c), "expected %q", string(c)) }

func (p *parser) word() string {
	end, quote := " \t\r\n();|\"", 0
	if p.accept('|') {
		end, quote = "|", 1
	}
	n := strings.IndexAny(p.text, end)
	demand(n > 0, "expected a %s", "symbol")
	word := p.text[:n]
	p.text = p.text[n+quote:]
	return word
}

func (p *parser) symbol(op Op, sort int) *Symbol {
	s := &Symbol{ID: len(p.Symbols), Op: op, Sort: sort}
	p.Symbols = append(p.Symbols, s)
	return s
}

func (p *parser) sort(allowBool bool) int {
	name := p.word()
	sort, ok := p.sorts[name]
	demand(ok && (allowBool || sort != Bool), "sort %s is not declared", name)
	return sort
}

// command reads a command, and reports whether more are to be read.
func (p *parser) command() bool {
	p.expect('(')
	command := p.word()
	switch command {
	case "check-sat":
	case "set-logic", "set-option", "set-info":
		for !p.accept(')') {
			p.word()
		}
		return true
	case "declare-sort":
		name := p.word()
		_, taken := p.sorts[name]
		demand(!taken && p.word() == "0", "sort %s must be new and have arity 0", name)
		p.sorts[name] = len(p.sorts)
	case "declare-fun", "declare-const":
		name, f := p.word(), p.symbol(Function, Bool)
		demand(p.scope[name] == nil, "%s is declared twice", name)
		if command == "declare-fun" {
			for p.expect('('); !p.accept(')'); {
				f.params = append(f.params, p.sort(false))
			}
		}
		f.Name, f.Sort, p.scope[name] = name, p.sort(true), f
	case "assert":
		e, name := p.expr(0)
		demand(sortOf(e) == Bool, "assertion %s is not a formula", name)
		if name = strings.Join(strings.Fields(name), "_"); name == "" {
			name = "_"
		}
		if p.Named[name] = append(p.Named[name], e); len(p.Named[name]) == 1 {
			p.Names = append(p.Names, name)
		}
	default:
		demand(false, "unsupported command %s", command)
	}
	p.expect(')')
	return command != "check-sat"
}

// expr reads an expression, and its name if it has one.
func (p *parser) expr(depth int) (e *Expr, name string) {
	demand(depth < maxDepth, "expression is too %s", "deep")
	if !p.accept('(') {
		return p.call(p.word(), nil), ""
	}
	head := p.word()
	switch head {
	case "!":
		e, _ = p.expr(depth + 1)
		demand(p.word() == ":named", "expected %s", ":named")
		name = p.word()
	case "forall", "exists":
		e = p.quantifier(head, depth)
	default:
		var args []*Expr
		for !p.accept(')') {
			e, _ = p.expr(depth + 1)
			args = append(args, e)
		}
		return p.call(head, args), ""
	}
	p.expect(')')
	return e, name
}

func (p *parser) quantifier(head string, depth int) *Expr {
	q, outer := p.symbol(Forall, Bool), map[string]*Symbol{}
	defer maps.Copy(p.scope, outer)
	for p.expect('('); !p.accept(')'); p.expect(')') {
		p.expect('(')
		name := p.word()
		if _, saved := outer[name]; !saved {
			outer[name] = p.scope[name]
		}
		p.scope[name] = p.symbol(Variable, p.sort(false))
		p.scope[name].Name, q.Bound = name, append(q.Bound, p.scope[name])
	}
	q.Body, _ = p.expr(depth + 1)
	demand(len(q.Bound) > 0 && sortOf(q.Body) == Bool, "%s needs variables and a formula", head)
	var free []*Expr
	var visit func(*Expr)
	visit = func(e *Expr) {
		if e.Op == Variable && !slices.Contains(q.Bound, e.Symbol) && !slices.Contains(q.Free, e.Symbol) {
			q.Free, free = append(q.Free, e.Symbol), append(free, e)
		}
		for _, a := range e.Args {
			visit(a)
		}
	}
	if visit(q.Body); head == "forall" {
		return p.apply(q, free...)
	}
	q.Body = p.negate(q.Body)
	return p.negate(p.apply(q, free...))
}

func sortOf(e *Expr) int {
	for e.Op == ite {
		e = e.Args[1]
	}
	return e.Sort
}

// call checks the sorts of an application and reduces its connective.
func (p *parser) call(head string, args []*Expr) *Expr {
	n := len(args)
	all := func(args []*Expr, sort int) bool {
		return !slices.ContainsFunc(args, func(e *Expr) bool { return sortOf(e) != sort })
	}
	var parts []*Expr
	switch f := p.scope[head]; {
	case f != nil:
		ok := slices.EqualFunc(args, f.params, func(e *Expr, sort int) bool { return sortOf(e) == sort })
		demand(ok, "wrong arguments for %s", head)
		return p.apply(f, args...)
	case head == "true" && n == 0, head == "and" && all(args, Bool):
		return p.conjoin(args...)
	case head == "false" && n == 0, head == "or" && all(args, Bool):
		for _, a := range args {
			parts = append(parts, p.negate(a))
		}
		return p.negate(p.conjoin(parts...))
	case head == "not" && n == 1 && all(args, Bool):
		return p.negate(args[0])
	case head == "=>" && n >= 2 && all(args, Bool):
		args[n-1] = p.negate(args[n-1])
		return p.negate(p.conjoin(args...))
	case head == "ite" && n == 3 && all(args[:1], Bool) && all(args[2:], sortOf(args[1])):
		return p.choose(args[0], args[1], args[2])
	case head == "=" && n >= 2 && all(args, sortOf(args[0])):
		for _, b := range args[1:] {
			parts = append(parts, p.equate(args[0], b))
		}
	case head == "distinct" && n >= 2 && all(args, sortOf(args[0])):
		for i, a := range args {
			for _, b := range args[:i] {
				parts = append(parts, p.negate(p.equate(a, b)))
			}
		}
	default:
		demand(false, "%s is not declared, or has wrong arguments", head)
	}
	return p.conjoin(parts...)
}

// apply builds f(args), where f(ite(c, a, b)) becomes ite(c, f(a), f(b)).
func (p *parser) apply(f *Symbol, args ...*Expr) *Expr {
	e := &Expr{f, args, 1}
	if f.Op == Forall {
		e.size += f.Body.size
	}
	for i, a := range args {
		if a.Op == ite && f.Op != ite {
			then, otherwise := slices.Clone(args), slices.Clone(args)
			then[i], otherwise[i] = a.Args[1], a.Args[2]
			return p.choose(a.Args[0], p.apply(f, then...), p.apply(f, otherwise...))
		}
		e.size += a.size
	}
	p.exprs += 1 + len(args)
	demand(max(e.size, p.exprs) < maxSize, "expression is too %s", "large")
	return e
}

func (p *parser) negate(e *Expr) *Expr {
	if e.Op == Not {
		return e.Args[0]
	}
	return p.apply(p.not, e)
}

func (p *parser) conjoin(parts ...*Expr) *Expr {
	var flat []*Expr
	for _, e := range parts {
		if e.Op == And {
			flat = append(flat, e.Args...)
		} else {
			flat = append(flat, e)
		}
	}
	if len(flat) == 1 {
		return flat[0]
	}
	return p.apply(p.and, flat...)
}

func (p *parser) choose(c, a, b *Expr) *Expr {
	if sortOf(a) != Bool {
		return p.apply(p.ite, c, a, b)
	}
	return p.conjoin(p.negate(p.conjoin(c, p.negate(a))), p.negate(p.conjoin(p.negate(c), p.negate(b))))
}

func (p *parser) equate(a, b *Expr) *Expr {
	if sortOf(a) == Bool {
		return p.choose(a, b, p.negate(b))
	}
	return p.apply(p.equal, a, b)
}
