package lemmas

import (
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
	// they are the last attempt, and are true in all sampled reachable states.
	Lemmas []Lemma `json:"lemmas"`
	// Proof is the prover's result for these lemmas, if it has tried them.
	Proof *smt.Result `json:"-"`
	// Limit says why the search ended without a proof or a violation.
	Limit string `json:"limit,omitempty"`
	// Violation is an error on a reachable state. Constants has the assignments
	// with which it occurs, where they are not those of the model.
	Violation *check.Result    `json:"violation,omitempty"`
	Constants []smt.Assignment `json:"constants,omitempty"`

	Atoms           int `json:"atoms"`
	Instances       int `json:"instances"`
	States          int `json:"states"`
	Counterexamples int `json:"counterexamples"`
	Proofs          int `json:"proofs"`
}

// InputError reports a model from which nothing can be inferred.
type InputError struct{ Message string }

func (e *InputError) Error() string { return e.Message }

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
	// known are true in all rows of the tables, and best is a minimal part of them.
	known, best []*lemma
	// rejected are the lemmas with which the prover has not coped.
	rejected map[*lemma]bool

	timeout time.Duration // of an attempt at an obligation
	proofs  int
	proof   *smt.Result // of proved
	proved  []*lemma
}

// Infer looks for lemmas that make the invariants of a model inductive, and has
// smt.Prove prove them. If ctx ends, the result has the best lemmas so far, and
// the cause as its Limit. An error is an *InputError or comes from the prover;
// the result is not nil even then. Infer adds expressions to m.
func Infer(ctx context.Context, m *tla.Model, o Options) (*Result, error) {
	f := &inference{
		model: m, options: o, host: eval.Host{Stop: new(atomic.Bool)}, timeout: firstTimeout,
		equalities: map[*sort]*atom{}, byText: map[string]*lemma{}, rejected: map[*lemma]bool{},
	}
	defer context.AfterFunc(ctx, func() { f.host.Stop.Store(true) })()
	err := f.prepare(ctx)
	if err == nil {
		err = f.search(ctx)
	}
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
		return r, err
	}
	return r, nil
}

func (f *inference) result() *Result {
	r := &Result{Atoms: len(f.atoms), Instances: len(f.instances), Counterexamples: len(f.counterexamples), Proofs: f.proofs}
	for _, in := range f.instances {
		r.States += len(in.states)
	}
	// Lemmas that only the prover has failed on are better than a later attempt.
	if r.Lemmas = f.named(f.best); f.proof != nil {
		r.Lemmas, r.Proof = f.named(f.proved), f.proof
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
func (f *inference) prepare(ctx context.Context) error {
	if err := f.model.Program.Missing; err != nil {
		return err
	}
	invariants, others := f.formulas()
	if len(invariants) == 0 || len(f.model.Program.Variables) == 0 {
		return &InputError{f.model.Config.File + " has no INVARIANT about a variable, so there is nothing to prove: list TypeOK and the properties"}
	}
	f.progress("sampling reachable states")
	base := newInstance(f.model, f.host)
	if possibly, _ := base.assumed(); !possibly {
		return f.violated(ctx, base, nil)
	}
	if wrong, ok := base.explore(ctx); !ok {
		return f.violated(ctx, base, wrong)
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

// search tries the languages in turn. It returns nil once the prover has the
// last word.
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
	return limit(fmt.Sprintf("no inductive invariant was found among lemmas of up to %d literals", f.language.literals))
}

// attempt has the prover try the best lemmas. Unless that ends the search, it
// makes sure that they do not come up again in the same way.
func (f *inference) attempt(ctx context.Context) (done bool, err error) {
	proof, err := f.prove(ctx)
	if proof == nil || err != nil {
		return false, err
	}
	if proof.Proved || len(proof.NotTaken) > 0 {
		f.proof, f.proved = proof, f.best
		return true, nil
	}
	if refuted, err := f.study(ctx, proof); refuted || err != nil {
		return false, err
	}
	if _, err := f.admit(ctx, f.larger(f.instances[len(f.instances)-1])); err != nil || f.outdated() {
		return false, err
	}
	if f.sample(ctx, f.best, 4*baseChains) {
		return false, nil
	}
	if f.proof == nil {
		f.proof, f.proved = proof, f.best
	}
	if len(f.best) == 0 {
		return false, limit("the prover does not prove the invariants, and the engine finds no counterexample to learn from")
	}
	f.blame(proof)
	return false, nil
}
