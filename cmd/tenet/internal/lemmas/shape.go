package lemmas

import (
	"slices"
	"strings"
	"unicode"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/semantic"
)

// sort is a constant set over which lemmas quantify. It is finite in the model.
type sort struct {
	id      int
	set     *term
	letter  string // names its variables
	ordered bool   // its elements are numbers
	ofSets  bool
}

func (s *sort) variable() *variable { return &variable{name: s.letter, sort: s} }

type kind uint8

const (
	unknown   kind = iota
	booleans       // BOOLEAN
	integers       // an infinite set of numbers
	sorted         // the elements of sort
	listed         // the elements of the enumeration set
	union          // any of parts
	tuples         // parts[0] \X parts[1] ...
	records        // the record set set, with the shapes of its fields in parts
	sets           // SUBSET parts[0]
	sequences      // Seq(parts[0])
	functions      // the function set set, from parts[0] to parts[1]
)

// shape is the type of a value. It may allow more than the set that it comes
// from, because the engine tests every state against the invariants.
type shape struct {
	kind  kind
	set   *term
	sort  *sort
	parts []*shape
}

// typing has the sorts of a spec, and the shapes of its variables.
type typing struct {
	base      *instance
	sorts     []*sort
	byText    map[string]*sort
	variables []*shape
}

// newTyping takes the shapes of the variables from conjuncts x \in S and
// x \subseteq S of the invariants, or else from their reachable values.
func newTyping(base *instance, conjuncts []*term) *typing {
	m := base.model
	y := &typing{base: base, byText: map[string]*sort{}, variables: make([]*shape, len(m.Program.Variables))}
	for _, c := range m.Spec.Root.Constants {
		if c.Arity == 0 {
			y.constant(newTerm(call, c.Name))
		}
	}
	for _, c := range conjuncts {
		if !c.is(infix, `\in`, `\subseteq`) || c.args[0].form != call {
			continue
		}
		i := slices.Index(m.Program.Variables, c.args[0].op)
		if i < 0 || y.variables[i] != nil {
			continue
		}
		if y.variables[i] = y.elements(c.args[1]); c.op == `\subseteq` {
			y.variables[i] = &shape{kind: sets, parts: []*shape{y.variables[i]}}
		}
	}
	for i := range y.variables {
		if y.variables[i] == nil {
			var values []datum.Datum
			for _, s := range base.states {
				values = append(values, s.to[i])
			}
			y.variables[i] = y.observed(values)
		}
	}
	return y
}

