package tlamodel

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/tenet-go/tenet/tla/config"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/modules"
	"github.com/tenet-go/tenet/tla/semantic"
)

// action is the definition that specifies an operation.
type action struct {
	name      string
	params    []string // without result
	hasResult bool
	primed    bool // if false, the definition is a predicate of one state
}

// fold removes case and punctuation from a name.
func fold(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, name)
}

// find returns the action of the operation f. The prefix Do is for names that
// are taken, such as Append.
func (o *Object) find(f string) (*action, error) {
	named := map[string][]string{}
	var actions []string
	for _, m := range o.spec.Modules {
		for _, d := range m.Definitions {
			if d.Module != nil && d.Module.Standard || o.spec.Root.Lookup(d.Name) != d || slices.Contains(named[fold(d.Name)], d.Name) {
				continue
			}
			named[fold(d.Name)] = append(named[fold(d.Name)], d.Name)
			if d.Level == semantic.ActionLevel || hasResult(d) {
				actions = append(actions, d.Name)
			}
		}
	}
	names := named["do"+fold(f)]
	if names == nil {
		names = named[fold(f)]
	}
	switch {
	case len(names) == 0:
		return nil, fmt.Errorf("%s has no action for the operation %.60q: define one with that name, in any case, or with Do before it (the module has %v)",
			o.file, f, slices.Sorted(slices.Values(actions)))
	case len(names) > 1:
		return nil, fmt.Errorf("the operation %.60q matches %v in %s: rename all but one", f, slices.Sorted(slices.Values(names)), o.file)
	}
	d := o.spec.Root.Lookup(names[0])
	if d.Level > semantic.ActionLevel || slices.ContainsFunc(d.Params, func(p *semantic.Object) bool { return p.Arity > 0 }) {
		return nil, fmt.Errorf("%s in %s is temporal or takes an operator: expected an action whose parameters are values", d.Name, o.file)
	}
	a := &action{name: d.Name, hasResult: hasResult(d), primed: d.Level == semantic.ActionLevel}
	for _, p := range d.Params {
		a.params = append(a.params, p.Name)
	}
	if a.hasResult {
		a.params = a.params[:len(a.params)-1]
	}
	return a, nil
}

func hasResult(d *semantic.Object) bool {
	return len(d.Params) > 0 && d.Params[len(d.Params)-1].Name == "result"
}

// resultVariable is passed, primed, as an action's parameter result. So the
// evaluator generates results as it generates successors, which an operation of
// unknown outcome needs.
const resultVariable = "tenet_result"

// caller returns a module that extends the object's with three variables: the
// name of an action, its arguments and its result. Its next-state relation
// takes that action.
func (o *Object) caller(actions map[string]*action) string {
	var b strings.Builder
	fmt.Fprintf(&b, "---- MODULE tenet_caller ----\nEXTENDS %s\nVARIABLES tenet_action, tenet_args, %s\n", o.spec.Root.Name, resultVariable)
	b.WriteString("tenet_next ==\n  /\\ UNCHANGED <<tenet_action, tenet_args>>\n  /\\ \\/ FALSE\n")
	for _, f := range slices.Sorted(maps.Keys(actions)) {
		a := actions[f]
		fmt.Fprintf(&b, `     \/ tenet_action = "%s" /\ `, a.name)
		var args []string
		for i := range a.params {
			args = append(args, fmt.Sprintf("tenet_arg%d", i+1))
			fmt.Fprintf(&b, `\E %s \in {tenet_args[%d]} : `, args[i], i+1)
		}
		if a.hasResult {
			args = append(args, resultVariable+"'")
		} else {
			fmt.Fprintf(&b, `UNCHANGED %s /\ `, resultVariable)
		}
		if b.WriteString(a.name); len(args) > 0 {
			fmt.Fprintf(&b, "(%s)", strings.Join(args, ", "))
		}
		if !a.primed {
			for _, v := range o.spec.Root.Variables {
				fmt.Fprintf(&b, ` /\ UNCHANGED %s`, v.Name)
			}
		}
		b.WriteByte('\n')
	}
	return b.String() + "====\n"
}

// compile parses a module and compiles it. The module is the object's, or the
// one whose text is caller. Each check parses anew, so checks share nothing.
func (o *Object) compile(module, caller string, c config.Config) (*eval.Program, error) {
	dir := path.Dir(o.file)
	own := func(name string) (semantic.Source, error) {
		if name != "tenet_caller" {
			return semantic.Source{}, &semantic.NotFoundError{Module: name}
		}
		return semantic.Source{File: o.file + " (call of the action)", Text: []byte(caller)}, nil
	}
	spec, err := semantic.Load(semantic.First(own, semantic.Folder(o.files, dir, dir), semantic.Following(o.files, o.file, o.file), semantic.Library(modules.Find)), module)
	if err != nil {
		return nil, err
	}
	p, err := eval.CompileWithFiles(spec, &c, o.files)
	if err == nil && !p.Evaluator(eval.Host{}).IsSteady() {
		return nil, fmt.Errorf(`%s uses random values, TLCGet, TLCSet, Print or \cdot: an object must depend only on its state; use \E for a choice`, o.file)
	}
	return p, err
}
