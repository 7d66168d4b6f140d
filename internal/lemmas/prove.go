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

// firstTimeout limits an attempt at an obligation until one was not enough.
const firstTimeout = 6 * time.Second

// named gives lemmas the first names Lemma1, Lemma2 and so on that are free.
func (f *inference) named(lemmas []*lemma) []Lemma {
	all, p := []Lemma{}, newPrinter(f.model.Spec.Root)
	for _, l := range lemmas {
		name := p.name(&variable{}, "Lemma", true)
		definition := strings.Replace(name+" == "+l.lines, " \n", "\n", 1)
		all = append(all, Lemma{Name: name, Formula: l.text, Definition: definition})
	}
	return all
}

// lemmasFile names the generated module in errors.
const lemmasFile = "the inferred lemmas"

// extended returns the user's model with more invariants, in a module that
// extends the user's and has only their definitions.
func extended(m *tla.Model, lemmas []Lemma) (*tla.Model, error) {
	name := m.Spec.Root.Name + "Lemmas"
	for m.Spec.Modules[name] != nil {
		name += "2"
	}
	c := *m.Config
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
	return tla.Compile(spec, &c)
}

// prove gives the best lemmas to the prover. A nil result without an error
// means that the prover refuses a lemma, which is then not used again.
func (f *inference) prove(ctx context.Context) (*smt.Result, error) {
	o := f.options.Prover
	o.Timeout = min(f.timeout, cmp.Or(o.Timeout, time.Minute))
	o.Progress = func(done, total int) {
		f.progress(fmt.Sprintf("proving %d lemmas: %d of %d", len(f.best), done, total))
	}
	f.proofs++
	m, err := extended(f.model, f.named(f.best))
	var proof *smt.Result
	if err == nil {
		proof, err = smt.Prove(ctx, m, o)
	}
	var refusal *syntax.Error
	if errors.As(err, &refusal) && refusal.File == lemmasFile {
		if i := refusal.Pos.Line - 3; i >= 0 && i < len(f.best) {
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

// blame rejects a lemma after a proof that has not succeeded for no reason that
// the engine can confirm: one that the prover names, or else the most complex.
func (f *inference) blame(proof *smt.Result) {
	culprit := len(f.best) - 1
	for i, l := range f.named(f.best) {
		if slices.ContainsFunc(proof.Obligations, func(o smt.Obligation) bool {
			return o.Lemma == l.Name && (o.Status == smt.Failed || o.Status == smt.Undecided)
		}) {
			culprit = i
		}
	}
	f.rejected[f.best[culprit]] = true
}
