package hashicorp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// admit makes the node that a server runs a member, and then removes the server's
// earlier nodes. If that node was removed, the server first starts another one.
func (r *Raft) admit(ctx context.Context, t *term, s raft.Server) error {
	n := t.node
	if slices.ContainsFunc(r.nodesOf(n, s.ID), func(m replicated.Member) bool { return m.Kind == replicated.Voter || r.isStaged(m.ID) }) {
		s.Suffrage = raft.Voter
	}
	name, err := r.identify(ctx, n, s)
	if err != nil {
		return err
	}
	for {
		refusal := r.addNode(ctx, t, name, s)
		if refusal == nil {
			return r.removeNodes(ctx, n, s.ID, nodeID(name))
		}
		if !wasRemoved(refusal, nodeID(name)) {
			return refusal
		}
		if err := n.Remove(ctx, nodeID(name)); err != nil { // waits until that removal is committed
			return err
		}
		if name, err = r.invite(ctx, n, s, name); err != nil {
			return fmt.Errorf("%w: it was removed, and %w", replicated.ErrMembers, err)
		}
	}
}

// wasRemoved reports whether the log refuses to add a node because it has removed
// it. Only the text tells that from the other cases of ErrMembers.
func wasRemoved(err error, id machine.NodeID) bool {
	return errors.Is(err, replicated.ErrMembers) && strings.Contains(err.Error(), fmt.Sprintf(": node %d was removed, ", id))
}

// identify returns the name under which a server runs, and invites it if it has no
// node. A server that is down can be added too, so most of the time is left for that.
func (r *Raft) identify(ctx context.Context, n *incarnation, s raft.Server) (raft.ServerID, error) {
	limited, cancel := ctx, func() {} // greet has its own limit, which allows for slow lookups
	if deadline, ok := ctx.Deadline(); ok {
		limited, cancel = context.WithTimeout(ctx, time.Until(deadline)/3)
	}
	defer cancel()
	switch name, err := n.greet(limited, s, greeting{}); {
	case errors.Is(err, errRefused):
		return "", err
	case err != nil: // it has not started yet, or runs an older release
		return r.presumedName(n, s.ID)
	case idOf(name) == s.ID:
		return name, nil
	}
	return r.invite(ctx, n, s, "")
}

// invite waits until a server runs a node other than the removed one, and returns
// its name.
func (r *Raft) invite(ctx context.Context, n *incarnation, s raft.Server, removed raft.ServerID) (raft.ServerID, error) {
	ctx, cancel := context.WithTimeout(ctx, inviteTimeout)
	defer cancel()
	for {
		name, err := n.greet(ctx, s, greeting{Leader: n.config.ID, Address: n.config.Peers[n.config.ID], Applied: r.AppliedIndex(), Removed: removed})
		switch {
		case errors.Is(err, errRefused):
			return "", err
		case err == nil && idOf(name) == s.ID && name != removed:
			return name, nil
		}
		if !pause(ctx, retryInterval) || n.Err() != nil {
			return "", fmt.Errorf("it has not started a new node at %s; see its log: %w", s.Address, errors.Join(cmp.Or(ctx.Err(), n.Err()), err))
		}
	}
}

// presumedName returns the name of a server that does not respond.
func (r *Raft) presumedName(n *incarnation, id raft.ServerID) (raft.ServerID, error) {
	switch nodes := r.nodesOf(n, id); len(nodes) {
	case 0:
		return id, nil
	case 1:
		return r.name(n, nodes[0].ID), nil
	}
	return "", errors.New("it is being replaced, and does not respond")
}

