package main

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"
)

// keep returns the checks that satisfy a condition.
func keep(checks []check, wanted func(*check) bool) []check {
	return slices.DeleteFunc(slices.Clone(checks), func(c check) bool { return !wanted(&c) })
}

// oldestFirst sorts checks by the time of their results. Those without a result
// come first. The members of a batch that have run together stay neighbors.
func (d *tier) oldestFirst(checks []check) []check {
	slices.SortStableFunc(checks, func(a, b check) int {
		return d.results[a.name].time.Compare(d.results[b.name].time)
	})
	return checks
}

// sweep returns the checks that are due, oldest first.
func (d *tier) sweep(checks []check, l length) []check {
	return d.oldestFirst(keep(checks, func(c *check) bool { return d.due(c, l) }))
}

// spare returns the checks that are worth the spare time of the gate: those
// nearest to the changed files first, and then the oldest. A deterministic check
// that is current could only say the same again, and a failed check needs a fix.
func (d *tier) spare(checks []check, changed []string) []check {
	useful := keep(checks, func(c *check) bool {
		if d.state(c) == isFailed || !c.canRunHere() {
			return false
		}
		if c.inGate() && d.due(c, shortLength) {
			return false // the gate has just run it, even if it could not record that
		}
		return c.schedule != deterministic || d.due(c, shortLength)
	})
	touched := touchedBy(changed)
	near := d.affected(keep(useful, func(c *check) bool { return !d.hasRunSince(c, touched) }), changed)
	isNear := map[string]bool{}
	for i := range near {
		isNear[near[i].name] = true
	}
	others := keep(useful, func(c *check) bool { return !isNear[c.name] })
	return append(near, d.oldestFirst(others)...)
}

// hasRunSince reports whether the result of a check is known to be later than a
// change, because its hash covers that change.
func (d *tier) hasRunSince(c *check, touched map[input]bool) bool {
	if d.results[c.name].inputs != d.hashes[c.name] {
		return false
	}
	for in := range d.hashed(c) {
		if touched[in] {
			return true
		}
	}
	return false
}

// touchedBy returns the inputs that the files belong to.
func touchedBy(changed []string) map[input]bool {
	touched := map[input]bool{}
	for _, file := range changed {
		for _, in := range inputsOf(file) {
			touched[in] = true
		}
	}
	return touched
}

// remote is the distance of a check that depends on a file only because it
// depends on everything.
const remote = math.MaxInt

// affected returns the checks that depend on one of the files. The kinds take
// turns, so that a budget is not spent on one of them. Within a kind, the checks
// closest to a file come first, and then the shortest. Remote checks come last.
func (d *tier) affected(checks []check, changed []string) []check {
	distance := d.distances(checks, changed)
	all := keep(checks, func(c *check) bool {
		_, depends := distance[c.name]
		return depends
	})
	sortBy := func(rank map[string]int) {
		slices.SortStableFunc(all, func(a, b check) int {
			return cmp.Or(cmp.Compare(rank[a.name], rank[b.name]), cmp.Compare(d.seconds(&a), d.seconds(&b)))
		})
	}
	sortBy(distance)

	turn, taken := map[string]int{}, map[string]int{}
	for i := range all {
		name := all[i].name
		kind := all[i].kind()
		turn[name] = taken[kind]
		taken[kind]++
		if distance[name] == remote {
			turn[name] = remote
		}
	}
	sortBy(turn)
	return all
}

// distances returns, for each check that depends on one of the files, the
// distance of the nearest.
func (d *tier) distances(checks []check, changed []string) map[string]int {
	touched := touchedBy(changed)
	nearest := map[string]int{}
	// The members of a batch often have the same inputs.
	closures := map[string]map[input]int{}
	for i := range checks {
		c := &checks[i]
		key := fmt.Sprint(c.coreOnly, d.declared(c))
		if closures[key] == nil {
			closures[key] = d.closure(c)
		}

		var found []int
		for in := range touched {
			distance, depends := closures[key][in]
			switch {
			case slices.Contains(c.watched, in):
				found = append(found, 0)
			case depends && in == everything:
				found = append(found, remote)
			case depends:
				found = append(found, distance)
			}
		}
		if found != nil {
			nearest[c.name] = slices.Min(found)
		}
	}
	return nearest
}

// nextRun takes the checks for one command from the front of a queue: the first
// check, and as many of the following members of its batch as fit into the time.
// If the first check does not fit, it is dropped, and run is empty.
func (d *tier) nextRun(queue []check, left time.Duration) (run, rest []check) {
	n := 1
	for n < len(queue) && queue[0].batch != nil && queue[n].batch == queue[0].batch {
		n++
	}
	for n > 0 && d.duration(queue[:n]) > left {
		n--
	}
	return queue[:n], queue[max(n, 1):]
}

// within goes through the checks, and returns each that fits into what is left
// of the budget.
func (d *tier) within(queue []check, budget time.Duration) (fitting []check) {
	for len(queue) > 0 {
		var run []check
		run, queue = d.nextRun(queue, budget)
		fitting = append(fitting, run...)
		budget -= d.duration(run)
	}
	return fitting
}

// duration returns how long a check, or some members of one batch, are expected
// to take.
func (d *tier) duration(run []check) time.Duration {
	seconds := 0
	for i := range run {
		seconds += d.seconds(&run[i])
	}
	// Without a hint, tenet mutants begins with all tests on the unchanged source.
	// That time is not recorded. The guess is a quarter of that of the whole batch.
	if slices.ContainsFunc(run, func(c check) bool { return c.suspects != nil && c.hint.Test == "" }) {
		seconds += d.batchSeconds[run[0].batch] / 4
	}
	return time.Duration(seconds) * time.Second
}

// shard divides the checks into n parts of about the same time, and returns part k,
// which counts from 0. A batch stays whole, since each part would repeat its builds.
func (d *tier) shard(checks []check, k, n int) (some []check) {
	var runs [][]check
	for queue := checks; len(queue) > 0; {
		var run []check
		run, queue = d.nextRun(queue, math.MaxInt64)
		runs = append(runs, run)
	}
	// The longest comes first, so that the short ones can even out the parts.
	slices.SortStableFunc(runs, func(a, b []check) int { return cmp.Compare(d.duration(b), d.duration(a)) })

	load := make([]time.Duration, n)
	for _, run := range runs {
		lightest := slices.Index(load, slices.Min(load))
		load[lightest] += d.duration(run)
		if lightest == k {
			some = append(some, run...)
		}
	}
	return some
}
