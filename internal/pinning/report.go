// Package pinning keeps a client with its cluster.
//
// Unrelated clusters can have the same name, origin and node IDs, and addresses are
// reused. So a client opens all its connections through a [Guard], which remembers the
// cluster ID. Until a cluster that began with data has one, the random IDs of its data
// directories stand for it. [Decide] is the rule, and docs/build/replicated.md states it
// for users.
package pinning

import (
	"cmp"
	"encoding/json"
	"maps"
	"net"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Kind is the kind of connection on which a host sends its Report.
const Kind = "host: report for a client"

const (
	// reportTimeout is how long a report may take once it has a connection.
	reportTimeout = 5 * time.Second
	// maxReport bounds the size of a report, in bytes.
	maxReport = 1 << 20
	// maxDirectories bounds the directory IDs that a client collects over time.
	maxDirectories = 4096
)

// Report is what a node knows about its cluster. It is sent as JSON.
//
// A handshake supplies a part of one: Node, ClusterID, Origin, and the node's own directory.
type Report struct {
	Node   machine.NodeID `json:"node"`
	Origin string         `json:"origin"`
	// ClusterID is "" if the node has none yet.
	ClusterID string `json:"cluster_id,omitempty"`
	// Initial lists the initial members.
	Initial []machine.NodeID `json:"initial"`
	// Directories has the directory IDs of the node, and of its current and former peers.
	Directories map[machine.NodeID]string `json:"directories"`
	// Members has the addresses of the node and its current peers.
	Members []string `json:"members"`
	// Final is host.Host.IsFinal.
	Final bool `json:"final,omitempty"`
}

// Send writes the report to a client, and closes the connection.
func (r Report) Send(rt *sched.Scheduler, conn net.Conn) {
	defer conn.Close()
	_ = conn.SetDeadline(rt.Now().Add(reportTimeout))
	_ = json.NewEncoder(conn).Encode(r) // the client reports what is missing
}

// established reports whether the node has met enough peers for a quorum. Any two such
// nodes of a cluster know a common directory.
func (r Report) established() bool { return 2*len(r.Directories) > len(r.Initial) }

// lists reports whether r has the other node's own directory.
func (r Report) lists(other Report) bool {
	directory := r.Directories[other.Node]
	return directory != "" && directory == other.Directories[other.Node]
}

// compare counts the node IDs for which both reports have the same directory, and those
// for which they have different ones.
func (r Report) compare(other Report) (equal, different int) {
	for id, directory := range other.Directories {
		switch r.Directories[id] {
		case "":
		case directory:
			equal++
		default:
			different++
		}
	}
	return equal, different
}

// includes reports whether another node belongs to the cluster that r describes.
func (r Report) includes(other Report) bool {
	equal, different := r.compare(other)
	switch {
	case r.Origin != other.Origin, clusterid.Differ(r.ClusterID, other.ClusterID):
		return false
	case r.ClusterID != "" && r.ClusterID == other.ClusterID:
		return true
	case r.lists(other):
		return true
	case equal > 0 || different > 0:
		// One may differ within a cluster: members that never met a node's first
		// directory accept its second.
		return equal > different
	}
	// Any two majorities of the initial members overlap. Only before r has one can a
	// node of its cluster have a quorum without a directory that r knows.
	return !r.established() && slices.Equal(r.Initial, other.Initial)
}

// recoveredFrom reports whether r's cluster began as a node of the other one. A recovery
// changes the origin, and keeps the data directory.
func (r Report) recoveredFrom(other Report) bool {
	survivor := r.Initial[0] // a recovered cluster has only one
	later := datadir.Recoveries(r.Origin) > datadir.Recoveries(other.Origin)
	directory := r.Directories[survivor]
	return directory != "" && directory == other.Directories[survivor] && later
}

// with returns what a client knows after it has accepted another node of its cluster.
func (r Report) with(other Report) Report {
	other.ClusterID = cmp.Or(r.ClusterID, other.ClusterID)
	if len(r.Directories) > maxDirectories {
		return other
	}
	all := maps.Clone(r.Directories)
	maps.Copy(all, other.Directories)
	other.Directories = all
	other.Final = other.Final || r.Final // that never ends
	return other
}
