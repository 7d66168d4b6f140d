package replicated

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Status is what a node knows about itself and the others. It can be written as
// JSON.
type Status struct {
	// ID is the node's number, and Cluster the name of the cluster.
	ID      machine.NodeID `json:"id"`
	Cluster string         `json:"cluster"`
	// Paused says that the node has not answered for half a second, for example
	// because its disk hangs. Until it answers, it does not take part, and the
	// fields from Role to Followers are those of the last answer.
	Paused bool `json:"paused"`
	// Role is "leader", "follower", "candidate" or "precandidate".
	Role string `json:"role"`
	// Leader is who leads in Term, or 0 if that is not known.
	Leader machine.NodeID `json:"leader"`
	Term   uint64         `json:"term"`
	// Applied is the index up to which the application has applied the log,
	// Committed the index up to which the log is known to be committed, and
	// Last the end of the log.
	Applied   uint64 `json:"applied"`
	Committed uint64 `json:"committed"`
	Last      uint64 `json:"last"`
	// ApplyLag is how long ago the node learned that the oldest entry that it has
	// not applied is committed, or 0. Slow says that it is three election
	// timeouts or more.
	ApplyLag time.Duration `json:"apply_lag_nanoseconds,omitempty"`
	Slow     bool          `json:"slow,omitempty"`
	// Overloaded counts the commands that this node has rejected with
	// ErrOverloaded since it started.
	Overloaded uint64 `json:"overloaded,omitempty"`
	// Snapshot is the index of the newest snapshot, and SnapshotBytes its size.
	Snapshot      uint64 `json:"snapshot"`
	SnapshotBytes uint64 `json:"snapshot_bytes"`
	// Followers are the other nodes as the leader knows them.
	Followers []FollowerStatus `json:"followers,omitempty"`
	// Members are the newest that the node knows, and Changing says that they are
	// not final.
	Members  []MemberStatus `json:"members"`
	Changing bool           `json:"changing"`
	// Joining says that the node is not a member yet, and Removed that it is no
	// longer one. Repairing says that it has no log, and waits to be admitted.
	Joining   bool `json:"joining,omitempty"`
	Removed   bool `json:"removed,omitempty"`
	Repairing bool `json:"repairing,omitempty"`
	// Quiet says that the node is idle and sends nothing: see Config.Quiet.
	Quiet bool `json:"quiet,omitempty"`
	// Peers are the connections to the other nodes, in the order of their numbers.
	Peers []PeerStatus `json:"peers"`
	// Log is what the write-ahead log has done since the start.
	Log LogStatus `json:"log"`
	// FirstNodes and Origin are those of host.Identity. Nodes that differ in them
	// are of different clusters.
	FirstNodes []machine.NodeID `json:"first_nodes,omitempty"`
	Origin     string           `json:"origin,omitempty"`
	// Warnings are about the configuration and the snapshot. Problems includes them.
	Warnings []string `json:"warnings,omitempty"`
	// SnapshotsReplaced counts the corrupt or missing snapshots that the node has
	// replaced since its start.
	SnapshotsReplaced uint64 `json:"snapshots_replaced,omitempty"`
}

// MemberStatus describes a member.
type MemberStatus struct {
	ID machine.NodeID `json:"id"`
	// Kind is "voter", "learner" or "witness".
	Kind    string `json:"kind"`
	Address string `json:"address"`
}

func memberStatus(members []Member) []MemberStatus {
	all := make([]MemberStatus, len(members))
	for i, m := range members {
		all[i] = MemberStatus{m.ID, m.Kind.String(), m.Address}
	}
	return all
}

// FollowerStatus is what the leader knows about another node.
type FollowerStatus struct {
	ID machine.NodeID `json:"id"`
	// State is "probe", "replicate" or "snapshot", and Match is the index up to
	// which the follower is known to have the log.
	State string `json:"state"`
	Match uint64 `json:"match"`
	// Lost says that the follower lacks entries that it had acknowledged: its data
	// were lost, and it must be stopped.
	Lost bool `json:"lost,omitempty"`
}

