package vr

import (
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/rsm/replog"
)

// monitor decides when the view changes. Safety does not depend on it.
type monitor struct {
	// peers has all nodes by their places. It is nil if Config.Manual is set.
	peers []peer
	// watched is the time of the last watch, and hears are the nodes that are not
	// suspected.
	watched time.Duration
	hears   quorum.Set
	// stranded means that the node has no contact to a primary. It could have
	// taken over in the last waited watches. At a primary, waited counts the watches
	// in which it has kept a broken chain.
	stranded bool
	waited   uint64
	// handing is the pending leadership transfer. It fails after patience
	// watches.
	handing  machine.RequestID
	patience uint64
}

// peer is what is known of another node.
type peer struct {
	last    Beat
	silence estimate.Estimator
}

// headStart is how many watches a node leaves to each better successor.
const headStart = 3

// handleBeat takes a heartbeat.
func (n *Node) handleBeat(now time.Duration, from machine.NodeID, m Beat, out *machine.Output) {
	if n.p.config.Manual {
		return
	}
	out.Action = "HandleBeat"
	p := &n.monitor.peers[n.p.place(from)]
	if !p.silence.Watching() {
		p.silence = n.p.detection.Start(now)
	}
	p.silence.Heartbeat(now)
	p.last = m
	n.monitor.hears |= n.p.set(from)
}

// watch updates the suspicions, acts on them, and sends heartbeats.
func (n *Node) watch(now time.Duration, out *machine.Output) {
	out.Action = "Watch"
	out.SetTimer(WatchTimer)
	m := &n.monitor
	m.suspect(now, now-m.watched > n.p.config.Timeout/2)
	if m.patience > 0 {
		if m.patience--; m.patience == 0 {
			m.handed(replog.Unknown, out)
		}
	}
	if n.leads() {
		n.maintain(out)
	} else {
		n.succeed(out)
	}
	n.broadcast(Beat{n.p.config.Strategy, n.store.view, n.store.op(), m.hears, n.leads(), m.stranded, n.wants()}, 0, 0, out)
}

// suspect finds the nodes that have been silent for too long. Silence does not
// count while this node itself was paused.
func (m *monitor) suspect(now time.Duration, paused bool) {
	m.watched = now
	for i := range m.peers {
		switch silence := &m.peers[i].silence; {
		case m.hears&(1<<i) == 0:
		case paused:
			silence.Resume(now)
		case now >= silence.Deadline():
			m.hears &^= 1 << i
		}
	}
}

func (n *Node) beatOf(id machine.NodeID) Beat { return n.monitor.peers[n.p.place(id)].last }

// linked reports whether two nodes receive each other's heartbeats.
func (n *Node) linked(a, b machine.NodeID) bool {
	hears := func(a, b machine.NodeID) bool {
		if a == n.id {
			return n.monitor.hears&n.p.set(b) != 0
		}
		return n.beatOf(a).Hears&n.p.set(b) != 0
	}
	return hears(a, b) && hears(b, a)
}

// contacts returns the nodes that are linked to this one, and whose last heartbeat
// meets a condition.
func (n *Node) contacts(is func(machine.NodeID, Beat) bool) (found quorum.Set) {
	for _, id := range n.p.nodes {
		if n.linked(n.id, id) && is(id, n.beatOf(id)) {
			found |= n.p.set(id)
		}
	}
	return found
}

// available returns the contacts that do not follow the primary of a later view.
func (n *Node) available() quorum.Set {
	return n.contacts(func(_ machine.NodeID, b Beat) bool { return b.View <= n.store.view || b.Stranded })
}

// succeed takes over if a majority has no primary, so a single partitioned node
// cannot disrupt the cluster. Nodes with longer logs go first, because they
// have less to fetch.
func (n *Node) succeed(out *machine.Output) {
	m, view, op := &n.monitor, n.store.view, n.store.op()
	m.stranded = n.contacts(func(id machine.NodeID, b Beat) bool {
		return b.Leads && b.View >= view || id == n.p.Primary(view) && b.View < view // its next heartbeat will say so
	}) == 0
	stranded := n.contacts(func(_ machine.NodeID, b Beat) bool { return b.Stranded })
	next, possible := n.plan(n.available())
	if !m.stranded || !possible || !n.p.isMajority(stranded|n.p.set(n.id)) {
		m.waited = 0
		return
	}
	better := stranded & n.contacts(func(id machine.NodeID, b Beat) bool { return b.Op > op || b.Op == op && id < n.id })
	if m.waited++; m.waited > uint64(headStart*better.Len()) {
		n.changeView(next, out)
	}
}

// maintain begins another view if this one cannot go on or can have more nodes. A
// primary that has no majority for that resigns.
func (n *Node) maintain(out *machine.Output) {
	available := n.available()
	works := n.p.isMajority(available|n.p.set(n.id)) && (n.status != preparing || available&n.p.set(n.source) != 0)
	for i := 1; i < len(n.chain); i++ {
		works = works && available&n.p.set(n.chain[i]) != 0 && n.linked(n.chain[i-1], n.chain[i])
	}
	if !works && n.monitor.waited < beats && n.p.isMajority(available|n.p.set(n.id)) && n.passesLargeEntry() {
		n.monitor.waited++
		return
	}
	n.monitor.waited = 0
	ahead := available & n.contacts(func(_ machine.NodeID, b Beat) bool { return b.View > n.store.view })
	switch next, possible := n.plan(available); {
	case possible && (!works || ahead != 0 || n.status == primary && len(next.Chain) > len(n.chain)):
		n.changeView(next, out)
	case !works:
		n.resign(out)
	}
}

