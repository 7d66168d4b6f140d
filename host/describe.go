package host

import (
	"net"
	"slices"

	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// serveDescription responds to a node that joins or surveys.
func (h *Host) serveDescription(conn net.Conn) {
	defer conn.Close()
	h.describe().Send(h.rt, conn)
}

// describe collects from the parts what other nodes need to know about this one.
func (h *Host) describe() *survey.Description {
	past := h.history.Read()
	d := survey.Describe(h.config.node(), h.identity)
	// This is read first. A node that is no longer empty has stored the following.
	d.Empty = h.lobby.IsWaiting()
	d.ClusterID = h.lobby.ClusterID()
	d.Proposal = h.idAgreement.Proposal()
	d.DirectoryIDs = h.allDirectoryIDs()
	d.Addresses = h.addresses.All()
	d.Overridden = h.addresses.Overridden()
	d.Progress = past.Progress
	d.Former = past.Former
	d.Connected = control.Connected(&h.network)
	voters, quorum := h.quorum(d)
	d.Voters = voters
	// No node must give way to one that has stopped: a host responds until it is closed.
	d.Quorum = quorum && !d.Empty && h.Err() == nil
	d.Members = h.currentMembers(d)
	d.Upgrade = control.UpgradeDue
	if h.IsFinal() {
		d.Upgrade = control.UpgradeFinal
	}
	return d
}

// currentMembers returns the members of all groups. In doubt, it includes a node.
func (h *Host) currentMembers(own *survey.Description) []machine.NodeID {
	if !h.config.Dynamic {
		return own.Nodes
	}
	if current := h.members.Current(); current != nil {
		return current
	}
	// No group has started yet, so any node that this one has met may be a member.
	met := nodeset.Union(own.Nodes, nodeset.Sorted(own.DirectoryIDs))
	return nodeset.Filter(met, func(id machine.NodeID) bool { return !slices.Contains(own.Former, id) })
}

// allDirectoryIDs returns the IDs of the data directories of this node and its peers.
func (h *Host) allDirectoryIDs() map[machine.NodeID]string {
	all := h.directoryIDs.All()
	all[h.identity.Node] = h.identity.DirectoryID()
	return all
}

// quorumReporter is an Application whose group has members without a vote.
type quorumReporter interface {
	Quorum(_ private.Key, reaches func(machine.NodeID) bool) (voters []machine.NodeID, reached bool)
}

// quorum returns the voters of this node's cluster, and whether it reaches enough of them.
func (h *Host) quorum(own *survey.Description) (voters []machine.NodeID, reached bool) {
	for _, g := range h.groups.Running() {
		if app, ok := g.app.(quorumReporter); ok {
			return app.Quorum(private.Key{}, own.Reaches)
		}
	}
	nodes, current := h.members.Neighbors()
	if h.config.Dynamic && !current {
		// The cluster may have grown beyond its initial members.
		nodes = append(nodes, nodeset.Sorted(own.DirectoryIDs)...)
	}
	nodes = nodeset.Union(nodes, []machine.NodeID{own.Node})
	return nodes, own.ReachesMajority(nodes)
}
