package ledger

import (
	"context"
	"errors"

	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated"
)

// The properties of the setting "lead".
const (
	fenced = "terms are fenced"
	noGaps = "leadership events have no gaps"
)

var markTerm = sched.NewMark("application: a leader's function starts")

// term is one call of the function that is passed to Lead.
type term struct {
	// Indexes are comparable only between two restores.
	restores int32
	index    uint64
	node     *cluster.Node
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
	if t, latest := l.terms.of[e.id], l.terms.latest; t != nil && t.restores == latest.restores && t.index < latest.index {
		l.w.Failf(fenced, "%v belongs to the term that began at index %d, but is applied after the function of the term at index %d has started", e, t.index, latest.index)
	}
}

// lead starts a node's calls of Lead and Leadership.
func (r *run) lead(n *cluster.Node) {
	for group := 0; r.w.Bool("lead") && group < len(n.Groups); group++ {
		l, g, last := r.ledgers[group], n.Groups[group], &term{}
		n.Go(func() { r.watchLeadership(n, g) })
		n.Go(func() {
			_ = g.Lead(context.Background(), func(ctx context.Context, t *replicated.Term) error { // checkLead fails if it ends early
				if last.running {
					r.w.Failf(contract, "%s runs the function of Lead twice at once", n.Name)
				}
				own := &term{l.restores, t.Index(), n, true}
				defer func() { own.running = false }()
				if last = own; l.terms.latest == nil || l.terms.latest.restores != own.restores || l.terms.latest.index < own.index {
					l.terms.latest = own
				}
				n.Reach(markTerm)
				r.doInTerm(ctx, group, own, t)
				<-sched.Wait(n.Scheduler, ctx.Done())
				n.Sleep(n.Jitter(r.w.Duration("election-timeout"))) // a function may be slow to return
				return nil
			})
		})
	}
}

// doInTerm sends bursts of commands, so that a deposed leader's log can be longer
// than that of its successor. The calls do not end with the term's context.
func (r *run) doInTerm(ctx context.Context, group int, own *term, t *replicated.Term) {
	n, election := own.node, r.w.Duration("election-timeout")
	do := func(ctx context.Context, command string) (string, error) {
		r.ledgers[group].terms.of[r.commands] = own
		return t.Do(ctx, command)
	}
	for n.Sleep(n.Jitter(election)); ctx.Err() == nil && !r.w.Healing(); n.Sleep(n.Jitter(election)) {
		for range 1 << n.Rand().IntN(6) {
			n.Go(func() {
				ctx, cancel := n.WithTimeout(context.Background(), n.Jitter(5*election))
				defer cancel()
				if err := r.send(ctx, n.Process, group, 0, do); errors.Is(err, context.Canceled) && ctx.Err() == nil {
					r.w.Failf(contract, "Term.Do reports a cancellation, expected ErrNotLeader: %v", err)
				}
			})
		}
	}
}

// watchLeadership is a slow consumer. Whatever Leader returns while it is busy
// must still come as an event.
func (r *run) watchLeadership(n *cluster.Node, g *replicated.Node) {
	var owed []replicated.Leadership
	for event, err := range g.Leadership(context.Background()) {
		switch {
		case err != nil:
			return
		case len(owed) > 0 && owed[0] == event:
			owed = owed[1:]
		case len(owed) > 0 && owed[0].Term < event.Term:
			r.w.Failf(noGaps, "%s has known %+v, but its next event is %+v", n.Name, owed[0], event)
		}
		for left := n.Rand().IntN(16); left > 0 && !r.w.Healing(); left-- {
			var now replicated.Leadership
			n.Sleep(r.w.Duration("election-timeout") / 4)
			if now.Leader, now.Term = g.Leader(); len(owed) == 0 && now != event || len(owed) > 0 && now != owed[len(owed)-1] {
				owed = append(owed, now)
			}
		}
	}
}

// checkLead demands that each group's leader runs its function.
func (r *run) checkLead() {
	for group := 0; r.w.Bool("lead") && group < len(r.ledgers); group++ {
		r.w.Await("the leader runs the function of Lead", func() bool {
			t := r.ledgers[group].terms.latest
			if t == nil || !t.running || t.node.Killed() {
				return false
			}
			leader, _ := t.node.Groups[group].Leader()
			return leader == t.node.Machine.ID
		})
	}
}
