package replicated

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Member is a cluster member: a node ID, a kind and an address.
type Member = replog.Member

// The kinds of members.
const (
	// Voter stores the data, counts toward quorums, and can become leader.
	Voter = replog.Voter
	// Learner stores the data and serves clients, but does not count toward
	// quorums.
	Learner = replog.Learner
	// Witness counts toward quorums, but stores no data. Only Raft supports it.
	Witness = replog.Witness
)

// Leader returns the leader known to this node, or 0, and the current term. It
// does not block.
func (n *Node) Leader() (id machine.NodeID, term uint64) {
	v := n.view.Load()
	if v.Removed {
		return 0, v.term
	}
	return v.leader, v.term
}

// Members returns the latest membership known to this node, sorted by node ID.
// It does not block, so the result may be stale. After a successful Read, it
// includes every change that had completed when that call began.
func (n *Node) Members() []Member { return n.located(n.view.Load().Members) }

// located returns a copy of members, with addresses for those that have none.
func (n *Node) located(members []Member) []Member {
	members = slices.Clone(members)
	for i, m := range members {
		members[i].Address = cmp.Or(m.Address, n.host.AddressOf(m.ID))
	}
	return members
}

// Change replaces the membership with members, and returns when the change is
// committed. Each new node must be running with Config.Join, and needs an
// Address. A new node counts toward quorums only after it has caught up. Any
// member can call Change, including one that the change removes.
//
// The error matches ErrMembers if the change is invalid. Otherwise it matches
// ErrNotApplied or ErrUnknown, and reports what the change was waiting for.
// After ErrUnknown, new nodes may be learners and the change may still
// complete. It is safe to repeat the call.
//
// Change overwrites concurrent membership changes. Add, Remove, Promote, Demote
// and SetAddress do not, because each affects only one member.
func (n *Node) Change(ctx context.Context, members ...Member) error {
	return editor(n.attempt).change(ctx, members)
}

// Add adds a node that is running with Config.Join. A voter starts as a
// learner, and is promoted when it has caught up. While it is a learner,
// calling Add again corrects its address. See [Node.Change] for the errors.
func (n *Node) Add(ctx context.Context, m Member) error { return editor(n.attempt).add(ctx, m) }

// Remove removes a node, which then stops with ErrRemoved. Remove does nothing
// if the node is not a member. The call blocks while the leader cannot reach a
// majority of the remaining nodes. See [Node.Change] for the errors.
func (n *Node) Remove(ctx context.Context, id machine.NodeID) error {
	err := editor(n.attempt).one(ctx, removeMember, Member{ID: id})
	if id == n.config.ID && errors.Is(err, ErrRemoved) {
		return nil
	}
	return err
}

// Promote makes a learner a voter once it has caught up. See [Node.Change] for
// the errors.
func (n *Node) Promote(ctx context.Context, id machine.NodeID) error {
	return editor(n.attempt).one(ctx, promoteMember, Member{ID: id})
}

// Demote makes a voter a learner. It does nothing if the node is a learner. See
// [Node.Change] for the errors.
func (n *Node) Demote(ctx context.Context, id machine.NodeID) error {
	return editor(n.attempt).demote(ctx, id)
}

// SetAddress changes a member's stored address. Config.Peers overrides it,
// unless Config.PeersAreHints is set. See [Node.Change] for the errors.
func (n *Node) SetAddress(ctx context.Context, id machine.NodeID, address string) error {
	return editor(n.attempt).setAddress(ctx, id, address)
}

// Transfer transfers leadership to a voter, and returns when that voter is the
// leader. See [Node.Change] for the errors.
func (n *Node) Transfer(ctx context.Context, to machine.NodeID) error {
	return editor(n.attempt).one(ctx, transferLead, Member{ID: to})
}

// Members fetches the membership from the leader, sorted by node ID.
func (c *Client) Members(ctx context.Context) ([]Member, error) {
	return editor(c.attempt).members(ctx)
}

// Change replaces the membership. See [Node.Change].
func (c *Client) Change(ctx context.Context, members ...Member) error {
	return editor(c.attempt).change(ctx, members)
}

// Add adds a node. See [Node.Add].
func (c *Client) Add(ctx context.Context, m Member) error { return editor(c.attempt).add(ctx, m) }

// Remove removes a node. See [Node.Remove].
func (c *Client) Remove(ctx context.Context, id machine.NodeID) error {
	return editor(c.attempt).one(ctx, removeMember, Member{ID: id})
}

// Promote makes a learner a voter. See [Node.Promote].
func (c *Client) Promote(ctx context.Context, id machine.NodeID) error {
	return editor(c.attempt).one(ctx, promoteMember, Member{ID: id})
}

// Demote makes a voter a learner. See [Node.Demote].
func (c *Client) Demote(ctx context.Context, id machine.NodeID) error {
	return editor(c.attempt).demote(ctx, id)
}

// Transfer transfers leadership. See [Node.Transfer].
func (c *Client) Transfer(ctx context.Context, to machine.NodeID) error {
	return editor(c.attempt).one(ctx, transferLead, Member{ID: to})
}
