package hashicorp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// name returns the name of a node, or "" if it is not known yet.
func (r *Raft) name(n *incarnation, id machine.NodeID) raft.ServerID {
	if id == n.config.ID {
		return n.name
	}
	if i := slices.IndexFunc(n.servers, func(s raft.Server) bool { return nodeID(s.ID) == id }); i >= 0 {
		return n.servers[i].ID
	}
	return cmp.Or(r.machine.state.Load().Names[id], r.storedNames[id])
}

// address returns the address at which this server dials a member. The stored
// address is outdated if the member has moved.
func (n *incarnation) address(m replicated.Member) raft.ServerAddress {
	if found := n.located.Load(); found != nil {
		m.Address = cmp.Or((*found)[m.ID], m.Address)
	}
	return raft.ServerAddress(cmp.Or(n.configured(m.ID), m.Address))
}

// configured returns the address with which Config.Servers overrides a node's, or "".
func (n *incarnation) configured(id machine.NodeID) string {
	if n.config.PeersAreHints {
		return ""
	}
	return n.config.Peers[id]
}

// server describes a member. Until its name is known, the ID is its node ID.
func (r *Raft) server(n *incarnation, m replicated.Member) raft.Server {
	s := raft.Server{ID: cmp.Or(idOf(r.name(n, m.ID)), raft.ServerID(fmt.Sprint(uint32(m.ID)))), Address: n.address(m)}
	if m.Kind == replicated.Learner {
		s.Suffrage = raft.Nonvoter
	}
	return s
}

func (r *Raft) configuration() (c raft.Configuration) {
	n := r.node.Load()
	if n == nil {
		return c
	}
	for _, m := range n.Members() {
		c.Servers = append(c.Servers, r.server(n, m))
	}
	slices.SortStableFunc(c.Servers, func(a, b raft.Server) int {
		return cmp.Or(cmp.Compare(a.ID, b.ID), cmp.Compare(a.Suffrage, b.Suffrage))
	})
	c.Servers = slices.CompactFunc(c.Servers, func(a, b raft.Server) bool { return a.ID == b.ID })
	return c
}

// GetConfiguration returns the latest members that this server knows, sorted by
// ID. The future's Index is 0.
func (r *Raft) GetConfiguration() raft.ConfigurationFuture {
	return configurationFuture(r.configuration())
}

type configurationFuture raft.Configuration

func (configurationFuture) Error() error                        { return nil }
func (configurationFuture) Index() uint64                       { return 0 }
func (f configurationFuture) Configuration() raft.Configuration { return raft.Configuration(f) }

// AddVoter adds a server (also one that was removed), promotes a nonvoter, or changes
// an address. The server is a nonvoter until it has caught up, and the future
// waits for that. A positive timeout limits the whole call; after it, the change
// may still complete, and the call can be repeated. prevIndex must be 0.
func (r *Raft) AddVoter(id raft.ServerID, address raft.ServerAddress, prevIndex uint64, timeout time.Duration) raft.IndexFuture {
	return r.add(raft.Server{ID: id, Address: address}, prevIndex, timeout)
}

// AddNonvoter is like AddVoter, for a server that does not vote. It leaves an
// existing voter as it is.
func (r *Raft) AddNonvoter(id raft.ServerID, address raft.ServerAddress, prevIndex uint64, timeout time.Duration) raft.IndexFuture {
	return r.add(raft.Server{ID: id, Address: address, Suffrage: raft.Nonvoter}, prevIndex, timeout)
}

func (r *Raft) add(s raft.Server, prevIndex uint64, timeout time.Duration) *future {
	return r.change(s.ID, prevIndex, timeout, func(ctx context.Context, t *term) error { return r.admit(ctx, t, s) })
}

