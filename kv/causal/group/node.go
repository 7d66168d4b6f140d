package group

import (
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

// node is the application and the observer of the machine. Only the group's
// goroutine uses it after the start.
type node struct {
	store   *Store
	replies []machine.Reply // of the current burst of inputs
}

// BeginChange implements causal.Observer. It blocks readers.
func (n *node) BeginChange() { n.store.mu.Lock() }

// EndChange implements causal.Observer. It wakes the callers that wait for a
// change.
func (n *node) EndChange(shown *causal.Replica, err error) {
	s := n.store
	defer s.mu.Unlock()
	s.shown, s.lost = shown, err
	if changed := s.changed.Swap(nil); changed != nil {
		close(*changed)
	}
}

// Reply implements host.Application. The host replies before it notifies the
// machine that the batch is durable, so the reply is deferred to Stepped. A
// following read then sees the write.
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
