package datadir

import (
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
)

// PeersFile maps the node IDs of a host's peers to the IDs of their data
// directories, as JSON. A host stores a peer there before it accepts its messages.
const PeersFile = "PEERS"

// MetNoPeer reports whether the node has never exchanged a message with another
// one. A file that cannot be read does not show that, so the result is false.
func MetNoPeer(folder disk.Folder) bool {
	var peers map[machine.NodeID]string
	if err := metafile.ReadJSON(folder, PeersFile, &peers); err != nil {
		return false
	}
	return len(peers) == 0
}