// RemoveServer removes a server, which then shuts down; but see
// Config.NoShutdownOnRemove. prevIndex and timeout are as for AddVoter.
func (r *Raft) RemoveServer(id raft.ServerID, prevIndex uint64, timeout time.Duration) raft.IndexFuture {
	return r.change(id, prevIndex, timeout, func(ctx context.Context, t *term) error {
		return r.exclusively(ctx, id, func() error {
			last := r.nodeOf(t.node, id)
			if err := r.removeNodes(ctx, t.node, id, last); err != nil {
				return err
			}
			if id != r.config.LocalID {
				return t.node.Remove(ctx, last)
			}
			r.leaving.Store(true)
			err := t.node.Remove(ctx, last)
			r.leaving.Store(err == nil || errors.Is(err, replicated.ErrUnknown))
			return err
		})
	})
}

// nodeOf returns the node ID of a server. Of several, it prefers one that runs.
func (r *Raft) nodeOf(n *incarnation, id raft.ServerID) machine.NodeID {
	node, peers := nodeID(id), n.host.Peers()
	for _, m := range r.nodesOf(n, id) {
		if node = m.ID; node == n.config.ID || peers[node].Connected {
			break
		}
	}
	return node
}

// LeadershipTransfer makes the connected voter with the longest log the leader.
func (r *Raft) LeadershipTransfer() raft.Future {
	return r.change(r.config.LocalID, 0, r.transferTimeout(), func(ctx context.Context, t *term) error {
		s, err := t.node.Status()
		if err != nil {
			return err
		}
		slices.SortStableFunc(s.Followers, func(a, b replicated.FollowerStatus) int { return cmp.Compare(b.Match, a.Match) })
		for _, f := range s.Followers {
			if slices.ContainsFunc(s.Peers, func(p replicated.PeerStatus) bool { return p.ID == f.ID && p.Connected }) &&
				slices.ContainsFunc(t.node.Members(), func(m replicated.Member) bool { return m.ID == f.ID && m.Kind == replicated.Voter }) {
				return t.node.Transfer(ctx, f.ID)
			}
		}
		return errors.New("cannot transfer leadership: no other voter is connected")
	})
}

// LeadershipTransferToServer makes a voter the leader. The address is ignored.
func (r *Raft) LeadershipTransferToServer(id raft.ServerID, _ raft.ServerAddress) raft.Future {
	return r.change(id, 0, r.transferTimeout(), func(ctx context.Context, t *term) error { return t.node.Transfer(ctx, r.nodeOf(t.node, id)) })
}

func (r *Raft) transferTimeout() time.Duration {
	return 5 * r.electionTimeout()
}

// change runs a call that concerns a server. It must begin on the leader, but
// can outlast the term.
func (r *Raft) change(id raft.ServerID, prevIndex uint64, timeout time.Duration, f func(context.Context, *term) error) *future {
	return r.asLeader(func(t *term) error {
		if prevIndex != 0 {
			return fmt.Errorf("hashicorp: prevIndex is %d, expected 0: %w", prevIndex, errors.ErrUnsupported)
		}
		ctx := r.running
		if timeout > 0 {
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, timeout)
			defer cancel()
		}
		err := r.machine.state.Load().Names.check(id)
		if err == nil {
			err = f(ctx, t)
			r.awaitTerm(ctx, t.node)
			r.observe()
		}
		switch {
		case err == nil:
			return nil
		case errors.Is(err, replicated.ErrNotLeader) || r.State() == raft.Shutdown:
			return r.lost()
		}
		return fmt.Errorf("hashicorp: server %q (node %d): %w", id, r.nodeOf(t.node, id), err)
	})
}

// awaitTerm waits until a server that still leads accepts calls again. With
// Multi-Paxos, each membership change begins a term.
func (r *Raft) awaitTerm(ctx context.Context, n *incarnation) {
	ctx, cancel := context.WithTimeout(ctx, n.config.ElectionTimeout)
	defer cancel()
	for r.State() == raft.Follower && !r.leaving.Load() {
		if leader, _ := n.Leader(); leader != 0 && leader != n.config.ID || !pause(ctx, time.Millisecond) {
			return
		}
	}
}
