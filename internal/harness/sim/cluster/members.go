package cluster

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm/replog"
)

// editor is a replicated.Node or a replicated.Client.
type editor interface {
	Change(context.Context, ...replicated.Member) error
	Add(context.Context, replicated.Member) error
	Remove(context.Context, machine.NodeID) error
	Promote(context.Context, machine.NodeID) error
	Transfer(context.Context, machine.NodeID) error
}

// edit calls f once, at a random member or through a new client.
func (c *Cluster) edit(group int, f func(context.Context, editor) error) error {
	r := c.w.Rand()
	if r.IntN(2) == 0 {
		return c.At(c.members[r.IntN(len(c.members))].ID, func(ctx context.Context, n *Node) error { return f(ctx, n.Groups[group]) })
	}
	return c.w.Call(c.console, 10*c.w.Duration("election-timeout"), func(ctx context.Context) error {
		client, err := c.dial(ctx, c.console, group)
		if err != nil {
			return err
		}
		return errors.Join(f(ctx, client), client.Close())
	})
}

// transfer tries once to transfer leadership, beside the operator's other tasks.
func (c *Cluster) transfer(f sim.Fault, _ *sim.Machine) bool {
	r := f.Rand()
	to := c.members[r.IntN(len(c.members))].ID
	err := c.edit(r.IntN(c.app.Groups), func(ctx context.Context, e editor) error { return e.Transfer(ctx, to) })
	c.w.Logf("operator: transfer leadership to node %d: %v", to, err)
	return true
}

func (c *Cluster) count(kind replog.Kind) (n int) {
	for _, m := range c.members {
		if m.Kind == kind {
			n++
		}
	}
	return n
}

func (c *Cluster) minMembers() int {
	if c.app.MinMembers == nil {
		return c.w.Int("nodes")
	}
	return max(c.w.Int("nodes"), c.app.MinMembers())
}

// maxMembers and maxMachines bound the cost of a run.
const maxMembers, maxMachines = 7, 12

// changeMembers makes up to four changes in a row, as a rolling replacement does.
func (c *Cluster) changeMembers(f sim.Fault, target *sim.Machine) (changed bool) {
	r := f.Rand()
	for left := 1 + r.IntN(4); left > 0 && !c.w.Healing() && c.changeMember(r, target); left-- {
		changed, target = true, c.w.Machines[c.members[r.IntN(len(c.members))].ID-1]
	}
	return changed
}

// changeMember adds, promotes, removes or replaces members, until it is done.
func (c *Cluster) changeMember(r *rand.Rand, target *sim.Machine) bool {
	at := slices.IndexFunc(c.members, func(m replicated.Member) bool { return m.ID == target.ID })
	if !c.consensus() || c.app.Groups > 1 && c.app.Change == nil || at < 0 || len(c.w.Machines) >= maxMachines {
		return false
	}
	old, after := c.members[at], slices.Clone(c.members)
	voters, witnesses := c.count(replicated.Voter), c.count(replicated.Witness)
	do := change
	switch choice := r.IntN(6); {
	case c.app.Change != nil:
		remove := len(after) > 1 && (choice > 1 || len(after) == maxMembers)
		if !remove || choice > 3 || len(after) <= c.minMembers() {
			after = append(after, c.recruit(replicated.Voter))
		}
		if remove {
			after = slices.Delete(after, at, at+1)
		}
	case old.Kind == replicated.Learner && choice < 3:
		after[at].Kind = replicated.Voter
		do = func(ctx context.Context, e editor, _ []replicated.Member) error { return e.Promote(ctx, old.ID) }
	case choice < 2 && len(after) < maxMembers:
		added := c.recruit(replicated.Voter)
		if kind := r.IntN(3); kind == 0 {
			added.Kind = replicated.Learner
		} else if kind == 1 && c.w.Setting("log") == "raft" && witnesses == 0 && voters >= 2 {
			added.Kind = replicated.Witness
		}
		after = append(after, added)
		do = func(ctx context.Context, e editor, all []replicated.Member) error { return e.Add(ctx, all[len(all)-1]) }
	case choice == 2 && (old.Kind != replicated.Voter || voters > 1+witnesses):
		after = slices.Delete(after, at, at+1)
		do = func(ctx context.Context, e editor, _ []replicated.Member) error { return e.Remove(ctx, old.ID) }
	default:
		for _, i := range r.Perm(len(after))[:min(1+r.IntN(2), len(after))] {
			after[i].ID = 0
			after = append(after, c.recruit(after[i].Kind))
		}
		after = slices.DeleteFunc(after, func(m replicated.Member) bool { return m.ID == 0 })
	}
	defer c.corruptMeanwhile(c.expendableDuring(after))()
	c.reach(after, do)
	return true
}

