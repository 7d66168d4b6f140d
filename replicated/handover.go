package replicated

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// handOver transfers leadership if this node is the leader, which saves the
// others an election timeout. A failure costs only that timeout.
func (n *Node) handOver(ctx context.Context) {
	if v := n.view.Load(); v.leader != n.config.ID || len(v.Members) == 1 {
		return
	}
	answer, err := n.request(ctx, n.log.TransferLeadership(0))
	switch {
	case err != nil:
		n.config.Logger.Info("leadership transfer failed", "error", err)
	case answer.Outcome != replog.Done:
		n.config.Logger.Info("leadership transfer failed: no other node took over in time")
	}
}

// stuck is how many election timeouts the leader's application may spend on one
// command before leadership is transferred.
const stuck = 10

// progress is what remind has seen of the application's progress.
type progress struct {
	applied uint64
	since   int // in election timeouts
	slow    bool
	// relieving is true while a goroutine looks for a faster leader.
	relieving atomic.Bool
}

// watch transfers leadership if the leader's application makes no progress.
// Otherwise clients would wait while the log grows.
func (n *Node) watch(p *progress, committed uint64) {
	applied := n.applier.Reached()
	if applied != p.applied || applied >= committed {
		p.applied, p.since = applied, 0
		return
	}
	if p.since++; p.since%stuck == 0 && n.view.Load().leader == n.config.ID && len(n.Members()) > 1 {
		n.config.Logger.Warn("the application is stuck on one command or a restore, so leadership is transferred", "applied", applied, "committed", committed)
		n.background.Go(n.rt, func() {
			ctx, cancel := n.rt.WithTimeout(context.Background(), stuck*n.config.ElectionTimeout)
			defer cancel()
			n.handOver(ctx)
		})
	}
}

// lag returns how far the application is behind, and whether that is too far.
func (n *Node) lag() (lag time.Duration, slow bool) {
	lag = n.applier.Lag()
	return lag, lag >= patience*n.config.ElectionTimeout
}

// watchLag reports an application that falls behind. A leader's does so only
// briefly, because of its gate, unless it was elected with a backlog: elections
// compare logs, not applications. Then it transfers leadership.
func (n *Node) watchLag(p *progress, committed uint64) {
	lag, slow := n.lag()
	switch {
	case slow && !p.slow:
		n.config.Logger.Warn("the application does not keep up with the log", "group", n.number, "lag", lag, "applied", p.applied, "committed", committed)
	case p.slow && lag < n.config.ElectionTimeout:
		n.config.Logger.Info("the application has caught up with the log", "group", n.number)
	}
	p.slow = slow || p.slow && lag >= n.config.ElectionTimeout
	if slow && n.view.Load().leader == n.config.ID && p.relieving.CompareAndSwap(false, true) {
		n.background.Go(n.rt, func() {
			defer p.relieving.Store(false)
			n.relieve(committed)
		})
	}
}

// relieve transfers leadership to the voter that has applied most, if that one
// has at most half of this node's backlog. So nodes that are equally slow do not
// pass leadership around.
func (n *Node) relieve(committed uint64) {
	best, most := machine.NodeID(0), uint64(0)
	for _, m := range n.Members() {
		if m.Kind != Voter || m.ID == n.config.ID || len(n.unreachable(m)) > 0 {
			continue
		}
		if s, err := n.statusOf(m.ID); err == nil && !s.Paused && s.Applied > most {
			best, most = m.ID, s.Applied
		}
	}
	applied := n.applier.Reached()
	if most <= applied || 2*most < applied+committed {
		return
	}
	n.config.Logger.Warn("the leader's application is behind, so leadership is transferred", "group", n.number, "to", best, "applied", applied, "committed", committed)
	n.rt.Reach(markRelieved)
	_, _ = n.request(n.running, n.log.TransferLeadership(best)) // watchLag retries
}
