package lemmas

import (
	"context"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/config"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/smt"
)

// maxInstances limits the instances of one inference.
const maxInstances = 12

// larger returns values for the constants of an instance: one more element for
// each set of model values, and each number plus one, where the ASSUMEs allow.
// Lemmas that hold only because a set is small are false there.
func (f *inference) larger(in *instance) []config.Constant {
	constants := in.model.Config.Constants
	for i, c := range constants {
		if o := f.model.Spec.Root.Lookup(c.Name.Text); o == nil || o.Kind != semantic.Constant || c.Value == nil || len(c.Args) > 0 {
			continue
		}
		value := *c.Value
		switch {
		case value.Kind == config.Number:
			value.Number++
		case value.Kind == config.Set && len(value.Elems) > 0 && value.Elems[0].Kind == config.Model:
			name := fmt.Sprintf("%s_%d", c.Name.Text, len(value.Elems)+1)
			if first := value.Elems[0].Text; len(first) > 2 && first[1] == '_' { // a typed model value
				name = first[:2] + name
			} else if len(c.Name.Text) == 1 {
				name = "new" + name
			}
			value.Elems = append(slices.Clip(value.Elems), &config.Value{Kind: config.Model, Text: name})
		default:
			continue
		}
		grown := slices.Clone(constants)
		if grown[i].Value = &value; f.instance(grown) != nil {
			constants = grown
		}
	}
	return constants
}

// constantsOf returns the model's constants with the values that the prover has
// chosen, as far as a configuration can express them.
func (f *inference) constantsOf(assignments []smt.Assignment) []config.Constant {
	constants := slices.Clone(f.model.Config.Constants)
	for _, a := range assignments {
		parsed, err := config.Parse("", []byte("CONSTANT "+a.Name+" = "+a.Value))
		i := slices.IndexFunc(constants, func(c config.Constant) bool { return c.Name.Text == a.Name })
		if err == nil && i >= 0 && len(parsed.Constants) == 1 {
			constants[i] = parsed.Constants[0]
		}
	}
	return constants
}

// instance compiles the model with other constants. It returns nil unless they
// satisfy the ASSUMEs.
func (f *inference) instance(constants []config.Constant) *instance {
	c := *f.model.Config
	c.Constants, c.Symmetry = constants, nil
	m, err := tla.Compile(f.model.Spec, &c)
	if err != nil {
		return nil
	}
	in := newInstance(m, f.host)
	for i, constant := range constants {
		if old := f.model.Config.Constants[i].Value; constant.Value != nil && constant.Value != old {
			text := ""
			if safely(func() { text = constant.Value.Datum().String() }) != nil {
				return nil
			}
			in.constants = append(in.constants, constant.Name.Text+" = "+text)
		}
	}
	if holds, _ := in.assumed(); !holds {
		return nil
	}
	return in
}

// assumed reports whether no ASSUME is false, and whether all are known to be true.
func (in *instance) assumed() (possibly, surely bool) {
	surely = true
	for _, p := range in.model.Program.Assumptions {
		holds, err := in.engine.Holds(p, nil, nil)
		if !holds && !inconclusive(err) {
			return false, false
		}
		surely = surely && err == nil
	}
	return true, surely
}

// admit adds an instance, and returns it, or nil if it is of no use. If a
// reachable state of it violates the model, the error is a *violation.
func (f *inference) admit(ctx context.Context, constants []config.Constant) (*instance, error) {
	in := f.instance(constants)
	if in == nil {
		return nil, nil
	}
	if i := slices.IndexFunc(f.instances, func(old *instance) bool { return slices.Equal(old.constants, in.constants) }); i >= 0 {
		return f.instances[i], nil
	}
	if len(f.instances) >= maxInstances || !in.measure(f.sorts) {
		return nil, nil
	}
	total := 0
	for _, a := range f.atoms {
		total += in.count(a)
	}
	if total > 2*maxFacts {
		return nil, nil
	}
	report, err := in.explore(ctx)
	if _, surely := in.assumed(); report != nil && surely {
		return nil, &violation{report, in.constants}
	}
	if report != nil || err != nil {
		return nil, context.Cause(ctx)
	}
	f.instances = append(f.instances, in)
	if f.atoms != nil {
		f.tabulate(ctx, in)
		f.forget()
	}
	return in, nil
}
