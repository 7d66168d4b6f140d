package host

import (
	"slices"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/internal/founding"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
)

// Identity identifies the node and cluster that own a data directory. It is
// stored as JSON.
type Identity struct {
	// Cluster is the cluster name, and Node is the node ID. Nodes lists all
	// members in ascending order or, with Config.Dynamic, the initial members.
	Cluster string           `json:"cluster"`
	Node    machine.NodeID   `json:"node"`
	Nodes   []machine.NodeID `json:"nodes"`
	// ClusterID is random, and tells the cluster from all others. It is "" on an empty
	// node. After an upgrade from release 7, a restore or a recovery, it is "" until all
	// members have run at the same time.
	ClusterID string `json:"cluster_id,omitempty"`
	// Origin identifies the backup or recovery from which the cluster started,
	// or is "" if it started empty. Nodes with different origins reject each
	// other.
	Origin string `json:"origin"`
	// Log means that the write-ahead log was created. If the log is missing
	// after that, the node does not start, because it would have forgotten its
	// votes.
	Log bool `json:"log"`
	// Unfinished means that Create or Repair has not finished, so no node can
	// start in the directory.
	Unfinished bool `json:"unfinished,omitempty"`
	// Repaired means that the node has lost records, so even a group without
	// records may have voted.
	Repaired bool `json:"repaired,omitempty"`
	// Restored means that Create or Adopt created the node's cluster. Release
	// 2 did not set this field, and would ignore the log entries that
	// make such a cluster skip revisions and fencing tokens (see
	// replicated.Renumberer). Nodes with different values of Restored therefore
	// reject each other.
	Restored bool `json:"restored,omitempty"`
	// Folder is a random ID of the data directory. It distinguishes two
	// directories with the same node ID.
	Folder [16]byte `json:"-"`
}

func exportIdentity(id identity.Identity) Identity {
	return Identity{
		Cluster:    id.Cluster,
		Node:       id.Node,
		Nodes:      id.Nodes,
		ClusterID:  id.ClusterID,
		Origin:     id.Origin,
		Log:        id.Log,
		Unfinished: id.Unfinished,
		Repaired:   id.Repaired,
		Restored:   id.Restored,
		Folder:     id.Directory,
	}
}

// Joined reports whether the node joined later, and so is not an initial
// member.
func (id Identity) Joined() bool { return !slices.Contains(id.Nodes, id.Node) }

// ErrIdentity means that a data directory belongs to another node or cluster.
var ErrIdentity = identity.ErrMismatch

// ErrUnfinished means that Create or Repair has failed or was interrupted.
var ErrUnfinished = founding.ErrUnfinished

// ErrMetadata means that a metadata file of the data directory, such as
// IDENTITY, is corrupt and has no intact copy. A file that cannot be read is not
// corrupt: that error matches its cause, such as fs.ErrPermission.
var ErrMetadata = metafile.ErrCorrupt

// ErrNoResponse means that a node with Config.Join has reached no running node.
// Open can be retried.
var ErrNoResponse = founding.ErrNoResponse

// ErrTwoClusters means that the node refuses to run, because its configuration
// leads to a cluster that was restored or recovered in the place of its own.
var ErrTwoClusters = clusterid.ErrTwoClusters

// ErrRejected means that the node refuses to run, because its peers reject its
// settings, or its data directory as foreign, a clone or an old copy.
var ErrRejected = clusterid.ErrRejected

// ReadIdentity reads the identity of a data directory. It fails with
// fs.ErrNotExist if there is none, or if the node has never had a cluster.
func ReadIdentity(folder disk.Folder) (Identity, error) {
	id, err := identity.ReadWithData(folder)
	return exportIdentity(id), err
}

// SameCluster returns an error unless both hosts' data directories belong to
// one cluster. If name, origin and initial members are equal, it compares the
// directory IDs that the two nodes have recorded for their peers.
func (h *Host) SameCluster(other *Host) error {
	return identity.CheckSameCluster(h.identity, other.identity, h.allDirectoryIDs(), other.allDirectoryIDs())
}
