package host

import (
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

func init() { private.PeerStats = (*Host).peerStats }

var statsOf = private.StatsOf.(func(*transport.Transport, machine.NodeID) transport.PeerStats)

// peerStats returns the state of the connection to one node, even if it is dialed only
// on demand, and so is not among Peers.
func (h *Host) peerStats(id machine.NodeID) transport.PeerStats { return statsOf(h.network, id) }
