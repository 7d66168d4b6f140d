package demo

import (
	"context"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// replacement is the manual's procedure for a lost disk: remove the node, and add
// one with a new ID.
type replacement struct {
	place place
	old   machine.NodeID
	new   replicated.Member
}

// replace erases a node's disk. It refuses if the cluster might never recover.
func (d *demo) replace(p place) error {
	if r := d.replacement; r != nil {
		return fmt.Errorf("node %d is still replacing node %d: the demo erases one disk at a time", r.new.ID, r.old)
	}
	// A leader shows that the cluster has formed, so four disks know its members.
	if _, found := d.cluster.leader(); !found {
		return errNoLeader
	}
	n := &d.cluster.nodes[p]
	old := n.config.ID
	var err error
	what := fmt.Sprintf("has lost its disk and its votes, so the empty node %d takes its place", d.cluster.lastID+1)
	d.strike(p, what, func() { err = d.cluster.wipe(p) })
	// Even after an error, the place may have its new ID. Restart then continues.
	if n.config.ID != old {
		member := replicated.Member{ID: n.config.ID, Kind: replicated.Voter, Address: n.proxy}
		d.replacement = &replacement{place: p, old: old, new: member}
	}
	return err
}

// next returns the call that continues the replacement, according to the leader's
// status. done means that the new node is a voter.
func (r *replacement) next(status *replicated.Status) (c call, done bool) {
	hasOld := slices.ContainsFunc(status.Members, func(m replicated.MemberStatus) bool { return m.ID == r.old })
	if hasOld {
		return call{Kind: removeMember, Member: replicated.Member{ID: r.old}}, false
	}
	isVoter := slices.ContainsFunc(status.Members, func(m replicated.MemberStatus) bool {
		return m.ID == r.new.ID && m.Kind == "voter" && !m.Promoting
	})
	if isVoter && !status.Changing {
		return call{}, true
	}
	return call{Kind: addMember, Member: r.new}, false
}

// continueReplacement takes the next step of a replacement, if there is a leader.
func (d *demo) continueReplacement(ctx context.Context) {
	if c, leader, due := d.nextStep(); due {
		// The leader's next status shows whether the call has to be repeated.
		_, _ = d.caller.call(ctx, d.addresses[leader], c)
	}
}

func (d *demo) nextStep() (c call, leader place, due bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	leader, found := d.cluster.leader()
	r := d.replacement
	if r == nil || !found {
		return call{}, 0, false
	}
	c, done := r.next(&d.cluster.nodes[leader].status)
	if done {
		d.replacement = nil
		d.cluster.nodes[r.place].joining = false
		d.tell(progress, "Node %d has copied the data from the leader, and votes in place of node %d.", r.new.ID, r.old)
	}
	return c, leader, !done
}
