package symbolic

import (
	"go/types"
	"reflect"
	"slices"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// A contract is a function that calls its target once. Where it is used, what comes
// before that call is proved, and what comes after it is assumed. Where it is
// proved, it is the other way round. It is proved for all values of any further
// parameters, so a use may take them from the callers' variables.

// wrapping is a call of a function that stands in for another.
type wrapping struct {
	directive *directive
	args      tuple
	outside   int // the length of the guard at the call
	modifies  []area
	result    value
	// While the target is being executed, inside is set. start is when the contract
	// began, or its target began or returned.
	inside bool
	start  mark
}

// wrap calls what stands in for a function.
func (x *executor) wrap(d *directive, args tuple) value {
	x.report.used[d] = true
	for _, p := range d.fn.Params[len(args):] {
		v := x.lookup(p.Name(), p.Type())
		if v == nil {
			panic(refuse("%s needs a variable %s of type %s", d.fn.Name(), p.Name(), typeName(p.Type())))
		}
		args = append(slices.Clip(args), v)
	}
	w := &wrapping{directive: d, args: args, outside: len(x.guard)}
	if d.kind == "around" {
		x.uses(aroundCall)
		x.inline(d.fn, args, nil, w)
		return w.result
	}
	x.uses(contractCall)
	x.rely(d.fn)
	x.needCallEnds(d)
	context := x.context
	defer func() { x.context = context }()
	x.context = "contract " + d.fn.Name() + ": "
	x.inMode(false, func() { x.inline(d.fn, args, nil, w) })
	return w.result
}

// wrapped is the call of the target in what stands in for it.
func (x *executor) wrapped(w *wrapping, args tuple) value {
	d := w.directive
	if !reflect.DeepEqual(args, w.args[:len(args)]) {
		panic(refuse("%s must pass its arguments on unchanged", d.fn.Name()))
	}
	switch {
	case d.isStep():
		w.result = x.performStep(w, args)
	case d.kind == "around":
		w.inside = true
		w.result = x.inline(d.target, args, nil, nil)
		w.inside = false
	case w == x.proving:
		before := x.rules
		x.assuming, w.inside, w.start = false, true, x.mark()
		permitted := x.permitted
		if x.program.machine != nil {
			x.permitted = ghostWrites // checkFrame demands that Modifies lists them
		}
		w.result = x.perform(d.target, args, nil)
		x.permitted = permitted
		w.inside, w.start = false, x.mark()
		x.needPlain(x.plain(resultType(d.target.Signature), w.result))
		if !x.dead() && !sameRules(before, x.rules) {
			panic(refuse("a function with a contract applies a rule"))
		}
	default:
		w.result = x.abstract(w)
		x.assuming = true
	}
	return w.result
}

// abstract has the effect of any function within the frame of a contract.
func (x *executor) abstract(w *wrapping) value {
	// The contract was proved for the arguments that unknown stands for.
	for i, p := range w.directive.fn.Params {
		if !x.plain(p.Type(), w.args[i]) {
			x.separate(w, i)
		}
	}
	x.reserve()
	for _, a := range w.modifies {
		if a.ref == anywhere() {
			x.writeAnywhere(a)
			continue
		}
		s := x.fresh(a.leaf.name)
		x.write(a, func(index *term.Term) value {
			at := s
			if !a.single() {
				at.args = append(slices.Clip(s.args), index)
			}
			return x.unknown(a.leaf.typ, at)
		})
	}
	return x.unknown(resultType(w.directive.target.Signature), x.fresh(w.directive.target.Name()))
}

// separate refuses a pointer to a field, such as &n.log, if an argument can
// reach the object around it, or if the function can keep it. The proof of the
// contract covers neither alias.
func (x *executor) separate(w *wrapping, argument int) {
	c, _ := w.args[argument].(choice)
	if c == nil {
		panic(refuse("a value with a pointer to a field is passed to a contract"))
	}
	params := w.directive.fn.Params
	for _, o := range c {
		inner, ok := o.kind.(*place)
		if !ok {
			panic(refuse("an interface with a pointer to a field is passed to a contract"))
		}
		_, isArray := spread(element(params[argument].Type()), inner)
		if x.overlaps(params[argument].Type(), nil, inner, isArray) {
			panic(refuse("a field that is passed to the contract %s may lead to the object around it; pass that object", w.directive.fn.Name()))
		}
		for _, a := range targetOf(o).areas(element(params[argument].Type())) {
			if mayBePrivate(a.ref) {
				// A result may point inside the variable, although it is private.
				// Object 1 stands for it: that is in the range of each unknown reference.
				a.leaf.noteWrite(term.Int(1))
			}
			if mayBePrivate(a.ref) && !x.plain(a.leaf.typ, x.read(x.memory, a.leaf, a.ref, a.from)) {
				panic(refuse("a local variable that is passed to the contract %s holds a pointer to a field; pass the object around that field", w.directive.fn.Name()))
			}
		}
		for i, p := range params {
			if i != argument && x.overlaps(p.Type(), w.args[i], inner, isArray) {
				panic(refuse("two arguments of the contract %s overlap", w.directive.fn.Name()))
			}
		}
	}
	pointee := x.root(element(params[argument].Type()))
	keeps := func(t types.Type) bool { return x.reaches(t, func(p *place) bool { return p == pointee }) }
	if keeps(resultType(w.directive.target.Signature)) || slices.ContainsFunc(w.modifies, func(a area) bool { return keeps(a.leaf.typ) }) {
		panic(refuse("the contract %s may keep a pointer to a field", w.directive.fn.Name()))
	}
}

// overlaps reports whether v, of type t, may reach a place that is larger than
// inner and contains it, or a part of inner. For an array, inner is the place of
// its elements, which are parts too.
func (x *executor) overlaps(t types.Type, v value, inner *place, isArray bool) bool {
	touches := func(p *place) bool {
		return (p != inner || isArray) && slices.ContainsFunc(p.leaves, func(leaf *place) bool { return slices.Contains(inner.leaves, leaf) })
	}
	if c, ok := v.(choice); ok && slices.ContainsFunc(c, func(o option) bool { p, ok := o.kind.(*place); return ok && touches(p) }) {
		return true
	}
	return x.reaches(t, touches)
}

// reaches reports whether a value of type t may lead to a wanted object. An
// interface may lead to any.
func (x *executor) reaches(t types.Type, wanted func(*place) bool) bool {
	seen := map[*place]bool{}
	var visit func(t types.Type) bool
	visit = func(t types.Type) bool {
		switch t.Underlying().(type) {
		case *types.Interface:
			return true
		case *types.Pointer, *types.Slice, *types.Map:
			p := x.referent(t)
			if seen[p] {
				return false
			}
			seen[p] = true
			return wanted(p) || visit(p.typ)
		}
		all, _, _ := parts(t)
		return slices.ContainsFunc(all, visit)
	}
	return visit(t)
}

// modifies implements proof.Modifies.
func modifies(x *executor, c invocation) value {
	f := x.frame
	for f != nil && f.wrapping == nil {
		f = f.caller
	}
	if f == nil {
		panic(refuse("Modifies outside a contract"))
	}
	if len(term.Scope()) > 0 {
		panic(refuse("Modifies in a quantifier; list the whole slice"))
	}
	w := f.wrapping
	for _, arg := range x.list(c.typ(0), c.args[0]) {
		t, v := unbox(arg)
		if isMap(t) {
			panic(refuse("Modifies of a map; use ModifiesAll"))
		}
		var areas []area
		if s, ok := v.(slice); ok {
			for _, leaf := range x.root(element(t)).leaves {
				areas = append(areas, area{leaf, s.ref, s.offset, term.Add(s.offset, s.cap), term.True})
			}
		} else {
			x.needKnownArray(t, v)
			for _, at := range x.targets(v) {
				areas = append(areas, at.areas(element(t))...)
			}
		}
		for _, a := range areas {
			a.when = term.And(a.when, term.And(x.guard[w.outside:]...))
			w.modifies = append(w.modifies, a)
		}
	}
	return tuple{}
}

// checkFrame demands that the contract that is being proved allows a write.
func (x *executor) checkFrame(a area, plain bool) {
	w := x.proving
	if w == nil || w.start.since(a.ref) == term.True || !w.inside && isPrivate(a.ref) {
		return
	}
	allowed := term.Or(term.Not(a.when), w.start.since(a.ref), term.Le(a.to, a.from))
	if !w.inside { // a use would have this effect, which the real call has not
		x.demand("the contract itself leaves "+a.leaf.name+" unchanged", allowed)
		return
	}
	x.needPlain(plain)
	for _, m := range w.modifies {
		if m.leaf == a.leaf && m.ref == anywhere() {
			return
		}
		if m.leaf == a.leaf {
			allowed = term.Or(allowed, term.And(m.when, term.Eq(a.ref, m.ref), term.Le(m.from, a.from), term.Le(a.to, m.to)))
		}
	}
	x.demand("Modifies of "+w.directive.fn.Name()+" lists "+a.leaf.name, allowed)
}