// elements returns the shape of the elements of a set.
func (y *typing) elements(set *term) *shape {
	body := set.unfolded()
	of := func(k kind) *shape {
		s := &shape{kind: k, set: body}
		for _, x := range body.args {
			s.parts = append(s.parts, y.elements(x))
		}
		return s
	}
	constant := set.level == semantic.ConstantLevel && len(set.free()) == 0
	switch {
	case body.is(call, "BOOLEAN"):
		return &shape{kind: booleans}
	case body.form == enumeration && constant:
		return &shape{kind: listed, set: body}
	case body.is(prefix, "SUBSET"):
		return of(sets)
	case body.is(call, "Seq"):
		return of(sequences)
	case body.form == arrow:
		return of(functions)
	case body.is(infix, `\X`):
		return of(tuples)
	case body.is(record, ":"):
		return of(records)
	case body.is(infix, `\cup`):
		return of(union)
	case body.form == filter || body.is(infix, `\`, `\cap`):
		// A named family of sets, such as the majorities, is a sort of its own.
		if whole := y.elements(body.args[0]); whole.kind != sets || !constant || set == body {
			return whole
		}
	}
	if constant {
		return y.constant(set)
	}
	if body.is(infix, "..") {
		return &shape{kind: integers}
	}
	return y.members(y.of(body))
}

// members returns the shape of the elements of a set that has the shape s.
func (y *typing) members(s *shape) *shape {
	switch {
	case s.kind == sets:
		return s.parts[0]
	case s.kind == sorted && s.sort.ofSets:
		var all []datum.Datum
		_ = safely(func() { all = datum.Elements(datum.UnionAll(y.base.value(s.sort.set))) }) // or else none
		if members := y.sortOf(all); members != nil {
			return &shape{kind: sorted, sort: members}
		}
	}
	return &shape{}
}

// of returns the shape of a variable, or of a part of one.
func (y *typing) of(t *term) *shape {
	switch t = t.unfolded(); t.form {
	case bound:
		if t.v.sort != nil {
			return &shape{kind: sorted, sort: t.v.sort}
		}
		return y.elements(t.v.set)
	case call:
		if i := slices.Index(y.base.model.Program.Variables, t.op); i >= 0 && y.variables[i] != nil {
			return y.variables[i]
		}
	case index:
		if s := y.of(t.args[0]); s.kind == functions || s.kind == sequences {
			return s.parts[len(s.parts)-1]
		}
	case field:
		if s := y.of(t.args[0]); s.kind == records && slices.Contains(s.set.fields, t.op) {
			return s.parts[slices.Index(s.set.fields, t.op)]
		}
	}
	return &shape{}
}

// maxSort is the greatest number of elements of a sort.
const maxSort = 64

// constant returns the shape of the elements of a constant set without structure.
func (y *typing) constant(set *term) *shape {
	key := newPrinter(y.base.model.Spec.Root).text(set.unfolded())
	if s := y.byText[key]; s != nil {
		return &shape{kind: sorted, sort: s}
	}
	elements, ok := y.base.enumerate(set)
	if !ok {
		if body := set.unfolded(); body.is(call, "Nat", "Int") || body.is(infix, "..") {
			return &shape{kind: integers}
		}
		return &shape{}
	}
	s := &sort{id: len(y.sorts), set: set, letter: "i", ordered: every(elements, datum.Datum.IsInt), ofSets: every(elements, datum.Datum.IsSet)}
	if set.form == call && unicode.IsLetter(rune(set.op[0])) {
		s.letter = strings.ToLower(set.op[:1])
		// Request and Response become req and res.
		for _, o := range y.sorts {
			if o.set.form == call && o.set.op[0] == set.op[0] && !o.ofSets && !s.ofSets {
				o.letter, s.letter = abbreviation(o.set.op), abbreviation(set.op)
			}
		}
	}
	if s.ofSets {
		s.letter = strings.ToUpper(s.letter)
	}
	y.sorts, y.byText[key] = append(y.sorts, s), s
	return &shape{kind: sorted, sort: s}
}

func abbreviation(name string) string { return strings.ToLower(name[:min(3, len(name))]) }

// maxPatterns limits the ways to write the values of one shape.
const maxPatterns = 128

// patterns returns terms that cover the values of a shape, with a fresh variable
// for each element of a sort. Sets, functions and unbounded numbers have none.
func (s *shape) patterns() (all []*term) {
	switch s.kind {
	case booleans:
		return []*term{newTerm(call, "TRUE"), newTerm(call, "FALSE")}
	case sorted:
		return []*term{s.sort.variable().term()}
	case listed:
		return s.set.args
	case union:
		for _, part := range s.parts {
			all = append(all, part.patterns()...)
		}
	case tuples, records:
		all = []*term{{form: tuple}}
		if s.kind == records {
			all[0] = &term{form: record, op: "|->", fields: s.set.fields}
		}
		for _, part := range s.parts {
			var longer []*term
			for _, t := range all {
				for _, x := range part.patterns() {
					c := *t
					c.args = append(slices.Clip(t.args), x)
					longer = append(longer, &c)
				}
			}
			all = longer[:min(len(longer), maxPatterns)]
		}
	}
	return all
}

// sorts returns the sorts among the alternatives of a shape.
func (s *shape) sorts() (all []*sort) {
	if s.kind == sorted {
		return []*sort{s.sort}
	}
	for i := 0; s.kind == union && i < len(s.parts); i++ {
		all = append(all, s.parts[i].sorts()...)
	}
	return all
}

// numeric reports whether the values of a shape can be compared by <.
func (s *shape) numeric() bool {
	if s.kind == union {
		return slices.ContainsFunc(s.parts, (*shape).numeric)
	}
	return s.kind == integers || s.kind == sorted && s.sort.ordered
}
