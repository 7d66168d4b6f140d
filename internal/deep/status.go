package main

import (
	"fmt"
	"io"
)

// state is what the results say about a check in this checkout. A sweep takes
// the states in this order.
type state int

const (
	// isNew means that the file has no line for the check.
	isNew state = iota
	isFailed
	isUnrecorded
	// isOutdated means that the inputs have changed since the result.
	isOutdated
	isPartial
	isCurrent
)

func (s state) String() string {
	return [...]string{"new", "failed", "unrecorded", "outdated", "partial", "current"}[s]
}

// tier joins the checks of a checkout to their results.
type tier struct {
	*graph
	results
	// checks are in their short form, which defines the hashes.
	checks []check
	hashes map[string]string
}

func newTier(t *tree, checks []check, known results) *tier {
	d := &tier{graph: newGraph(t), results: known, checks: checks, hashes: map[string]string{}}
	for i := range checks {
		d.hashes[checks[i].name] = d.hash(&checks[i])
	}
	return d
}

func (d *tier) state(c *check) state {
	switch r, known := d.results[c.name]; {
	case !known:
		return isNew
	case r.outcome == fail: // a change to the inputs need not be the fix
		return isFailed
	case r.outcome == unrecorded:
		return isUnrecorded
	case r.inputs != d.hashes[c.name]:
		return isOutdated
	case r.outcome == partial:
		return isPartial
	}
	return isCurrent
}

// due reports whether a run of this length could tell something new. A failure
// is due only after a change, so that a sweep does not erase it by luck.
func (d *tier) due(c *check, l length) bool {
	switch r := d.results[c.name]; d.state(c) {
	case isCurrent:
		return false
	case isPartial:
		return !r.length.covers(l)
	case isFailed:
		return r.inputs != d.hashes[c.name] && l.covers(r.length)
	}
	return true
}

// status prints how many of the checks are in each state. It reports whether
// none has failed and none is new.
func (d *tier) status(out io.Writer, checks []check) (ok bool) {
	count, seconds := map[state]int{}, 0
	for i := range checks {
		c := &checks[i]
		s := d.state(c)
		count[s]++
		if d.due(c, shortLength) {
			seconds += d.seconds(c)
		}
		switch r := d.results[c.name]; s {
		case isNew:
			fmt.Fprintf(out, "%s has no result: run %s\n", c.name, repeat(c.name, 1, shortLength))
		case isFailed:
			fmt.Fprintf(out, "%s failed at %s (%s): fix it, and run %s\n", c.name, r.commit, r.note, repeat(c.name, r.seed, r.length))
		}
	}
	fmt.Fprintf(out, "%d checks: %d current, %d partial, %d stale (%d outdated, %d unrecorded), %d failed, %d new; about %d minutes are due\n",
		len(checks), count[isCurrent], count[isPartial], count[isOutdated]+count[isUnrecorded], count[isOutdated], count[isUnrecorded],
		count[isFailed], count[isNew], minutes(seconds))
	return count[isFailed]+count[isNew] == 0
}

// repeat returns the command line that runs one check.
func repeat(name string, seed uint64, l length) string {
	line := fmt.Sprintf("go run ./internal/deep -only '^%s$' -seed %d", name, seed)
	if l == fullLength {
		line += " -full"
	}
	return line
}

func (d *tier) list(out io.Writer, checks []check) {
	seconds := 0
	for i := range checks {
		c := &checks[i]
		fmt.Fprintf(out, "%-58s %-10s %4d s  %s\n", c.name, d.state(c), d.seconds(c), c.command)
		seconds += d.seconds(c)
	}
	fmt.Fprintf(out, "%d checks, about %d minutes without -full\n", len(checks), minutes(seconds))
}

func minutes(seconds int) int { return (seconds + 59) / 60 }
