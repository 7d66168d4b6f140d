package host

import (
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/internal/pinning"
	"github.com/tenet-go/tenet/internal/private"
)

// ReportForClients is for Tenet's own services. It returns what a client needs to
// tell this node's cluster from others with the same name.
func (h *Host) ReportForClients(key private.Key) pinning.Report {
	id := h.Identity()
	r := pinning.Report{
		Node:        id.Node,
		Origin:      id.Origin,
		Initial:     id.Nodes,
		Directories: h.Internal(key).DirectoryIDs(),
		Final:       h.IsFinal(),
	}
	for _, member := range append(nodeset.Sorted(h.Peers()), id.Node) {
		if address := h.AddressOf(member); address != "" {
			r.Members = append(r.Members, address)
		}
	}
	return r
}
