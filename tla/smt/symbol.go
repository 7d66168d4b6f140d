package smt

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/tla/datum"
)

// symbol is a function, relation or bound name of the solver. Bound names are
// compared by identity, and all others by their String.
type symbol struct {
	role role
	name string
	args []*valueType
	sort *valueType // of the result; nil for a relation
	// place is the part of a TLA+ constant or variable that the symbol stands for.
	place *place
	// standsFor names what an unknown has no translation for.
	standsFor string
}

type role uint8

const (
	variable  role = iota // a bound name
	declared              // a part of a TLA+ constant or variable
	parameter             // a constant that replaces a bound name
	literal               // a number or string
	builtin               // an operator of the sort of its first argument
	lifted                // a function that replaces a description
	unknown               // a relation that replaces a formula without a translation
)

// Names of built-in operators.
const (
	atMostOp   = "<="
	followsOp  = "succ" // the second number is the first plus 1
	nextOp     = "+1"
	previousOp = "-1."
	plusOp     = "+"
	minusOp    = "-"
	timesOp    = "*"
	divOp      = "div"
	modOp      = "mod"
	hasOp      = "has"
	sizeOp     = "size"
	majorityOp = "majority" // the first set is more than half as large as the second
)

// of applies the symbol.
func (s *symbol) of(args ...*term) *term { return &term{symbol: s, args: args} }

// String returns the name in scripts. Names from the specification begin with $,
// so that none is a reserved word.
func (s *symbol) String() string {
	switch s.role {
	case builtin:
		return sortName(s.args[0]) + "." + s.name
	case literal:
		if s.sort.kind != numbers {
			return sortName(s.sort) + "." + escaped(s.name)
		}
		return sortName(s.sort) + "." + s.name
	case declared:
		if s.place.box != nil {
			return sortName(s.place.box.sort) + ".content" + s.name
		}
	}
	return "$" + s.name
}

func sortName(t *valueType) string {
	if t == nil {
		return "Bool"
	}
	return "$" + t.sort()
}

// escaped makes a string a part of a symbol.
func escaped(text string) string {
	var b strings.Builder
	for _, c := range []byte(text) {
		if 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9' {
			b.WriteByte(c)
		} else {
			fmt.Fprintf(&b, "_%02x", c)
		}
	}
	return b.String()
}

func number(of *valueType, n int) *term {
	return (&symbol{role: literal, name: strconv.Itoa(n), sort: of}).of()
}

func text(s string) scalar {
	of := &valueType{kind: enumerations, labels: []string{s}}
	return scalar{of: of, term: (&symbol{role: literal, name: s, sort: of}).of()}
}

// relate applies a built-in relation of numbers.
func relate(op string, of *valueType, x, y *term) *term {
	return (&symbol{role: builtin, name: op, args: []*valueType{of, of}}).of(x, y)
}

// place is a part of a constant or variable, such as log[n].term. It becomes one
// symbol, whose arguments are the scalars on the path. Booleans, strings and the
// fields of records are part of the symbol's name instead: a set of messages has
// one relation for each type of message.
type place struct {
	root             string
	variable, primed bool
	path             []key
	// box, unless it is nil, is the root instead of a constant or variable.
	box *box
	// assigned says that the formula gives the variable its value. That the value
	// has its type is yet to be proved, so no case may be dropped for that reason.
	assigned bool
	// unset says that no earlier conjunct has given the variable that value, and
	// that no other evaluation of the formula gives it another one.
	unset bool
}

// key is a step of a path: a field, the argument of a function, or an element
// that is looked for in a set.
type key struct {
	when  *term // under which the value is this key
	name  string
	args  []*term
	sorts []*valueType
	// datum makes the key from the values of args, which next returns in turn. It
	// is nil for the length of a sequence.
	datum func(next func() datum.Datum) datum.Datum
	// alternative, unless it is nil, makes the key the step into that part of a
	// union or, with asks, the question whether the value is of that part.
	alternative *valueType
	asks        bool
}

func constantKey(when *term, name string, d datum.Datum) key {
	return key{when: when, name: name, datum: func(func() datum.Datum) datum.Datum { return d }}
}

// argumentKey returns a key that is an argument of the symbol.
func argumentKey(when *term, name string, x *term, sort *valueType) key {
	itself := func(next func() datum.Datum) datum.Datum { return next() }
	return key{when: when, name: name, args: []*term{x}, sorts: []*valueType{sort}, datum: itself}
}

