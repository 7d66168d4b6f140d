// Package renumber makes the application of a restored cluster skip the numbers that
// the lost cluster may have issued, before a node serves any call. See
// replicated.Renumberer.
package renumber

import (
	"context"
	"encoding/binary"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/rsm"
)

// Tag begins the log entry that calls Renumber. The time follows, in milliseconds as
// 8 bytes, and then the origin. For rsm the entry is malformed, and so has no other
// effect.
const Tag = "\xffrenumber"

const timeBytes = 8

const (
	// delayPoll is how often a Gate asks for Config.Delay.
	delayPoll = 50 * time.Millisecond
	// quietDelay is how long it waits before it says why.
	quietDelay = 3 * time.Second
)

// App is replicated.Renumberer.
type App interface {
	Renumber(origin string, now time.Time)
}

// Config configures a Gate.
type Config struct {
	// App is nil if the application issues no numbers.
	App      App
	Identity host.Identity
	// Time, unless it is nil, converts the wall clock to the time of the entry. Both
	// are in milliseconds of Unix time.
	Time func(now uint64) uint64
	// Delay, unless it is nil, returns for how long after the node's start the entry must wait.
	// It returns 0 once the application has been renumbered.
	Delay func() time.Duration
	// Stopped is closed when the node stops.
	Stopped <-chan struct{}
	Logger  *slog.Logger
	// Propose waits for a leader, and makes one attempt to append an entry to the log.
	// It must not wait for the Gate.
	Propose func(entry string) (rsm.Outcome, error)
	// Explain adds to the error of a context that has ended at the Gate.
	Explain func(error) error
}

// Gate holds back the calls at a node until the node's entry is applied. It is safe
// for concurrent use.
type Gate struct {
	rt     *sched.Scheduler
	config Config
	// done is nil if the node need not renumber. Otherwise Run closes it.
	done chan struct{}
	err  error // set before done is closed
}

// New returns a Gate, which is closed on an initial member of a restored cluster. It
// must be called before the node can get a request.
func New(rt *sched.Scheduler, c Config) *Gate {
	g := &Gate{rt: rt, config: c}
	if c.App != nil && c.Identity.Restored && !c.Identity.Joined() {
		g.done = make(chan struct{})
	}
	return g
}

// Run proposes the entry until it is applied or the node stops, and opens the gate.
func (g *Gate) Run() {
	if g.done == nil {
		return
	}
	defer close(g.done)
	if !g.awaitDelay() {
		g.err = lifecycle.ErrClosed
		return
	}
	for {
		milliseconds := session.Now(g.rt)
		if convert := g.config.Time; convert != nil {
			milliseconds = convert(milliseconds)
		}
		entry := binary.BigEndian.AppendUint64([]byte(Tag), milliseconds)
		outcome, err := g.config.Propose(string(entry) + g.config.Identity.Origin)
		if err != nil {
			g.err = err
			return
		}
		// This is the outcome of an entry that was applied: see Tag. After any other, a
		// retry is safe, because the application ignores an origin that it knows.
		if outcome.Kind == rsm.Malformed {
			return
		}
	}
}

// awaitDelay returns early if another node has waited long enough. It reports false if this one
// stops first.
func (g *Gate) awaitDelay() bool {
	c := &g.config
	if c.Delay == nil {
		return true
	}
	began := g.rt.Now()
	hasLogged := false
	for g.rt.Since(began) < c.Delay() {
		// An application that was renumbered shows that once it has read its snapshot and its log.
		if why := g.Delayed(); why != "" && !hasLogged && g.rt.Since(began) >= quietDelay {
			hasLogged = true
			c.Logger.Warn(why)
		}
		select {
		case <-sched.Case(g.rt, c.Stopped):
			return false
		case <-sched.Wait(g.rt, g.rt.After(delayPoll)):
		}
	}
	return true
}

// Delayed says why the Gate waits for Config.Delay, or returns "".
func (g *Gate) Delayed() string {
	if !g.HoldsBack() || g.config.Delay == nil || g.config.Delay() == 0 {
		return ""
	}
	return fmt.Sprintf("the cluster was restored or recovered, and serves no call and no change of members in its first %v, "+
		"until the locks of the earlier one have expired", g.config.Delay())
}

// HoldsBack reports whether Await would wait, or fail.
func (g *Gate) HoldsBack() bool {
	if g.done == nil {
		return false
	}
	select {
	case <-g.done:
		return g.err != nil
	default:
		return true
	}
}

// Await returns nil when the node may serve a call.
func (g *Gate) Await(ctx context.Context) error {
	if g.done == nil {
		return nil
	}
	select {
	case <-sched.Case(g.rt, g.done):
		return g.err
	case <-sched.Wait(g.rt, ctx.Done()):
		if why := g.Delayed(); why != "" {
			return fmt.Errorf("%w: %s", g.config.Explain(ctx.Err()), why)
		}
		return g.config.Explain(ctx.Err())
	}
}

// Apply applies a control entry, and ignores those of other kinds. The applier's lock
// is held.
func (g *Gate) Apply(entry string) {
	if g.config.App == nil {
		return
	}
	rest, tagged := strings.CutPrefix(entry, Tag)
	if !tagged || len(rest) <= timeBytes {
		return
	}
	milliseconds := binary.BigEndian.Uint64([]byte(rest[:timeBytes]))
	origin := rest[timeBytes:]
	g.config.App.Renumber(origin, time.UnixMilli(int64(milliseconds)))
}
