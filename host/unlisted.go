package host

import (
	"maps"
	"slices"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// With Config.AnyPeer, members need not be in Peers. They are guests of the
// transport, so Host.Peers omits them.

// lister is an Application that knows its members. It lists none until it does.
type lister interface {
	// Listed must not block.
	Listed(private.Key) []machine.NodeID
}

// listed returns the members according to the applications of a host with AnyPeer.
// It reports false if there may be others.
func (h *Host) listed() (_ nodeSet, complete bool) {
	members, groups := nodeSet{}, h.running()
	if !h.config.AnyPeer {
		return members, true
	}
	complete = len(groups) > 0
	for _, g := range groups {
		var ids []machine.NodeID
		if app, ok := g.app.(lister); ok {
			ids = app.Listed(private.Key{})
		}
		members.add(ids)
		complete = complete && len(ids) > 0
	}
	return members, complete
}

// unlistedPeers returns the nodes outside Peers whose addresses a host with AnyPeer
// has stored, except for former peers.
func (h *Host) unlistedPeers() []machine.NodeID {
	if !h.config.AnyPeer {
		return nil
	}
	addresses := h.directory.all()
	deleteAll(addresses, slices.Concat(h.config.nodes(), h.history.read().Former))
	return slices.Sorted(maps.Keys(addresses))
}

// reportToAll reports the log's progress to the connected peers, and to the unlisted
// members that have connected lately.
func (h *Host) reportToAll() {
	h.eachConnected(h.reportProgress)
	members, _ := h.listed()
	deleteAll(members, h.config.nodes())
	for _, id := range filter(slices.Sorted(maps.Keys(members)), h.known.isPresent) {
		h.reportProgress(id)
	}
}
