package lemmas

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/config"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/smt"
	"github.com/tenet-go/tenet/tla/syntax"
	"github.com/tenet-go/tenet/tla/value"
)

const (
	// firstTimeout limits an attempt at an obligation until that is not enough.
	// A solver can take all of its time on a lemma that is not inductive.
	firstTimeout = 6 * time.Second
	// maxRejected limits the lemmas that are given up because of the prover.
	maxRejected = 16
)

// screen has the prover translate and test the model, with no time for the
// obligations. So a spec that it refuses, or that fails its test, is reported
// before the search. It sets f.proof if some action is never taken.
func (f *inference) screen(ctx context.Context) error {
	f.progress("testing the model")
	r, err := smt.Prove(ctx, f.model, smt.Options{NoTest: f.options.Prover.NoTest, Timeout: time.Millisecond, Workers: 1})
	switch {
	case err != nil || ctx.Err() != nil:
		return cmp.Or(context.Cause(ctx), err)
	case r.Test != nil && r.Test.Verdict != check.OK:
		return &violation{report: r.Test}
	case len(r.NotTaken) > 0:
		f.proof = r
	}
	return nil
}

// attempt has the prover try the best lemmas, and reports whether the proof
// has passed. If not, it makes sure that the next attempt is different.
func (f *inference) attempt(ctx context.Context) (done bool, err error) {
	if len(f.rejected) >= maxRejected {
		return false, limit(fmt.Sprintf("the prover has rejected %d lemmas to which the model checker finds no counterexample", maxRejected))
	}
	proof, err := f.prove(ctx)
	if proof == nil || err != nil {
		return false, err
	}
	if proof.Inductive || len(proof.NotTaken) > 0 {
		f.proof, f.tried = proof, f.best
		return true, nil
	}
	instances := len(f.instances)
	if refuted, err := f.reexamine(ctx, proof); refuted || err != nil {
		return false, err
	}
	if f.proof == nil {
		f.proof, f.tried = proof, f.best
	}
	failed, culprit := proof.Count(smt.Failed) > 0, f.culprit(proof)
	switch {
	case !failed && f.timeout < f.options.Prover.Timeout:
		f.timeout = f.options.Prover.Timeout
	case failed && len(f.instances) > instances:
		// There is a counterexample, and a still larger instance may have it.
	case culprit != nil:
		f.rejected[culprit] = true
	default:
		return false, limit("the proof does not pass, and the model checker finds no counterexample to learn from")
	}
	return false, nil
}

// reexamine reports whether the engine refutes the best lemmas after a proof
// that has not passed: from the prover's findings, with larger constants, or
// with more samples.
func (f *inference) reexamine(ctx context.Context, proof *smt.Result) (bool, error) {
	if refuted, err := f.study(ctx, proof); refuted || err != nil {
		return refuted, err
	}
	if _, err := f.admit(ctx, f.larger(f.instances[len(f.instances)-1])); err != nil {
		return false, err
	}
	return f.outdated() || f.sample(ctx, f.best, 4*baseChains), context.Cause(ctx)
}

// named gives lemmas the first names Lemma1, Lemma2 and so on that are free.
func (f *inference) named(lemmas []*lemma) []Lemma {
	all, p := []Lemma{}, newPrinter(f.model.Spec.Root)
	for _, l := range lemmas {
		name := p.fresh("Lemma", true)
		definition := strings.Replace(name+" == "+l.lines, " \n", "\n", 1)
		all = append(all, Lemma{Name: name, Formula: l.text, Definition: definition})
	}
	return all
}

const (
	// lemmasFile names the generated module in errors.
	lemmasFile = "the inferred lemmas"
	// firstLine is the line of that module's first lemma. Each has one line.
	firstLine = 3
)

// lemmasModule returns the name of the generated module.
func lemmasModule(m *tla.Model) string {
	name := m.Spec.Root.Name + "Lemmas"
	for m.Spec.Modules[name] != nil {
		name += "2"
	}
	return name
}

// extended returns the user's model with more invariants, in a module that
// extends the user's and has only their definitions.
func extended(m *tla.Model, lemmas []Lemma) (*tla.Model, error) {
	name, c := lemmasModule(m), *m.Config
	text := "---- MODULE " + name + " ----\nEXTENDS " + m.Spec.Root.Name + "\n"
	for _, l := range lemmas {
		text += l.Name + " == " + l.Formula + "\n"
		c.Invariants = append(slices.Clip(c.Invariants), config.Name{Text: l.Name})
	}
	spec, err := semantic.Load(func(module string) (semantic.Source, error) {
		if loaded := m.Spec.Modules[module]; loaded != nil {
			return semantic.Source{File: loaded.Syntax.File, Text: []byte(strings.Join(loaded.Syntax.Lines, "\n")), Standard: loaded.Standard}, nil
		}
		if module == name {
			return semantic.Source{File: lemmasFile, Text: []byte(text + "====\n")}, nil
		}
		return semantic.Source{}, &semantic.NotFoundError{Module: module}
	}, name)
	if err != nil {
		return nil, err
	}
	compiled, err := tla.Compile(spec, &c)
	if err != nil {
		return nil, err
	}
	compiled.Program.LeaveOutTemporal = m.Program.LeaveOutTemporal
	return compiled, nil
}