// largeEntry is the size from which an entry may delay heartbeats on a slow link.
const largeEntry = 256 << 10

// passesLargeEntry reports whether a large entry is traveling down the chain. In a
// new view it would start over, so a suspicion must first last for another timeout.
func (n *Node) passesLargeEntry() bool {
	return n.p.chained() && n.status == primary &&
		slices.ContainsFunc(n.store.between(n.store.commit, n.store.op()), func(e string) bool { return len(e) >= largeEntry })
}

// plan returns this node's next view, and whether it is possible with some other
// nodes. A chain is as slow as its slowest member, so a node joins only when it has
// caught up, unless there is no majority without it.
func (n *Node) plan(with quorum.Set) (next ChangeView, possible bool) {
	next.View = n.store.view + 1
	for i := range n.monitor.peers {
		next.View = max(next.View, n.monitor.peers[i].last.View+1)
	}
	for n.p.Primary(next.View) != n.id {
		next.View++
	}
	if n.p.chained() {
		next.Chain = n.thread(with & n.contacts(func(id machine.NodeID, b Beat) bool {
			return slices.Contains(n.chain, id) || b.View == n.store.view && !b.Behind
		}))
		if !n.p.fits(next.View, next.Chain) {
			next.Chain = n.thread(with)
		}
	}
	return next, n.p.isMajority(with|n.p.set(n.id)) && n.Check(next) == nil
}

// thread returns a chain from this node through others, in which neighbors are
// linked. It tries each as the second member, and continues with the first one
// that fits.
func (n *Node) thread(others quorum.Set) (longest []machine.NodeID) {
	for first := 0; first < len(n.p.nodes) && len(longest) <= others.Len(); first++ {
		order, chain := slices.Concat(n.p.nodes[first:], n.p.nodes[:first]), []machine.NodeID{n.id}
		follows := func(id machine.NodeID) bool {
			return others&n.p.set(id) != 0 && !slices.Contains(chain, id) && n.linked(chain[len(chain)-1], id)
		}
		for at := slices.IndexFunc(order, follows); at >= 0; at = slices.IndexFunc(order, follows) {
			chain = append(chain, order[at])
		}
		if len(chain) > len(longest) {
			longest = chain
		}
	}
	return longest
}

// heir returns the target of a leadership transfer, or 0 if there is none. to
// is the requested node, or 0 for any node that is not catching up.
func (n *Node) heir(to machine.NodeID) machine.NodeID {
	for _, id := range n.p.nodes {
		if n.linked(n.id, id) && (id == to || to == 0 && !n.beatOf(id).Behind) {
			return id
		}
	}
	return 0
}

func (n *Node) mayHandOver(to machine.NodeID) error {
	switch {
	case n.status != primary:
		return ErrNotPrimary
	case n.monitor.handing != 0:
		return ErrBusy
	case n.heir(to) == 0:
		return fmt.Errorf("%w: transfer leadership to node %d, expected another node that is reachable", ErrRequest, to)
	}
	return nil
}

// handOver requests that another node take over.
func (n *Node) handOver(id machine.RequestID, to machine.NodeID, out *machine.Output) {
	out.Action = "HandOver"
	n.monitor.handing, n.monitor.patience = id, beats
	out.Send(n.heir(to), TakeOver{n.store.view}, 0)
}

// handleTakeOver begins a view, if possible without the old primary, which is
// probably about to stop.
func (n *Node) handleTakeOver(from machine.NodeID, m TakeOver, out *machine.Output) {
	if m.View != n.store.view || from != n.p.Primary(m.View) {
		return
	}
	next, possible := n.plan(n.available() &^ n.p.set(from))
	if !possible {
		next, possible = n.plan(n.available())
	}
	if possible {
		n.changeView(next, out)
	}
}

// entered records a new view, which may be that of another node.
func (m *monitor) entered(another bool, out *machine.Output) {
	m.stranded, m.waited = false, 0
	if another && m.handing != 0 {
		m.handed(replog.Done, out)
	}
}

// handed replies to the leadership transfer request.
func (m *monitor) handed(o replog.Outcome, out *machine.Output) {
	out.Reply(m.handing, Result{Outcome: o}, afterWrites)
	m.handing, m.patience = 0, 0
}

func (m *monitor) appendTo(b []byte) []byte {
	b = encode(b, m.watched, m.hears, m.stranded, m.waited, m.handing, m.patience)
	for i := range m.peers {
		p := &m.peers[i]
		if b = encode(b, p.silence.Watching()); p.silence.Watching() {
			b = p.silence.AppendTo(p.last.AppendTo(b), 0)
		}
	}
	return b
}
