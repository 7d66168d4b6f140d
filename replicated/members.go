package replicated

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Member is a node of a cluster: its number, its kind and its address.
type Member = replog.Member

// The kinds of members.
const (
	// Voter has the data, counts for majorities, and can lead.
	Voter = replog.Voter
	// Learner has the data and serves clients, but does not count for majorities.
	Learner = replog.Learner
	// Witness counts for majorities, and has no data. Only Raft has witnesses.
	Witness = replog.Witness
)

// Leader returns the node that leads as far as this one knows, or 0, and the term.
// It does not wait.
func (n *Node) Leader() (id machine.NodeID, term uint64) {
	v := n.view.Load()
	if v.Removed {
		return 0, v.term
	}
	return v.leader, v.term
}

// Members returns the newest members that this node knows, in the order of their
// numbers. It does not wait, so it may lag behind a change.
func (n *Node) Members() []Member { return n.located(n.view.Load().Members) }

// located returns a copy of members, with addresses for those that have none.
func (n *Node) located(members []Member) []Member {
	members = slices.Clone(members)
	for i, m := range members {
		members[i].Address = cmp.Or(m.Address, n.host.AddressOf(m.ID))
	}
	return members
}

// Change makes these nodes the members, and removes all others. New nodes must
// run, with Config.Join, and need an Address. They count for majorities only when
// they have caught up. Change returns when the change is committed. It may be
// called at any member, also at one that it removes.
//
// An error is ErrMembers if the change cannot be made. Otherwise it is
// ErrNotApplied or ErrUnknown, and says what the change has waited for. After
// ErrUnknown, new nodes may be learners, and the change may still be completed.
// The same call may then be made again.
//
// Change overrides what others change at the same time. Add, Remove and Promote do
// not: they leave all other members as they are.
func (n *Node) Change(ctx context.Context, members ...Member) error {
	return editor(n.attempt).change(ctx, members)
}

// Add adds a node that runs with Config.Join. A voter is added as a learner, and
// promoted when it has caught up. While the node is a learner, another call
// corrects its address. Errors are those of Change.
func (n *Node) Add(ctx context.Context, m Member) error { return editor(n.attempt).add(ctx, m) }

// Remove removes a node, which then stops with ErrRemoved. It does nothing if the
// node is not a member. It waits while the leader cannot reach a majority of the
// nodes that would be left. Errors are those of Change.
func (n *Node) Remove(ctx context.Context, id machine.NodeID) error {
	err := editor(n.attempt).one(ctx, removeMember, Member{ID: id})
	if id == n.config.ID && errors.Is(err, ErrRemoved) {
		return nil
	}
	return err
}

// Promote makes a learner a voter, when it has caught up. Errors are those of
// Change.
func (n *Node) Promote(ctx context.Context, id machine.NodeID) error {
	return editor(n.attempt).one(ctx, promoteMember, Member{ID: id})
}

// Transfer hands the lead to a voter, and returns when that one leads. Errors are
// those of Change.
func (n *Node) Transfer(ctx context.Context, to machine.NodeID) error {
	return editor(n.attempt).one(ctx, transferLead, Member{ID: to})
}

// Members asks the leader for the members, in the order of their numbers.
func (c *Client) Members(ctx context.Context) ([]Member, error) {
	list, err := editor(c.attempt).do(ctx, edit{verb: listMembers}, ErrNotApplied)
	if err != nil {
		return nil, err
	}
	members, _, err := replog.CutMembers(list)
	return members, err
}

// Change is Node.Change.
func (c *Client) Change(ctx context.Context, members ...Member) error {
	return editor(c.attempt).change(ctx, members)
}

// Add is Node.Add.
func (c *Client) Add(ctx context.Context, m Member) error { return editor(c.attempt).add(ctx, m) }

// Remove is Node.Remove.
func (c *Client) Remove(ctx context.Context, id machine.NodeID) error {
	return editor(c.attempt).one(ctx, removeMember, Member{ID: id})
}

// Promote is Node.Promote.
func (c *Client) Promote(ctx context.Context, id machine.NodeID) error {
	return editor(c.attempt).one(ctx, promoteMember, Member{ID: id})
}

// Transfer is Node.Transfer.
func (c *Client) Transfer(ctx context.Context, to machine.NodeID) error {
	return editor(c.attempt).one(ctx, transferLead, Member{ID: to})
}
