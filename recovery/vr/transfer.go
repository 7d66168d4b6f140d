package vr

import (
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// have returns the index up to which the node has the entries of its source.
func (n *Node) have() uint64 {
	if n.isNormal() {
		return n.store.op()
	}
	return n.store.commit + count(n.staged)
}

// wants reports whether the source has something that the node lacks. Then a
// GetState has been sent, and RetryTimer runs.
func (n *Node) wants() bool { return n.have() < n.known || n.store.snapshot.Index < n.offered }

// take adds the source's entries after an index, as far as they are new and follow
// without a gap, and passes them on.
func (n *Node) take(after uint64, entries []string, commit uint64, out *machine.Output) {
	have := n.have()
	var fresh []string
	if after <= have {
		fresh = entries[min(have-after, count(entries)):]
	}
	commit = max(n.store.commit, min(commit, have+count(fresh)))
	switch {
	case !n.isNormal():
		n.stage(fresh, commit, out)
	case len(fresh) > 0:
		n.write(Logged{have, fresh, commit}, out)
		n.pass(have, out)
	default:
		n.learn(commit)
	}
}

// stage collects the log of a new view beside the node's own. VR §5.2 cuts the own
// log first, which loses committed entries if the view changes again. Here it stays
// until the node has all that the view began with, and one record replaces it.
//
// Committed entries go into the log at once, so staged remains short. If one of
// them is not from the log of the node's last normal view, then a majority has
// adopted a later view, and no view change chooses this node's log.
func (n *Node) stage(fresh []string, commit uint64, out *machine.Output) {
	n.staged = append(n.staged, fresh...)
	if k := commit - n.store.commit; k > 0 {
		n.write(Logged{n.store.commit, n.staged[:k], commit}, out)
		n.staged = n.staged[k:]
	}
	if n.have() >= n.start {
		n.write(Adopted{commit, n.staged}, out)
		n.staged = nil
		n.pass(n.store.op(), out)
	}
}

// fetch requests missing state from the source.
func (n *Node) fetch(out *machine.Output) {
	if !n.wants() {
		return
	}
	after := n.have()
	if after >= n.known {
		after = 0 // which the source answers with its snapshot
	}
	out.Send(n.source, GetState{n.store.view, after, n.store.incoming}, 0)
	out.SetTimer(RetryTimer)
}

// retry resends GetState (action Retry in spec/recovery/Recovery.tla).
func (n *Node) retry(out *machine.Output) {
	if n.wants() {
		out.Action = "Retry"
		n.fetch(out)
	}
}

// handleGetState sends entries, or the snapshot that has replaced them (VR
// §5.2; action HandleGetState in spec/recovery/Recovery.tla). A log that is not
// that of the view goes only to the primary that has chosen it.
func (n *Node) handleGetState(from machine.NodeID, m GetState, out *machine.Output) {
	s := &n.store
	chosen := n.status == idle && from == n.p.Primary(m.View)
	offset := m.Incoming.next(s.snapshot)
	if m.View != s.view || !chosen && !n.feeds(from) || m.After >= s.op() || offset > s.snapshot.Size {
		return
	}
	out.Action = "HandleGetState"
	if m.After < s.snapshot.Index {
		n.ship(from, Chunk{s.view, s.snapshot, offset, min(uint64(n.p.config.MessageBytes), s.snapshot.Size-offset)}, out)
	} else {
		n.ship(from, NewState{s.view, m.After, s.batch(m.After, n.p.config.MessageBytes), s.commit}, out)
	}
}

// awaits reports whether the node has requested state from a node in a view.
func (n *Node) awaits(from machine.NodeID, view uint64) bool {
	return view == n.store.view && from == n.source && n.wants()
}

// handleNewState accepts requested entries (VR §5.2; action HandleNewState in
// spec/recovery/Recovery.tla). It refuses a response with nothing new, because
// each duplicate would otherwise start another series of requests.
func (n *Node) handleNewState(from machine.NodeID, m NewState, out *machine.Output) {
	if !n.awaits(from, m.View) || m.After > n.have() || m.After+count(m.Entries) <= n.have() {
		return
	}
	out.Action = "HandleNewState"
	n.take(m.After, m.Entries, m.Commit, out)
	n.proceed(out)
}

// handleChunk takes the next part of a snapshot, and with the last one the snapshot
// (VR §5.1; action HandleChunk in spec/recovery/Recovery.tla).
func (n *Node) handleChunk(from machine.NodeID, m Chunk, out *machine.Output) {
	s, end := m.Snapshot, m.Offset+m.Length
	if !n.awaits(from, m.View) || s.Index <= n.store.snapshot.Index || m.Offset != n.store.incoming.next(s) || end > s.Size || m.Length == 0 && s.Size > 0 {
		return
	}
	out.Action = "HandleChunk"
	if end < s.Size {
		n.write(Received{s, end}, out)
	} else {
		n.write(Checkpoint{s}, out)
		n.staged = nil
		n.take(0, nil, 0, out)
	}
	n.proceed(out)
}

// proceed continues after a response to GetState.
func (n *Node) proceed(out *machine.Output) {
	if !n.p.chained() {
		n.acknowledge(out)
	}
	n.fetch(out)
}

// handleOffer makes a standby fetch the primary's snapshot, since it has no
// state from which to take its own (action HandleOffer in
// spec/recovery/Recovery.tla).
func (n *Node) handleOffer(m Offer, out *machine.Output) {
	if m.View == n.store.view && n.status == backup && !n.wants() && m.Index > n.store.snapshot.Index {
		out.Action = "HandleOffer"
		n.offered = m.Index
		n.fetch(out)
	}
}

// takeSnapshot drops the entries that a snapshot of the application covers (VR
// §5.1; action TakeSnapshot in spec/recovery/Recovery.tla).
func (n *Node) takeSnapshot(id machine.RequestID, s machine.Blob, out *machine.Output) {
	out.Action = "TakeSnapshot"
	n.write(Checkpoint{s}, out)
	out.Reply(id, Result{Outcome: replog.Done, Index: s.Index}, afterWrites)
}
