package client

import (
	"cmp"
	"context"
	"time"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/kv/shard"
)

// patience is how long one step of a handoff may take, apart from its bytes: long
// enough for an election, and for helpers to resolve an abandoned transaction.
func (n *node) patience() time.Duration { return 5*n.interval + 2*n.timeout }

// grace is how long a retired shard stays, for clients that retry a command or
// read its last changes.
func (n *node) grace() time.Duration { return 10 * n.interval }

func (n *node) leads(r *replica) bool {
	leader, _ := r.node.Leader()
	return leader == n.id
}

// tend executes a shard's steps of handoffs while this node leads it. Followers
// send Forget too, but later, because a retired shard may lose its majority.
func (n *node) tend(number int, r *replica) {
	ticker := n.rt.NewTicker(n.interval / 2)
	defer ticker.Stop()
	var forget time.Time
	ended := 0 // the last handoff for which the directory has this node's verdict
	copies := &copier{node: n, source: r}
	var verdict directory.Command // on copies.handoff
	compacted := false
	for r.node.Err() == nil {
		t := n.table.Load()
		var step directory.Step
		var phase shard.Phase
		leads := n.leads(r)
		r.view(func(s *shard.State) {
			if phase, _ = s.Phase(); leads || phase == shard.Retired {
				step = t.Step(number, s)
			}
		})
		if phase == shard.Dropped && !compacted { // or the keys would stay on disk
			compacted = r.node.Compact() == nil
		}
		switch h := cmp.Or(step.Freeze, step.Copy); {
		case step.Command != nil && leads:
			ctx, cancel := n.step()
			a, err := r.do(ctx, step.Command)
			if cancel(); err == nil && a.Outcome == shard.Done {
				continue
			}
		case step.Forget && forget.IsZero():
			forget = n.rt.Now().Add(n.grace())
		case step.Forget && (leads && n.rt.Now().After(forget) || n.rt.Since(forget) > n.grace()):
			n.tell(directory.Forget{Shard: number})
		case h != nil && h.ID() != ended:
			if verdict == nil || copies.handoff.ID() != h.ID() {
				verdict = copies.handOff(h)
			}
			if n.tell(verdict) {
				ended = h.ID()
			}
		}
		if n.await(n.life, t, ticker.C) != nil {
			return
		}
	}
}

// step returns the context of one step. Overload does not reject it.
func (n *node) step() (context.Context, context.CancelFunc) {
	ctx, cancel := n.rt.WithTimeout(n.life, n.patience())
	return deadline.Hide(ctx), cancel
}

// tell sends the directory a command, and reports whether it got it.
func (n *node) tell(c directory.Command) bool {
	ctx, cancel := n.step()
	defer cancel()
	_, err := n.first.direct(ctx, c)
	return err == nil
}
