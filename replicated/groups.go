package replicated

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// ErrDestroyed means that a group was destroyed on this node, or that
// Server.Create has skipped its ID. The node can never use that ID again.
var ErrDestroyed = host.ErrDestroyed

// Create starts an application in a new group, whose initial voters are any
// nodes of the cluster, including nodes that have joined it. Each member calls
// Create with the same members, at any time, and the group works once a majority
// has. The server must know the members' addresses, from Config.Peers or from
// another group. A node that is not in members waits for Node.Add.
//
// Create stores the members. After a restart, reopen the group with
// [Server.Start], or by repeating Create. A node drops the messages of a group
// until it has created it. Each Create or Destroy rewrites the file
// NODE-GROUPS, which lists the groups and has at most 1 MiB.
//
// On each node, group IDs must ascend from call to call. The IDs that Create
// skips count as destroyed, except for groups that already exist. So keep the
// IDs of Start outside the range that Create uses.
func (s *Server) Create(ctx context.Context, group uint64, members []machine.NodeID, app rsm.StateMachine) (*Node, error) {
	id := host.Identity{Node: s.config.ID, Nodes: slices.Sorted(slices.Values(members))}
	if app == nil {
		return nil, errNoApplication
	} else if err := replog.CheckMembers(replog.Voters(id.Nodes...)); err != nil {
		return nil, fmt.Errorf("replicated: create group %d: %w", group, err)
	}
	if log, err := s.config.Log(s.config.logConfig(id)); err != nil {
		return nil, fmt.Errorf("replicated: create group %d: %w", group, err)
	} else if _, ok := log.(replog.Changeable); !ok && id.Joined() {
		return nil, fmt.Errorf("replicated: node %d cannot join group %d: %w", id.Node, group, errFixed)
	}
	release, err := s.reserve(ctx, group)
	if err != nil {
		return nil, err
	}
	defer release()
	if err := s.host.CreateGroup(group, id.Nodes); err != nil {
		return nil, err
	}
	return s.start(ctx, group, app)
}

// Groups returns the groups that [Server.Create] has made and that are not
// destroyed, in ascending order, whether or not they run.
func (s *Server) Groups() []uint64 { return s.host.CreatedGroups() }

// DeclareNew is for a node that was repaired. Its data directory may be an old
// copy, so it may have voted in any group that it creates, and must be readmitted
// to each (see [Repair]). DeclareNew ends that for the groups from first up. The
// caller must know that no node had created any of them when Open was called, for
// example from a linearizable read of the counter that issues group IDs. On other
// nodes, DeclareNew does nothing.
func (s *Server) DeclareNew(first uint64) error { return s.host.DeclareNew(first) }

// Destroy stops this node's replica of a group immediately, and deletes its log
// and snapshots. After a crash, the replica is either intact or destroyed.
// Destroy may be repeated, and the group need not exist. Afterwards, Start and
// Create fail with ErrDestroyed.
//
// To the other members, this node is down. Destroy does not delete the database
// of an [rsm.Persistent] application.
func (s *Server) Destroy(ctx context.Context, group uint64) error {
	release, err := s.reserve(ctx, group)
	if err != nil {
		return err
	}
	defer release()
	s.mu.Lock()
	n := s.nodes[group]
	s.mu.Unlock()
	if n != nil {
		n.group.Close()
		_ = n.Close(ctx) // it reports that the group has stopped
		select {
		case <-sched.Case(n.rt, n.life.TasksEnded()): // which may write a snapshot
		case <-sched.Wait(n.rt, ctx.Done()):
			return fmt.Errorf("replicated: group %d is stopped, but not destroyed: %w", group, ctx.Err())
		}
		n.group.SetPeers(nil)
		for _, kind := range []func(uint64) string{clientKind, statusKind, backupKind, verifyKind, compactKind, stateKind} {
			s.host.Serve(kind(group), nil)
		}
		s.mu.Lock()
		delete(s.nodes, group)
		s.mu.Unlock()
	}
	return s.host.DestroyGroup(group)
}

var errNoApplication = errors.New("replicated: there is no application to start: app is nil")

// reserve waits until no other call starts or destroys a group.
func (s *Server) reserve(ctx context.Context, group uint64) (release func(), _ error) {
	for rt := s.host.Scheduler(); ctx.Err() == nil; {
		s.mu.Lock()
		released, taken := s.reserved[group]
		if !taken {
			released = make(chan struct{})
			s.reserved[group] = released
			s.mu.Unlock()
			return func() {
				s.mu.Lock()
				defer s.mu.Unlock()
				delete(s.reserved, group)
				close(released)
			}, nil
		}
		s.mu.Unlock()
		select {
		case <-sched.Case(rt, released):
		case <-sched.Wait(rt, ctx.Done()):
		}
	}
	return nil, ctx.Err()
}

// identity returns the node's identity, with the initial members of its group.
func (n *Node) identity() host.Identity {
	id, _ := n.host.GroupIdentity(n.number)
	return id
}
