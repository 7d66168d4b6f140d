package smt

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/semantic"
)

// untyped is a constant to which no ASSUME gives a type. Its value in the model
// says what kind of thing it is.
type untyped struct {
	object *semantic.Object
	value  datum.Datum // zero if the model has none that can be computed
	of     *valueType
}

// modelValue returns the value of a constant in a model, or the zero Datum.
func modelValue(m *tla.Model, o *semantic.Object) datum.Datum {
	for _, c := range m.Config.Constants {
		if c.Name.Text == o.Name && c.Replacement == nil && len(c.Args) == 0 {
			return c.Value.Datum()
		}
	}
	d, _ := m.Evaluate(o.Name) // without a value, the constant is any set
	return d
}

// sample returns an element of a constant's value, or the zero Datum.
func (u *untyped) sample() (x datum.Datum) {
	if u.value.IsZero() || !u.value.IsSet() || !datum.IsFinite(u.value) {
		return x
	}
	datum.Each(u.value, func(d datum.Datum) bool { x = d; return false })
	return x
}

// isStructured reports whether the constant's elements are numbers or sets in the
// model. The specification may use them as such, or only compare them.
func (u *untyped) isStructured() bool {
	x := u.sample()
	return !x.IsZero() && (x.IsInt() || x.IsSet())
}

// infer gives the constant a type. The elements of a set are opaque unless
// structured is set, and a number is opaque if numbersAreNames is.
func (u *untyped) infer(structured, numbersAreNames bool) {
	sort := func(k kind, name string) *valueType {
		return &valueType{kind: k, name: name, inferred: true, declared: true, modelValues: k == elements && hasOnlyModelValues(u.value, structured)}
	}
	name := u.object.Name
	switch {
	case structured && u.sample().IsInt():
		u.of = setType(sort(numbers, name))
	case structured:
		member := sort(elements, name+".member")
		member.declared = false
		u.of = setType(&valueType{kind: setElements, name: name, of: member})
	case u.value.IsZero() || u.value.IsSet():
		u.of = setType(sort(elements, name))
	case u.value.IsInt() && !numbersAreNames:
		u.of = sort(numbers, name)
	case u.value.IsBool():
		u.of = boolean
	default:
		u.of = sort(elements, name)
		u.of.declared = false
	}
}

// hasOnlyModelValues reports whether a constant's value is a model value, or a set
// of them. If it is nested, it is a set of such sets.
func hasOnlyModelValues(d datum.Datum, nested bool) bool {
	if d.IsZero() || !d.IsSet() {
		return d.Kind() == datum.KindModel
	}
	return datum.IsFinite(d) && !slices.ContainsFunc(listed(d), func(x datum.Datum) bool {
		if nested {
			return !hasOnlyModelValues(x, false)
		}
		return x.Kind() != datum.KindModel
	})
}

func (u *untyped) translated() value { return place{root: u.object.Name}.value(u.of) }

// assumeFromModel adds to the assumptions what the proof takes from the model
// rather than from the ASSUMEs. Each is true of the model's constants, and is
// named in the result.
func (p *proof) assumeFromModel(constants []*untyped) {
	used := signatureOf(slices.Concat(p.theory.assumptions, p.theory.definitions))
	for _, u := range constants {
		if p.read[u.object] {
			p.assumeKind(u)
			p.assumeFinite(u)
		}
	}
	p.assumeDistinct(constants, used)
	for i, o := range p.outsiders {
		p.theory.assumptions = append(p.theory.assumptions, definition{name: fmt.Sprintf("outsider.%d", i+1), formula: o.fact})
	}
}

// assumeModelValues names the constants that the translation takes to differ from
// all numbers and records. It refuses one of which the model does not say so.
func (p *proof) assumeModelValues(types *inference, constants []*untyped) {
	besideOthers := func(t *valueType) bool { return t.kind == elements && t.root().besideOthers }
	const rule = "only model values can stand beside numbers or records"
	for _, o := range p.root.Constants {
		t := p.theory.types[o.Name]
		// Any other constant is made of these, as its ASSUME says.
		isBasic := types.typing[o].excluded || slices.ContainsFunc(constants, func(u *untyped) bool { return u.object == o })
		if t == nil || !isBasic || !p.read[o] || !slices.ContainsFunc(t.sorts(), besideOthers) {
			continue
		}
		nested := t.kind == sets && t.of.kind == setElements
		if d := modelValue(types.model, o); !hasOnlyModelValues(d, nested) || d.IsSet() != (t.kind == sets) {
			refuse("the model gives %s the value %v, but %s", o.Name, d, rule)
		}
		switch {
		case nested:
			p.assumed = append(p.assumed, "UNION "+o.Name+" has only model values")
		case t.kind == sets:
			p.assumed = append(p.assumed, o.Name+" has only model values")
		default:
			p.assumed = append(p.assumed, o.Name+" is a model value")
		}
	}
	for _, o := range p.outsiders {
		if besideOthers(o.value.of) {
			p.assumed = append(p.assumed, shortText(o.source)+" is a model value")
		}
	}
	for _, s := range signatureOf(slices.Concat(p.theory.assumptions, p.theory.definitions)).symbols {
		if s.role == literal && besideOthers(s.sort) {
			refuse("the string %q is compared with elements of %v, but %s", s.name, s.sort, rule)
		}
	}
}

