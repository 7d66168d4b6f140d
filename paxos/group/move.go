package group

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"slices"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/register"
	"github.com/tenet-go/tenet/quorum"
)

// Nodes returns the register's current quorum system. It sees every move that
// returned before the call.
func (r *Register[T]) Nodes(ctx context.Context) (quorum.System, error) {
	return r.move(ctx, register.Move{})
}

// Move changes the register's nodes or quorums while it is in use. Any nodes
// may be added or removed, except the calling node. Move needs quorums of both
// the old and the new nodes.
//
// Each new node opens the register without Config.Nodes, and calls Join once.
// Move waits for the new nodes to join before it changes anything, so a wrong
// node ID cannot lose the register. If a node has lost its data, replace it
// with a node that has a new ID.
//
// The addresses argument lists the new nodes that are not yet peers of the
// host, and may be nil. Adding peers requires host.Config.Dynamic on all hosts.
//
// When Move returns nil, quorums of the new nodes have the value, and the
// removed nodes may be shut down. After ErrUnknown or a crash, the move may or
// may not take effect, now or later: keep all nodes running, and retry on any
// node that is in both the old and the new set. ErrConflict means that another
// move interfered; call Nodes to get the current nodes. After any other error,
// the call had no effect.
//
// Any request that finds an unfinished move continues it. A node that has
// missed a move cannot read or write through its old list of nodes. At its next
// request, it learns the new list from any node that knows of the move, and
// drops the value if it was removed. The register can move back to such a node
// without another Join.
func (r *Register[T]) Move(ctx context.Context, to quorum.System, addresses map[machine.NodeID]string) error {
	if id := r.host.Identity().Node; !to.Has(id) {
		return outcome.NotApplied(fmt.Errorf("group: move: this is node %d, expected one of %v: call Move at a node that stays", id, to.Members()))
	}
	from, err := r.Nodes(ctx)
	if err == nil && from.Encode() != to.Encode() {
		if err = outcome.NotApplied(r.awaitReady(ctx, from, to, addresses)); err == nil {
			err = r.commit(ctx, from, to)
		}
	}
	if err == nil {
		r.spread(ctx, to)
	}
	return err
}

func (r *Register[T]) move(ctx context.Context, op register.Move) (quorum.System, error) {
	if err := r.begin(ctx); err != nil {
		return quorum.System{}, err
	}
	defer r.end(ctx)
	answer, err := r.ask(ctx, op)
	if err != nil {
		return quorum.System{}, err
	}
	return quorum.Decode(answer.(register.Moved).Nodes)
}

// awaitReady waits until all nodes that come have joined, and quorums of the new nodes
// answer.
func (r *Register[T]) awaitReady(ctx context.Context, from, to quorum.System, addresses map[machine.NodeID]string) error {
	coming := slices.DeleteFunc(to.Members(), from.Has)
	unknown := map[machine.NodeID]string{}
	for _, id := range coming {
		if address, given := addresses[id]; given || r.host.AddressOf(id) == "" {
			if _, _, err := net.SplitHostPort(address); err != nil {
				return fmt.Errorf("group: move to %v: node %d has the address %q, expected a host and a port", to, id, address)
			}
			unknown[id] = address
		}
	}
	if err := r.app.introduce(ctx, unknown); err != nil {
		return fmt.Errorf("group: move to %v: %w", to, err)
	}
	var lacking error
	ready := func(reports map[machine.NodeID]report) bool {
		lacking = r.lacks(reports, coming, to)
		return lacking == nil
	}
	// The last survey is cut short, so the one before it says better what is lacking.
	for before := lacking; !r.app.survey(ctx, to.Members(), r.retry, ready); before = lacking {
		if err := cmp.Or(ctx.Err(), r.group.Err()); err != nil {
			return fmt.Errorf("group: move to %v: %w: %w", to, cmp.Or(before, lacking), err)
		}
	}
	return nil
}

// lacks returns what keeps the register from moving, or nil.
func (r *Register[T]) lacks(reports map[machine.NodeID]report, coming []machine.NodeID, to quorum.System) error {
	var ready quorum.Set
	for _, id := range to.Members() {
		one, answered := reports[id]
		switch {
		case !slices.Contains(coming, id):
		case !answered:
			return fmt.Errorf("node %d does not respond: it must run and open the register, and be a peer of this host unless both hosts are Dynamic", id)
		case !one.Joined:
			return fmt.Errorf("node %d has not called Join", id)
		case one.First != "" && r.first != "" && one.First != r.first:
			return fmt.Errorf("node %d has different Config.Nodes than this one; on a node that is added later, leave Config.Nodes empty", id)
		}
		if one.Joined {
			ready = to.Add(ready, id)
		}
	}
	if !to.Phase1(ready) || !to.Phase2(ready) {
		return fmt.Errorf("only the nodes %v respond and have joined, which is not a quorum", to.Nodes(ready))
	}
	return nil
}

// commit makes the move, if the nodes are still those that were seen.
func (r *Register[T]) commit(ctx context.Context, from, to quorum.System) error {
	addresses := map[machine.NodeID]string{}
	for _, id := range to.Members() {
		addresses[id] = r.host.AddressOf(id)
	}
	note, err := json.Marshal(addresses)
	if err != nil {
		return err
	}
	now, err := r.move(ctx, register.Move{From: from.Encode(), Nodes: to.Encode(), Note: string(note)})
	switch {
	case errors.Is(err, ErrElsewhere): // perhaps after this move took effect
		return fmt.Errorf("%w: group: move to %v: %w", ErrConflict, to, ErrElsewhere)
	case err == nil && now.Encode() != to.Encode():
		return fmt.Errorf("group: move to %v: %w: its nodes are now: %v", to, ErrConflict, now)
	}
	return err
}

// spread tries for a while to bring the register to the nodes beyond the quorum, so
// that they serve when Move returns. Otherwise they get it with a later request.
func (r *Register[T]) spread(ctx context.Context, nodes quorum.System) {
	ctx, cancel := r.app.rt.WithTimeout(ctx, 5*r.retry)
	defer cancel()
	all := func(reports map[machine.NodeID]report) bool {
		return !slices.ContainsFunc(nodes.Members(), func(id machine.NodeID) bool { return !reports[id].Keeps })
	}
	for !r.app.survey(ctx, nodes.Members(), r.retry, all) {
		if _, err := r.Nodes(ctx); err != nil {
			return
		}
	}
}