func (p place) at(k key) place {
	p.path = append(slices.Clip(p.path), k)
	return p
}

// term applies the place's symbol. sort is nil for a relation.
func (p place) term(sort *valueType) *term {
	s, args := &symbol{role: declared, name: p.root, sort: sort, place: &p}, []*term(nil)
	if p.box != nil {
		s.args, args = []*valueType{p.box.sort}, []*term{p.box.term}
	}
	for _, k := range p.path {
		s.name, s.args, args = s.name+k.name, append(s.args, k.sorts...), append(args, k.args...)
	}
	if p.primed {
		s.name += nextState
	}
	return s.of(args...)
}

// value returns what the place holds.
func (p place) value(t *valueType) value {
	if t == nil {
		refuse("the text does not tell the type of these functions: take them from a set [S -> T] or Seq(T)")
	}
	switch t.kind {
	case booleans:
		return p.term(nil)
	case sets:
		return set{of: t.of, contains: func(x value) *term {
			if s, ok := x.(set); ok && t.of.kind == setElements && !s.isOf(t.of) {
				return some(t.of, func(y value) *term { return and(p.at(keys(y, t.of)[0]).term(nil), equal(x, y)) })
			}
			var any []*term
			for _, k := range keys(x, t.of) {
				any = append(any, and(k.when, p.at(k).term(nil)))
			}
			return or(any...)
		}}
	case functions:
		// Arguments that are no keys share a symbol: that of the first key that they
		// might have been, or else one for all of them. They are outside the domain, so
		// a formula may read any value there, but must not set it: see isKey.
		at := func(x value) (v value) {
			for _, k := range keys(x, t.from) {
				if w := p.at(k).value(t.to); v == nil {
					v = w
				} else {
					v = pick(k.when, w, v)
				}
			}
			if v == nil { // the argument is outside the domain
				return p.at(constantKey(yes, "/outside.", datum.Model("outside"))).value(t.to)
			}
			return v
		}
		f := function{from: t.from, domain: t.in, stored: true, at: at}
		if t.sequence {
			f = sequence(scalar{of: t.from, term: p.at(key{when: yes, name: "/Len."}).term(t.from)}, at)
		}
		f.unset, f.to = p.unset, t.to
		return f
	case records:
		r := record{labels: t.labels}
		for i, label := range t.labels {
			r.fields = append(r.fields, p.at(constantKey(yes, "/"+label, labelDatum(label))).value(t.parts[i]))
		}
		return r
	case unions:
		return p.alternatives(t)
	case enumerations:
		t = &valueType{kind: enumerations, labels: t.labels, open: p.assigned || t.open || p.box != nil}
	}
	return element(t, p.term(t))
}

// alternatives returns the value of a union. It is the first alternative whose
// relation is true, or else the last one.
func (p place) alternatives(t *valueType) (m mixed) {
	noEarlier := yes
	for i, part := range t.parts {
		chosen := yes
		if i < len(t.parts)-1 {
			chosen = p.at(key{when: yes, name: "?" + strconv.Itoa(i), alternative: part, asks: true}).term(nil)
		}
		inside := p.at(key{when: yes, name: "@" + strconv.Itoa(i), alternative: part})
		m = append(m, alternative{and(noEarlier, chosen), inside.value(part)})
		noEarlier = and(noEarlier, not(chosen))
	}
	return m
}

// element returns the value that a term of a scalar type stands for.
func element(t *valueType, self *term) value {
	if t.kind == boxes {
		return box{t, self}.opened()
	}
	if t.kind != setElements {
		return scalar{of: t, term: self}
	}
	has := &symbol{role: builtin, name: hasOp, args: []*valueType{t, t.of}}
	return set{of: t.of, sort: t, term: self, contains: func(x value) *term { return has.of(self, termOf(x, t.of)) }}
}

