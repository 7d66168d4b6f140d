package hashicorp

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm/replog"
)

// A node gets its vote only after it has caught up, but AddVoter must also complete
// for a server that is down. That server is staged: it is a learner, and the log
// records that the leader must promote it.

// staging is raft.Staging, which is deprecated because hashicorp/raft no longer
// stages servers.
const staging = raft.Nonvoter + 1

var errUnreachable = errors.New("the server is unreachable")

// promoteOrStage makes a learner a voter. It stages one that is unreachable, or that
// holds up other changes.
func (r *Raft) promoteOrStage(ctx context.Context, n *incarnation, id machine.NodeID) error {
	err := n.promoteIfReachable(ctx, id)
	if err == nil {
		return nil
	}
	if errors.Is(context.Cause(ctx), errHoldUp) {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(r.running, r.transferTimeout())
		defer cancel()
	} else if !errors.Is(err, errUnreachable) {
		return err
	}
	return r.setStaged(ctx, id, true)
}

// promoteIfReachable waits for a promotion for as long as the node is connected.
func (n *incarnation) promoteIfReachable(ctx context.Context, id machine.NodeID) error {
	// A server that is just starting gets some time, but the caller needs the rest.
	grace := 5 * n.config.ElectionTimeout
	if deadline, ok := ctx.Deadline(); ok {
		grace = min(grace, time.Until(deadline)/2)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() {
		connected := time.Now()
		for pause(ctx, min(grace, n.config.ElectionTimeout)/10) {
			if n.host.Peers()[id].Connected {
				connected = time.Now()
			} else if time.Since(connected) >= grace {
				cancel(errUnreachable)
			}
		}
	}()
	err := n.Promote(ctx, id)
	if err != nil && errors.Is(context.Cause(ctx), errUnreachable) {
		return errUnreachable
	}
	return err
}

// setStaged records whether the leader must promote a node. It does so even if this
// server has that mark already. Others may differ, because the snapshots of releases
// up to 5 have no marks.
func (r *Raft) setStaged(ctx context.Context, id machine.NodeID, staged bool) error {
	// With Multi-Paxos, an earlier step of the change has ended its term.
	r.awaitTerm(ctx, r.node.Load())
	t, err := r.leading()
	if err != nil {
		return replicated.ErrNotLeader
	}
	_, err = t.Do(ctx, stageEntry(r.name(t.node, id), staged))
	return err
}

func (r *Raft) isStaged(id machine.NodeID) bool { return r.machine.state.Load().Staged[id] }

// tendStaged promotes the staged nodes that are connected, and forgets those that
// are no longer learners. A failure is left to the next call.
func (r *Raft) tendStaged(n *incarnation) {
	for id := range r.machine.state.Load().Staged {
		if r.changeQueue.size() > 0 {
			return // as a waiting change, it would cut the running one short
		}
		// A node that needs longer to catch up keeps its progress.
		_ = r.change(r.config.LocalID, 0, r.transferTimeout(), func(ctx context.Context, _ *term) error {
			m, isMember := replog.Find(n.Members(), id)
			if isMember && r.isStaged(id) {
				if m.Kind == replicated.Learner && !n.host.Peers()[id].Connected {
					return nil
				}
				// For a voter, this waits until its promotion is committed.
				if err := n.Promote(ctx, id); err != nil {
					return err
				}
			}
			return r.setStaged(ctx, id, false)
		}).Error()
	}
}
