package vr

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// changeView starts a view with this node as the primary (VR §4.2; action
// ChangeView in spec/recovery/Recovery.tla). The view is announced only when it
// is durable, so no view starts twice.
func (n *Node) changeView(op ChangeView, out *machine.Output) {
	out.Action = "ChangeView"
	n.enter(op.View, out)
	n.status, n.chain, n.source = collecting, slices.Clone(op.Chain), n.id
	n.broadcast(StartViewChange{op.View}, 0, afterWrites, out)
	n.collect(n.id, n.store.Stamp(), out)
}

// resign gives up the view (action Resign in spec/recovery/Recovery.tla).
func (n *Node) resign(out *machine.Output) {
	out.Action = "Resign"
	n.leave(out)
}

// enter moves to a view, if it is a later one. The log stays as it is, and no
// longer counts.
func (n *Node) enter(view uint64, out *machine.Output) {
	if view <= n.store.view {
		return
	}
	n.leave(out)
	n.write(Entered{view}, out)
	n.durable = 0
	clear(n.writing)
	n.monitor.entered(n.p.Primary(view) != n.id, out)
}

// leave ends the node's role in its view, and replies to the pending requests.
func (n *Node) leave(out *machine.Output) {
	written := len(n.requests) - len(n.queued)
	for _, id := range n.requests[:written] {
		out.Reply(id, Result{Outcome: replog.Unknown}, 0)
	}
	for _, id := range n.requests[written:] {
		out.Reply(id, Result{Outcome: replog.Nothing}, 0)
	}
	for _, r := range n.reads {
		out.Reply(r.id, Result{Outcome: replog.Nothing}, 0)
	}
	if n.status == fencing {
		out.StopTimer(FenceTimer)
	}
	n.tenure = tenure{}
}

// handleStartViewChange leaves earlier views, and sends the log's stamp to the
// new primary (VR §4.2; action HandleStartViewChange in
// spec/recovery/Recovery.tla).
func (n *Node) handleStartViewChange(from machine.NodeID, m StartViewChange, out *machine.Output) {
	if from != n.p.Primary(m.View) || m.View < n.store.view || m.View == n.store.view && (n.status != idle || n.isNormal()) {
		return
	}
	out.Action = "HandleStartViewChange"
	n.enter(m.View, out)
	out.Send(from, DoViewChange{m.View, n.store.Stamp()}, afterWrites)
}

// handleDoViewChange counts a node that has entered the view (VR §4.2; action
// HandleDoViewChange in spec/recovery/Recovery.tla).
func (n *Node) handleDoViewChange(from machine.NodeID, m DoViewChange, out *machine.Output) {
	if m.View == n.store.view && n.status == collecting {
		out.Action = "HandleDoViewChange"
		n.collect(from, m.Stamp, out)
	}
}

// collect records the log of a node. The view begins with the best log of a
// majority, which has all that is committed.
func (n *Node) collect(from machine.NodeID, s Stamp, out *machine.Output) {
	n.voters |= n.p.set(from)
	if s.After(n.best) {
		n.source, n.best = from, s
	}
	if !n.p.isMajority(n.voters) {
		return
	}
	n.tenure = tenure{status: preparing, chain: n.chain, source: n.source, start: n.best.Op, known: n.best.Op}
	if n.source == n.id {
		n.staged = n.store.between(n.store.commit, n.store.op())
	}
	n.take(0, nil, 0, out)
	n.fetch(out)
}

// prepared goes on when the primary has the log of its view. Members of the new
// chain give up their leases when they enter the view, which is before it
// commits anything. For the leases of other nodes the primary has to wait.
func (n *Node) prepared(now time.Duration, out *machine.Output) {
	if !n.p.chained() || len(n.chain) == len(n.p.nodes) {
		n.startView(out)
		return
	}
	n.status, n.fence = fencing, now+n.p.config.Fence
	out.SetTimer(FenceTimer)
}

// endFence starts the view if the clock agrees with the timer (action EndFence in
// spec/recovery/Recovery.tla).
func (n *Node) endFence(now time.Duration, out *machine.Output) {
	if n.status != fencing {
		return
	}
	out.Action = "EndFence"
	if now < n.fence {
		out.SetTimer(FenceTimer)
		return
	}
	n.startView(out)
}

// startView makes the node the primary. A standby replays its log here.
func (n *Node) startView(out *machine.Output) {
	n.execute(out)
	n.tenure = tenure{
		status: primary, chain: n.chain, start: n.start, acks: make([]uint64, len(n.p.nodes)),
		pending: size(n.store.between(n.applied, n.store.op())...),
	}
	n.pass(n.store.op(), out)
}
