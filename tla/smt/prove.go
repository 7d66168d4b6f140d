package smt

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
)

// Options say how to prove a model. The zero value needs only Go.
type Options struct {
	// Solver decides the obligations. If it is nil, the prover in Go does.
	Solver *Solver
	// Certificates spare the prover in Go its search. One that is missing or
	// stale is searched for again.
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
	Duration       time.Duration   `json:"duration_nanoseconds"`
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
	r.Obligations = make([]Obligation, len(chosen))
	err = o.each(ctx, len(chosen), func(ctx context.Context, i int) (err error) {
		r.Obligations[i], err = o.decide(ctx, chosen[i])
		return err
	})
	if err != nil {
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

// each runs n tasks on the workers. The first error ends them.
func (o Options) each(ctx context.Context, n int, task func(ctx context.Context, i int) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var (
		workers sync.WaitGroup
		next    atomic.Int64
		mu      sync.Mutex
		done    int
	)
	for range min(cmp.Or(max(o.Workers, 0), runtime.GOMAXPROCS(0)), n) {
		workers.Go(func() {
			for i := int(next.Add(1)) - 1; i < n && ctx.Err() == nil; i = int(next.Add(1)) - 1 {
				if err := task(ctx, i); err != nil {
					cancel(err)
				}
				mu.Lock()
				if done++; o.Progress != nil {
					o.Progress(done, n)
				}
				mu.Unlock()
			}
		})
	}
	workers.Wait()
	return context.Cause(ctx)
}

func (o Options) decide(ctx context.Context, x obligation) (r Obligation, err error) {
	r = Obligation{Name: x.name, Action: x.action, Lemma: x.lemma, Status: Unchanged}
	if x.unchanged {
		return r, nil
	}
	r.Script, r.Cycle = script(x.facts), cycle(x.facts)
	defer func(begin time.Time) { r.Duration = time.Since(begin) }(time.Now())
	timeout := cmp.Or(o.Timeout, limit)
	if o.Solver == nil {
		return r, r.certify(ctx, o.Certificates[x.name], timeout)
	}
	// The time of a solver varies widely with its seed, so short attempts come first.
	answer := Unknown
	for seed, share := range []time.Duration{16, 16, 8, 4, 1} {
		if answer, _, err = o.Solver.decide(ctx, r.Script, attempt{timeout / share, seed, seed%2 == 0}); answer != Unknown {
			break
		}
	}
	r.Status = map[Answer]Status{Unsat: Proved, Sat: Failed, Unknown: Undecided}[answer]
	return r, err
}
