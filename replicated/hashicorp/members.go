package hashicorp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// nodeID returns the node ID of a server. It must never change, because data
// directories store its results.
func nodeID(id raft.ServerID) machine.NodeID {
	if n, err := strconv.ParseUint(string(id), 10, 31); err == nil && id[0] != '0' {
		return machine.NodeID(n)
	}
	return machine.NodeID(crc32.ChecksumIEEE([]byte(id)) | 1<<31)
}

// names is the inverse of nodeID, for the servers that a cluster has had.
type names map[machine.NodeID]raft.ServerID

const maxID = 1024

// check returns an error if id cannot be added.
func (n names) check(id raft.ServerID) error {
	if id == "" || len(id) > maxID || !utf8.ValidString(string(id)) {
		return fmt.Errorf("invalid server ID %.40q, expected 1 to %d bytes of UTF-8", id, maxID)
	}
	if other := n[nodeID(id)]; other != "" && other != id {
		return fmt.Errorf("server IDs %q and %q have the same hash: choose another ID", other, id)
	}
	return nil
}

// serverID returns a server's ID, or its node ID if that is not known yet.
func (r *Raft) serverID(id machine.NodeID) raft.ServerID {
	if i := slices.IndexFunc(r.config.Servers, func(s raft.Server) bool { return nodeID(s.ID) == id }); i >= 0 {
		return r.config.Servers[i].ID
	}
	return cmp.Or(r.machine.state.Load().Names[id], raft.ServerID(fmt.Sprint(uint32(id))))
}

// address returns the address at which this server dials a member. The stored
// address is outdated if the member has moved.
func (r *Raft) address(m replicated.Member) raft.ServerAddress {
	if c := &r.config.Node; !c.PeersAreHints && c.Peers[m.ID] != "" {
		return raft.ServerAddress(c.Peers[m.ID])
	}
	return raft.ServerAddress(m.Address)
}

func (r *Raft) configuration() (c raft.Configuration) {
	for _, m := range r.node.Members() {
		s := raft.Server{ID: r.serverID(m.ID), Address: r.address(m)}
		if m.Kind == replicated.Learner {
			s.Suffrage = raft.Nonvoter
		}
		c.Servers = append(c.Servers, s)
	}
	slices.SortFunc(c.Servers, func(a, b raft.Server) int { return cmp.Compare(a.ID, b.ID) })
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

// AddVoter adds a server that runs with Config.Node.Join, or promotes a
// nonvoter. The server is a nonvoter until it has caught up, and the future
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
	return r.change(s.ID, prevIndex, timeout, func(ctx context.Context, t *term) error {
		if slices.Contains(r.configuration().Servers, raft.Server{ID: s.ID, Address: s.Address}) {
			return r.node.Promote(ctx, nodeID(s.ID)) // waits if that configuration is not committed yet
		}
		if _, err := t.Do(ctx, nameEntry(s.ID)); err != nil {
			return err
		}
		if err := r.machine.state.Load().Names.check(s.ID); err != nil { // a concurrent call may have won
			return err
		}
		m := replicated.Member{ID: nodeID(s.ID), Address: string(s.Address)}
		if s.Suffrage == raft.Nonvoter {
			m.Kind = replicated.Learner
		}
		return r.node.Add(ctx, m)
	})
}

// RemoveServer removes a server, which then shuts down. prevIndex and timeout
// are as for AddVoter.
func (r *Raft) RemoveServer(id raft.ServerID, prevIndex uint64, timeout time.Duration) raft.IndexFuture {
	return r.change(id, prevIndex, timeout, func(ctx context.Context, _ *term) error { return r.node.Remove(ctx, nodeID(id)) })
}

// LeadershipTransfer makes the connected voter with the longest log the leader.
func (r *Raft) LeadershipTransfer() raft.Future {
	return r.change(r.config.LocalID, 0, r.transferTimeout(), func(ctx context.Context, _ *term) error {
		s, err := r.node.Status()
		if err != nil {
			return err
		}
		slices.SortStableFunc(s.Followers, func(a, b replicated.FollowerStatus) int { return cmp.Compare(b.Match, a.Match) })
		for _, f := range s.Followers {
			if slices.ContainsFunc(s.Peers, func(p replicated.PeerStatus) bool { return p.ID == f.ID && p.Connected }) &&
				slices.ContainsFunc(r.node.Members(), func(m replicated.Member) bool { return m.ID == f.ID && m.Kind == replicated.Voter }) {
				return r.node.Transfer(ctx, f.ID)
			}
		}
		return errors.New("cannot transfer leadership: no other voter is connected")
	})
}

// LeadershipTransferToServer makes a voter the leader. The address is ignored.
func (r *Raft) LeadershipTransferToServer(id raft.ServerID, _ raft.ServerAddress) raft.Future {
	return r.change(id, 0, r.transferTimeout(), func(ctx context.Context, _ *term) error { return r.node.Transfer(ctx, nodeID(id)) })
}

func (r *Raft) transferTimeout() time.Duration {
	return 5 * cmp.Or(r.config.Node.ElectionTimeout, time.Second)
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
		}
		switch {
		case err == nil:
			return nil
		case errors.Is(err, replicated.ErrNotLeader) || r.State() == raft.Shutdown:
			return r.lost()
		}
		return fmt.Errorf("hashicorp: server %q (node %d): %w", id, nodeID(id), err)
	})
}
