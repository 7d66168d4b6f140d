// Package members tracks which nodes count as members of a host's cluster, according to
// its configuration and its groups.
//
// [Tracker.All] has every member, and [Tracker.Neighbors] those to which the host stays
// connected. The other sets concern a host with AnyPeer, whose members need not be in its
// configuration: [Tracker.Guests] are such members according to the applications, and
// [Tracker.Unlisted] according to the stored addresses.
package members

import (
	"maps"
	"slices"
	"sync"

	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/node"
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/machine"
)

// List has the nodes that one group has named. The zero value is empty. Only a Tracker
// uses the fields, under its lock.
type List struct {
	peers []machine.NodeID // of the last SetPeers
	// onDemand has the nodes of the SetAddress calls before the last SetPeers, and
	// nextOnDemand those of the calls since then.
	onDemand, nextOnDemand nodeset.Set
}

// Group is a running group.
type Group struct {
	ID   uint64
	List *List
	// Listed returns the members according to the group's application, or none while
	// that does not know them. It must not block, and may be nil.
	Listed func() []machine.NodeID
}

// AddressBook is the part of addresses.Book that a Tracker uses.
type AddressBook interface {
	Agree(id machine.NodeID, address string)
	All() map[machine.NodeID]string
}

// Config connects a Tracker to its host.
type Config struct {
	Node      node.Config
	Identity  identity.Identity
	Addresses AddressBook
	// Keep is transport.Transport.Keep.
	Keep func([]machine.NodeID)
	// Running returns the groups that run, and Recorded those with records in the log.
	Running  func() []Group
	Recorded func() []uint64
	// Former returns the peers that are known to have left.
	Former func() []machine.NodeID
}

// Tracker is safe for concurrent use.
type Tracker struct {
	config Config

	mu sync.Mutex
	// kept counts, for each node, the groups that have it among their peers.
	kept map[machine.NodeID]int
}

// New returns a Tracker to which no group has named a node.
func New(c Config) *Tracker { return &Tracker{config: c, kept: map[machine.NodeID]int{}} }

// SetAddress adds a node that a group dials only on demand.
func (t *Tracker) SetAddress(l *List, id machine.NodeID, address string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if l.nextOnDemand == nil {
		l.nextOnDemand = nodeset.Set{}
	}
	l.nextOnDemand[id] = true
	t.config.Addresses.Agree(id, address)
}

// SetPeers replaces the peers of a group, and has the transport keep connections to
// the peers of all groups.
func (t *Tracker) SetPeers(l *List, peers map[machine.NodeID]string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for id, address := range peers {
		t.config.Addresses.Agree(id, address)
		t.kept[id]++
	}
	for _, id := range l.peers {
		t.kept[id]--
		if t.kept[id] == 0 {
			delete(t.kept, id)
		}
	}
	l.peers = nodeset.Sorted(peers)
	l.onDemand = l.nextOnDemand
	l.nextOnDemand = nil
	// The lock is still held, so the transport gets the lists of concurrent calls in order.
	t.config.Keep(nodeset.Sorted(t.kept))
}

// Peers returns the nodes of a group's last SetPeers. The caller must not change them.
func (t *Tracker) Peers(l *List) []machine.NodeID {
	t.mu.Lock()
	defer t.mu.Unlock()
	return l.peers
}

// Neighbors returns the peers of all groups, which are current. If no group has any, it
// returns the nodes of the identity, which may be outdated.
func (t *Tracker) Neighbors() (_ []machine.NodeID, current bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.kept) == 0 {
		return slices.Clone(t.config.Identity.Nodes), false
	}
	return nodeset.Sorted(t.kept), true
}

// Current returns the nodes that the running groups have named, or nil if none has.
func (t *Tracker) Current() []machine.NodeID {
	groups := t.config.Running()
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.kept) == 0 {
		return nil
	}
	current := nodeset.Set{}
	current.Add(nodeset.Sorted(t.kept))
	for _, g := range groups {
		maps.Copy(current, g.List.onDemand)
	}
	return nodeset.Sorted(current)
}

// All returns the nodes that the configuration or a group lists. It reports false if
// there may be others, whose votes could count.
func (t *Tracker) All() (_ nodeset.Set, complete bool) {
	groups := t.config.Running()
	running := map[uint64]bool{}
	for _, g := range groups {
		running[g.ID] = true
	}
	for _, id := range t.config.Recorded() {
		if !running[id] {
			return nil, false // only its records name its members
		}
	}

	all, complete := t.listed()
	all.Add(t.config.Identity.Nodes)
	all.Add(t.config.Node.Nodes())

	t.mu.Lock()
	defer t.mu.Unlock()
	all.Add(nodeset.Sorted(t.kept))
	for _, g := range groups {
		maps.Copy(all, g.List.nextOnDemand)
		maps.Copy(all, g.List.onDemand)
	}
	if t.config.Node.Dynamic && len(t.kept) == 0 {
		return all, false // no group has named its peers yet
	}
	return all, complete
}

// With AnyPeer, members need not be configured. They are guests of the transport, so its
// statistics omit them.

// listed returns the members according to the applications of a host with AnyPeer. It
// reports false if there may be others.
func (t *Tracker) listed() (_ nodeset.Set, complete bool) {
	listed := nodeset.Set{}
	if !t.config.Node.AnyPeer {
		return listed, true
	}
	groups := t.config.Running()
	complete = len(groups) > 0
	for _, g := range groups {
		var ids []machine.NodeID
		if g.Listed != nil {
			ids = g.Listed()
		}
		if len(ids) == 0 {
			complete = false
		}
		listed.Add(ids)
	}
	return listed, complete
}

// Guests returns the members that only the applications of a host with AnyPeer list.
func (t *Tracker) Guests() []machine.NodeID {
	guests, _ := t.listed()
	nodeset.Delete(guests, t.config.Node.Nodes())
	return nodeset.Sorted(guests)
}

// Unlisted returns the nodes outside the configuration whose addresses a host with
// AnyPeer has stored, except for former peers.
func (t *Tracker) Unlisted() []machine.NodeID {
	if !t.config.Node.AnyPeer {
		return nil
	}
	addresses := t.config.Addresses.All()
	nodeset.Delete(addresses, t.config.Node.Nodes())
	nodeset.Delete(addresses, t.config.Former())
	return nodeset.Sorted(addresses)
}

// Unknown returns the configured peers that are neither initial members, nor have a
// directory ID in known.
func Unknown(id identity.Identity, peers, known map[machine.NodeID]string) []machine.NodeID {
	return slices.DeleteFunc(nodeset.Sorted(peers), func(peer machine.NodeID) bool {
		return peer == id.Node || slices.Contains(id.Nodes, peer) || known[peer] != ""
	})
}
