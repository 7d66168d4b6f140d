package ledger

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated"
)

// The properties of the setting "lead".
const (
	fenced = "terms are fenced"
	noGaps = "leadership events have no gaps"
)

var leadSetting = service.Choice("lead", "off off on")

var markTerm = sched.NewMark("application: a leader's function starts")

// tokenUnit divides what a restored cluster adds to Term.Index. No simulated log is that long.
const tokenUnit = 1 << 20

// term is one call of the function that is passed to Lead.
type term struct {
	// Indexes are comparable only between two restores.
	restores int
	index    uint64 // in the log
	token    uint64 // Term.Index
	client   *service.Client
	running  bool
}

// terms is what a ledger knows about Lead.
type terms struct {
	latest *term         // the one with the highest index that has started
	of     map[int]*term // by the ID of a command
}

// checkTerm checks a command that is applied for the first time. A term's
// function starts at a replica that has applied all earlier entries, so no command
// of an earlier term may be new after that. This also orders the commands by term.
func (l *ledger) checkTerm(e entry) {
	t, latest := l.terms.of[e.id], l.terms.latest
	if t == nil || t.restores != latest.restores || t.index >= latest.index {
		return
	}
	if t.restores == l.restores || e.index > latest.index { // after Recover, the survivor applies old entries again
		l.w.Failf(fenced, "%v belongs to the term that began at index %d, but is applied after the function of the term at index %d has started", e, t.index, latest.index)
	}
}

// lead starts a node's calls of Lead and Leadership.
func (w *full) lead(c *service.Client) {
	if c.ID == 0 || !w.Bool("lead") {
		return
	}
	for group, g := range nodeOf(c).groups {
		c.Go(func() { w.watchLeadership(c, g) })
		c.Go(func() {
			last := &term{}
			c.Block(func() {
				_ = g.Lead(context.Background(), func(ctx context.Context, t *replicated.Term) error { // checkLead fails if it ends early
					inThread(c, func() {
						if last.running {
							w.Failf(api, "%s runs the function of Lead twice at once", c.Name)
						}
						last = &term{w.ledgers[group].restores, t.Index() % tokenUnit, t.Index(), c, true}
						w.runTerm(ctx, group, last, t)
					})
					return nil
				})
			})
		})
	}
}

// inThread runs workload code that waits, from a callback of the service. It has a
// goroutine of its own, which may end with the process.
func inThread(c *service.Client, f func()) {
	done := make(chan struct{})
	c.Go(func() {
		f()
		close(done)
	})
	select {
	case <-sched.Case(c.Scheduler, done):
	case <-sched.Wait(c.Scheduler, c.Ended):
	}
}

// checkToken demands that the tokens of one cluster are in the order of its log.
func (w *full) checkToken(own, latest *term) {
	if latest == nil || latest.restores != own.restores {
		return
	}
	if cmp.Compare(own.token, latest.token) != cmp.Compare(own.index, latest.index) {
		w.Failf(fenced, "the terms at the indexes %d and %d have the tokens %d and %d", latest.index, own.index, latest.token, own.token)
	}
}

// runTerm sends bursts of commands, so that a deposed leader's log can be longer
// than that of its successor. The calls do not end with the term's context.
func (w *full) runTerm(ctx context.Context, group int, own *term, t *replicated.Term) {
	c, l := own.client, w.ledgers[group]
	w.checkToken(own, l.terms.latest)
	if l.terms.latest == nil || l.terms.latest.restores != own.restores || l.terms.latest.index < own.index {
		l.terms.latest = own
	}
	if now := leadership(c, nodeOf(c).groups[group]); now.Term < t.Number() {
		w.Failf(api, "%s runs the function of Lead for term %d, but knows only %+v", c.Name, t.Number(), now)
	}
	c.Scheduler.Reach(markTerm)
	if s, err := status(c, group); err == nil && s.Applied < own.index {
		w.Failf(api, "%s runs the function of Lead for the term at index %d as %q", c.Name, own.index, s)
	}
	for c.Linger(ctx, w.Election()); ctx.Err() == nil; c.Linger(ctx, w.Election()*(1+w.Elapsed()/(30*time.Second))) {
		for left := 1 << c.Rand().IntN(6); left > 0 && !w.Calm(); left-- {
			c.Go(func() { w.doInTerm(group, own, t) })
		}
	}
	c.Sleep(c.Jitter(w.Election())) // a function may be slow to return
	own.running = false
	if c.Stopping.Err() == nil && !w.Calm() { // and a goroutine may outlive it
		c.Go(func() {
			c.Linger(c.Stopping, 4*w.Election())
			w.doInTerm(group, own, t)
		})
	}
}

func (w *full) doInTerm(group int, own *term, t *replicated.Term) {
	c, cmd := own.client, w.newCommand(group, 0)
	ctx, cancel := c.WithTimeout(context.Background(), c.Jitter(5*w.Election()))
	defer cancel()
	w.ledgers[group].terms.of[cmd.ID] = own
	if w.oneIn(8) {
		other := w.newCommand(group, 0)
		w.ledgers[group].terms.of[other.ID] = own
		w.chase(group, w.doBatch(ctx, c, t, []command{cmd, other}))
		return
	}
	version := w.drawVersion(cmd)
	err := w.sendBy(c, cmd, func(text string) (string, error) {
		if version > 0 {
			return t.DoVersion(ctx, version, text)
		}
		return t.Do(ctx, text)
	})
	w.chase(group, err)
	if errors.Is(err, context.Canceled) && ctx.Err() == nil {
		w.Failf(api, "Term.Do reports a cancellation, expected ErrNotLeader: %v", err)
	}
}

func leadership(c *service.Client, g *replicated.Node) (now replicated.Leadership) {
	c.Block(func() { now.Leader, now.Term = g.Leader() })
	return now
}

// watchLeadership is a slow consumer. Whatever Leader returns while it is busy
// must still come as an event.
func (w *full) watchLeadership(c *service.Client, g *replicated.Node) {
	var owed []replicated.Leadership
	consume := func(event replicated.Leadership) {
		switch {
		case len(owed) > 0 && owed[0] == event:
			owed = owed[1:]
		case len(owed) > 0 && owed[0].Term < event.Term:
			w.Failf(noGaps, "%s has known %+v, but its next event is %+v", c.Name, owed[0], event)
		}
		for left := c.Rand().IntN(16); left > 0 && !w.Calm() && c.Stopping.Err() == nil; left-- {
			c.Sleep(w.Election() / 4)
			if now := leadership(c, g); len(owed) == 0 && now != event || len(owed) > 0 && now != owed[len(owed)-1] {
				owed = append(owed, now)
			}
		}
	}
	c.Block(func() {
		for event, err := range g.Leadership(context.Background()) {
			if err == nil {
				inThread(c, func() { consume(event) })
			}
		}
	})
}

// checkLead demands that each group's leader runs its function.
func (w *full) checkLead() {
	for group := 0; w.Bool("lead") && group < len(w.ledgers); group++ {
		w.Eventually(func() error {
			idle := errors.New("the leader does not run the function of Lead")
			t := w.ledgers[group].terms.latest
			if t == nil || !t.running || t.client.Killed() {
				return idle
			}
			return w.In(t.client, w.Election(), func(_ context.Context, c *service.Client) error {
				if leadership(c, nodeOf(c).groups[group]).Leader != c.ID {
					return idle
				}
				return nil
			})
		})
	}
}
