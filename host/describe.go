package host

import (
	"net"

	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// serveDescription responds to a node that joins or surveys. It changes nothing.
func (h *Host) serveDescription(conn net.Conn) {
	defer conn.Close()
	h.describe().Send(h.rt, conn)
}

// describe collects from the parts what other nodes need to know about this one.
func (h *Host) describe() *survey.Description {
	past := h.history.Read()
	d := survey.Describe(h.config.node(), h.identity)
	d.DirectoryIDs = h.allDirectoryIDs()
	d.Addresses = h.addresses.All()
	d.Overridden = h.addresses.Overridden()
	d.Progress = past.Progress
	d.Former = past.Former
	if !past.LatestFounded.IsZero() {
		now := h.rt.Now()
		d.Age = new(now.Sub(h.history.DatesAt(now).LatestFounded))
	}
	d.Connected = control.Connected(&h.network)
	d.Quorum = new(h.hasQuorum(d))
	return d
}

// allDirectoryIDs returns the IDs of the data directories of this node and its peers.
func (h *Host) allDirectoryIDs() map[machine.NodeID]string {
	all := h.directoryIDs.All()
	all[h.identity.Node] = h.identity.DirectoryID()
	return all
}

// quorumReporter is an Application whose group has members without a vote.
type quorumReporter interface {
	HasQuorum(_ private.Key, reaches func(machine.NodeID) bool) bool
}

// hasQuorum returns the value of Quorum for this node's description.
func (h *Host) hasQuorum(own *survey.Description) bool {
	for _, g := range h.groups.Running() {
		if app, ok := g.app.(quorumReporter); ok {
			return app.HasQuorum(private.Key{}, own.Reaches)
		}
	}
	nodes, current := h.members.Neighbors()
	if h.config.Dynamic && !current {
		// The cluster may have grown beyond its initial members.
		nodes = append(nodes, nodeset.Sorted(own.DirectoryIDs)...)
	}
	return own.ReachesMajority(nodeset.Union(nodes, []machine.NodeID{own.Node}))
}
