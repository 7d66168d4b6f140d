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
