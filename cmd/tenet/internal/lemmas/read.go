package lemmas

import (
	"maps"
	"slices"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// reader turns the expressions of a spec into terms. It reads a definition only
// where an expression uses it.
type reader struct {
	model *tla.Model
	// values has the parameters, the bound names, and what an INSTANCE replaces.
	values map[*semantic.Object]*term
	at     *term // the @ of an EXCEPT
}

// definition returns the use of a definition without parameters.
func (r reader) definition(name string) *term {
	return r.use(r.model.Spec.Root.Lookup(name), nil)
}

func (r reader) with(objects []*semantic.Object, values []*term) reader {
	inner := map[*semantic.Object]*term{}
	maps.Copy(inner, r.values)
	for i, o := range objects {
		inner[o] = values[i]
	}
	r.values = inner
	return r
}

func (r reader) all(list []syntax.Expr) (terms []*term) {
	for _, e := range list {
		terms = append(terms, r.expr(e))
	}
	return terms
}

// argument returns the one argument of a function that f[a, b] means.
func (r reader) argument(list []syntax.Expr) *term {
	if len(list) == 1 {
		return r.expr(list[0])
	}
	return newTerm(tuple, "", r.all(list)...)
}

func (r reader) expr(e syntax.Expr) *term {
	switch e := e.(type) {
	case *syntax.Number, *syntax.String:
		return newTerm(call, syntax.PrintExpr(e))
	case *syntax.Paren:
		return r.expr(e.X)
	case *syntax.Labeled:
		return r.expr(e.Body)
	case *syntax.Let:
		return r.expr(e.Body)
	case *syntax.At:
		return r.at
	case *syntax.Apply:
		return r.apply(e)
	case *syntax.Junction:
		return join(e.Op, r.all(e.Items))
	case *syntax.Quantifier:
		return r.bind(quantifier, e.Op, e.Bounds, e.Body)
	case *syntax.If:
		return newTerm(conditional, "", r.expr(e.Cond), r.expr(e.Then), r.expr(e.Else))
	case *syntax.Case:
		return r.arms(e.Arms, e.Other)
	case *syntax.Box:
		action := newTerm(opaque, "[]_", r.expr(e.Action))
		action.level = semantic.ActionLevel
		return action
	}
	return r.data(e)
}

// data reads an expression that makes or uses a set, function, record or tuple.
func (r reader) data(e syntax.Expr) *term {
	switch e := e.(type) {
	case *syntax.SetEnum:
		return newTerm(enumeration, "", r.all(e.Elems)...)
	case *syntax.Tuple:
		return newTerm(tuple, "", r.all(e.Elems)...)
	case *syntax.Product:
		return newTerm(infix, `\X`, r.all(e.Factors)...)
	case *syntax.SetFilter:
		return r.bind(filter, "", []*syntax.Bound{e.Bound}, e.Body)
	case *syntax.SetMap:
		return r.bind(image, "", e.Bounds, e.Body)
	case *syntax.FunctionMap:
		return r.bind(function, "", e.Bounds, e.Body)
	case *syntax.Choose:
		return r.bind(opaque, "", []*syntax.Bound{e.Bound}, e.Body)
	case *syntax.FunctionSet:
		return newTerm(arrow, "", r.expr(e.Domain), r.expr(e.Range))
	case *syntax.FunctionApply:
		return newTerm(index, "", r.expr(e.Function), r.argument(e.Args)).selected()
	case *syntax.FieldAccess:
		return newTerm(field, e.Field.Text, r.expr(e.Record)).selected()
	case *syntax.Record:
		return r.record("|->", e.Fields)
	case *syntax.RecordSet:
		return r.record(":", e.Fields)
	case *syntax.Except:
		return r.except(e)
	}
	return &term{level: r.model.Spec.Info.Levels[e]}
}

func (r reader) record(op string, fields []*syntax.Field) *term {
	var names []string
	var values []*term
	for _, f := range fields {
		names, values = append(names, f.Name.Text), append(values, r.expr(f.Expr))
	}
	t := newTerm(record, op, values...)
	t.fields = names
	return t
}

func (r reader) except(e *syntax.Except) *term {
	args := []*term{r.expr(e.Function)}
	for _, u := range e.Updates {
		inner := r
		inner.at = args[0]
		for _, step := range u.Path {
			if step.Args == nil {
				inner.at = newTerm(field, step.Field.Text, inner.at)
			} else {
				inner.at = newTerm(index, "", inner.at, r.argument(step.Args))
			}
		}
		args = append(args, inner.at, inner.expr(u.Value))
	}
	return newTerm(except, "", args...)
}

func (r reader) arms(arms []*syntax.Arm, other syntax.Expr) *term {
	switch {
	case len(arms) > 0:
		return newTerm(conditional, "", r.expr(arms[0].Cond), r.expr(arms[0].Body), r.arms(arms[1:], other))
	case other != nil:
		return r.expr(other)
	}
	return &term{}
}

// bind returns nested binders of one variable each. The names of a tuple become
// the components of one variable.
func (r reader) bind(f form, op string, bounds []*syntax.Bound, body syntax.Expr) *term {
	var variables []*variable
	for _, b := range bounds {
		set := &term{}
		if b.Set != nil {
			set = r.expr(b.Set)
		}
		whole := &variable{name: "e", set: set}
		if b.Tuple {
			variables = append(variables, whole)
		}
		for i := range b.Names {
			value := newTerm(index, "", whole.term(), number(i+1))
			if !b.Tuple {
				v := &variable{name: b.Names[i].Text, set: set}
				variables, value = append(variables, v), v.term()
			}
			r = r.with([]*semantic.Object{r.model.Spec.Info.Bounds[&b.Names[i]]}, []*term{value})
		}
	}
	if len(variables) > 1 && f != quantifier {
		f = opaque
	}
	t := r.expr(body)
	for _, v := range slices.Backward(variables) {
		t = binder(f, op, v, v.set, t)
	}
	return t
}

func (r reader) apply(e *syntax.Apply) *term {
	use := r.model.Spec.Info.Uses[e]
	o := use.Object
	if o == nil || use.Sub != nil || len(use.Args) != o.Arity && o.Kind != semantic.Builtin {
		return &term{level: r.model.Spec.Info.Levels[e]}
	}
	args := r.all(use.Args)
	if o.Kind != semantic.Builtin && (o.Module == nil || !o.Module.Standard) {
		return r.use(o, args)
	}
	t := newTerm(call, o.Name, args...)
	switch {
	case o.Name == "'":
		t.form = primed
	case o.Level > semantic.ConstantLevel, len(args) < o.Arity:
		t.form = opaque
	case e.Fix == syntax.Infix:
		t.form = infix
	case e.Fix == syntax.Prefix:
		t.form = prefix
	}
	t.level = max(t.level, o.Level)
	return t
}

// use returns the application of a name of the user's.
func (r reader) use(o *semantic.Object, args []*term) *term {
	if t := r.values[o]; t != nil && len(args) == 0 {
		return t
	}
	t := newTerm(call, o.Name, args...)
	t.level = max(t.level, o.Level)
	expandable := o.Kind == semantic.Definition && !o.Recursive && o.Function == nil
	visible := r.model.Spec.Root.Lookup(o.Name) == o && !o.Local && !syntax.IsSymbol(o.Name)
	// Inside an INSTANCE, a definition that the root also has means something else.
	instantiated := slices.ContainsFunc(r.model.Spec.Root.Variables, func(v *semantic.Object) bool { return r.values[v] != nil })
	switch {
	case expandable && (!visible || instantiated):
		return r.body(o, args)
	case !visible:
		t.form = opaque
	case expandable:
		t.define = func(args []*term) *term { return reader{model: r.model}.body(o, args) }
	case o.Kind == semantic.Variable:
		t.reads = t.reads.With(slices.Index(r.model.Program.Variables, o.Name))
	case o.Level > semantic.ConstantLevel:
		t.reads = eval.AllVariables
	}
	return t
}

func (r reader) body(o *semantic.Object, args []*term) *term {
	switch {
	case o.Recursive || o.Function != nil || o.Inner == nil && o.Body == nil:
		return &term{level: o.Level}
	case o.Inner == nil:
		return r.with(o.Params, args).expr(o.Body)
	}
	n := len(o.Instance.Params)
	outer := r.with(o.Instance.Params, args[:n])
	for name, e := range o.Instance.Subst {
		r = r.with([]*semantic.Object{name}, []*term{outer.expr(e)})
	}
	return r.body(o.Inner, args[n:])
}
