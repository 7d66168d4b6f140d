package causal

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/machine"
)

// queued is a write that has no dot yet.
type queued struct {
	id machine.RequestID
	Write
}

// Check returns the reason the node would reject a request, or nil. The machine
// ignores a rejected request; the host returns this error to the caller or, for
// ErrBehind, waits.
func (n *Node) Check(op machine.Op) error {
	if err := n.Err(); err != nil {
		return err
	}
	switch op := op.(type) {
	case Read:
		return n.shown.Behind(op.Session)
	case Write:
		if err := op.Check(); err != nil {
			return err
		}
		if err := n.shown.Behind(op.Session); err != nil {
			return err
		}
		return n.shown.Behind(op.Context)
	case SetPeers:
		return nil
	}
	return fmt.Errorf("a request of type %T, expected Read, Write or SetPeers", op)
}

// Err returns ErrLost if the node has halted, and nil otherwise.
func (n *Node) Err() error {
	if !n.lost {
		return nil
	}
	return fmt.Errorf("%w or runs on an old copy: a peer has writes of node %d that the node itself lacks; "+
		"restart it with empty storage and a new node ID, and make that a member in place of the old one", ErrLost, n.id)
}

// Behind returns nil if the replica covers v. Otherwise it returns ErrBehind,
// naming the first node whose updates are missing.
func (r *Replica) Behind(v clock.Vector) error {
	for node, count := range v.All() {
		if has := r.seen.Count(node); has < count {
			return fmt.Errorf("%w: the session has seen write %d of node %d, but this node has only %d", ErrBehind, count, node, has)
		}
	}
	return nil
}

func (n *Node) request(id machine.RequestID, op machine.Op, out *machine.Output) {
	if n.Check(op) != nil {
		return
	}
	switch op := op.(type) {
	case Read:
		n.read(id, op, out)
	case Write:
		n.write(id, op, out)
	case SetPeers:
		out.Action = ActionSetPeers
		n.setPeers(op.Nodes, out)
		out.Reply(id, Done{}, 0)
	}
}

// read responds with the values of a key (action Read in
// spec/causal/Causal.tla). The session must merge the whole vector, because no
// value records a deletion.
func (n *Node) read(id machine.RequestID, op Read, out *machine.Output) {
	out.Action = ActionRead
	out.Reply(id, Found{n.shown.Get(op.Key), n.shown.seen.Clone()}, 0)
}

// write keeps a write for the next Flush (action Write in spec/causal/Causal.tla).
func (n *Node) write(id machine.RequestID, op Write, out *machine.Output) {
	out.Action = ActionWrite
	n.queued = append(n.queued, queued{id, op})
}

// Queued returns the requests that wait for Flush, oldest first.
func (n *Node) Queued() (ids []machine.RequestID) {
	for _, q := range n.queued {
		ids = append(ids, q.id)
	}
	return ids
}

// flush turns the queued writes into updates and persists them in one batch
// with the held messages that are now ready. Once the batch is durable, it
// pushes its own updates to all responsive peers and responds to the clients
// (action Flush in spec/causal/Causal.tla).
func (n *Node) flush(out *machine.Output) {
	released, changed := n.release()
	if !changed && len(n.queued) == 0 {
		return
	}
	out.Action = ActionFlush
	// A write depends on what is shown, not on all that is accepted. Peers have had
	// more time to get that, so that they seldom have to hold the push.
	past := n.shown.seen.Clone()
	past.Learn(clock.Dot{Node: uint64(n.id), Count: n.accepted.Count(uint64(n.id))})
	own := n.updatesOf(past)
	seq := n.accept(ordered(append(released, own...)), out)
	for rest := own; len(rest) > 0; {
		var push machine.Message = Updates{After: past.Clone(), List: fitting(rest, n.config.MessageBytes)}
		for _, peer := range n.peers {
			if !slices.Contains(n.silent, peer) {
				out.Send(peer, push, seq)
			}
		}
		sent := len(push.(Updates).List)
		past.Learn(rest[sent-1].Dot)
		rest = rest[sent:]
	}
	for i, q := range n.queued {
		out.Reply(q.id, Written{own[i].Dot}, seq)
	}
	clear(n.queued)
	n.queued = n.queued[:0]
}

// updatesOf returns the queued writes as updates. The first depends on past, and
// each further one also on those before it.
func (n *Node) updatesOf(past clock.Vector) []*Update {
	rank := uint64(0)
	for _, count := range past.All() {
		rank += count
	}
	last := clock.Dot{Node: uint64(n.id), Count: past.Count(uint64(n.id))}
	updates := make([]*Update, len(n.queued))
	for i, q := range n.queued {
		u := &Update{Key: q.Key, Delete: q.Delete}
		if !q.Delete {
			u.Value = q.Value
		}
		// Nothing of a client's vectors is stored or sent, so a forged one does no
		// harm.
		for _, v := range n.shown.Get(q.Key) {
			if q.Blind || q.Context.Has(v.Dot) {
				u.Replaces.Learn(v.Dot)
			}
		}
		if q.Blind {
			u.Replaces.Learn(last)
		}
		last.Count++
		rank++
		u.Dot, u.Rank = last, rank
		updates[i] = u
	}
	return updates
}
