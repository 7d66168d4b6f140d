package smt

import (
	"cmp"
	"context"
	"errors"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/tla/smt/internal/opinion"
)

// batchSize is how many obligations share a solver's process. To start one takes
// longer than most proofs.
const batchSize = 32

// decideAll returns a result for each obligation, also with an error.
func (o Options) decideAll(ctx context.Context, all []obligation) ([]Obligation, error) {
	results, done := make([]Obligation, len(all)), o.counter(len(all))
	var todo []int
	for i, x := range all {
		if results[i] = x.result(); x.unchanged || x.limit != "" {
			done(&results[i])
		} else {
			todo = append(todo, i)
		}
	}
	if o.Solver != nil {
		// An attempt without arithmetic at one with cardinalities would use up the time
		// of its batch.
		quick := slices.DeleteFunc(slices.Clone(todo), func(i int) bool {
			return o.Certificates[all[i].name] == "" && hasSizes(all[i].likely(""))
		})
		batches := slices.Collect(slices.Chunk(quick, batchSize))
		err := o.each(ctx, len(batches), func(ctx context.Context, b int) error {
			err := o.tryBatch(ctx, batches[b], all, results)
			for _, i := range batches[b] {
				if results[i].Status == Proved {
					done(&results[i])
				}
			}
			return err
		})
		if err != nil {
			return results, err
		}
		todo = slices.DeleteFunc(todo, func(i int) bool { return results[i].Status == Proved })
	}
	return results, o.each(ctx, len(todo), func(ctx context.Context, i int) error {
		err := o.decide(ctx, all[todo[i]], &results[todo[i]])
		if err == nil {
			done(&results[todo[i]])
		}
		return err
	})
}

// counter returns what reports that one of so many tasks is done. Its argument
// is nil unless the task is an obligation.
func (o Options) counter(total int) func(*Obligation) {
	var mu sync.Mutex
	done := 0
	return func(r *Obligation) {
		mu.Lock()
		defer mu.Unlock()
		if r != nil && o.Decided != nil {
			o.Decided(*r)
		}
		if done++; o.Progress != nil {
			o.Progress(done, total)
		}
	}
}

// result returns the outcome of an obligation that has not been tried.
func (x obligation) result() Obligation {
	r := Obligation{Name: x.name, Action: x.action, Lemma: x.lemma, Status: Undecided, Reason: x.limit}
	if x.unchanged {
		r.Status = Unchanged
	} else if x.limit == "" {
		r.Script, r.Cycle = script(x.facts), cycle(x.facts)
	}
	return r
}

// likely returns the facts that a proof probably needs: those that an outdated
// certificate names, or else all but the unlikely ones.
func (x obligation) likely(certificate string) []definition {
	names, _, certified := strings.Cut(certificate, ";")
	return slices.DeleteFunc(slices.Clone(x.facts), func(d definition) bool {
		if certified {
			return !slices.Contains(strings.Fields(names), "%"+d.name)
		}
		return slices.Contains(x.unlikely, d.name)
	})
}

// tryBatch gives each obligation one short attempt. For one with a valid
// certificate, the solver gets the certificate's instances.
func (o Options) tryBatch(ctx context.Context, batch []int, all []obligation, results []Obligation) error {
	text, begin, certified := logic, time.Now(), make([]bool, len(batch))
	for j, i := range batch {
		stored := o.Certificates[all[i].name]
		query, err := "", errors.ErrUnsupported
		if stored != "" {
			query, err = opinion.Script(results[i].Script, stored)
		}
		if certified[j] = err == nil; !certified[j] {
			query = strings.TrimPrefix(script(all[i].likely(stored)), logic)
		}
		text += "(push 1)\n" + query + "(pop 1)\n"
	}
	// Z3 does not always keep to its limit. What it has answered by the deadline counts.
	timeout := cmp.Or(o.Timeout, limit)
	limited, cancel := context.WithTimeoutCause(ctx, timeout/10+time.Second, errOverdue)
	defer cancel()
	answers, err := o.Solver.run(limited, text, attempt{timeout / 60, 0, true})
	if errors.Is(err, errOverdue) {
		err = nil
	} else if len(answers) != len(batch) {
		return err
	}
	for j := 0; err == nil && j < min(len(answers), len(batch)); j++ {
		if r := &results[batch[j]]; answers[j] == Unsat {
			r.Status, r.Duration = Proved, time.Since(begin)/time.Duration(len(batch))
			if r.Confirmed = certified[j]; r.Confirmed {
				r.Certificate = o.Certificates[r.Name]
			}
		}
	}
	return err
}

// each runs n tasks on the workers. The first error ends them.
func (o Options) each(ctx context.Context, n int, task func(ctx context.Context, i int) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var (
		workers sync.WaitGroup
		next    atomic.Int64
	)
	for range min(cmp.Or(max(o.Workers, 0), runtime.GOMAXPROCS(0)), n) {
		workers.Go(func() {
			for i := int(next.Add(1)) - 1; i < n && ctx.Err() == nil; i = int(next.Add(1)) - 1 {
				if err := task(ctx, i); err != nil {
					cancel(err)
				}
			}
		})
	}
	workers.Wait()
	return context.Cause(ctx)
}
