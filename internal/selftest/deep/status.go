package main

import (
	"fmt"
	"io"
	"regexp"
	"strings"
	"time"
)

// state is what the results say about a check in this checkout.
type state int

const (
	// isNew means that the file has no line for the check.
	isNew state = iota
	isFailed
	// isOutdated means that the inputs have changed since the result.
	isOutdated
	// isPartial means that TLC has found no violation in today's model before
	// its time limit. A run with -full tries again.
	isPartial
	// isCurrent means that the check has passed with today's inputs.
	isCurrent
	// isSearched means that a random search has run with today's inputs. It is
	// never current, since the next seed may fail.
	isSearched
)

func (s state) String() string {
	return [...]string{"new", "failed", "outdated", "partial", "current", "searched"}[s]
}

// tier joins the checks of a checkout to their results.
type tier struct {
	*graph
	results
	// checks are in their short form, which defines the hashes.
	checks []check
	hashes map[string]string
	// batchSeconds is the time of all members of each batch.
	batchSeconds map[*batch]int
}

func newTier(t *tree, checks []check, known results) *tier {
	d := &tier{graph: newGraph(t), results: known, checks: checks, hashes: map[string]string{}, batchSeconds: map[*batch]int{}}
	for i := range checks {
		d.hashes[checks[i].name] = d.hash(&checks[i])
		d.batchSeconds[checks[i].batch] += d.seconds(&checks[i])
	}
	return d
}

func (d *tier) state(c *check) state {
	switch r, known := d.results[c.name]; {
	case !known:
		return isNew
	case r.outcome == fail: // a change to the inputs need not be the fix
		return isFailed
	case r.inputs != d.hashes[c.name]:
		return isOutdated
	case r.outcome == partial:
		return isPartial
	case c.schedule == search:
		return isSearched
	}
	return isCurrent
}

// due reports whether a check needs a run of this length. A failure is due only
// after a change, so that a sweep does not erase it by luck.
func (d *tier) due(c *check, l length) bool {
	switch r := d.results[c.name]; d.state(c) {
	case isFailed:
		return r.inputs != d.hashes[c.name] && l.covers(r.length)
	case isPartial:
		return !r.length.covers(l)
	case isNew, isOutdated:
		return c.schedule != search
	}
	return false
}

// objection returns why the gate must fail because of a check, or "".
func (d *tier) objection(c *check) string {
	r, state := d.results[c.name], d.state(c)
	switch {
	case c.inGate() && !c.isProof && d.due(c, shortLength):
		return "" // the gate is about to run it
	case state == isFailed:
		return fmt.Sprintf("%s failed at %s (%s): fix it, and run %s", c.name, r.commit, r.note, repeat(c.name, r.seed, r.length))
	case c.isProof && state != isCurrent:
		return fmt.Sprintf("the proof %s is stale: run %s, or .ci/run %s, and commit %s", c.name, repeat(c.name, 1, shortLength), c.kind(), resultsFile)
	case state == isNew && c.schedule != search: // a new search is first in line for spare time
		return fmt.Sprintf("%s has no result: run %s", c.name, repeat(c.name, 1, shortLength))
	}
	return ""
}

// status prints how many of the checks are in each state. It reports whether the
// gate may pass.
func (d *tier) status(out io.Writer, checks []check) (ok bool) {
	ok = true
	for i := range checks {
		if why := d.objection(&checks[i]); why != "" {
			fmt.Fprintln(out, why)
			ok = false
		}
	}

	s := d.summarize(checks, deterministic)
	fmt.Fprintf(out, "%d deterministic checks: %d current, %d partial, %s\n", s.checks, s.count[isCurrent], s.count[isPartial], s.open())
	s = d.summarize(checks, inTurn)
	fmt.Fprintf(out, "%d checks that take turns: %d current for their own inputs, %s\n", s.checks, s.count[isCurrent], s.open())
	s = d.summarize(checks, search)
	fmt.Fprintf(out, "%d random searches: %d have run on today's code, %d only on earlier code, %d failed, %d new\n",
		s.checks, s.count[isSearched], s.count[isOutdated], s.count[isFailed], s.count[isNew])
	fmt.Fprintf(out, "Since their inputs last changed, the searches have run %d seeds in %.0f CPU-minutes, and %d seeds have failed.\n",
		s.seeds, s.cpu.Minutes(), s.failedSeeds)
	return ok
}

// summary adds up the results of some checks.
type summary struct {
	checks int
	count  map[state]int
	// dueSeconds is the time that the due checks are expected to take.
	dueSeconds int
	// These are the effort with today's inputs.
	cpu                time.Duration
	seeds, failedSeeds int
}

// summarize adds up those checks that have a schedule.
func (d *tier) summarize(checks []check, only schedule) summary {
	s := summary{count: map[state]int{}}
	for i := range checks {
		c := &checks[i]
		if c.schedule != only {
			continue
		}
		s.checks++
		s.count[d.state(c)]++
		if d.due(c, shortLength) {
			s.dueSeconds += d.seconds(c)
		}
		e := d.effort(c)
		s.cpu += e.cpu
		s.seeds += len(e.seeds)
		s.failedSeeds += len(e.failed)
	}
	return s
}

// open describes the checks that need a run or a fix.
func (s summary) open() string {
	return fmt.Sprintf("%d stale, %d failed, %d new; about %d minutes are due",
		s.count[isOutdated], s.count[isFailed], s.count[isNew], minutes(s.dueSeconds))
}

// effort returns what a random search has tried with today's inputs.
func (d *tier) effort(c *check) effort {
	if r := d.results[c.name]; r.inputs == d.hashes[c.name] {
		return r.effort
	}
	return effort{}
}

// repeat returns the command line that runs one check.
func repeat(name string, seed uint64, l length) string {
	line := fmt.Sprintf("go run ./internal/selftest/deep -only '^%s$' -seed %d", regexp.QuoteMeta(name), seed)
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
		if tried := d.effort(c).format(); tried != nil {
			fmt.Fprintf(out, "%-58s %s\n", "", strings.Join(tried, " "))
		}
		seconds += d.seconds(c)
	}
	fmt.Fprintf(out, "%d checks, about %d minutes without -full\n", len(checks), minutes(seconds))
}

func minutes(seconds int) int { return (seconds + 59) / 60 }
