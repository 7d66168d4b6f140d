package smt

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
)

// Options say how to prove a model. The zero value needs only Go.
type Options struct {
	// Solver decides the obligations. The prover in Go takes those that it does
	// not decide within seconds, or all if it is nil. The Solver then gets the
	// quantifier instances of their certificates, for a second opinion.
	Solver *Solver
	// Certificates spare the prover in Go its search. One that is missing or
	// stale is searched for again. A Solver first tries the instances that they list.
	Certificates Certificates
	// NoTest skips the test on reachable states.
	NoTest bool
	// SkipTheorems lets a proof pass although it does not cover some THEOREMs.
	// For temporal properties, load the model with tla.LeaveOutTemporal.
	SkipTheorems bool
	// Only restricts the proof to the obligations whose names contain it.
	Only string
	// Timeout limits one attempt at an obligation. 0 means a minute.
	Timeout time.Duration
	// Workers is the number of obligations in progress. 0 means one for each processor.
	Workers int
	// Progress, unless it is nil, is called after each obligation, by one goroutine at a time.
	Progress func(done, total int)
	// Decided, unless it is nil, gets each obligation when its attempts have ended,
	// in the same way. A counterexample is found later, and can turn Undecided
	// into Failed.
	Decided func(Obligation)
}

// Result is the outcome of Prove.
type Result struct {
	// Test is the result of the test on reachable states, unless it was skipped.
	// If that finds an error, or NotTaken names actions, there are no Obligations.
	Test *check.Result `json:"test,omitempty"`
	// Tested counts the distinct states of the test.
	Tested   int64    `json:"tested"`
	NotTaken []string `json:"not_taken,omitempty"`
	// NotTested names the formulas that the model checker cannot evaluate, each with
	// the reason. The obligations cover them. Test is nil if one of them is the
	// initial predicate or an action.
	NotTested []string `json:"not_tested,omitempty"`
	// Compared counts the initial states and steps of the model that the translation
	// was shown to allow. NotCompared, unless it is empty, says why others could not
	// be compared. If the translation loses one, the only obligation says which.
	Compared    int    `json:"compared,omitempty"`
	NotCompared string `json:"not_compared,omitempty"`

	// Overridden are the definitions that the model replaces. The proof is about
	// the module's own. Unless a replacement only makes a set smaller, the
	// obligations cover the replacement too, and Changed names it.
	Overridden []string `json:"overridden,omitempty"`
	Changed    []string `json:"changed,omitempty"`
	// Assumed is what the proof relies on besides the ASSUMEs, such as
	// "IsFiniteSet(Node)".
	Assumed []string `json:"assumed,omitempty"`
	// NotProved describes what the model and its modules claim, and the obligations
	// do not cover, such as a THEOREM or a temporal property. Each entry ends with a
	// remedy. LeftOut names the claims that were left out on request.
	NotProved []string `json:"not_proved,omitempty"`
	LeftOut   []string `json:"left_out,omitempty"`

	Lemmas      int          `json:"lemmas"`
	Actions     int          `json:"actions"`
	Obligations []Obligation `json:"obligations"`
	// Inductive says that the specification is well-defined, and that all
	// invariants hold, for all constants that satisfy the assumptions. It is false
	// if Options.Only has left out an obligation.
	Inductive bool `json:"inductive"`
	// Proved says that the proof is Inductive, and that nothing is NotProved.
	Proved bool `json:"proved"`
}

// Status is the outcome of an obligation.
type Status string

// Outcomes of obligations.
const (
	Proved    Status = "proved"
	Unchanged Status = "unchanged" // the action changes nothing that the lemma reads
	Failed    Status = "failed"    // there is a counterexample
	Undecided Status = "undecided" // the provers have reached a limit
)

