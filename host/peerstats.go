package host

import (
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// Peer returns the state of the connection to one node, even if it is dialed only
// on demand, and so is not among [Host.Peers].
func (h *Host) Peer(id machine.NodeID) transport.PeerStats {
	return h.network.StatsOf(private.Key{}, id)
}