// addMember adds a voter, unless the members cannot change.
func (c *Cluster) addMember() {
	if c.consensus() && (c.app.Groups == 1 || c.app.Change != nil) {
		c.Grow(1)
	}
}

// Grow adds nodes.
func (c *Cluster) Grow(nodes int) {
	after := slices.Clone(c.members)
	for range nodes {
		after = append(after, c.recruit(replicated.Voter))
	}
	c.reach(after, change)
}

// Destroy ends a node for ever, and after f.For replaces it by a new one. The
// first group must have three voters, and the caller vouches for the others.
func (c *Cluster) Destroy(f sim.Fault, m *sim.Machine) bool {
	n := c.Node(c.leader())
	if n == nil || len(c.members) < 3 || len(voters(n.Groups[0].Members())) < 3 || len(c.w.Machines) >= maxMachines {
		return false
	}
	m.Retire()
	m.PowerOff()
	c.w.Sleep(f.For)
	after := slices.DeleteFunc(slices.Clone(c.members), func(member replicated.Member) bool { return member.ID == m.ID })
	if len(after) < c.minMembers() || f.Seed%2 == 0 {
		after = append(after, c.recruit(replicated.Voter))
	}
	c.reach(after, change)
	return true
}

func change(ctx context.Context, e editor, members []replicated.Member) error {
	return e.Change(ctx, members...)
}

// reach repeats an edit until the members are after. Its first attempt may have
// mistyped addresses of the new members.
func (c *Cluster) reach(after []replicated.Member, do func(context.Context, editor, []replicated.Member) error) {
	var leaving []*sim.Machine
	for _, m := range c.members {
		if !slices.ContainsFunc(after, func(a replicated.Member) bool { return a.ID == m.ID }) {
			leaving, c.starts[m.ID].leaving = append(leaving, c.w.Machines[m.ID-1]), true
		}
	}
	mistyped := slices.Clone(after)
	for i, m := range after { // so that the operator and new clients can reach them
		if !slices.ContainsFunc(c.members, func(b replicated.Member) bool { return b.ID == m.ID }) {
			c.w.Retry(fmt.Sprintf("start node %d", m.ID), func() error { return c.At(m.ID, func(context.Context, *Node) error { return nil }) })
			c.starts[m.ID].started()
			c.members, mistyped[i].Address = append(c.members, m), m.Address+"0"
		}
	}
	attempt := func(members []replicated.Member) error {
		if c.app.Change == nil {
			return c.edit(0, func(ctx context.Context, e editor) error { return do(ctx, e, members) })
		}
		n := c.Node(after[0].ID)
		if n == nil {
			return sim.ErrKilled
		}
		return c.w.Call(n.Process, 20*time.Second, func(ctx context.Context) error { return c.app.Change(ctx, n, members) })
	}
	if c.w.Rand().IntN(5) == 0 && !c.w.Healed() {
		c.w.Logf("operator: change the members to %v: %v", mistyped, attempt(mistyped))
	}
	defer c.w.Ambush("replicated")()
	c.w.Retry(fmt.Sprintf("change the members to %v", after), func() error { return attempt(after) })
	c.members = after
	for _, m := range leaving {
		m.Retire()
	}
	c.checkKnown(after[len(after)-1].ID)
}

// checkKnown demands that a node which serves a read knows the members after the
// last change. A new learner is still catching up at this time.
func (c *Cluster) checkKnown(id machine.NodeID) {
	_ = c.At(id, func(ctx context.Context, n *Node) error { // a fault may prevent the read
		g := n.Groups[0]
		if g.Read(ctx, func() {}) == nil && !c.expected(g.Members()) {
			c.w.Failf("a read waits for the members", "node %d has the members %v after a read, expected %v", id, g.Members(), c.members)
		}
		return nil
	})
}

// recruit starts a node that joins. It may fail to start while it
// reaches no member.
func (c *Cluster) recruit(kind replog.Kind) replicated.Member {
	m := c.w.AddMachine()
	peers := c.peers()
	peers[m.ID] = m.Address
	c.starts[m.ID] = &start{peers: peers, join: true, started: m.Excuse()}
	return replicated.Member{ID: m.ID, Kind: kind, Address: m.Address}
}