// Obligation is a part of a proof, such as "Vote preserves OneVote".
type Obligation struct {
	Name   string `json:"name"`
	Action string `json:"action,omitempty"`
	Lemma  string `json:"lemma,omitempty"`
	Status Status `json:"status"`
	// Reason says what is ill-defined if the obligation has failed, or which limit
	// has left it undecided. It may be empty.
	Reason string `json:"reason,omitempty"`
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
	// Confirmed says that a Solver has refuted the instances of the Certificate.
	Confirmed bool `json:"confirmed,omitempty"`
	// Arithmetic says that a Solver has proved it with its theory of integers,
	// which the certificate checker does not have.
	Arithmetic bool `json:"arithmetic,omitempty"`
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

// Certified returns the names of the obligations that the prover in Go has proved,
// and no Solver has confirmed.
func (r *Result) Certified() (names []string) {
	for _, o := range r.Obligations {
		if o.Certificate != "" && !o.Confirmed {
			names = append(names, o.Name)
		}
	}
	return names
}

// Prove proves that the invariants of a model hold for all values of the
// constants that satisfy the assumptions. The package comment says how a model
// states types and lemmas. An error about a place in the specification is of
// type *syntax.Error. That the proof fails is not an error. If ctx ends during
// the obligations, Prove returns the results so far together with its error.
func Prove(ctx context.Context, m *tla.Model, o Options) (*Result, error) {
	reading.Lock()
	replaced, err := replacementsOf(m)
	reading.Unlock()
	if err != nil {
		return nil, err
	}
	p, err := translate(m, variant{})
	if err != nil {
		return nil, err
	}
	r := &Result{
		Lemmas: len(p.lemmas), Actions: len(p.actions), Assumed: p.assumed,
		Overridden: namesOf(slices.Concat(replaced.bounds, replaced.changes)),
	}
	r.noteUncovered(m, p, o)
	if !o.NoTest {
		walks, err := r.test(ctx, m)
		if err != nil || r.Test != nil && r.Test.Verdict != check.OK || len(r.NotTaken) > 0 {
			return r, err
		}
		if !r.noteCompleteness(checkCompleteness(ctx, m, p, replaced, walks), o) {
			return r, nil
		}
	}
	if !replaced.satisfiesAssumptions() {
		if consistent, err := r.checkAssumptions(ctx, p, o); !consistent {
			return r, err
		}
	}
	all := p.obligations()
	all = append(all, r.cover(m, replaced, all)...)
	chosen := slices.DeleteFunc(slices.Clone(all), func(x obligation) bool { return !strings.Contains(x.name, o.Only) })
	if len(chosen) == 0 {
		return nil, fmt.Errorf("no obligation has %q in its name, as %q has", o.Only, all[0].name)
	}
	if r.Obligations, err = o.decideAll(ctx, chosen); err != nil {
		return r, err
	}
	r.Inductive = r.Count(Proved)+r.Count(Unchanged) == len(all)
	r.Proved = r.Inductive && len(r.NotProved) == 0
	return r, r.explain(ctx, o.Solver, chosen)
}

// noteUncovered records the claims that no obligation covers.
func (r *Result) noteUncovered(m *tla.Model, p *proof, o Options) {
	r.NotProved = slices.Concat(m.Program.Unchecked, m.Program.SearchClaims())
	note := func(claims []string, leaveOut bool, remedy string) {
		for _, claim := range claims {
			if leaveOut {
				r.LeftOut = append(r.LeftOut, claim)
			} else {
				r.NotProved = append(r.NotProved, claim+": "+remedy)
			}
		}
	}
	note(p.temporal, m.Program.LeaveOutTemporal, "the prover covers only []P, [][A]_v and the initial state; leave it out (LeaveOutTemporal, --leave-out-temporal)")
	note(p.uncovered, o.SkipTheorems, "the obligations do not imply it; list its invariants in the model, or leave it out (SkipTheorems, --skip-theorems)")
}

// noteCompleteness records the comparison of the translation with the model
// checker, and reports whether the proof may go on.
func (r *Result) noteCompleteness(c completeness, o Options) bool {
	r.Compared = c.allowed
	if c.skipped != nil {
		r.NotCompared = c.skipped.Error()
	}
	if c.lost == "" {
		return true
	}
	r.fail(Obligation{
		Name:   "the translation allows the model's steps",
		Status: Undecided,
		Reason: "it does not allow " + c.lost + ", so a proof would not cover the spec: please report this bug",
	}, o)
	return false
}

// fail records the obligation that ends a proof before the others are tried.
func (r *Result) fail(x Obligation, o Options) {
	r.Obligations = []Obligation{x}
	if o.Decided != nil {
		o.Decided(x)
	}
}

// checkAssumptions asks the provers whether the ASSUMEs contradict each other,
// for a model whose constants do not show that they can be true. It reports
// whether the proof may go on.
func (r *Result) checkAssumptions(ctx context.Context, p *proof, o Options) (ok bool, err error) {
	x := obligation{name: "the ASSUMEs can all be true", facts: withSmallNumbers(p.theory.assumptions), original: p.theory.assumptions, proof: p}
	result := x.result()
	if i := slices.IndexFunc(p.theory.assumptions, isFalseOfSmallNumbers); i >= 0 {
		a := p.theory.assumptions[i].source
		r.fail(Obligation{Name: x.name, Status: Failed, Reason: a.place() + ": " + shortText(a.expr) + " is false, so anything would follow"}, o)
		return false, nil
	}
	o.Timeout = cmp.Or(o.Timeout, limit) / 10
	if err := o.decide(ctx, x, &result); err != nil {
		return false, err
	}
	switch result.Status { // of the search for a contradiction
	case Proved:
		r.fail(Obligation{Name: x.name, Status: Failed, Duration: result.Duration,
			Reason: "they contradict each other, at least without the model's replacements, so anything would follow"}, o)
		return false, nil
	case Undecided:
		r.Assumed = append(r.Assumed, x.name+" (neither the model nor a prover shows it)")
	}
	return true, nil
}

// cover returns the obligations for the definitions that the model changes. If
// they have no translation, only a test of all reachable states can stand in.
func (r *Result) cover(m *tla.Model, replaced replacements, own []obligation) []obligation {
	if replaced.changes == nil {
		return nil
	}
	p, err := replaced.translate(m)
	switch {
	case err == nil:
		r.Changed = namesOf(replaced.changes)
		for _, text := range p.assumed {
			if !slices.Contains(r.Assumed, text) {
				r.Assumed = append(r.Assumed, text)
			}
		}
		return replaced.obligations(p, own)
	case r.Test != nil && r.Test.Complete && r.NotTested == nil:
		return nil
	}
	return []obligation{{name: "the invariants hold" + replaced.suffix(), limit: err.Error()}}
}

// explain looks for a smallest counterexample to the first obligation that has
// failed, or else to the first that is undecided.
func (r *Result) explain(ctx context.Context, s *Solver, all []obligation) (err error) {
	i, most := slices.IndexFunc(r.Obligations, func(x Obligation) bool { return x.Status == Failed }), maxElements
	if i < 0 {
		i, most = slices.IndexFunc(r.Obligations, func(x Obligation) bool { return x.Status == Undecided }), few
	}
	if i < 0 || s == nil || all[i].limit != "" {
		return nil
	}
	x := &r.Obligations[i]
	if x.Counterexample, err = all[i].counterexample(ctx, s, most); x.Counterexample != nil {
		all[i].refuted(x)
	}
	return err
}
