package lemmas

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/config"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/smt"
)

// Options say how to infer. The zero value needs only Go.
type Options struct {
	// Prover is passed to smt.Prove, without its Progress.
	Prover smt.Options
	// Progress, unless it is nil, receives a line about the current phase.
	Progress func(string)
}

// Lemma is an inferred invariant.
type Lemma struct {
	Name    string `json:"name"`
	Formula string `json:"formula"`
	// Definition is the text to add to the root module.
	Definition string `json:"definition"`
}

// Result is the outcome of Infer.
type Result struct {
	// Lemmas make the model's invariants inductive if Proof says so. Otherwise
	// they are the best attempt, and may be false.
	Lemmas []Lemma `json:"lemmas"`
	// Proof is the prover's result for these lemmas, if it has tried them, or
	// names the actions that the model never takes.
	Proof *smt.Result `json:"-"`
	// Limit says why the search ended without a proof or a violation.
	Limit string `json:"limit,omitempty"`
	// Violation is an error on a reachable state. Constants has the assignments
	// with which it occurs, where they are not those of the model.
	Violation *check.Result    `json:"violation,omitempty"`
	Constants []smt.Assignment `json:"constants,omitempty"`

	Atoms           int `json:"predicates"`
	Instances       int `json:"instances"`
	States          int `json:"states"`
	Counterexamples int `json:"counterexamples"`
}

// violation ends an inference that has found an error in the spec.
type violation struct {
	report    *check.Result
	constants []smt.Assignment
}

func (v *violation) Error() string { return v.report.Verdict.String() }

// limit ends an inference that has nothing left to try.
type limit string

func (l limit) Error() string { return string(l) }

// inference is the state of Infer.
type inference struct {
	model   *tla.Model
	options Options
	host    eval.Host

	sorts      []*sort
	shapes     []*shape // by state variable
	atoms      []*atom
	equalities map[*sort]*atom
	// instances begins with the user's model.
	instances       []*instance
	counterexamples []*counterexample

	language language
	learned  int // lemmas and concessions in this language
	byText   map[string]*lemma
	// known are true in all rows of the tables. best is a minimal part of them.
	known, best []*lemma
	// rejected are the lemmas that the prover refuses or does not prove.
	rejected map[*lemma]bool

	timeout time.Duration // of an attempt at an obligation
	// proof is the prover's result for the lemmas in tried.
	proof *smt.Result
	tried []*lemma
}

// Infer looks for lemmas that make the invariants of a model inductive, and has
// smt.Prove prove them. If ctx ends, the result has the best lemmas so far, and
// the cause as its Limit. An error says that the model has nothing to prove, or
// comes from the prover. Infer adds expressions to m.
func Infer(ctx context.Context, m *tla.Model, o Options) (*Result, error) {
	o.Prover.Timeout = cmp.Or(o.Prover.Timeout, time.Minute)
	f := &inference{
		model: m, options: o, host: eval.Host{Stop: new(atomic.Bool)}, timeout: min(firstTimeout, o.Prover.Timeout),
		equalities: map[*sort]*atom{}, byText: map[string]*lemma{}, rejected: map[*lemma]bool{},
	}
	defer context.AfterFunc(ctx, func() { f.host.Stop.Store(true) })()
	err := f.run(ctx)
	r := f.result()
	var found *violation
	var reached limit
	switch {
	case err == nil:
	case errors.As(err, &found):
		r.Violation, r.Constants, r.Lemmas, r.Proof = found.report, found.constants, []Lemma{}, nil
	case ctx.Err() != nil:
		r.Limit = context.Cause(ctx).Error()
	case errors.As(err, &reached):
		r.Limit = string(reached)
	default:
		return nil, err
	}
	return r, nil
}

// run returns nil once f.proof is the final result.
func (f *inference) run(ctx context.Context) error {
	if err := f.model.Program.Missing; err != nil {
		return err
	}
	invariants, others := f.formulas()
	if len(invariants) == 0 {
		return fmt.Errorf("%s has no INVARIANT, so there is nothing to prove: list TypeOK and the safety property", f.model.Config.File)
	}
	if err := f.screen(ctx); err != nil || f.proof != nil {
		return err
	}
	if err := f.prepare(ctx, invariants, others); err != nil {
		return err
	}
	err := f.search(ctx)
	if !errors.As(err, new(limit)) {
		return err
	}
	// A search also fails if an invariant is false in a state outside the sample.
	f.progress("model checking")
	r, failure := f.instances[0].check(ctx, nil)
	if failure == nil && isError(r) {
		return &violation{report: r}
	}
	return cmp.Or(failure, err)
}

