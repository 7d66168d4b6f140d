package smt

import (
	"cmp"
	"context"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// batchSize is how many obligations share a solver's process. To start one takes
// longer than most proofs.
const batchSize = 32

func (o Options) decideAll(ctx context.Context, all []obligation) ([]Obligation, error) {
	results := make([]Obligation, len(all))
	var todo []int
	for i, x := range all {
		if results[i] = x.result(); !x.unchanged {
			todo = append(todo, i)
		}
	}
	// The time of a solver varies widely with its seed, so short attempts come first.
	for seed := 0; seed < 2 && o.Solver != nil; seed++ {
		a := attempt{cmp.Or(o.Timeout, limit) / 60, seed, seed == 0}
		batches := slices.Collect(slices.Chunk(todo, batchSize))
		err := o.each(ctx, len(batches), func(ctx context.Context, b int) error { return o.tryBatch(ctx, a, batches[b], all, results) })
		if err != nil {
			return nil, err
		}
		todo = slices.DeleteFunc(todo, func(i int) bool { return results[i].Status == Proved })
	}
	return results, o.each(ctx, len(todo), func(ctx context.Context, i int) error { return o.decide(ctx, &results[todo[i]]) })
}

// result returns the outcome of an obligation that has not been tried.
func (x obligation) result() Obligation {
	r := Obligation{Name: x.name, Action: x.action, Lemma: x.lemma, Status: Unchanged}
	if !x.unchanged {
		r.Status, r.Script, r.Cycle = Undecided, script(x.facts), cycle(x.facts)
	}
	return r
}

// tryBatch gives each obligation one short attempt. Where a certificate names the
// facts that a proof needs, the solver gets only those.
func (o Options) tryBatch(ctx context.Context, a attempt, batch []int, all []obligation, results []Obligation) error {
	text, begin := logic, time.Now()
	for _, i := range batch {
		names, _, certified := strings.Cut(o.Certificates[all[i].name], ";")
		facts := slices.DeleteFunc(slices.Clone(all[i].facts), func(d definition) bool {
			if certified {
				return !slices.Contains(strings.Fields(names), "%"+d.name)
			}
			return slices.Contains(all[i].unlikely, d.name)
		})
		text += "(push 1)\n" + strings.TrimPrefix(script(facts), logic) + "(pop 1)\n"
	}
	answers, err := o.Solver.run(ctx, text, a)
	for j := 0; err == nil && len(answers) == len(batch) && j < len(batch); j++ {
		if r := &results[batch[j]]; answers[j] == Unsat {
			r.Status, r.Duration = Proved, time.Since(begin)/time.Duration(len(batch))
		}
	}
	return err
}

// decide tries an obligation by itself. If a Solver does not decide it soon, the
// prover in Go tries, and then the Solver for longer.
func (o Options) decide(ctx context.Context, r *Obligation) (err error) {
	defer func(begin time.Time) { r.Duration = time.Since(begin) }(time.Now())
	timeout := cmp.Or(o.Timeout, limit)
	solve := func(a attempt) {
		if o.Solver != nil && err == nil && r.Status == Undecided {
			var answer Answer
			answer, _, err = o.Solver.decide(ctx, r.Script, a)
			r.Status = map[Answer]Status{Unsat: Proved, Sat: Failed, Unknown: Undecided}[answer]
		}
	}
	if solve(attempt{timeout / 30, 2, true}); err == nil && r.Status == Undecided {
		err = r.certify(ctx, o.Certificates[r.Name], timeout)
	}
	solve(attempt{timeout / 4, 3, false})
	solve(attempt{timeout, 4, true})
	return err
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
