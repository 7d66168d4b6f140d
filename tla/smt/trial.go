package smt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/tla/smt/internal/ground"
	"github.com/tenet-go/tenet/tla/smt/internal/opinion"
)

// trial is the attempts at one obligation.
type trial struct {
	Options
	obligation
	result *Obligation
	// satisfiable says that the script without arithmetic has a model, and
	// exhausted that the one with arithmetic has.
	satisfiable, exhausted bool
	searched               bool // the prover in Go has ended before its timeout
}

// decide tries an obligation by itself. The prover in Go and the Solver take
// turns, with growing timeouts: the time of either varies widely.
func (o Options) decide(ctx context.Context, x obligation, r *Obligation) error {
	defer func(begin time.Time) { r.Duration = time.Since(begin) }(time.Now())
	o.Timeout = cmp.Or(o.Timeout, limit)
	t := &trial{Options: o, obligation: x, result: r}
	for _, try := range []func() error{
		func() error { return t.recheck(ctx) },
		func() error { return t.count(ctx, attempt{o.Timeout / 30, 1, false}) },
		func() error { return t.search(ctx, t.firstSearch()) },
		func() error { return t.solve(ctx, attempt{o.Timeout / 30, 2, true}) },
		// Cardinalities mostly need arithmetic, which the long search does not have.
		func() error { return t.count(ctx, attempt{o.Timeout / 4, 2, false}) },
		func() error { return t.search(ctx, o.Timeout-t.firstSearch()) },
		func() error { return t.solve(ctx, attempt{o.Timeout / 4, 3, false}) },
		func() error { return t.solve(ctx, attempt{o.Timeout, 4, true}) },
	} {
		if err := cmp.Or(try(), context.Cause(ctx)); err != nil || r.Status != Undecided || r.Reason != "" {
			return err
		}
	}
	r.Reason = t.reason()
	return nil
}

// firstSearch returns the share of the timeout that the prover in Go gets before
// the Solver.
func (t *trial) firstSearch() time.Duration {
	if t.Solver == nil {
		return t.Timeout
	}
	return t.Timeout / 30
}

// outOfTime is the reason of an obligation that may yet be proved.
const outOfTime = "no prover has finished in time"

// reason says why the obligation is undecided.
func (t *trial) reason() string {
	switch {
	case !t.satisfiable && !t.exhausted:
		return outOfTime
	case signatureOf(t.facts).hasSort(boxes):
		const noCounterexample = "; with sequences or sets of records inside a set, a model is no counterexample"
		if t.problem != "" { // such as a forgotten UNCHANGED, which no lemma would mend
			return t.problem + ", as the formulas have a model" + noCounterexample
		}
		return "the formulas have a model, so a lemma is probably missing" + noCounterexample
	case t.Solver == nil && signatureOf(t.facts).hasSort(numbers):
		return "the prover in Go knows only the order and the successors of numbers; z3 and cvc5 know arithmetic"
	}
	return "the formulas have a model, but in it numbers, sets or CHOOSE do not behave as in TLA+"
}

// refuted records that the obligation has a counterexample. An ASSUME without a
// translation might exclude it, and so might the real value of an unknown.
func (x obligation) refuted(r *Obligation) {
	r.Status, r.Reason = Failed, x.problem
	if missing := slices.Concat(x.proof.unused, unknownsIn(x.facts)); len(missing) > 0 {
		r.Status = Undecided
		r.Reason = "it is false without " + strings.Join(missing, " and ") + ", for which there is no translation"
	}
}

// recheck tries the stored certificate.
func (t *trial) recheck(ctx context.Context) error {
	if stored := t.Certificates[t.name]; stored != "" && ground.Check(t.result.Script, stored) == nil {
		return t.certified(ctx, stored)
	}
	return nil
}

// certified records a certificate that the checker has accepted, and asks the
// Solver for a second opinion.
func (t *trial) certified(ctx context.Context, certificate string) error {
	if t.result.Status, t.result.Certificate = Proved, certificate; t.Solver == nil {
		return nil
	}
	query, err := opinion.Script(t.result.Script, certificate)
	if err != nil {
		return fmt.Errorf("%s: %w", t.name, err)
	}
	answer, _, err := t.Solver.decide(ctx, logic+query, attempt{limit: t.Timeout})
	if t.result.Confirmed = answer == Unsat; answer == Sat {
		t.result.Status = Undecided
		return fmt.Errorf("%s: %s disagrees with the certificate checker: please report this bug", t.name, t.Solver)
	}
	return err
}

// search runs the prover in Go.
func (t *trial) search(ctx context.Context, timeout time.Duration) error {
	if t.searched || timeout == 0 {
		return nil
	}
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	found, err := "", errors.ErrUnsupported
	if t.unlikely != nil {
		short, cancel := context.WithTimeout(ctx, timeout/4)
		defer cancel()
		found, err = ground.Find(short, script(t.likely("")))
	}
	if err != nil || ground.Check(t.result.Script, found) != nil {
		found, err = ground.Find(limited, t.result.Script)
	}
	var model *ground.Model
	switch t.searched = limited.Err() == nil; {
	case errors.As(err, &model):
		if t.satisfiable = true; isGenuine(ctx, model, t.facts) {
			t.refuted(t.result)
		}
		return nil
	case errors.Is(err, ground.ErrGaveUp) || err != nil && limited.Err() != nil:
		return nil
	case err != nil:
		return fmt.Errorf("%s: %w", t.name, err)
	}
	if err := ground.Check(t.result.Script, found); err != nil {
		return fmt.Errorf("%s: the search has found a wrong certificate: %w", t.name, err)
	}
	t.result.Searched = true
	return t.certified(ctx, found)
}

// count gives the Solver an obligation that has cardinalities, with laws for just
// the sets that it counts. A model of those shows nothing.
func (t *trial) count(ctx context.Context, a attempt) error {
	if t.Solver == nil || !hasSizes(t.facts) {
		return nil
	}
	script := exactScript(withSizeLaws(t.facts, t.proof.ranges))
	answer, _, err := t.Solver.decide(ctx, script, a)
	if answer == Unsat {
		t.result.Status, t.result.Script, t.result.Arithmetic = Proved, script, true
	}
	return err
}

// solve gives the Solver an attempt without its theory of integers, in which it
// is better at quantifiers, and one with that theory.
func (t *trial) solve(ctx context.Context, a attempt) error {
	if t.Solver == nil {
		return nil
	}
	used := signatureOf(t.facts)
	// A model can lack sets and sequences, and choose differently from equal sets.
	faithful := !used.hasSort(setElements) && !used.hasSort(boxes) && !slices.ContainsFunc(t.facts, func(d definition) bool { return d.formula.has((*term).isDescription) })
	ask := func(script string, sat *bool, faithful bool) error {
		answer, _, err := t.Solver.decide(ctx, script, a)
		if *sat = answer == Sat; *sat && faithful {
			t.refuted(t.result)
		} else if answer == Unsat {
			t.result.Status, t.result.Script = Proved, script
		}
		return err
	}
	if !t.satisfiable {
		if err := ask(t.result.Script, &t.satisfiable, faithful && !used.hasSort(numbers)); err != nil || t.result.Status != Undecided {
			return err
		}
	}
	if t.exhausted || !used.hasSort(numbers) {
		return nil
	}
	a.finite = false
	err := ask(exactScript(t.facts), &t.exhausted, faithful)
	t.result.Arithmetic = t.result.Status == Proved
	return err
}