// prove gives the best lemmas to the prover. A nil result without an error
// means that the prover refuses a lemma, which is then not used again.
func (f *inference) prove(ctx context.Context) (*smt.Result, error) {
	o := f.options.Prover
	o.Timeout = f.timeout
	o.Progress = func(done, total int) {
		f.progress(fmt.Sprintf("proving %d lemmas: %d of %d", len(f.best), done, total))
	}
	f.progress(fmt.Sprintf("testing %d lemmas", len(f.best)))
	m, err := extended(f.model, f.named(f.best))
	var proof *smt.Result
	if err == nil {
		proof, err = smt.Prove(ctx, m, o)
	}
	var refusal *syntax.Error
	if errors.As(err, &refusal) && refusal.File == lemmasFile {
		if i := refusal.Pos.Line - firstLine; i >= 0 && i < len(f.best) {
			f.rejected[f.best[i]] = true
			return nil, nil
		}
	}
	return proof, err
}

// study takes what it can from a proof that has not succeeded, and reports
// whether that refutes the best lemmas. The engine checks all of it.
func (f *inference) study(ctx context.Context, proof *smt.Result) (bool, error) {
	if t := proof.Test; t != nil && t.Verdict != check.OK {
		return f.studyTrace(ctx, t)
	}
	i := slices.IndexFunc(proof.Obligations, func(o smt.Obligation) bool { return o.Counterexample != nil })
	if i < 0 {
		return false, nil
	}
	example := proof.Obligations[i].Counterexample
	in, err := f.admit(ctx, example.Constants)
	if in == nil {
		return false, err
	}
	if f.outdated() {
		return true, nil
	}
	if s := f.parse(example.State); s != nil && in.safe(s, eval.AllVariables) && in.satisfies(f.best, s, eval.AllVariables) {
		if c, _ := in.refute(f.best, s); c != nil {
			f.counterexamples = append(f.counterexamples, c)
			return true, nil
		}
	}
	return false, nil
}

// studyTrace learns from the prover's test, which has met an error on states
// that the sample lacks. It is a violation unless a lemma is to blame.
func (f *inference) studyTrace(ctx context.Context, t *check.Result) (bool, error) {
	base := f.instances[0]
	for _, s := range t.Trace {
		base.reached.add(base.row(s.State))
	}
	if f.forget(); f.outdated() {
		return true, nil
	}
	return false, cmp.Or(context.Cause(ctx), error(&violation{report: t}))
}

// outdated reports whether one of the best lemmas has turned out to be false.
func (f *inference) outdated() bool {
	return slices.ContainsFunc(f.best, func(l *lemma) bool { return !slices.Contains(f.known, l) })
}

// parse returns a state that the prover has printed, or nil.
func (f *inference) parse(assignments []smt.Assignment) (s eval.State) {
	for _, name := range f.model.Program.Variables {
		i := slices.IndexFunc(assignments, func(a smt.Assignment) bool { return a.Name == name })
		if i < 0 {
			return nil
		}
		v, err := value.Parse(assignments[i].Value)
		if err != nil || safely(func() { s = append(s, datum.FromValue(v)) }) != nil {
			return nil
		}
	}
	return s
}

// culprit returns a lemma without which a proof might pass, or nil: the most
// complex one with an open obligation or, if nothing has failed, of all.
func (f *inference) culprit(proof *smt.Result) *lemma {
	for i, l := range slices.Backward(f.named(f.best)) {
		// An obligation that a lemma is well-defined has only its place.
		place := fmt.Sprintf("%s.tla:%d:", lemmasModule(f.model), firstLine+i)
		if slices.ContainsFunc(proof.Obligations, func(o smt.Obligation) bool {
			about := o.Lemma == l.Name || strings.HasPrefix(o.Reason, place)
			return about && (o.Status == smt.Failed || o.Status == smt.Undecided)
		}) {
			return f.best[i]
		}
	}
	if len(f.best) == 0 || proof.Count(smt.Failed) > 0 {
		return nil
	}
	return f.best[len(f.best)-1]
}
