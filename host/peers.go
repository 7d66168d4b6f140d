package host

import (
	"github.com/tenet-go/tenet/host/internal/members"
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// Peers returns the state of the connections to the other nodes.
func (h *Host) Peers() map[machine.NodeID]transport.PeerStats { return h.network.Stats() }

// Peer returns the state of the connection to one node, even if it is dialed only
// on demand, and so is not among [Host.Peers].
func (h *Host) Peer(id machine.NodeID) transport.PeerStats {
	return h.network.StatsOf(private.Key{}, id)
}

// AddressOf returns a node's address, or "". It prefers Locate, then Config.Peers,
// then Group.SetPeers, then the address that the node has advertised.
func (h *Host) AddressOf(id machine.NodeID) string { return h.addresses.Address(id) }

// Addressed returns the sorted IDs of the nodes for which AddressOf has an
// address.
func (h *Host) Addressed() []machine.NodeID { return nodeset.Sorted(h.addresses.All()) }

// Introduce stores addresses as if their nodes had advertised them, on a host
// with Config.AnyPeer. It skips the nodes in Config.Peers, and waits for the
// disk.
func (h *Host) Introduce(addresses map[machine.NodeID]string) {
	h.addresses.IntroduceUnlisted(addresses)
}

// Locate sets the addresses at which nodes were just found, for example through
// DNS, on a host with Config.PeersAreHints. They replace those of the last call,
// and are not stored.
func (h *Host) Locate(addresses map[machine.NodeID]string) { h.addresses.Locate(addresses) }

// SetAddress is like SetPeers for a node that the host dials only on demand.
// Repeat it before each SetPeers, or the group no longer lists the node.
func (g *Group) SetAddress(id machine.NodeID, address string) {
	if g.host.config.Dynamic {
		g.host.members.SetAddress(&g.members, id, address)
	}
}

// SetPeers sets the group's nodes and their addresses, on a host with
// Config.Dynamic. An address may be "". After the first call, the host
// maintains connections to its groups' nodes instead of Config.Peers. It still
// accepts messages from other nodes, and dials them on demand. SetPeers never
// blocks, and does nothing on other hosts.
//
// The host remembers the address and the directory ID of the last 1,000 former
// peers: nodes that are not connected, and that no group lists.
func (g *Group) SetPeers(peers map[machine.NodeID]string) {
	if g.host.config.Dynamic {
		g.host.members.SetPeers(&g.members, peers)
	}
}

// lister is an Application that knows its members. It lists none until it does.
type lister interface {
	// Listed must not block.
	Listed(private.Key) []machine.NodeID
}

// memberLists returns the running groups, as the tracker of members sees them.
func (h *Host) memberLists() []members.Group {
	var all []members.Group
	for _, g := range h.groups.Running() {
		group := members.Group{ID: g.config.ID, List: &g.members}
		if app, ok := g.app.(lister); ok {
			group.Listed = func() []machine.NodeID { return app.Listed(private.Key{}) }
		}
		all = append(all, group)
	}
	return all
}

// Watcher is an Application that is notified of connection changes. All groups
// share one connection per peer, so even a group that sends nothing learns when
// a node fails or returns.
type Watcher interface {
	// PeerChanged reports that the connection to a node was established or
	// lost. It runs in a network goroutine, and must not block.
	PeerChanged(machine.NodeID)
}

// StopWatcher is an Application that is notified when a peer's process appears
// to have exited. See transport.Config.Stopped.
type StopWatcher interface {
	// PeerStopped is a hint, and may be wrong. It runs in a network goroutine,
	// and must not block.
	PeerStopped(machine.NodeID)
}

// The following methods are callbacks of the transport.

func (h *Host) peerChanged(id machine.NodeID) {
	h.agreement.Announce(id)
	h.progress.PeerChanged(id)
	h.idAgreement.PeerChanged()
	for _, g := range h.groups.Running() {
		if w, ok := g.app.(Watcher); ok {
			w.PeerChanged(id)
		}
	}
}

func (h *Host) peerRefused(id machine.NodeID, address string) {
	if h.lobby.IsWaiting() {
		h.lobby.Called(id, address)
		return
	}
	h.admission.Refused(id, address)
}

func (h *Host) peerStopped(id machine.NodeID) {
	for _, g := range h.groups.Running() {
		if w, ok := g.app.(StopWatcher); ok {
			w.PeerStopped(id)
		}
	}
}

func (h *Host) peerForgotten(id machine.NodeID) {
	h.directoryIDs.Departed(id)
	h.agreement.ForgetPeer(id)
	h.addresses.Departed(id)
}
