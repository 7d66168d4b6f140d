package vr

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// propose queues an entry (VR §4.1; action Propose in spec/recovery/Recovery.tla).
func (n *Node) propose(id machine.RequestID, data string, out *machine.Output) {
	out.Action = "Propose"
	n.queued, n.requests = append(n.queued, data), append(n.requests, id)
	n.pending += size(data)
}

// flush replies to the reads that are ready, and writes and sends the queued
// entries (VR §6.2; action Flush in spec/recovery/Recovery.tla).
func (n *Node) flush(out *machine.Output) {
	if answered := n.answerReads(out); answered || len(n.queued) > 0 {
		out.Action = "Flush"
	}
	if len(n.queued) > 0 {
		after := n.store.op()
		n.write(Logged{after, n.queued, n.store.commit}, out)
		n.queued = nil
		n.pass(after, out)
	}
}

// upstream returns the node that sends entries to another one: its predecessor
// if it has one in the chain, and the primary otherwise.
func (p *Protocol) upstream(view uint64, chain []machine.NodeID, id machine.NodeID) machine.NodeID {
	if at := slices.Index(chain, id); at > 0 {
		return chain[at-1]
	}
	return p.Primary(view)
}

// feeds reports whether this node sends entries to another one.
func (n *Node) feeds(id machine.NodeID) bool {
	return id != n.id && n.serves() && n.isNormal() && n.p.upstream(n.store.view, n.chain, id) == n.id
}

// pass sends the entries after an index downstream, in at least one message.
func (n *Node) pass(after uint64, out *machine.Output) {
	for more := true; more; more = after < n.store.op() {
		entries := n.store.batch(after, n.p.config.MessageBytes)
		for _, id := range n.p.nodes {
			if n.feeds(id) {
				n.ship(id, Prepare{n.store.view, n.start, n.chain, after, entries, n.store.commit}, out)
			}
		}
		after += count(entries)
	}
}

// ship sends a part of the log. In a chain it waits for the disk, so that all
// members have what the tail has (the Update Propagation Invariant).
func (n *Node) ship(to machine.NodeID, m machine.Message, out *machine.Output) {
	if n.p.chained() {
		out.Send(to, m, afterWrites)
	} else {
		out.Send(to, m, 0)
	}
}

// handlePrepare accepts entries from upstream (VR §4.1; action HandlePrepare in
// spec/recovery/Recovery.tla). If there is a gap before them, the node fetches
// it.
func (n *Node) handlePrepare(from machine.NodeID, m Prepare, out *machine.Output) {
	if m.View < n.store.view || n.p.Primary(m.View) == n.id || !n.p.fits(m.View, m.Chain) || from != n.p.upstream(m.View, m.Chain, n.id) {
		return
	}
	out.Action = "HandlePrepare"
	n.enter(m.View, out)
	asked := n.wants()
	n.status, n.source, n.start, n.chain = backup, from, m.Start, m.Chain
	n.known = max(n.known, m.After+count(m.Entries))
	n.take(m.After, m.Entries, m.Commit, out)
	if !n.p.chained() || m.Commit < n.store.commit && len(m.Entries) == 0 {
		n.acknowledge(out) // in a chain, only if the last one may have been lost
	}
	if !asked {
		n.fetch(out)
	}
}

// acknowledge sends the durable index upstream or, in a chain, the commit
// index.
func (n *Node) acknowledge(out *machine.Output) {
	switch {
	case n.status != backup || n.held() == 0:
	case !n.p.chained():
		out.Send(n.source, PrepareOK{n.store.view, n.store.op()}, afterWrites)
	case slices.Contains(n.chain, n.id):
		out.Send(n.source, PrepareOK{n.store.view, n.store.commit}, 0)
	}
}

// handlePrepareOK takes an acknowledgment (VR §4.1; action HandlePrepareOK in
// spec/recovery/Recovery.tla).
func (n *Node) handlePrepareOK(from machine.NodeID, m PrepareOK, out *machine.Output) {
	if m.View != n.store.view || !n.feeds(from) || m.Op > n.store.op() {
		return
	}
	out.Action = "HandlePrepareOK"
	if n.p.chained() {
		n.learn(m.Op)
	} else {
		at := n.p.place(from)
		n.acks[at] = max(n.acks[at], m.Op)
	}
}

// persist records that a batch is durable (action Persist in
// spec/recovery/Recovery.tla).
func (n *Node) persist(seq machine.Seq, out *machine.Output) {
	out.Action = "Persist"
	n.journal.Acknowledge(seq)
	n.durable, n.writing = n.writing[0], n.writing[1:]
}

// decides reports whether entries are committed at this node: the tail of a chain,
// or else the primary.
func (n *Node) decides() bool {
	if n.p.chained() {
		return n.serves() && n.chain[len(n.chain)-1] == n.id
	}
	return n.status == primary
}

// advance commits what is durable at the tail, or else at a majority.
func (n *Node) advance() {
	switch {
	case !n.decides():
	case n.p.chained():
		n.learn(n.durable)
	default:
		n.learn(n.p.nodes.Committed(func(id machine.NodeID) uint64 {
			if id == n.id {
				return n.durable
			}
			return n.acks[n.p.place(id)]
		}))
	}
}

// learn records that the log of the view is committed up to an index.
func (n *Node) learn(commit uint64) {
	n.store.commit = max(n.store.commit, min(commit, n.held()))
}

// execute brings the application up to what is committed.
func (n *Node) execute(out *machine.Output) {
	s := &n.store
	if n.applied < s.snapshot.Index {
		n.applied = s.snapshot.Index
		out.Apply(Restore{s.snapshot}, 0)
	}
	if n.applied == s.commit {
		return
	}
	c := Execute{After: n.applied, Entries: s.between(n.applied, s.commit)}
	if n.status == primary {
		done := max(0, len(n.requests)-len(n.queued)-int(s.op()-s.commit))
		c.Requests, n.requests = n.requests[:done:done], n.requests[done:]
		n.pending -= size(c.Entries...)
	}
	n.applied = s.commit
	out.Apply(c, 0)
}

// heartbeat repeats what others may have missed (action Heartbeat in
// spec/recovery/Recovery.tla).
func (n *Node) heartbeat(out *machine.Output) {
	out.Action = "Heartbeat"
	out.SetTimer(HeartbeatTimer)
	if n.status == collecting {
		n.broadcast(StartViewChange{n.store.view}, n.voters, afterWrites, out)
	}
	n.pass(n.store.op(), out)
	if n.status == primary && n.p.config.Strategy == Replay && n.store.snapshot.Index > 0 {
		n.broadcast(Offer{n.store.view, n.store.snapshot.Index}, 0, 0, out)
	}
	if len(n.reads) > 0 {
		n.query(n.reads[len(n.reads)-1], out) // its responses count for the earlier ones too
	}
}
