package eval

import (
	"slices"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// function compiles the expressions that make or use functions and records.
func (c *compiler) function(e syntax.Expr, sc *scope, primed bool) code {
	switch e := e.(type) {
	case *syntax.FunctionMap:
		depth, result := c.unit.results[e]
		if !result {
			depth = notResult
		}
		return c.functionMap(e.Bounds, e.Body, sc, primed, c.site(e, sc), depth)
	case *syntax.FunctionSet:
		set := func(s []datum.Datum) datum.Datum { return datum.FunctionSet(s[0], s[1]) }
		return c.list([]syntax.Expr{e.Domain, e.Range}, sc, primed, set, c.site(e, sc))
	case *syntax.FunctionApply:
		return c.functionApply(e, sc, primed)
	case *syntax.Record:
		shape, es := fields(e.Fields)
		return c.filled(es, sc, primed, func() (datum.Datum, []datum.Datum) { return datum.NewRecord(shape) })
	case *syntax.RecordSet:
		shape, es := fields(e.Fields)
		return c.list(es, sc, primed, func(sets []datum.Datum) datum.Datum { return datum.RecordSet(shape, sets...) }, c.site(e, sc))
	case *syntax.FieldAccess:
		return c.field(e, sc, primed)
	case *syntax.Except:
		return c.except(e, sc, primed)
	}
	b := sc.lookup(atObject)
	if b == nil {
		return c.failing(e, sc, Unsupported, "@ stands outside of EXCEPT")
	}
	return c.bound(b, primed)
}

// atObject is the object that @ refers to.
var atObject = &semantic.Object{Kind: semantic.Bound, Name: "@"}

// functionMap compiles [x \in S, y \in T |-> e]. depth is its depth in the result
// of the routine that is being compiled, or notResult.
func (c *compiler) functionMap(bounds []*syntax.Bound, e syntax.Expr, sc *scope, primed bool, at site, depth int) code {
	gens, inner := c.bounds(bounds, sc, primed)
	body := c.expr(e, inner, primed)
	all := c.enclose(gens, &body)
	c.capture()
	domain, bind, value := domainOf(gens), bindArgument(gens), body.asValue()
	partial := depth != notResult && all.has(onCall) // then no cache keeps the value
	return code{deps: all, value: func(f *frame) datum.Datum {
		dom := domain(f)
		f.evaluator.at = at
		if partial && depth < len(f.path) && datum.Contains(dom, f.path[depth]) {
			bind(f, f.path[depth])
			return datum.Pair(f.path[depth], value(f))
		}
		if !datum.IsFinite(dom) {
			kept := f.copy() // the function keeps its body, which is evaluated later
			return datum.Lambda(dom, func(x datum.Datum) datum.Datum {
				g := kept.copy()
				bind(g, x)
				return value(g)
			})
		}
		points := datum.Elements(dom)
		fn, values := datum.NewFunction(dom)
		for i, x := range points {
			f.evaluator.grow(at)
			bind(f, x)
			values[i] = value(f)
		}
		return fn
	}}
}

// domainOf returns the domain of a function with these arguments: a set, or a
// product of sets.
func domainOf(gens []generator) expr {
	if len(gens) == 1 {
		return gens[0].set.asValue()
	}
	sets := make([]expr, len(gens))
	for i, g := range gens {
		sets[i] = g.set.asValue()
	}
	return func(f *frame) datum.Datum {
		factors := make([]datum.Datum, len(sets))
		for i, s := range sets {
			factors[i] = s(f)
		}
		return datum.Product(factors...)
	}
}

// bindArgument returns code that binds the arguments of a function to the parts
// of an element of its domain.
func bindArgument(gens []generator) func(f *frame, x datum.Datum) {
	if len(gens) == 1 {
		return gens[0].bind()
	}
	binds := make([]func(f *frame, x datum.Datum), len(gens))
	for i, g := range gens {
		binds[i] = g.bind()
	}
	at := gens[0].at
	return func(f *frame, x datum.Datum) {
		if !datum.IsSequence(x) || datum.Len(x) != len(binds) {
			f.fail(at, "the function takes %d arguments, and this is %s", len(binds), x)
		}
		for i, b := range binds {
			b(f, datum.At(x, i))
		}
	}
}

// functionApply compiles f[x]. It does not build the function if f is a
// definition of a function or [x \in S |-> e].
func (c *compiler) functionApply(e *syntax.FunctionApply, sc *scope, primed bool) code {
	if x, ok := c.directApply(e, sc, primed); ok {
		return x
	}
	fn, arg := c.expr(e.Function, sc, primed), c.argument(e.Args, sc, primed)
	all := c.applied(fn, arg, c.join(&fn, &arg))
	if fn.partial != nil {
		return applyPartial(fn, arg.asValue(), all, c.site(e, sc))
	}
	g, a, at := fn.asValue(), arg.asValue(), c.site(e, sc)
	slot, direct := c.slotOf(arg)
	variable := c.variableOf(fn) - 1
	direct = direct && variable >= 0 && variable < len(c.program.Variables)
	return code{deps: all, value: func(f *frame) datum.Datum {
		var h, x datum.Datum
		if direct && variable < len(f.s) {
			h, x = f.s[variable], f.slots[slot]
		} else {
			h, x = g(f), a(f)
		}
		if v := datum.Probe(h, x); !v.IsZero() {
			return v
		}
		f.evaluator.at = at
		v, ok := datum.Apply(h, x)
		if !ok {
			f.fail(at, "%s is not in the domain of the function %s", x, abbreviated(h))
		}
		return v
	}}
}

// argument compiles the arguments a, b of f[a, b]: one value, or a tuple.
func (c *compiler) argument(args []syntax.Expr, sc *scope, primed bool) code {
	if len(args) == 1 {
		return c.expr(args[0], sc, primed)
	}
	return c.list(args, sc, primed, datum.Tuple, c.site(args[0], sc))
}

// fields returns the shape of a record, and the expressions of its fields in
// the order of the shape.
func fields(given []*syntax.Field) (*datum.Shape, []syntax.Expr) {
	sorted := slices.SortedStableFunc(slices.Values(given), func(a, b *syntax.Field) int {
		return datum.Compare(datum.String(a.Name.Text), datum.String(b.Name.Text))
	})
	names, es := make([]string, len(sorted)), make([]syntax.Expr, len(sorted))
	for i, field := range sorted {
		names[i], es[i] = field.Name.Text, field.Expr
	}
	return datum.NewShape(names), es
}

func (c *compiler) field(e *syntax.FieldAccess, sc *scope, primed bool) code {
	record := c.expr(e.Record, sc, primed)
	all := c.join(&record)
	var at *point
	if p := record.point; p != nil && p.field.IsZero() {
		at = &point{slot: p.slot, field: datum.String(e.Field.Text)}
	}
	missing := Undefined
	if all.has(onWorld) { // TLC's TLCGet("stats") may have the field
		missing = Limit
	}
	describe := abbreviated
	if a, ok := e.Record.(*syntax.Apply); ok && a.Name.Text == "IOEnv" { // the environment may hold secrets
		describe = func(datum.Datum) string { return "the environment (IOEnv)" }
	}
	r, name, cache, here := record.asValue(), datum.String(e.Field.Text), new(datum.FieldCache), c.site(e, sc)
	slot, direct := c.slotOf(record)
	return code{deps: all, point: at, value: func(f *frame) datum.Datum {
		var v datum.Datum
		if direct {
			v = f.slots[slot]
		} else {
			v = r(f)
		}
		f.evaluator.at = here
		x, ok := datum.Field(v, name, cache)
		if !ok {
			panic(&failure{missing, here, describe(v) + " has no field " + name.Text()})
		}
		return x
	}}
}

// abbreviated returns the text of a value for messages, cut if it is long.
func abbreviated(v datum.Datum) string {
	text := v.String()
	if len(text) > 300 {
		return text[:300] + "..."
	}
	return text
}

// except compiles [f EXCEPT ![i].a = e, ...].
func (c *compiler) except(e *syntax.Except, sc *scope, primed bool) code {
	fn, given := c.expr(e.Function, sc, primed), c.together(e.Updates)
	updates := make([]update, len(given))
	operands := []*code{&fn}
	for i, u := range given {
		updates[i] = c.update(u, sc, primed)
		for j := range updates[i].path {
			operands = append(operands, &updates[i].path[j])
		}
		operands = append(operands, &updates[i].value)
	}
	all := c.join(operands...)
	for i := range updates {
		all = c.without(all, c.unit.numbers[updates[i].slot])
		updates[i].finish()
	}
	g, at := fn.asValue(), c.site(e, sc)
	after := func(f *frame, updates []update) datum.Datum {
		v := g(f)
		for i := range updates {
			v = updates[i].apply(f, v, 0, at)
		}
		return v
	}
	last := len(updates) - 1
	x := code{
		deps:   all,
		value:  func(f *frame) datum.Datum { return after(f, updates) },
		change: func(f *frame, c *datum.Change) { updates[last].change(f, after(f, updates[:last]), at, c) },
	}
	if x.changes = c.variableOf(fn); x.changes > 0 && last == 0 {
		x.changeDeps = c.changeDeps(fn, &updates[0])
	} else {
		x.changes = 0
	}
	return x
}

// together returns updates that do the same as those of an EXCEPT. ![i].a = d
// and ![i].b = e become ![i] = [@ EXCEPT !.a = d, !.b = e], so that they change
// one point.
func (c *compiler) together(updates []*syntax.Update) (all []*syntax.Update) {
	for len(updates) > 0 {
		first, n := updates[0], 1
		last := len(first.Path) - 1
		for n < len(updates) && last > 0 && c.besides(first.Path, updates[n].Path) {
			n++
		}
		if n > 1 {
			at := &syntax.Except{Span: first.Span, Function: &syntax.At{Span: first.Span}}
			for _, u := range updates[:n] {
				at.Updates = append(at.Updates, &syntax.Update{Span: u.Span, Path: u.Path[last:], Value: u.Value})
			}
			first = &syntax.Update{Span: first.Span, Path: first.Path[:last], Value: at}
		}
		all, updates = append(all, first), updates[n:]
	}
	return all
}

// besides reports whether two paths of an EXCEPT differ only in their last
// step, and have only names in them, which mean the same in another place.
func (c *compiler) besides(a, b []*syntax.Index) bool {
	last := len(a) - 1
	if len(b) != len(a) {
		return false
	}
	for i := range a {
		if i < last && !syntax.Equal(a[i], b[i]) || !c.named(a[i].Args) || !c.named(b[i].Args) {
			return false
		}
	}
	return true
}

// named reports whether expressions are bound names or constants, or fields of
// these.
func (c *compiler) named(es []syntax.Expr) bool {
	for _, e := range es {
		for field, ok := e.(*syntax.FieldAccess); ok; field, ok = e.(*syntax.FieldAccess) {
			e = field.Record
		}
		apply, ok := e.(*syntax.Apply)
		if !ok || c.info.Uses[apply].Object == nil || c.info.Uses[apply].Object.Kind == semantic.Definition || len(apply.Args) > 0 {
			return false
		}
	}
	return true
}

// changeDeps returns what the new value of a point depends on. This includes
// the value of the function at the first argument that leads to the point.
func (c *compiler) changeDeps(fn code, u *update) deps {
	first := u.path[0]
	all := c.applied(fn, first, fn.deps.or(first.deps))
	for _, step := range u.path[1:] {
		all = all.or(step.deps)
	}
	return all.or(c.without(u.value.deps, c.unit.numbers[u.slot]))
}

// update is one ![i].a = e of an EXCEPT.
type update struct {
	path    []code
	value   code
	slot    int // the slot of @
	indices []expr
	result  expr
}

func (c *compiler) update(u *syntax.Update, sc *scope, primed bool) update {
	result := update{slot: c.slot()}
	for _, index := range u.Path {
		if index.Args == nil {
			result.path = append(result.path, literal(datum.String(index.Field.Text)))
		} else {
			result.path = append(result.path, c.argument(index.Args, sc, primed))
		}
	}
	inner := sc.with(atObject, &binding{kind: inSlot, unit: c.unit, slot: result.slot})
	result.value = c.expr(u.Value, inner, primed)
	return result
}

func (u *update) finish() {
	for i := range u.path {
		u.indices = append(u.indices, u.path[i].asValue())
	}
	u.result = u.value.asValue()
}

// apply changes v at the rest of the path. As in TLC, an argument outside the
// domain changes nothing.
func (u *update) apply(f *frame, v datum.Datum, step int, at site) datum.Datum {
	return u.applyAt(f, v, u.indices[step](f), step, at)
}

// applyAt is apply with the argument at this step of the path.
func (u *update) applyAt(f *frame, v, point datum.Datum, step int, at site) datum.Datum {
	f.evaluator.at = at
	old, ok := datum.Apply(v, point)
	if !ok {
		return v
	}
	if step == len(u.indices)-1 {
		f.slots[u.slot] = old
		old = u.result(f)
	} else {
		old = u.apply(f, old, step+1, at)
	}
	f.evaluator.at = at
	changed, _ := datum.With(v, point, old)
	return changed
}

// change is apply for the whole path, but it does not make the value.
func (u *update) change(f *frame, v datum.Datum, at site, c *datum.Change) {
	c.Begin(v)
	reached := v
	for step, index := range u.indices {
		point := index(f)
		f.evaluator.at = at
		value, found, known := c.Enter(reached, point)
		switch {
		case !known && step == 0:
			c.Be(u.applyAt(f, v, point, 0, at))
			return
		case !known:
			c.Set(u.applyAt(f, reached, point, step, at))
			return
		case !found:
			c.Be(v)
			return
		}
		reached = value
	}
	f.slots[u.slot] = reached
	x := u.result(f)
	f.evaluator.at = at
	c.Set(x)
}
