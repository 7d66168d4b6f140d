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
		if r.isStaged(m.ID) {
			s.Suffrage = staging
		}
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
// waits for that. If the server is unreachable, the future succeeds earlier: the
// server is then raft.Staging, and gets its vote once it has caught up.
//
// Membership changes and leadership transfers run in the order of their calls. A
// positive timeout limits the whole call. After raft.ErrEnqueueTimeout the change
// has no effect; after another timeout it may still complete, and the call can be
// repeated. prevIndex must be 0.
//
// A change that has run for 30 s fails if another one waits, but may still take
// effect. AddVoter instead stages the server then, and also if it is
// unreachable for five election timeouts or half of the remaining timeout.
// While a staged server catches up, other changes can wait for five election
// timeouts. A server that restarts may show a staged server as a nonvoter until
// it has a quorum.
//
// Servers of release 5 or older promote no staged server, and their snapshots
// omit that it is staged.
//
// The call fails if a server that returns has not started its new node within
// 20 s. The future's Index is 0.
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

// DemoteVoter makes a server a nonvoter. It does nothing if the server is no member.
// A leader that demotes itself steps down, and keeps running. prevIndex and timeout
// are as for AddVoter.
func (r *Raft) DemoteVoter(id raft.ServerID, prevIndex uint64, timeout time.Duration) raft.IndexFuture {
	return r.change(id, prevIndex, timeout, func(ctx context.Context, t *term) error {
		// A deposed leader may not know the server.
		if err := t.node.Read(ctx, func() {}); err != nil {
			return err
		}
		for _, m := range r.nodesOf(t.node, id) {
			// This is first, because the leader would promote a staged node again.
			if err := r.setStaged(ctx, m.ID, false); err != nil {
				return err
			}
			if err := t.node.Demote(ctx, m.ID); err != nil {
				return err
			}
		}
		return nil
	})
}

// RemoveServer removes a server, which then shuts down; but see
// Config.NoShutdownOnRemove. prevIndex and timeout are as for AddVoter.
func (r *Raft) RemoveServer(id raft.ServerID, prevIndex uint64, timeout time.Duration) raft.IndexFuture {
	return r.change(id, prevIndex, timeout, func(ctx context.Context, t *term) error {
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
	return r.transfer(r.config.LocalID, func(ctx context.Context, t *term) error {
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
	return r.transfer(id, func(ctx context.Context, t *term) error { return t.node.Transfer(ctx, r.nodeOf(t.node, id)) })
}

// transfer runs a leadership transfer, whose timeout begins with its turn.
func (r *Raft) transfer(id raft.ServerID, f func(context.Context, *term) error) *future {
	return r.change(id, 0, 0, func(ctx context.Context, t *term) error {
		ctx, cancel := context.WithTimeout(ctx, r.transferTimeout())
		defer cancel()
		return f(ctx, t)
	})
}

func (r *Raft) transferTimeout() time.Duration {
	return 5 * r.electionTimeout()
}