// addNode adds or updates the member with a name.
func (r *Raft) addNode(ctx context.Context, t *term, name raft.ServerID, s raft.Server) error {
	n, m := t.node, replicated.Member{ID: nodeID(name), Address: string(s.Address)}
	for _, old := range n.Members() {
		switch {
		case old.ID != m.ID:
		case old.Kind != replicated.Voter:
			// Adding it again would undo the progress of an earlier call, or fail if
			// that call's promotion completes first.
			if old.Address == m.Address && s.Suffrage != raft.Nonvoter && r.machine.state.Load().Names[m.ID] == name {
				return r.promoteOrStage(ctx, n, m.ID)
			}
		case n.address(old) == s.Address:
			return n.Promote(ctx, m.ID) // waits if that configuration is not committed yet
		case n.configured(m.ID) != "":
			return fmt.Errorf("Config.Servers gives it the address %s: change that, or call RemoveServer first: %w", n.configured(m.ID), replicated.ErrMembers)
		default:
			n.relocate(nil)
			return n.SetAddress(ctx, m.ID, m.Address)
		}
	}
	if _, err := t.Do(ctx, nameEntry(name)); err != nil {
		return err
	}
	if err := r.machine.state.Load().Names.check(name); err != nil { // a concurrent call may have won
		return err
	}
	m.Kind = replicated.Learner
	if err := n.Add(ctx, m); err != nil || s.Suffrage == raft.Nonvoter {
		return err
	}
	return r.promoteOrStage(ctx, n, m.ID)
}

// nodesOf returns the members that belong to a server. There are several while one
// replaces another.
func (r *Raft) nodesOf(n *incarnation, id raft.ServerID) []replicated.Member {
	return slices.DeleteFunc(n.Members(), func(m replicated.Member) bool { return m.ID != nodeID(id) && idOf(r.name(n, m.ID)) != id })
}

// removeNodes removes all members of a server but one.
func (r *Raft) removeNodes(ctx context.Context, n *incarnation, id raft.ServerID, except machine.NodeID) error {
	for _, m := range r.nodesOf(n, id) {
		if m.ID == except {
			continue
		}
		if err := n.Remove(ctx, m.ID); err != nil {
			return err
		}
	}
	return nil
}

// tend looks for the members that the node cannot reach or name, or must promote,
// until ctx ends.
func (r *Raft) tend(ctx context.Context, n *incarnation) {
	for pause(ctx, 2*n.config.ElectionTimeout) {
		peers, astray := n.host.Peers(), false
		for _, m := range n.Members() {
			p, dialed := peers[m.ID]
			lost := dialed && !p.Connected
			astray = astray || lost && n.config.Peers[m.ID] == ""
			if t, err := r.leading(); err == nil && lost {
				r.replace(t, m)
			} else if err == nil && r.machine.state.Load().Names[m.ID] == "" {
				t.learnName(m)
			}
		}
		r.tendStaged(n)
		if astray {
			n.locate(ctx)
		}
	}
}

// replace admits a server that has returned at its address without its disk. A join
// handler does not call AddVoter then, because the server is still a member.
func (r *Raft) replace(t *term, m replicated.Member) {
	n, s := t.node, r.server(t.node, m)
	if name, err := n.greet(t.ctx, s, greeting{}); err != nil || name == r.name(n, m.ID) {
		return
	}
	replaced := r.change(s.ID, 0, 5*n.config.ElectionTimeout, func(ctx context.Context, t *term) error {
		if !slices.Contains(n.Members(), m) {
			return nil
		}
		return r.admit(ctx, t, r.server(n, m)) // an earlier change may have altered its suffrage
	})
	if err := replaced.Error(); err != nil {
		n.config.Logger.Warn("a server has lost its data, and is not replaced yet", "server", s.ID, "error", err)
	}
}

// learnName records the name of a founder. Only the argument of BootstrapCluster had
// it, and a restart before the first election loses that.
func (t *term) learnName(m replicated.Member) {
	if name, _ := t.node.greet(t.ctx, raft.Server{Address: t.node.address(m)}, greeting{}); name != "" && nodeID(name) == m.ID {
		_, _ = t.Do(t.ctx, nameEntry(name)) // tend retries
	}
}

// locate finds the nodes with later names at the addresses in Config.Servers.
func (n *incarnation) locate(ctx context.Context) {
	found := replicated.Peers{}
	for _, s := range n.servers {
		if name, _ := n.greet(ctx, s, greeting{}); name != "" && name != s.ID {
			found[nodeID(name)] = string(s.Address)
		}
	}
	n.relocate(found)
}

func (n *incarnation) relocate(found replicated.Peers) {
	n.located.Store(&found)
	n.host.Locate(found)
}
