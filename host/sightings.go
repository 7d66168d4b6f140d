package host

import (
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// recordSightings passes to the history when each peer was last seen.
func (h *Host) recordSightings() {
	for _, id := range nodeset.Sorted(h.network.Stats()) {
		h.recordSighting(id)
	}
}

// maintainSightings keeps the stored sightings true in case of a crash.
//
// That of a connected peer must be stored again and again, or not at all. It is worth the
// writes only in a cluster with a single founder, which can found it again by itself.
func (h *Host) maintainSightings() {
	peers := h.network.Stats()
	for _, id := range nodeset.Sorted(peers) {
		if peers[id].Connected && len(h.identity.Nodes) > 1 {
			h.history.ForgetSighting(id)
			continue
		}
		h.recordSighting(id)
	}
}

// recordSighting is recordSightings for one peer. Only a Dynamic host can be founded in
// the place of a member, so no other needs them.
func (h *Host) recordSighting(id machine.NodeID) {
	if !h.config.Dynamic || !h.config.trustsPeers() || !h.network.online.Load() {
		return
	}
	if silence, seen := h.network.SilenceOf(private.Key{}, id); seen {
		h.history.RecordSighting(id, h.rt.Now(), silence)
	}
}
