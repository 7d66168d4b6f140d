// Package fake has stand-ins for a node and its host, for the tests of its parts.
package fake

import (
	"fmt"
	"log/slog"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/calls"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Node is node 1, with the parts that the others build on. It is also their
// calls.Group: each request waits in Requests.
type Node struct {
	Life  *lifecycle.Life
	Views *view.Tracker
	Calls *calls.Table
	// Requests has the IDs of the submitted requests.
	Requests chan machine.RequestID
	stopped  chan struct{}
}

// NewNode returns a node that runs, and knows no leader.
func NewNode() *Node {
	n := &Node{Requests: make(chan machine.RequestID, 100), stopped: make(chan struct{})}
	n.Life = lifecycle.New(nil, lifecycle.Config{
		Stopped: n.stopped,
		Cause:   func() error { return lifecycle.ErrClosed },
	})
	n.Views = view.NewTracker(nil, view.Config{Self: 1, Life: n.Life})
	n.Calls = calls.New(nil, calls.Config{IDs: proposal.NewIDs(0), Life: n.Life, Group: n})
	return n
}

// Stop stops the node.
func (n *Node) Stop() {
	close(n.stopped)
	n.Life.EndRunning()
}

// Elect publishes a view with this leader, term and members.
func (n *Node) Elect(leader machine.NodeID, term uint64, members ...replog.Member) *view.View {
	return n.Views.Publish(*View(leader, term, members...))
}

// Request implements calls.Group.
func (n *Node) Request(id machine.RequestID, _ machine.Op) bool {
	n.Requests <- id
	return true
}

// Decide implements calls.Group. It calls choose at once, without a machine.
func (n *Node) Decide(id machine.RequestID, choose func(machine.Machine) machine.Op) bool {
	return n.Request(id, choose(nil))
}

// View returns a view of node 1, with the version 1.
func View(leader machine.NodeID, term uint64, members ...replog.Member) *view.View {
	v := &view.View{Self: 1, Leader: leader, Term: term, Version: 1}
	v.Members = members
	return v
}

// Host is a peers.Host with these connections. Node N has the address "hostN:1".
type Host map[machine.NodeID]transport.PeerStats

// AddressOf implements peers.Host.
func (Host) AddressOf(id machine.NodeID) string {
	if id == 0 {
		return ""
	}
	return fmt.Sprintf("host%d:1", id)
}

// Peer implements peers.Host.
func (h Host) Peer(id machine.NodeID) transport.PeerStats { return h[id] }

// Peers implements peers.Host.
func (h Host) Peers() map[machine.NodeID]transport.PeerStats { return h }

// Logger discards all messages.
var Logger = slog.New(slog.DiscardHandler)