func (f *inference) result() *Result {
	r := &Result{Atoms: len(f.atoms), Instances: len(f.instances), Counterexamples: len(f.counterexamples)}
	for _, in := range f.instances {
		r.States += len(in.states)
	}
	// Lemmas that only the prover has failed on are better than a later attempt.
	if r.Lemmas = f.named(f.best); f.proof != nil {
		r.Lemmas, r.Proof = f.named(f.tried), f.proof
	}
	return r
}

func (f *inference) progress(text string) {
	if f.options.Progress != nil {
		f.options.Progress(text)
	}
}

// formulas returns the conjuncts of the model's invariants, and all other
// formulas that it names. Inference reads no other part of the spec.
func (f *inference) formulas() (invariants, others []*term) {
	c, r := f.model.Config, reader{model: f.model}
	var split func(t *term) []*term
	split = func(t *term) (all []*term) {
		body := t.unfolded()
		if !body.is(infix, `/\`) {
			return []*term{body}
		}
		for _, x := range body.args {
			all = append(all, split(x)...)
		}
		return all
	}
	for _, name := range c.Invariants {
		invariants = append(invariants, split(r.definition(name.Text))...)
	}
	names := slices.Clone(c.Properties)
	for _, name := range []*config.Name{c.Specification, c.Init, c.Next} {
		if name != nil {
			names = append(names, *name)
		}
	}
	for _, name := range names {
		others = append(others, split(r.definition(name.Text))...)
	}
	return invariants, others
}

// prepare samples the reachable states, and evaluates the atoms on them.
func (f *inference) prepare(ctx context.Context, invariants, others []*term) error {
	f.progress("sampling reachable states")
	base := newInstance(f.model, f.host)
	if possibly, _ := base.assumed(); !possibly {
		return f.violated(ctx, base, nil)
	}
	if wrong, ok := base.explore(ctx); !ok {
		return f.violated(ctx, base, wrong)
	}
	if len(f.model.Program.Variables) == 0 {
		return errors.New("the spec has no VARIABLE, so there is no invariant to infer: omit --infer")
	}
	y := newTyping(base, invariants)
	atoms := collect(y, slices.Concat(invariants, others))
	f.sorts, f.shapes, f.instances = y.sorts, y.variables, []*instance{base}
	base.measure(f.sorts)
	if _, err := f.admit(ctx, f.larger(base)); err != nil {
		return err
	}
	f.atoms = distinct(ctx, atoms, f.instances, f.shapes)
	for _, a := range f.atoms {
		if a.origin == equality {
			f.equalities[a.params[0].sort] = a
		}
	}
	for _, in := range f.instances {
		f.tabulate(ctx, in)
	}
	return context.Cause(ctx)
}

func (f *inference) tabulate(ctx context.Context, in *instance) {
	in.arrange(f.atoms)
	for i := 0; i < len(in.states) && ctx.Err() == nil; i++ {
		if i%blockRows == 0 {
			f.progress(fmt.Sprintf("evaluating %d atoms: %d of %d states", len(f.atoms), i, len(in.states)))
		}
		in.reached.add(in.row(in.states[i].to))
	}
}

// search tries the languages in turn. It returns nil if the proof has passed.
func (f *inference) search(ctx context.Context) error {
	for _, f.language = range languages {
		f.known, f.learned = nil, 0
		for _, in := range f.instances {
			in.conceded = table{}
		}
		for {
			found, err := f.strengthen(ctx)
			if err != nil {
				return err
			}
			if !found {
				break
			}
			if done, err := f.attempt(ctx); done || err != nil {
				return err
			}
		}
	}
	if len(f.counterexamples) >= maxStored {
		return limit(fmt.Sprintf("reached the limit of %d counterexamples to induction", maxStored))
	}
	return limit(fmt.Sprintf("the search found no inductive invariant with lemmas of up to %d literals", f.language.literals))
}
