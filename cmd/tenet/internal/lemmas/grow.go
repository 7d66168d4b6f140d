package lemmas

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/config"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/smt"
)

// maxInstances limits the instances of one inference.
const maxInstances = 8

// larger returns values for the constants of an instance: one more element for
// each set of model values or numbers, and each number plus one, where the
// ASSUMEs allow. Lemmas that hold only because a set is small are false there.
func (f *inference) larger(in *instance) []smt.Assignment {
	constants := in.constants
	for _, c := range f.model.Spec.Root.Constants {
		value := ""
		if c.Arity > 0 || safely(func() { value = successor(in.value(newTerm(call, c.Name))) }) != nil || value == "" {
			continue
		}
		if grown := append(slices.Clip(constants), smt.Assignment{Name: c.Name, Value: value}); f.instance(grown) != nil {
			constants = grown
		}
	}
	return constants
}

// successor returns the next larger value of a constant, or "".
func successor(d datum.Datum) string {
	if d.IsInt() {
		return datum.Int(d.Int() + 1).String()
	}
	if !d.IsSet() || !datum.IsFinite(d) || datum.IsLarge(d) || datum.IsEmpty(d) {
		return ""
	}
	var texts []string
	elements := datum.Elements(d)
	for _, e := range elements {
		texts = append(texts, e.String())
	}
	switch last := elements[len(elements)-1]; last.Kind() {
	case datum.KindInt:
		texts = append(texts, successor(last))
	case datum.KindModel: // n3 is followed by n4
		stem, n := strings.TrimRight(last.Text(), "0123456789"), len(texts)+1
		for slices.Contains(texts, stem+strconv.Itoa(n)) {
			n++
		}
		texts = append(texts, stem+strconv.Itoa(n))
	default:
		return ""
	}
	return "{" + strings.Join(texts, ", ") + "}"
}

// instance compiles the model with other values for some constants, as far as a
// configuration can express them. It returns nil unless they satisfy the ASSUMEs.
func (f *inference) instance(assignments []smt.Assignment) *instance {
	c, values := *f.model.Config, map[string]string{}
	c.Constants, c.Symmetry = slices.Clone(c.Constants), nil
	for _, a := range assignments {
		parsed, err := config.Parse("", []byte("CONSTANT "+a.Name+" = "+a.Value))
		i := slices.IndexFunc(c.Constants, func(old config.Constant) bool { return old.Name.Text == a.Name })
		if err == nil && i >= 0 && len(parsed.Constants) == 1 {
			c.Constants[i], values[a.Name] = parsed.Constants[0], a.Value
		}
	}
	m, err := tla.Compile(f.model.Spec, &c)
	if err != nil {
		return nil
	}
	in := newInstance(m, f.host)
	for _, name := range slices.Sorted(maps.Keys(values)) {
		in.constants = append(in.constants, smt.Assignment{Name: name, Value: values[name]})
	}
	if possibly, _ := in.assumed(); !possibly {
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
func (f *inference) admit(ctx context.Context, constants []smt.Assignment) (*instance, error) {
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
	if wrong, ok := in.explore(ctx); wrong != nil {
		return nil, f.violated(ctx, in, wrong)
	} else if !ok {
		return nil, context.Cause(ctx)
	}
	f.instances = append(f.instances, in)
	if f.atoms != nil {
		f.tabulate(ctx, in)
		f.forget()
	}
	return in, nil
}

// violated returns the violation at the end of a path. It returns nil if an ASSUME
// that the engine cannot evaluate may exclude constants that the user did not choose.
func (f *inference) violated(ctx context.Context, in *instance, end *visit) error {
	if _, surely := in.assumed(); !surely && in.constants != nil {
		return nil
	}
	report, err := in.report(ctx, end)
	if err != nil {
		return err
	}
	return &violation{report, in.constants}
}