func (s Status) String() string {
	leader := fmt.Sprintf("node %d leads", s.Leader)
	if s.Leader == 0 {
		leader = "no leader is known"
	}
	return fmt.Sprintf("node %d, %s in term %d, %s; applied %d of %d entries", s.ID, s.Role, s.Term, leader, s.Applied, s.Last)
}

// glance is how long Status waits for the machine.
const glance = 500 * time.Millisecond

// Status returns what the node knows. It fails when the node has stopped.
func (n *Node) Status() (Status, error) {
	applied := n.applier.reached() // first, so that it is not beyond Committed
	seen := make(chan Status, 1)
	ctx, cancel := n.rt.WithTimeout(context.Background(), glance)
	defer cancel()
	err := n.group.Look(ctx, func(m machine.Machine) { seen <- logState(m.(replog.Node)) })
	var s Status
	switch {
	case err == nil:
		s = <-sched.Wait(n.rt, seen)
		last := s
		n.seen.Store(&last)
	case errors.Is(err, context.DeadlineExceeded):
		if last := n.seen.Load(); last != nil {
			s = *last
		}
		s.Paused, err = true, nil
	}
	s.ID, s.Cluster, s.Applied = n.config.ID, n.config.Cluster, applied
	s.ApplyLag, s.Slow = n.lag()
	s.Overloaded = n.intake.rejected.Load() + n.session.admission.rejected.Load()
	v := n.view.Load()
	s.Members, s.Changing, s.Removed, s.Quiet = memberStatus(n.located(v.Members)), v.Changing, v.Removed, v.quiet
	s.Joining = n.joining(v)
	n.describe(&s)
	s.Peers, s.Log = peerStatus(n.host.Peers()), logStatus(n.host.Log())
	return s, err
}

// logState returns the fields of a Status that are about the log.
func logState(m replog.Node) Status {
	l := m.State()
	s := Status{
		Role: l.Role, Leader: l.Leader, Term: l.Term, Committed: l.Committed, Last: l.Last,
		Snapshot: l.Snapshot.Index, SnapshotBytes: l.Snapshot.Size,
	}
	if m, ok := m.(interface{ Repairing() bool }); ok {
		s.Repairing = m.Repairing()
	}
	for _, f := range l.Followers {
		s.Followers = append(s.Followers, FollowerStatus(f))
	}
	return s
}

// Ready returns nil when the node can serve reads: it knows who leads, the
// leader has confirmed that it still does, and this node has applied everything
// that was committed by then. A witness is ready when it knows who leads. So is
// a cold standby (recovery.Replay), because a read would make it replay its log.
func (n *Node) Ready(ctx context.Context) error {
	s, err := n.takesPart()
	if err != nil || n.view.Load().cold {
		return err
	}
	index, err := n.readIndex(ctx)
	if errors.Is(err, ErrWitness) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("replicated: node %d gets no answer from node %d, which leads: %w", s.ID, s.Leader, err)
	}
	if err := n.applier.await(ctx, index); err != nil {
		return fmt.Errorf("replicated: node %d has applied %d of %d entries: %w", s.ID, s.Applied, index, err)
	}
	_, err = n.takesPart() // these entries may have told the node that it does not
	return err
}

// takesPart returns the status, and an error if that shows that the node is not ready.
func (n *Node) takesPart() (Status, error) {
	s, err := n.Status()
	if err != nil {
		return s, err
	}
	if s.Paused {
		return s, fmt.Errorf("replicated: node %d has not answered for %v; the present write to its disk takes %v so far", s.ID, glance, s.Log.Writing)
	}
	if s.Leader == 0 {
		return s, fmt.Errorf("replicated: node %d knows of no leader%s", s.ID, s.reasons())
	}
	if s.Repairing || s.Removed {
		return s, fmt.Errorf("replicated: node %d takes no part%s", s.ID, s.reasons())
	}
	return s, nil
}
