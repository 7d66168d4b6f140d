// Package logclock gives the entries of a log their time, for an application that reads
// it with rsm.LogView.
//
// The log's time is the highest in any entry, so a single entry from a wrong clock would
// move it for good. The leader therefore replaces the time that a caller has put into an
// entry by the latest time that a majority of the voters' clocks has reached. It reads those
// clocks once per election timeout, and adds what its own monotonic clock has counted since.
package logclock

import (
	"cmp"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/rsm/replog"
)

// maxSkew is by how many milliseconds a voter's clock may differ from the majority's before
// it is reported.
const maxSkew = 60_000

// Config connects a Clock to its node.
type Config struct {
	GroupID uint64
	Logger  *slog.Logger
	View    func() *view.View
	// Own reads this node's wall clock.
	Own func() uint64
	// Ask requests a reading from a node, which goes to Clock.Receive. It may be lost.
	Ask func(machine.NodeID)
	// Retry is how soon Ask is repeated while too few voters have responded.
	Retry time.Duration
	// Timeout is for how long a voter's first reading is awaited, if the known clocks
	// disagree. A leader that is awake asks at least that often.
	Timeout time.Duration
	// MaxAge is for how long a reading counts. With each second, it says more about this
	// node's clock and less about the other's, so it must not pass for a second opinion.
	MaxAge  time.Duration
	Stopped <-chan struct{}
}

// Clock is safe for concurrent use.
type Clock struct {
	rt     *sched.Scheduler
	config Config
	// logTime is the time of the applied entries.
	logTime atomic.Uint64

	mu sync.Mutex
	// readings has the latest of each other voter.
	readings map[machine.NodeID]reading
	pace     pace
	leap     leap
	// firstAsked and lastAsked are the ends of the latest series of requests.
	firstAsked time.Time
	lastAsked  time.Time
}

// New returns a Clock without readings.
func New(rt *sched.Scheduler, c Config) *Clock {
	return &Clock{rt: rt, config: c, readings: map[machine.NodeID]reading{}}
}

// Observe records the time of the applied entries.
func (c *Clock) Observe(logTime uint64) { c.logTime.Store(logTime) }

// Observed returns that time. It is 0 until the first client has registered.
func (c *Clock) Observed() uint64 { return c.logTime.Load() }

// Receive records a reading of another node's clock. It is a little old when it
// arrives, which errs on the side that can be made up for.
func (c *Clock) Receive(from machine.NodeID, clock uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.readings[from] = reading{time: clock, at: c.rt.Now()}
}

// Run reads the voters' clocks while this node leads, until it stops.
func (c *Clock) Run() {
	reported := false
	for {
		// Unless the group is quiet, the view changes once per election timeout.
		v := c.config.View()
		var retry <-chan time.Time
		if v.Leads() {
			c.ask(v)
			if c.Now() == 0 {
				retry = c.rt.After(c.config.Retry)
			}
			reported = reported || c.reportIfAhead()
		}
		select {
		case <-sched.Case(c.rt, v.Changed()):
		case <-sched.Case(c.rt, retry):
		case <-sched.Wait(c.rt, c.config.Stopped):
			return
		}
	}
}

