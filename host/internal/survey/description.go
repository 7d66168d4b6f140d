// Package survey fetches from other nodes the description of their cluster. A node
// needs that to join, and to find out whether it belongs to its peers' cluster.
package survey

import (
	"encoding/json"
	"io"
	"net"
	"slices"

	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/node"
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/host/internal/settings"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Description describes a node and its cluster. It is sent as JSON.
type Description struct {
	Origin   string           `json:"origin"`
	Settings string           `json:"settings"`
	Nodes    []machine.NodeID `json:"nodes"`
	// DirectoryIDs are those of the node and its peers. They are passed on, so that a
	// node that has lost its data is refused even when all nodes that knew it were
	// replaced.
	DirectoryIDs map[machine.NodeID]string `json:"folders"`
	Addresses    map[machine.NodeID]string `json:"addresses"`
	// Shared has the settings of the handshake.
	Shared settings.Values `json:"shared"`
	// Restored is Identity.Restored.
	Restored bool `json:"restored,omitempty"`

	// Node is the sender.
	Node machine.NodeID `json:"node,omitempty"`
	// ClusterID is "" while the sender has none. Proposal is then the one that it proposes.
	ClusterID string `json:"cluster_id,omitempty"`
	Proposal  string `json:"proposal,omitempty"`
	// Empty means that the sender waits for its cluster. It tells that only to this release.
	Empty bool `json:"empty,omitempty"`
	// Progress has the last report of each peer.
	Progress map[machine.NodeID]control.Progress `json:"progress,omitempty"`
	// Former lists the peers that have left, the earliest first.
	Former []machine.NodeID `json:"former,omitempty"`
	// Connected lists the peers to which the sender has a connection.
	Connected []machine.NodeID `json:"connected,omitempty"`
	// Overridden has the advertised addresses that differ from Addresses.
	Overridden map[machine.NodeID]string `json:"overridden,omitempty"`

	// Quorum means that the sender reaches a quorum of its cluster. It is sent even if
	// it is false, or else release 7 would infer it from Connected.
	Quorum bool `json:"quorum"`

	// Voters are those of the sender's cluster, or all its members.
	Voters []machine.NodeID `json:"voters,omitempty"`

	// Upgrade is "" for release 7, which sends no Members either. Those are the current
	// members of all the sender's groups.
	Upgrade control.Upgrade  `json:"upgrade,omitempty"`
	Members []machine.NodeID `json:"members,omitempty"`
}

// Describe returns the description of a node that knows no peer.
func Describe(c node.Config, id identity.Identity) *Description {
	return &Description{
		Origin:   id.Origin,
		Settings: c.SettingsText(id),
		Nodes:    id.Nodes,
		Shared:   c.Shared,
		Restored: id.Restored,
		Node:     id.Node,

		ClusterID: id.ClusterID,
	}
}

// Send writes the description to a node that joins or surveys.
func (d *Description) Send(rt *sched.Scheduler, conn net.Conn) {
	_ = conn.SetDeadline(rt.Now().Add(transferTimeout))
	_ = json.NewEncoder(conn).Encode(d) // the other end reports what is missing
}

// Receive reads a description.
func Receive(rt *sched.Scheduler, conn net.Conn) (*Description, error) {
	_ = conn.SetDeadline(rt.Now().Add(transferTimeout)) // or else the read fails
	var d Description
	if err := json.NewDecoder(io.LimitReader(conn, maxDescription)).Decode(&d); err != nil {
		return nil, err
	}
	return &d, nil
}

// DirectoryID returns the ID of the sender's own data directory, or "" if it is empty.
func (d *Description) DirectoryID() string { return d.DirectoryIDs[d.Node] }

// Knows reports whether the sender has recorded a directory ID for a node.
func (d *Description) Knows(id machine.NodeID) bool { return d.DirectoryIDs[id] != "" }

// Recognizes reports whether the sender knows a node with the data directory that it has.
func (d *Description) Recognizes(other *Description) bool {
	return d.Knows(other.Node) && d.DirectoryIDs[other.Node] == other.DirectoryID()
}

// Cluster returns the sender's cluster.
func (d *Description) Cluster() clusterid.Cluster {
	return clusterid.Cluster{ID: d.ClusterID, Origin: d.Origin, Nodes: d.Nodes, Directories: d.DirectoryIDs}
}

// Reaches reports whether the sender is a node, or has a connection to it.
func (d *Description) Reaches(id machine.NodeID) bool {
	return id == d.Node || slices.Contains(d.Connected, id)
}

// ReachesMajority reports whether the sender reaches a majority of the members.
func (d *Description) ReachesMajority(members []machine.NodeID) bool {
	return 2*len(nodeset.Filter(members, d.Reaches)) > len(members)
}
