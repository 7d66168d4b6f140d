package smt

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/config"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// replacements are the definitions that a model replaces. A proof is about the
// module as it is written, and the model checker about the model, so each
// replacement could make them disagree.
type replacements struct {
	// bounds make a set smaller, as in Nat <- 0..3. They apply only to the test.
	bounds []config.Constant
	// changes are all others. The invariants are proved with and without them.
	changes []config.Constant
	// plain is the model without either, or nil if that does not compile.
	plain *tla.Model
}

// replacedBy returns the definition that a line of a configuration replaces, or
// nil.
func replacedBy(m *tla.Model, c config.Constant) *semantic.Object {
	module := m.Spec.Root
	if c.Module != "" {
		module = m.Spec.Modules[c.Module]
	}
	o := module.Lookup(c.Name.Text)
	if o == nil || o.Kind == semantic.Constant && slices.Contains(m.Spec.Root.Constants, o) || c.Replacement != nil && m.Spec.Root.Lookup(c.Replacement.Text) == o {
		return nil
	}
	// None = None is how a model writes None == CHOOSE x : x \notin S.
	if choose, ok := o.Body.(*syntax.Choose); ok && choose.Bound.Set == nil && c.Replacement == nil && c.Value.Kind == config.Model && c.Value.Text == o.Name {
		return nil
	}
	return o
}

func replacementsOf(m *tla.Model) (r replacements, err error) {
	plain := &config.Config{File: m.Config.File}
	var replacing []config.Constant
	for _, c := range m.Config.Constants {
		switch o := replacedBy(m, c); {
		case o == nil:
			plain.Constants = append(plain.Constants, c)
		case o.Level > semantic.ConstantLevel:
			return r, fmt.Errorf("%s replaces the definition %s, but a proof is about the module as it is written: remove the replacement", m.Config.File, o.Name)
		default:
			replacing = append(replacing, c)
		}
	}
	if r.plain = m; replacing != nil {
		r.plain, _ = tla.Compile(m.Spec, plain) // without it, nothing is known to be a bound
	}
	for _, c := range replacing {
		if r.isBound(m, c) {
			r.bounds = append(r.bounds, c)
		} else {
			r.changes = append(r.changes, c)
		}
	}
	return r, nil
}

// isBound reports whether a replacement is a subset of what it replaces.
func (r replacements) isBound(m *tla.Model, c config.Constant) bool {
	name := c.Name.Text
	plain, replacement := r.plain, name
	if isNative(replacedBy(m, c)) && (name == "Nat" || name == "Int" || name == "Seq") {
		if plain, _ = tla.Calculator(); c.Replacement != nil { // the root module may not see the name
			replacement = c.Replacement.Text
		}
		if name == "Seq" { // one argument stands for all
			name, replacement = name+`({"any"})`, replacement+`({"any"})`
		}
	} else if c.Module != "" {
		return false
	}
	if plain == nil {
		return false
	}
	own, err := plain.Evaluate(name)
	other, otherErr := m.Evaluate(replacement)
	return err == nil && otherErr == nil && own.IsSet() && other.IsSet() && isSubset(other, own)
}

// isSubset reports false, too, for sets that cannot be compared.
func isSubset(a, b datum.Datum) (ok bool) {
	defer func() {
		if r := recover(); r != nil {
			if _, incomparable := r.(*datum.Error); !incomparable {
				panic(r)
			}
		}
	}()
	return datum.SubsetEq(a, b)
}

func namesOf(lines []config.Constant) (names []string) {
	for _, c := range lines {
		names = append(names, c.Name.Text)
	}
	return names
}

// satisfiesAssumptions reports whether the model's constants satisfy the ASSUMEs
// as the proof reads them, without replacements.
func (r replacements) satisfiesAssumptions() bool {
	if r.plain == nil {
		return false
	}
	e := r.plain.Program.Evaluator(eval.Host{})
	return !slices.ContainsFunc(r.plain.Program.Assumptions, func(a *eval.Predicate) bool {
		holds, err := e.Holds(a, nil, nil)
		return err != nil || !holds
	})
}

// definitions returns what each changed definition means in the model.
func (r replacements) definitions(m *tla.Model) (map[*semantic.Object]*semantic.Object, error) {
	all := map[*semantic.Object]*semantic.Object{}
	for _, c := range r.changes {
		o := replacedBy(m, c)
		if c.Replacement != nil {
			all[o] = m.Spec.Root.Lookup(c.Replacement.Text)
			continue
		}
		value := c.Value.Datum()
		if datum.HasModels(value) || o.Arity > 0 {
			return nil, errors.New("the value of " + o.Name + " has no translation")
		}
		reading.Lock()
		body, err := m.Spec.Expr(value.String())
		reading.Unlock()
		if err != nil {
			return nil, err
		}
		all[o] = &semantic.Object{Kind: semantic.Definition, Name: o.Name, Module: m.Spec.Root, Body: body}
	}
	return all, nil
}

// translate translates the specification with the model's changes.
func (r replacements) translate(m *tla.Model) (*proof, error) {
	replaced, err := r.definitions(m)
	if err != nil {
		return nil, err
	}
	return translate(m, variant{replaced: replaced})
}

// obligations returns those of that translation, as far as they differ from the
// module's own.
func (r replacements) obligations(p *proof, own []obligation) []obligation {
	known := scriptsOf(own)
	changed := slices.DeleteFunc(p.obligations(), func(x obligation) bool { return x.unchanged || known[script(x.facts)] })
	for i := range changed {
		changed[i].name += r.suffix()
	}
	return changed
}

func (r replacements) suffix() string {
	return ", with the model's " + strings.Join(namesOf(r.changes), " and ")
}
