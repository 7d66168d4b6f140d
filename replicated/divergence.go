package replicated

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/compare"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// ErrDiverged means that the application's results or state differ between
// nodes. See [DivergedError] and [Node.Verify].
var ErrDiverged = compare.ErrDiverged

// DivergedError reports that a node differs from a majority of the voters, which
// agree with each other. The node stops, Node.Err and Node.Wait return this
// error, and Start fails with ErrDiverged until the node is repaired.
// If the node cannot be repaired, the message names what to do instead.
type DivergedError struct {
	// Node has diverged in the application with this group ID.
	Node  machine.NodeID
	Group uint64
	// Index is the first log index at which the results are known to differ. If
	// State is true, it is the index at which Verify has compared the states.
	Index uint64
	State bool
	// Log means that the nodes have applied different commands, so this
	// node may have the only copy of acknowledged ones. The error then matches
	// host.ErrDiverged instead of ErrDiverged, and the node must not be repaired.
	Log bool
	// Peers are the nodes that agree with each other.
	Peers []machine.NodeID

	// noRepair is the remedy for a node that cannot be repaired, or empty.
	noRepair string
}

const (
	// repairRemedy is the remedy for a node that can be repaired.
	repairRemedy = `delete the application's database on this node if it has one, and run "tenet node repair"`
	// earlierRemedy is in the quarantine files of earlier releases, for every kind
	// of node.
	earlierRemedy = `delete the application's database on this node, and run "tenet node repair"`
)

func (e *DivergedError) Error() string {
	if e.Log {
		return fmt.Sprintf("replicated: %v: node %d has applied other commands, up to log index %d of group %d, than nodes %v; "+
			"do not restart or repair any node: see \"Diverged replicas\" in docs/operate/failures.md", host.ErrDiverged, e.Node, e.Index, e.Group, e.Peers)
	}
	what := "result"
	if e.State {
		what = "state"
	}
	return fmt.Sprintf("replicated: node %d has diverged: its %s at log index %d of group %d differs from that of nodes %v; "+
		"fix the cause, %s (see docs/operate/failures.md)",
		e.Node, what, e.Index, e.Group, e.Peers, cmp.Or(e.noRepair, repairRemedy))
}

// Unwrap returns ErrDiverged, or host.ErrDiverged if Log is set.
func (e *DivergedError) Unwrap() error {
	if e.Log {
		return host.ErrDiverged
	}
	return ErrDiverged
}

// ReplicaStatus is what a node knows about the application on another member.
type ReplicaStatus struct {
	ID machine.NodeID `json:"id"`
	// Version is the version of the member's application, if it has announced one
	// since this node started. Release 20c9781 announces none.
	Announced bool   `json:"announced"`
	Version   uint64 `json:"version"`
	// ResultDiffers is the first index at which the member's result is known to
	// differ from this node's. StateDiffers is the index of the latest Verify, if
	// their states differed. Diverged is the index at which a majority of the
	// voters has contradicted the member. Each is 0 if there is none.
	ResultDiffers uint64 `json:"result_differs,omitempty"`
	StateDiffers  uint64 `json:"state_differs,omitempty"`
	Diverged      uint64 `json:"diverged,omitempty"`
}

func (n *Node) newMonitor() *compare.Monitor {
	c := compare.Config{
		Self:            n.config.ID,
		GroupID:         n.number,
		Version:         private.VersionOf(n.app),
		ElectionTimeout: n.config.ElectionTimeout,
		Logger:          n.config.Logger,
		View: func() compare.View {
			v := n.views.Current()
			return compare.View{
				Members: v.Membership, Leader: v.Leader, Cold: v.Cold, Quiet: v.Quiet, Changed: v.Changed(),
			}
		},
		Neighbors: func(members replog.Membership, leader machine.NodeID) compare.Neighbors {
			v := view.View{Self: n.config.ID, Leader: leader, Membership: members}
			near := v.Neighborhood()
			return compare.Neighbors{Sparse: near.Sparse, Has: near.Has}
		},
		Connections:     n.host.Peers,
		Send:            n.sendComparison,
		RequiredVersion: func() uint64 { return n.versions.Required() }, // versions is created later
		Recall:          n.recall,
		Stopped:         n.group.Stopped(),
		Err:             n.Err,
	}
	if !n.config.TolerateDivergence {
		c.Diverged = n.quarantine
	}
	return compare.New(n.rt, c)
}

// sendComparison sends a message of package compare. It travels as the result of an
// message.Response with ID 0, which nodes of 20c9781 ignore.
func (n *Node) sendComparison(to machine.NodeID, text string) {
	n.group.Tell(to, message.Response{Outcome: rsm.Outcome{Seq: compare.Format, Result: text}})
}

// receiveComparison handles a response with ID 0 from another node.
func (n *Node) receiveComparison(from machine.NodeID, o rsm.Outcome) {
	if o.Seq != compare.Format {
		return
	}
	// A failed node stays connected until it is closed.
	if n.group.Err() != nil {
		return
	}
	n.comparison.Receive(from, o.Result)
}

// quarantine stops the node, and keeps it from starting again.
func (n *Node) quarantine(v compare.Verdict) {
	e := &DivergedError{
		Node: n.config.ID, Group: n.number, Index: v.Index, State: v.State, Log: v.Log, Peers: v.Peers,
	}
	// If the logs differ, this node may be the one to recover.
	if e.Log {
		n.group.Fail(e)
		return
	}
	e.noRepair = n.config.insteadOfRepair(n.log)
	if err := n.host.Quarantine(n.number, e.Error()); err != nil {
		n.config.Logger.Error(
			"cannot record that the node has diverged: do not restart it before it is repaired", "error", err)
	}
	n.group.Fail(e)
}

// checkQuarantine fails if the node has diverged before. It is called before the
// group starts.
func (n *Node) checkQuarantine() error {
	reason, err := n.host.Quarantined(n.number)
	if reason == "" {
		return err
	}
	if n.config.TolerateDivergence {
		n.config.Logger.Error(
			"starting a node that has diverged, because TolerateDivergence is set", "reason", reason)
		return nil
	}
	if remedy := n.config.insteadOfRepair(n.log); remedy != "" {
		// An earlier release may have stored the reason.
		reason = strings.Replace(reason, earlierRemedy, remedy, 1)
	}
	return fmt.Errorf("%w, so this node does not start: %s", ErrDiverged, reason)
}

// describeReplicas adds the results of the comparison to a status.
func (n *Node) describeReplicas(s *Status) {
	c := n.comparison.Status()
	s.Version = c.Version
	s.RequiredVersion = c.RequiredVersion
	s.Compared = c.Compared
	s.Diverged = c.Diverged
	for _, r := range c.Replicas {
		s.Replicas = append(s.Replicas, ReplicaStatus(r))
	}
}

// comparison is the inverse of describeReplicas.
func (s Status) comparison() compare.Status {
	c := compare.Status{
		Version: s.Version, RequiredVersion: s.RequiredVersion, Compared: s.Compared, Diverged: s.Diverged,
	}
	for _, r := range s.Replicas {
		c.Replicas = append(c.Replicas, compare.ReplicaStatus(r))
	}
	return c
}

// disputed reports whether the node's state may be wrong.
func (s Status) disputed() bool { return s.comparison().Disputed() }

// replicaProblems returns the part of Problems that is about the application.
func (s Status) replicaProblems() []string {
	var learners []machine.NodeID
	for _, m := range s.Members {
		if m.Kind == Learner.String() {
			learners = append(learners, m.ID)
		}
	}
	return s.comparison().Problems(learners)
}