// ask requests a reading from each other voter, and forgets those of former members.
func (c *Clock) ask(v *view.View) {
	for _, m := range v.Members {
		if m.Kind != replog.Learner && m.ID != v.Self {
			c.config.Ask(m.ID)
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.rt.Now()
	if !c.isAsking(now) {
		c.firstAsked = now
	}
	c.lastAsked = now
	maps.DeleteFunc(c.readings, func(id machine.NodeID, _ reading) bool {
		_, isMember := replog.Find(v.Members, id)
		return !isMember
	})
}

// isAsking is false for a node that has not led lately, or whose group has been quiet.
// mu is held.
func (c *Clock) isAsking(now time.Time) bool { return now.Sub(c.lastAsked) <= 2*c.config.Timeout }

// Now returns the time for new entries, or 0 if too few clocks are known.
func (c *Clock) Now() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.rt.Now()
	v := c.config.View()
	majority := c.majority(v, now)
	if majority == 0 {
		return 0
	}

	// The first clocks to be known may include one that is far behind. Then the others
	// decide, unless their voters are down.
	hasWaited := c.isAsking(now) && now.Sub(c.firstAsked) >= c.config.Timeout
	if !hasWaited && c.latestPossible(v, now) > majority+maxPause {
		return 0
	}
	since := func(moment time.Time) uint64 { return c.majoritySince(moment, v, now) }
	confirmed := c.leap.confirm(majority, since, now, c.config.MaxAge)
	return c.pace.next(confirmed, c.Observed(), now)
}

// majority returns the time that a majority of the voters has reached. mu is held.
func (c *Clock) majority(v *view.View, now time.Time) uint64 {
	return c.majorityAssuming(0, v, now)
}

// majoritySince is majority without the readings that have arrived by a moment. mu is held.
func (c *Clock) majoritySince(moment time.Time, v *view.View, now time.Time) uint64 {
	var clocks []uint64
	for _, m := range v.Members {
		switch {
		case m.Kind == replog.Learner:
		case m.ID == v.Self || c.readings[m.ID].at.After(moment):
			clocks = append(clocks, c.clockOf(m.ID, v, now))
		default:
			clocks = append(clocks, 0)
		}
	}
	return reachedByMajority(clocks)
}

// latestPossible returns what majority could become once all clocks are known. mu is held.
func (c *Clock) latestPossible(v *view.View, now time.Time) uint64 {
	return c.majorityAssuming(math.MaxUint64, v, now)
}

// majorityAssuming is majority if each unknown clock shows a given time. mu is held.
func (c *Clock) majorityAssuming(unknown uint64, v *view.View, now time.Time) uint64 {
	clocks := make([]uint64, 0, 8) // enough for the usual cluster, without an allocation
	for _, m := range v.Members {
		if m.Kind != replog.Learner {
			clocks = append(clocks, cmp.Or(c.clockOf(m.ID, v, now), unknown))
		}
	}
	return reachedByMajority(clocks)
}

// clockOf returns what a node's clock shows now, or 0 if that is not known. mu is held.
func (c *Clock) clockOf(id machine.NodeID, v *view.View, now time.Time) uint64 {
	if r, known := c.readings[id]; known && now.Sub(r.at) <= c.config.MaxAge {
		return r.time + r.elapsed(now)
	}
	if id == v.Self {
		return c.config.Own()
	}
	return 0
}

// Stamp returns the entries with the time of Now in place of their own.
func (c *Clock) Stamp(entries []string) []string {
	now := c.Now()
	// The caller may need the slice for a retry.
	stamped := make([]string, len(entries))
	for i, entry := range entries {
		stamped[i] = withTime(entry, now)
	}
	return stamped
}

// withTime replaces the time of an entry, if it has one.
func withTime(entry string, now uint64) string {
	decoded, _ := proposal.Decode(entry) // nil for a node's own entries
	if stamped, ok := proposal.WithTime(decoded, now); ok {
		return stamped
	}
	return entry
}

// reportIfAhead logs if the log's time is far ahead of the clocks, and returns whether it has.
func (c *Clock) reportIfAhead() bool {
	c.mu.Lock()
	majority := c.majority(c.config.View(), c.rt.Now())
	c.mu.Unlock()
	problem := describeLead(c.Observed(), majority)
	if problem != "" {
		c.config.Logger.Warn(problem, "group", c.config.GroupID)
	}
	return problem != ""
}

// describeLead returns "" unless the log's time is far ahead of the majority's.
func describeLead(logTime, majority uint64) string {
	if majority == 0 || logTime <= majority+maxSkew {
		return ""
	}
	lead := logTime - majority
	return fmt.Sprintf("the log's time is ahead of the voters' clocks by %s, so it runs a tenth slower for %s: check the clocks",
		describe(lead), describe(10*min(lead, math.MaxUint64/20)))
}

// Problems names the clocks that are far from that of the majority. Only a leader that is
// awake knows them.
func (c *Clock) Problems() []string {
	v := c.config.View()
	// A quiet group reads the clocks when a command wakes it.
	if !v.Leads() || v.Quiet {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.rt.Now()
	majority := c.majority(v, now)
	if majority == 0 {
		return []string{"commands wait, because the leader has not read the clocks of a majority of the voters"}
	}
	var voters []voterClock
	for _, m := range v.Members {
		if m.Kind != replog.Learner {
			voters = append(voters, voterClock{m.ID, c.clockOf(m.ID, v, now)})
		}
	}
	problems := describeSkew(voters, majority)
	if lead := describeLead(c.Observed(), majority); lead != "" {
		problems = append(problems, lead)
	}
	return problems
}

// A voterClock has the time 0 if it is unknown.
type voterClock struct {
	id   machine.NodeID
	time uint64
}

// describeSkew names the voters whose clocks are far from the majority's time. It blames
// them only if a majority agrees with that time: else the one that has set it may be wrong.
func describeSkew(voters []voterClock, majority uint64) (problems []string) {
	var agreeing []machine.NodeID
	for _, v := range voters {
		if v.time != 0 && distance(v.time, majority) <= maxSkew {
			agreeing = append(agreeing, v.id)
		}
	}
	for _, v := range voters {
		if v.time == 0 || slices.Contains(agreeing, v.id) {
			continue
		}
		side := "behind"
		if v.time > majority {
			side = "ahead of"
		}
		skew := describe(distance(v.time, majority))
		if len(agreeing) > len(voters)/2 {
			problems = append(problems, fmt.Sprintf(
				"the clock of node %d is %s %s the time that a majority of the voters has reached: synchronize the clocks", v.id, skew, side))
		} else {
			problems = append(problems, fmt.Sprintf(
				"the clocks of nodes %d and %d differ by %s, and no majority shows which is right: synchronize the clocks", agreeing[0], v.id, skew))
		}
	}
	return problems
}

func distance(a, b uint64) uint64 { return max(a, b) - min(a, b) }

// describe formats milliseconds, rounded to seconds.
func describe(milliseconds uint64) string {
	const century = 100 * 365 * 24 * 3600 // a Duration holds little more
	seconds := (milliseconds + 500) / 1000
	if seconds > century {
		return "more than 100 years"
	}
	return (time.Duration(seconds) * time.Second).String()
}
