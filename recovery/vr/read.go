package vr

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/rsm/replog"
)

// read is a pending read. It needs two facts, both established after it began:
// that no later view has committed anything, and this view's commit index.
type read struct {
	id machine.RequestID
	// confirmed were still in the view. A majority of them gives the first fact, and
	// in a chain the lease, which counts from the time of asking.
	confirmed quorum.Set
	lease     time.Duration
	// current means that index is the second fact.
	current bool
	index   uint64
}

// mostReads is how many reads may wait at a node.
const mostReads = 4096

// current returns the node's commit, if no node of the view can have a higher
// one. That is so where entries are committed, and at a clean member of a
// chain, since each entry passes all members first (CRAQ §2.3).
func (n *Node) current() (commit uint64, is bool) {
	clean := n.serves() && slices.Contains(n.chain, n.id) && n.store.commit == n.store.op()
	if n.isNormal() && n.store.commit >= n.start && (n.decides() || clean) {
		return n.store.commit, true
	}
	return 0, false
}

// read begins a read (action Read in spec/recovery/Recovery.tla). A clean
// member of a chain that has a lease sends no message.
func (n *Node) read(now time.Duration, id machine.RequestID, out *machine.Output) {
	out.Action = "Read"
	r := read{id: id, confirmed: n.p.set(n.id)}
	r.index, r.current = n.current()
	if now < n.lease {
		r.confirmed = 1<<len(n.p.nodes) - 1
	} else if n.p.chained() {
		r.lease = now + n.p.config.Lease
	}
	n.reads = append(n.reads, r)
	n.query(r, out)
}

// query requests the facts that a read lacks. With a lease, that is CRAQ's
// version query to the tail.
func (n *Node) query(r read, out *machine.Output) {
	m := Query{n.store.view, r.id}
	switch {
	case n.isReady(r):
	case n.p.chained() && n.p.isMajority(r.confirmed) && !n.decides():
		out.Send(n.chain[len(n.chain)-1], m, 0)
	default:
		n.broadcast(m, 0, 0, out)
	}
}

// handleQuery confirms that the node has not left the view (action HandleQuery in
// spec/recovery/Recovery.tla).
func (n *Node) handleQuery(from machine.NodeID, m Query, out *machine.Output) {
	if m.View == n.store.view {
		out.Action = "HandleQuery"
		commit, current := n.current()
		out.Send(from, Confirm{m.View, m.ID, current, commit}, 0)
	}
}

// handleConfirm applies a response to a read and to all earlier reads (action
// HandleConfirm in spec/recovery/Recovery.tla). Read IDs are never reused, so a
// response from before a crash grants no lease.
func (n *Node) handleConfirm(from machine.NodeID, m Confirm, out *machine.Output) {
	last := slices.IndexFunc(n.reads, func(r read) bool { return r.id == m.ID })
	if m.View != n.store.view || last < 0 {
		return
	}
	out.Action = "HandleConfirm"
	for i := range n.reads[:last+1] {
		r := &n.reads[i]
		r.confirmed |= n.p.set(from)
		if !r.current {
			r.current, r.index = m.Current, m.Commit
		}
	}
	if r := n.reads[last]; n.p.isMajority(r.confirmed) {
		n.lease = max(n.lease, r.lease)
	}
	n.learn(m.Commit)
}

// isReady reports whether a read may see what is committed here.
func (n *Node) isReady(r read) bool {
	_, current := n.current()
	return n.p.isMajority(r.confirmed) && (current || r.current && r.index <= n.store.commit)
}

// answerReads replies to the reads that are ready, and reports whether there
// were any. A standby replays its log for them.
func (n *Node) answerReads(out *machine.Output) bool {
	if !slices.ContainsFunc(n.reads, n.isReady) {
		return false
	}
	n.execute(out)
	for _, r := range n.reads {
		if n.isReady(r) {
			out.Reply(r.id, Result{Outcome: replog.Done, Index: n.store.commit}, 0)
		}
	}
	n.reads = slices.DeleteFunc(n.reads, n.isReady)
	return true
}
