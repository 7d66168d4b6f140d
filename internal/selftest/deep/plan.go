package main

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"
)

// sliceTime bounds a slice, in seconds. A longer check is in no slice.
const sliceTime = 450

// keep returns the checks that satisfy a condition.
func keep(checks []check, wanted func(*check) bool) []check {
	return slices.DeleteFunc(slices.Clone(checks), func(c check) bool { return !wanted(&c) })
}

// sweep returns the checks that are due: those without a result first, then the
// oldest results. Among equals, the shortest comes first.
func (d *tier) sweep(checks []check, l length) []check {
	due := keep(checks, func(c *check) bool { return d.due(c, l) })
	slices.SortStableFunc(due, func(a, b check) int {
		return cmp.Or(
			cmp.Compare(d.state(&a), d.state(&b)),
			d.results[a.name].time.Compare(d.results[b.name].time),
			cmp.Compare(d.seconds(&a), d.seconds(&b)),
		)
	})
	return due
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
		kind, _, _ := strings.Cut(name, "/")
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
	touched := map[input]bool{}
	for _, file := range changed {
		for _, in := range inputsOf(file) {
			touched[in] = true
		}
	}
	nearest := map[string]int{}
	for i := range checks {
		var found []int
		for in, distance := range d.closure(&checks[i]) {
			if in == everything {
				distance = remote
			}
			if touched[in] {
				found = append(found, distance)
			}
		}
		if found != nil {
			nearest[checks[i].name] = slices.Min(found)
		}
	}
	return nearest
}

// within goes through the checks, and returns each that fits into what is left
// of the budget.
func (all results) within(checks []check, budget time.Duration) (fitting []check) {
	for i := range checks {
		if cost := all.duration(&checks[i]); cost <= budget {
			fitting = append(fitting, checks[i])
			budget -= cost
		}
	}
	return fitting
}

func (all results) duration(c *check) time.Duration {
	return time.Duration(all.seconds(c)) * time.Second
}

// slices cuts the list into runs of adjacent checks of at most sliceTime.
func (all results) slices(checks []check) (cut [][]check) {
	sum := 0
	for i := range checks {
		c := &checks[i]
		if all.seconds(c) > sliceTime || c.needsData() {
			continue
		}
		if sum += all.seconds(c); sum > sliceTime || cut == nil {
			cut, sum = append(cut, nil), all.seconds(c)
		}
		cut[len(cut)-1] = append(cut[len(cut)-1], *c)
	}
	return cut
}

// shard returns every nth check, from the kth on. k counts from 0.
func shard(checks []check, k, n int) (some []check) {
	for i := k; i < len(checks); i += n {
		some = append(some, checks[i])
	}
	return some
}
