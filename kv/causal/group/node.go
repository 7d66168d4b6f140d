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
	backoff backoff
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
func (n *node) Stepped(m machine.Machine) {
	n.backoff.watch(n.store.rt, m.(*causal.Node), n.store.patience)
	for _, r := range n.replies {
		n.store.runner.Reply(r.ID, r.Result)
	}
	n.replies = n.replies[:0]
}

// stretch returns the factor for a timer.
func (n *node) stretch(t machine.Timer) int {
	factor := max(int(n.store.stretch.Load()), 1)
	if t == (causal.Timer{Action: causal.ActionGiveUp}) {
		return factor << n.backoff.doublings()
	}
	return factor
}

// Refused implements host.Application.
func (n *node) Refused(id machine.RequestID, op machine.Op, m machine.Machine) {
	n.store.runner.Refused(id, op, m)
}

// Apply implements host.Application. A store has no commands.
func (n *node) Apply(machine.Command) {}

// Tell implements host.Application.
func (n *node) Tell(from machine.NodeID, b []byte) { n.store.told(from, b) }
