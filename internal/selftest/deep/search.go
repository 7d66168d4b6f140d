package main

import (
	"cmp"
	"context"
	"slices"
)

// search shares the budget among random searches, and reports whether none has
// failed. The search that has had the least time since its inputs changed always
// runs next, with a fresh seed. So every search runs once before any runs twice,
// and one that takes ten times as long runs a tenth as often.
func (r *runner) search(ctx context.Context, searches []check) (ok bool, err error) {
	d := r.tier
	// A recorded failure needs its own seed and a fix, not more seeds.
	pool := keep(searches, func(c *check) bool { return c.schedule == search && d.state(c) != isFailed })
	// Among equals, the search with the oldest result comes first.
	pool = d.oldestFirst(pool)
	// The share is elapsed time, as the budget is. By processor time, a search that
	// mostly waits for timers would take most of the budget.
	seconds := map[string]int{}
	for i := range pool {
		seconds[pool[i].name] = len(d.effort(&pool[i]).seeds) * d.seconds(&pool[i])
	}

	var t tally
	for len(pool) > 0 {
		next := slices.MinFunc(pool, func(a, b check) int { return cmp.Compare(seconds[a.name], seconds[b.name]) })
		var ran []result
		if one := []check{next}; d.duration(one) <= r.left() {
			ran, err = r.runOne(ctx, one, &t, "")
			if err != nil || ctx.Err() != nil {
				return false, err
			}
		}
		if len(ran) > 0 && ran[0].outcome == pass {
			seconds[next.name] += ran[0].seconds
		} else { // it has failed, lacks a program, or does not fit
			pool = slices.DeleteFunc(pool, func(c check) bool { return c.name == next.name })
		}
	}
	return t.print(r.out), nil
}
