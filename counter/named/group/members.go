package group

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"

	"github.com/tenet-go/tenet/counter/internal/named"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/machine"
)

const maxAddress = 512

// AddMember adds a node that was started with Join, and waits until it has all
// counters. That needs every member, so evict dead ones first. After
// machine.ErrUnknown the change may continue: repeat the call at any member.
func (c *Counters) AddMember(ctx context.Context, id machine.NodeID, address string) error {
	if _, _, err := net.SplitHostPort(address); err != nil || id == 0 || len(address) > maxAddress {
		return outcome.NotApplied(fmt.Errorf("counters: add node %d at %.64q: expected an ID of at least 1, and host:port", id, address))
	}
	return c.change(ctx, "add", named.Member{ID: id, Status: named.Joining, Address: address}, named.Active)
}

// RemoveMember removes a running node, and waits until the others have all its
// updates. They inherit its rights, and it can be switched off. Like AddMember, it
// needs every member and can be repeated.
func (c *Counters) RemoveMember(ctx context.Context, id machine.NodeID) error {
	return c.change(ctx, "remove", named.Member{ID: id, Status: named.Leaving}, named.Left)
}

// Evict removes a dead node, whose unreplicated updates are lost. It returns once
// that is durable on this node, which must reach more than half of the members, or
// the half with the lowest node ID.
// Never evict nodes on both sides of a partition.
//
// The node's rights are inherited once all remaining members have responded. If a
// second node is evicted before that, the rights of both are never used again.
func (c *Counters) Evict(ctx context.Context, id machine.NodeID) error {
	return c.change(ctx, "evict", named.Member{ID: id, Status: named.Evicted}, named.Evicted)
}

func (c *Counters) change(ctx context.Context, verb string, m named.Member, goal named.Status) error {
	_, err := c.submit(ctx, host.Request{Op: m})
	if err == nil {
		err = outcome.Unknown(c.complete(ctx, m, goal))
	}
	if err != nil {
		return fmt.Errorf("counters: %s node %d: %w", verb, m.ID, err)
	}
	return nil
}

// complete waits until a change is complete and durable, or a member is unreachable.
func (c *Counters) complete(ctx context.Context, m named.Member, goal named.Status) error {
	var obstacle error // not read after an error
	if err := c.await(ctx, func(n *named.Node) bool {
		switch removed := n.Status(c.host.Identity().Node) >= named.Evicted; {
		case n.Status(m.ID) >= goal: // wait until all members know it, if they can
			return goal == named.Evicted || n.Settled() || removed || len(n.Unreachable()) > 0
		case removed:
			obstacle = n.Ready()
		case len(n.Unreachable()) > 0:
			obstacle = fmt.Errorf("%w: the change completes once nodes %v respond or are evicted", ErrUnreachable, n.Unreachable())
		}
		return obstacle != nil
	}); err != nil {
		return err
	}
	_, err := c.submit(ctx, host.Request{Op: m}) // its response waits for the disk
	return errors.Join(obstacle, err)
}

// Members returns the addresses of the members that this node knows, including
// those that are joining or leaving.
func (c *Counters) Members(ctx context.Context) (map[machine.NodeID]string, error) {
	members, err := look(ctx, c, (*named.Node).Members)
	for id, stored := range members {
		members[id] = cmp.Or(c.host.AddressOf(id), stored) // the host learns it after the burst
	}
	return members, err
}

// application passes changes of the members to the host.
type application struct {
	*host.Runner
	group     *host.Group
	logger    *slog.Logger
	view      uint64
	forfeited int
}

// Reply implements host.Application. It lets the host count refusals as failures.
func (a *application) Reply(id machine.RequestID, r machine.Result) {
	if err := r.(named.Result).Err; errors.Is(err, machine.ErrNotApplied) {
		a.Reject(id, err)
	} else {
		a.Runner.Reply(id, r)
	}
}

// Stepped implements host.Application.
func (a *application) Stepped(m machine.Machine) {
	n := m.(*named.Node)
	if n.View() == a.view {
		return
	}
	a.view = n.View()
	a.group.SetPeers(n.Members())
	if ids := n.Forfeited(); len(ids) > a.forfeited {
		a.forfeited = len(ids)
		a.logger.Warn("several nodes were evicted together, so any rights that former members held stay unused: recount the stock of bounded counters", "nodes", ids)
	}
}
