package smt

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/semantic"
)

// Options say how to prove a model. The zero value needs only Go.
type Options struct {
	// Solver decides the obligations. The prover in Go takes those that it does
	// not decide within seconds, or all if it is nil.
	Solver *Solver
	// Certificates spare the prover in Go its search. One that is missing or
	// stale is searched for again. A Solver first tries the lemmas that they name.
	Certificates Certificates
	// NoTest skips the test on reachable states.
	NoTest bool
	// Only restricts the proof to the obligations whose names contain it.
	Only string
	// Timeout limits one attempt at an obligation. 0 means a minute.
	Timeout time.Duration
	// Workers is the number of obligations in progress. 0 means one for each processor.
	Workers int
	// Progress, unless it is nil, is called after each obligation, by one goroutine at a time.
	Progress func(done, total int)
}

// Result is the outcome of Prove.
type Result struct {
	// Test is the result of the test on reachable states, unless it was skipped.
	// If that finds an error, or NotTaken names actions, there are no Obligations.
	Test *check.Result `json:"test,omitempty"`
	// Tested counts the distinct states of the test.
	Tested   int64    `json:"tested"`
	NotTaken []string `json:"not_taken,omitempty"`

	// Overridden are the definitions that the model replaces, for the test only.
	Overridden []string `json:"overridden,omitempty"`

	Lemmas      int          `json:"lemmas"`
	Actions     int          `json:"actions"`
	Obligations []Obligation `json:"obligations"`
	// Proved says that all invariants hold for all constants that satisfy the
	// assumptions. It is false if Options.Only has left out an obligation.
	Proved bool `json:"proved"`
}

// Status is the outcome of an obligation.
type Status string

// Outcomes of obligations.
const (
	Proved    Status = "proved"
	Unchanged Status = "unchanged" // the action changes nothing that the lemma reads
	Failed    Status = "failed"    // the formulas have a counterexample
	Undecided Status = "undecided" // the prover has given up
)

// Obligation is a part of a proof, such as "Vote preserves OneVote".
type Obligation struct {
	Name   string `json:"name"`
	Action string `json:"action,omitempty"`
	Lemma  string `json:"lemma,omitempty"`
	Status Status `json:"status"`
	// Cycle names the formulas that put the obligation outside the decidable
	// fragment, or is "". A proof is valid in both cases.
	Cycle string `json:"cycle,omitempty"`
	// Counterexample is set for the first obligation that a Solver refutes.
	Counterexample *Counterexample `json:"counterexample,omitempty"`
	// Duration is an average for obligations that a Solver has proved together.
	Duration time.Duration `json:"duration_nanoseconds"`
	// Script is the obligation in SMT-LIB 2.6. "unsat" proves it.
	Script string `json:"-"`
	// Certificate is set if the prover in Go has proved it. Searched says that it
	// is not the one in the Options.
	Certificate string `json:"-"`
	Searched    bool   `json:"searched,omitempty"`
}

// Count returns the number of obligations with a status.
func (r *Result) Count(s Status) (n int) {
	for _, o := range r.Obligations {
		if o.Status == s {
			n++
		}
	}
	return n
}

// Certified returns the names of the obligations that the prover in Go has proved.
func (r *Result) Certified() (names []string) {
	for _, o := range r.Obligations {
		if o.Certificate != "" {
			names = append(names, o.Name)
		}
	}
	return names
}

// Prove proves that the invariants of a model hold for all values of the
// constants that satisfy the assumptions. The package comment says how a model
// states types and lemmas. An error about a place in the specification is of
// type *syntax.Error. That the proof fails is not an error.
func Prove(ctx context.Context, m *tla.Model, o Options) (*Result, error) {
	p, err := translate(m, nil)
	if err != nil {
		return nil, err
	}
	r := &Result{Lemmas: len(p.lemmas), Actions: len(p.actions)}
	for _, c := range m.Config.Constants {
		if d := m.Spec.Root.Lookup(c.Name.Text); d == nil || d.Kind != semantic.Constant {
			r.Overridden = append(r.Overridden, c.Name.Text)
		}
	}
	if !o.NoTest {
		if err := r.test(ctx, m); err != nil || r.Test.Verdict != check.OK || len(r.NotTaken) > 0 {
			return r, err
		}
	}
	all := p.obligations()
	chosen := slices.DeleteFunc(slices.Clone(all), func(x obligation) bool { return !strings.Contains(x.name, o.Only) })
	if len(chosen) == 0 {
		return nil, fmt.Errorf("no obligation has %q in its name, as %q has", o.Only, all[0].name)
	}
	if r.Obligations, err = o.decideAll(ctx, chosen); err != nil {
		return nil, err
	}
	r.Proved = r.Count(Proved)+r.Count(Unchanged) == len(all)
	i := slices.IndexFunc(r.Obligations, func(x Obligation) bool { return x.Status == Failed })
	most := maxElements
	if i < 0 {
		i, most = slices.IndexFunc(r.Obligations, func(x Obligation) bool { return x.Status == Undecided }), few
	}
	if i >= 0 && o.Solver != nil {
		x := &r.Obligations[i]
		if x.Counterexample, err = p.counterexample(ctx, o.Solver, chosen[i], most); x.Counterexample != nil {
			x.Status = Failed
		}
	}
	return r, err
}