// keys returns the keys that a value of a type can be. There are none for a
// value outside the type, which no variable has: see fits.
func keys(x value, t *valueType) (all []key) {
	if m, ok := x.(mixed); ok {
		for _, a := range m {
			for _, k := range keys(a.value, t) {
				k.when = and(a.when, k.when)
				all = append(all, k)
			}
		}
		return all
	}
	if apart(t, outline(x)) {
		return nil
	}
	switch t.kind {
	case booleans:
		f := formula(x)
		all = []key{constantKey(f, "+T", datum.Bool(true)), constantKey(not(f), "+F", datum.Bool(false))}
	case enumerations:
		s := numberOf(x)
		if s.of.kind != enumerations {
			refuse("found an element of %v, expected one of %v", s.of, t)
		}
		all = stringKeys(s, t)
	case records, unions:
		all = alternativeKeys(x, t)
	default:
		all = []key{argumentKey(yes, "", termOf(x, t), t)}
	}
	return slices.DeleteFunc(all, func(k key) bool { return k.when == no })
}

// otherStrings stands for the strings that are no labels of an open type, in the
// names of symbols and sorts. No escaped label has this text.
const otherStrings = "=*"

// stringKeys is keys for an enumeration.
func stringKeys(s scalar, t *valueType) (all []key) {
	isOther := yes
	for _, label := range t.labels {
		if s.of.open || slices.Contains(s.of.labels, label) {
			isLabel := same(s.term, text(label).term)
			all = append(all, constantKey(isLabel, "="+escaped(label), datum.String(label)))
			isOther = and(isOther, not(isLabel))
		}
	}
	if t.open {
		// Without this key, a quantifier over SUBSET {y} would miss each set that has
		// a string which the type of y does not list.
		all = append(all, argumentKey(isOther, otherStrings, s.term, t))
	}
	return all
}

// isKey says that a function from a type has a value of its own for an argument.
func isKey(x value, t *valueType) *term {
	f := no
	for _, k := range keys(x, t) {
		f = or(f, k.when)
	}
	return f
}

// alternativeKeys is keys for a record or union.
func alternativeKeys(x value, t *valueType) (all []key) {
	shape := outline(x)
	if shape == nil {
		refuse("found %s, expected an element of %v", kindOf(x), t)
	}
	i := slices.IndexFunc(t.shapes(), shape.isLike)
	if i < 0 {
		join(t, typeOf(x)) // refuses what the model checker cannot compare
		return nil
	}
	name := "~" + strconv.Itoa(i)
	if r, ok := x.(record); ok {
		return recordKeys(r, t.shapes()[i], name)
	}
	all = keys(x, t.shapes()[i])
	for j := range all {
		all[j].name = name + all[j].name
	}
	return all
}

func recordKeys(r record, t *valueType, name string) (all []key) {
	var fields [][]key
	for i, field := range r.fields {
		fields = append(fields, keys(field, t.parts[i]))
	}
	for _, chosen := range product(fields) {
		whole := key{when: yes, name: name, datum: func(next func() datum.Datum) datum.Datum {
			var values []datum.Datum
			for _, k := range chosen {
				values = append(values, k.datum(next))
			}
			return recordDatum(r.labels, values)
		}}
		for _, k := range chosen {
			whole.when, whole.name = and(whole.when, k.when), whole.name+k.name
			whole.args, whole.sorts = append(whole.args, k.args...), append(whole.sorts, k.sorts...)
		}
		all = append(all, whole)
	}
	return all
}

// maxCases limits the combinations of Booleans and strings in a key or a quantifier.
const maxCases = 4096

// product is combinations for at most maxCases of them.
func product[T any](lists [][]T) [][]T {
	count := 1
	for _, list := range lists {
		if count *= len(list); count > maxCases {
			refuse("the Booleans and strings have more than %d combinations", maxCases)
		}
	}
	return combinations(lists)
}

// combinations returns all ways to choose one element of each list.
func combinations[T any](lists [][]T) [][]T {
	all := [][]T{nil}
	for _, list := range lists {
		var longer [][]T
		for _, begun := range all {
			for _, x := range list {
				longer = append(longer, append(slices.Clip(begun), x))
			}
		}
		all = longer
	}
	return all
}

func labelDatum(label string) datum.Datum {
	if n, err := strconv.Atoi(label); err == nil {
		return datum.Int(int64(n))
	}
	return datum.String(label)
}

func recordDatum(labels []string, values []datum.Datum) datum.Datum {
	var domain []datum.Datum
	for _, label := range labels {
		domain = append(domain, labelDatum(label))
	}
	return datum.Pairs(domain, values)
}
