package host

import (
	"net"

	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/peerversion"
	"github.com/tenet-go/tenet/internal/pinning"
	"github.com/tenet-go/tenet/internal/private"
)

// ReportForClients is for Tenet's own services. It returns what a client needs to
// tell this node's cluster from others with the same name.
func (h *Host) ReportForClients(key private.Key) pinning.Report {
	id := h.Identity()
	r := pinning.Report{
		Node:        id.Node,
		ClusterID:   id.ClusterID,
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

// serveReport sends the report to a client.
func (h *Host) serveReport(conn net.Conn) {
	r := h.ReportForClients(private.Key{})
	// The handlers may run before the transport is set. A client asks again.
	if !h.network.online.Load() {
		conn.Close()
		return
	}
	if h.network.ClientVersion(private.Key{}, conn) < peerversion.Final {
		r.Origin = clusterid.OriginForRelease7(r.Origin, r.ClusterID) // as in the handshake
	}
	r.Send(h.rt, conn)
}
