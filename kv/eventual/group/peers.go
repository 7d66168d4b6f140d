package group

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/machine"
)

// view is the ring and the suspects at one time. It never changes.
type view struct {
	ring      eventual.Ring
	epoch     eventual.Epoch
	placement eventual.Placement
	quorums   eventual.Quorums
	suspects  []machine.NodeID
	// outdated is closed when there is a later view.
	outdated chan struct{}
}

// quorums returns those of the latest ring that the node knows.
func (s *Store) quorums() eventual.Quorums { return s.peers.view.Load().quorums }

// trusted counts the nodes that are not suspected.
func (v *view) trusted(nodes []machine.NodeID) (count int) {
	for _, id := range nodes {
		if !slices.Contains(v.suspects, id) {
			count++
		}
	}
	return count
}

// peers is what a node knows of the others.
type peers struct {
	rt     *sched.Scheduler
	method *estimate.Method
	view   atomic.Pointer[view] // changed with mu held

	mu  sync.Mutex
	all map[machine.NodeID]*peer // those of the ring, and those that are heard
	// heard has the time of each node's last heartbeat, or of the first ring with it.
	heard map[machine.NodeID]time.Time
	// The estimators' clock showed elapsed at ticked.
	elapsed time.Duration
	ticked  time.Time
}

// now reads the estimators' clock, which runs as much slower as the heartbeats.
func (p *peers) now() time.Duration {
	now := p.rt.Now()
	p.elapsed, p.ticked = p.elapsed+now.Sub(p.ticked)/time.Duration(p.stretch()), now
	return p.elapsed
}

// plannedPeers is the number of peers up to which intervals are not stretched.
const plannedPeers = 8

// stretch returns the factor for the intervals between messages to one peer.
func (p *peers) stretch() int {
	if v := p.view.Load(); v != nil {
		return max(len(v.ring.Nodes)-2, 0)/plannedPeers + 1
	}
	return 1
}

func (p *peers) stretchTimer(t machine.Timer) int {
	if _, compares := t.(eventual.PeerTimer); compares {
		return p.stretch()
	}
	return 1
}

type peer struct {
	estimator estimate.Estimator
	last      heartbeat
	beats     int // how many heartbeats have arrived
}

// watch returns a peer, and begins to watch it if it is new.
func (p *peers) watch(id machine.NodeID) *peer {
	if p.all[id] == nil {
		p.all[id] = &peer{estimator: p.method.Start(p.now())}
	}
	return p.all[id]
}

// joining returns the peers that are still receiving partitions, in any order.
func (p *peers) joining() (ids []machine.NodeID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for id, peer := range p.all {
		if peer.last.joins {
			ids = append(ids, id)
		}
	}
	return ids
}

// publish makes v the view, with those that are suspected now, unless that changes
// nothing. Silent nodes outside of the ring are forgotten.
func (p *peers) publish(v view) {
	v.suspects, v.outdated = nil, make(chan struct{})
	now := p.now()
	for id, peer := range p.all {
		switch {
		case now < peer.estimator.Deadline():
		case v.ring.Has(id):
			v.suspects = append(v.suspects, id)
		default:
			delete(p.all, id)
		}
	}
	slices.Sort(v.suspects)
	switch old := p.view.Load(); {
	case old == nil:
		p.view.Store(&v)
	case old.epoch != v.epoch || !slices.Equal(old.suspects, v.suspects):
		p.view.Store(&v)
		close(old.outdated)
	}
}

// follow takes the ring of the machine.
func (s *Store) follow(data *eventual.Storage) {
	s.peers.mu.Lock()
	defer s.peers.mu.Unlock()
	s.noteRing(data.Ring())
	for _, n := range data.Ring().Nodes {
		if n.ID != s.id {
			s.peers.watch(n.ID)
		}
	}
	for _, n := range slices.Concat(data.Ring().Nodes, data.Ring().Previous) {
		if _, known := s.peers.heard[n.ID]; !known {
			s.peers.heard[n.ID] = s.rt.Now()
		}
	}
	s.connect(data.Ring(), whereabouts{})
	s.peers.publish(view{ring: data.Ring(), epoch: data.Epoch(), placement: data.Placement(), quorums: data.Quorums()})
}

// connect tells the host the nodes of a ring, and the address of one.
func (s *Store) connect(r eventual.Ring, known whereabouts) {
	addresses := map[machine.NodeID]string{}
	for _, n := range r.Nodes {
		if addresses[n.ID] = ""; n.ID == known.node {
			addresses[n.ID] = known.address
		}
	}
	s.group.SetPeers(addresses)
}

// locate handles an address request or its response.
func (s *Store) locate(from machine.NodeID, w whereabouts) {
	s.peers.mu.Lock()
	defer s.peers.mu.Unlock()
	switch known := s.host.AddressOf(w.node); {
	case w.address == "" && known != "":
		s.group.Tell(from, whereabouts{w.node, known})
	case w.address != "" && known == "":
		s.connect(s.peers.view.Load().ring, w)
	}
}

