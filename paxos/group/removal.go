package group

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/register"
)

// Delete deletes the register permanently. After it returns nil, other requests
// return ErrDeleted. Deleting a deleted register returns nil. After ErrUnknown,
// the deletion may or may not take effect, now or later: repeat it on any node.
//
// Other nodes keep the value on disk until they learn of the deletion. Once all
// nodes know, they remove their data; see [Register.Removed].
//
// That cleanup does not wait for a node that has never joined. If that node
// joins later, its requests return ErrDeleted if some node's process has kept
// running since the deletion, and block otherwise. Nor does it wait for the
// nodes that the last move has removed. Those keep their data if they miss the
// notification, as do nodes that were removed earlier.
func (r *Register[T]) Delete(ctx context.Context) error {
	if err := r.begin(ctx); err != nil {
		return err
	}
	defer r.end(ctx)
	if _, err := r.ask(ctx, register.Delete{}); !errors.Is(err, ErrDeleted) {
		return err
	}
	// Only this node may know that a quorum has accepted the deletion. If it lost that
	// in a crash, no node would remove its data, and the caller would not try again.
	if err := r.awaitDurable(ctx); err != nil {
		return fmt.Errorf("group: record the deletion: %w: %w", ErrUnknown, err)
	}
	return nil
}

// awaitDurable waits until the records that this node has written are durable.
func (r *Register[T]) awaitDurable(ctx context.Context) error {
	durable := make(chan struct{})
	err := r.group.Look(ctx, func(m machine.Machine) {
		if m.(*register.Node).Durable() {
			close(durable)
			return
		}
		r.app.durable = durable
	})
	if err != nil {
		return err
	}
	select {
	case <-sched.Case(r.app.rt, durable):
		return nil
	case <-sched.Case(r.app.rt, r.group.Stopped()):
		return host.ErrClosed
	case <-sched.Wait(r.app.rt, ctx.Done()):
		return ctx.Err()
	}
}

// Removed waits until this node has removed all data of a deleted register.
// That requires every node to have learned of the deletion. After Removed has
// returned on all nodes, the register need not be opened again. Do not reuse
// its group ID: delayed messages would be mistaken for new ones.
//
// Removed also returns when the register has moved away and this node has
// dropped the value. This node then still stores the list of the nodes that the
// register moved to. While it waits, the node asks the others whether it has missed
// a move, with pauses of up to a minute.
func (r *Register[T]) Removed(ctx context.Context) error {
	var removed chan struct{}
	if err := r.group.Look(ctx, func(machine.Machine) {
		if r.app.removed == nil {
			r.app.removed = make(chan struct{})
		}
		removed = r.app.removed
	}); err != nil {
		return err
	}
	// A node is told only once that a move has removed it. That message may be lost.
	for pause := firstInquiry; ; pause = min(2*pause, lastInquiry) {
		isRemoved, err := r.awaitRemoval(ctx, removed, pause)
		if isRemoved {
			return nil
		}
		if err != nil {
			return fmt.Errorf("group: wait for the removal: %w", err)
		}
		r.followMoves(ctx)
	}
}

// The pauses between the inquiries of Removed grow, because it may wait for years.
const (
	firstInquiry = time.Second
	lastInquiry  = time.Minute
)

// awaitRemoval reports whether removed is closed within a pause.
func (r *Register[T]) awaitRemoval(ctx context.Context, removed chan struct{}, pause time.Duration) (bool, error) {
	paused, cancel := r.app.rt.WithTimeout(ctx, pause)
	defer cancel()
	select {
	case <-sched.Case(r.app.rt, removed):
		return true, nil
	case <-sched.Case(r.app.rt, r.group.Stopped()):
		return false, host.ErrClosed
	case <-sched.Wait(r.app.rt, paused.Done()):
		return false, ctx.Err()
	}
}

// followMoves makes a request if another node knows of a later move, so that this node
// learns of it. It asks first, because a request writes to the disks of all nodes.
func (r *Register[T]) followMoves(ctx context.Context) {
	ctx, cancel := r.app.rt.WithTimeout(ctx, 5*r.retry)
	defer cancel()
	var epoch uint64
	var nodes []machine.NodeID
	err := r.group.Look(ctx, func(m machine.Machine) {
		if n := m.(*register.Node); n.Keeps() {
			epoch = n.Epoch()
			nodes = n.Nodes().Members()
		}
	})
	if err != nil || nodes == nil {
		return
	}
	isBehind := func(reports map[machine.NodeID]report) bool {
		return slices.ContainsFunc(nodes, func(id machine.NodeID) bool { return reports[id].Epoch > epoch })
	}
	if r.app.survey(ctx, nodes, r.retry, isBehind) {
		_, _ = r.Nodes(ctx) // Removed tries again if this has no effect
	}
}