func mentions(s *signature, o *semantic.Object) bool {
	return slices.ContainsFunc(s.symbols, func(x *symbol) bool { return x.role == declared && x.place.root == o.Name })
}

// assume adds an assumption that the ASSUMEs do not state.
func (p *proof) assume(f *term, format string, args ...any) {
	if f != yes && slices.ContainsFunc(p.theory.assumptions, func(d definition) bool { return identical(d.formula, f) }) {
		return
	}
	p.assumed = append(p.assumed, fmt.Sprintf(format, args...))
	p.theory.assumptions = append(p.theory.assumptions, definition{name: fmt.Sprintf("model.%d", len(p.assumed)), formula: f})
}

// assumeKind assumes that a constant is a Boolean, a number or a set of numbers.
// Other types need no assumption, since every value of TLA+ is a set.
func (p *proof) assumeKind(u *untyped) {
	natural := func(x value) *term { return atMost(numeric(0), numberOf(x), 0) }
	negative := func(d datum.Datum) bool { return d.Int() < 0 }
	switch name := u.object.Name; {
	case u.of.kind == booleans:
		p.assume(yes, `%s \in BOOLEAN`, name)
	case u.of.kind == numbers && negative(u.value):
		p.assume(yes, `%s \in Int`, name)
	case u.of.kind == numbers:
		p.assume(natural(u.translated()), `%s \in Nat`, name)
	case u.of.kind != sets || u.of.of.kind != numbers:
	case slices.ContainsFunc(datum.Elements(u.value), func(d datum.Datum) bool { return !d.IsInt() || negative(d) }):
		p.assume(yes, `%s \subseteq Int`, name)
	default:
		p.assume(subset(setOf(u.translated()), set{of: u.of.of, contains: natural}), `%s \subseteq Nat`, name)
	}
}

// assumeFinite assumes that a set is finite if formulas count its subsets.
func (p *proof) assumeFinite(u *untyped) {
	if u.of.kind != sets {
		return
	}
	of, text := u.of.of, u.object.Name
	if of.kind == setElements {
		of, text = of.of, "UNION "+text
	} else if slices.Contains(p.knownFinite, u.object) {
		return
	}
	if slices.ContainsFunc(p.counted, func(t *valueType) bool { return t.root() == of.root() }) {
		p.assume(yes, "IsFiniteSet(%s)", text)
	}
}

// individual is a model value or string in a sort of elements.
type individual struct {
	text  string
	value scalar
	datum datum.Datum
}

// individuals returns the strings that stand beside model values, and the
// constants that are strings or model values of their own name. If an ASSUME
// mentions a constant, the ASSUMEs say all that is known of it.
func (p *proof) individuals(constants []*untyped, used *signature) (all []individual) {
	stated := signatureOf(p.theory.assumptions)
	for _, u := range constants {
		if u.of.kind == elements && mentions(used, u.object) && !mentions(stated, u.object) &&
			(u.value.IsString() || datum.Identical(u.value, datum.Model(u.object.Name))) {
			all = append(all, individual{u.object.Name, numberOf(u.translated()), u.value})
		}
	}
	for _, s := range used.symbols {
		if d := datum.String(s.name); s.role == literal && s.sort.kind == elements {
			all = append(all, individual{d.String(), scalar{of: s.sort, term: s.of()}, d})
		}
	}
	return all
}

// assumeDistinct assumes that individuals differ from each other, and are outside
// the constant sets, where that is so in the model.
func (p *proof) assumeDistinct(constants []*untyped, used *signature) {
	all := p.individuals(constants, used)
	for i, x := range all {
		sort := x.value.of.root()
		for _, y := range all[i+1:] {
			if f := not(same(x.value.term, y.value.term)); y.value.of.root() == sort && f != yes && !datum.Identical(x.datum, y.datum) {
				p.assume(f, "%s # %s", x.text, y.text)
			}
		}
		for _, u := range constants {
			if u.of.kind == sets && u.of.of.root() == sort && u.lacks(x.datum) {
				p.assume(not(setOf(u.translated()).has(x.value)), `%s \notin %s`, x.text, u.object.Name)
			}
		}
	}
}

// lacks reports whether the constant is a set without x in the model.
func (u *untyped) lacks(x datum.Datum) bool {
	return !u.value.IsZero() && datum.IsFinite(u.value) &&
		!slices.ContainsFunc(datum.Elements(u.value), func(d datum.Datum) bool { return datum.Identical(d, x) })
}