// heard notes a heartbeat.
func (s *Store) heard(from machine.NodeID, h heartbeat) {
	s.peers.mu.Lock()
	defer s.peers.mu.Unlock()
	peer, v := s.peers.watch(from), s.peers.view.Load()
	if h.epoch != peer.last.epoch && h.epoch.Version == v.epoch.Version && h.epoch != v.epoch {
		s.logger.Error("a peer has a different ring of the same version, so no data is exchanged with it; check that both started with the same Nodes, Replicas and Partitions, and that only one Change ran at a time",
			"peer", from, "version", v.epoch.Version)
	}
	s.noteContact(v)
	peer.last, s.peers.heard[from] = h, s.rt.Now()
	peer.beats++
	if s.cannotSendTo(from) { // so it stays a suspect, and calls do not wait for it
		return
	}
	peer.estimator.Heartbeat(s.peers.now())
	if slices.Contains(v.suspects, from) {
		s.peers.publish(*v)
	}
}

// cannotSendTo reports whether the connection to a peer has failed. The peer's own
// connection may work nevertheless, as when a firewall blocks one direction.
func (s *Store) cannotSendTo(id machine.NodeID) bool {
	link := s.host.Peer(id)
	return !link.Connected && link.LastError != nil
}

// run sends heartbeats, suspects silent peers, and ends calls whose time is over,
// until the group stops.
func (s *Store) run(every time.Duration) {
	defer close(s.stopped)
	if s.group.AwaitCluster(context.Background()) != nil {
		return
	}
	ticker := s.rt.NewTicker(every)
	defer ticker.Stop()
	late := fmt.Errorf("%w within %v", ErrUnavailable, s.timeout)
	for tick := 0; ; tick++ {
		select {
		case <-sched.Case(s.rt, s.group.Stopped()):
			return
		case <-sched.Wait(s.rt, ticker.C):
		}
		s.look(func(n *eventual.Node) { s.beat(n, tick) })            // so that a node whose disk hangs is silent
		s.look(func(*eventual.Node) { s.expiries.sweep(s.rt.Now()) }) // behind the requests that wait
		s.group.Request(0, s.congestion())
		if tick%healTicks == 0 {
			s.group.Decide(0, s.heal)
		}
		s.compareQuorums()
		s.peers.mu.Lock()
		s.peers.publish(*s.peers.view.Load())
		s.peers.mu.Unlock()
		s.runner.Expire(late)
	}
}

// compareQuorums lets the node refuse requests while a majority of the ring has
// other quorums: their reads and its writes need not overlap.
func (s *Store) compareQuorums() {
	var nodes []machine.NodeID
	for _, n := range s.peers.view.Load().ring.Nodes {
		nodes = append(nodes, n.ID)
	}
	if err := s.host.Outvoted(s.number, nodes); err != nil {
		s.outvoted.Store(&err)
	} else {
		s.outvoted.Store(nil)
	}
}

// congestedBytes is how much waits for a peer whose link is full.
const congestedBytes = 256 << 10

// congestion returns the peers whose links are full.
func (s *Store) congestion() (c eventual.Congestion) {
	for id, link := range s.host.Peers() {
		if link.Queued >= congestedBytes {
			c.Peers = append(c.Peers, id)
		}
	}
	slices.Sort(c.Peers)
	return c
}

// look lets the group's goroutine call f, and does not wait for that.
func (s *Store) look(f func(*eventual.Node)) {
	s.group.Decide(0, func(m machine.Machine) machine.Op {
		f(m.(*eventual.Node))
		return nil
	})
}

// heartbeat reports that the node joins until its ring and its partitions are durable.
// If a crash took them back after the next Change, the node would have no source for them.
func (s *Store) heartbeat(n *eventual.Node) heartbeat {
	status, epoch := s.status(n), n.Data().Epoch()
	changed, durable := n.Batches()
	if status.Joining == 0 && s.joined.epoch != epoch {
		s.joined.epoch, s.joined.batch = epoch, changed
	}
	joins := status.Joining > 0 || durable < s.joined.batch
	return heartbeat{epoch: epoch, sent: true, joins: joins, holds: status.Holding > 0}
}

// beat sends a heartbeat to the peers whose turn it is.
func (s *Store) beat(n *eventual.Node, tick int) {
	h := s.heartbeat(n)
	s.joins.Store(h.joins)
	s.peers.mu.Lock()
	defer s.peers.mu.Unlock()
	ids := slices.Sorted(maps.Keys(s.peers.all))
	// A node outside of the ring may know a smaller one, and expect more heartbeats.
	r, factor := n.Data().Ring(), s.peers.stretch()
	for _, id := range ids {
		if (tick+int(id))%factor != 0 && r.Has(id) {
			continue
		}
		s.group.Tell(id, h)
		if s.host.AddressOf(id) != "" {
			continue
		}
		for _, other := range ids {
			s.group.Tell(other, whereabouts{node: id})
		}
	}
	// A new node knows only the first ring, whose nodes may all be gone.
	if r.Version == 0 && !r.Has(s.id) {
		for _, id := range s.host.Addressed() {
			if id != s.id && s.peers.all[id] == nil {
				s.group.Tell(id, h)
			}
		}
	}
}
