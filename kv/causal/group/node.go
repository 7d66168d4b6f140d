package group

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

// protocol puts the machine into its node.
type protocol struct {
	*causal.Protocol
	node *node
}

// Recover implements machine.Protocol.
func (p protocol) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	p.node.Node = p.Protocol.Recover(id, storage, out).(*causal.Node)
	p.node.store.shown = p.node.Shown()
	return p.node
}

// node is the machine that the host runs, and its application. Only the group's
// goroutine uses it after the start.
type node struct {
	*causal.Node
	store   *Store
	replies []machine.Reply // of the current burst of inputs

	// Each message of a peer is a heartbeat. The clock counts from begun.
	silence *estimate.Method
	begun   time.Time
	peers   map[machine.NodeID]*estimate.Estimator
}

func newNode(s *Store) (*node, error) {
	silence, err := estimate.New(estimate.Fixed{Timeout: min(s.patience, estimate.Longest)})
	if err != nil {
		return nil, err
	}
	n := &node{store: s, silence: silence, begun: s.rt.Now(), peers: map[machine.NodeID]*estimate.Estimator{}}
	return n, nil
}

// Step implements machine.Machine. It keeps readers out while the replica changes,
// and drops the pushes to silent peers: to the machine these are lost messages. A
// peer that comes back asks for what it lacks.
func (n *node) Step(in machine.Input, out *machine.Output) {
	switch value := machine.Value(in).(type) {
	case machine.Persisted:
		n.store.change(func() { n.Node.Step(in, out) })
	case machine.Receive:
		now := n.store.rt.Since(n.begun)
		n.watch(value.From, now).Heartbeat(now)
		if n.Node.Step(in, out); out.Action == causal.ActionHalt {
			n.store.change(func() { n.store.lost = n.Err() })
		}
	case machine.Flush:
		if n.Node.Step(in, out); len(out.Sends) > 0 {
			now := n.store.rt.Since(n.begun)
			out.Sends = slices.DeleteFunc(out.Sends, func(s machine.Send) bool { return now >= n.watch(s.To, now).Deadline() })
		}
	default:
		n.Node.Step(in, out)
	}
}

// watch returns what is known of the heartbeats of a peer.
func (n *node) watch(peer machine.NodeID, now time.Duration) *estimate.Estimator {
	if n.peers[peer] == nil {
		n.peers[peer] = new(n.silence.Start(now))
	}
	return n.peers[peer]
}

// Reply implements host.Application. The host replies before it tells the machine
// that the batch is durable. The answer waits for Stepped, so that a read after it
// finds the write.
func (n *node) Reply(id machine.RequestID, result machine.Result) {
	n.replies = append(n.replies, machine.Reply{ID: id, Result: result})
}

// Stepped implements host.Application.
func (n *node) Stepped(machine.Machine) {
	for _, r := range n.replies {
		n.store.runner.Reply(r.ID, r.Result)
	}
	n.replies = n.replies[:0]
}

// Refused implements host.Application.
func (n *node) Refused(id machine.RequestID, op machine.Op, m machine.Machine) {
	n.store.runner.Refused(id, op, m)
}

// Apply implements host.Application. A store has no commands.
func (n *node) Apply(machine.Command) {}

// Tell implements host.Application.
func (n *node) Tell(from machine.NodeID, b []byte) { n.store.told(from, b) }
