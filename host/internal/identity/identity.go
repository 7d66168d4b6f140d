// Package identity reads, writes and compares the file that identifies the node and
// the cluster that own a data directory.
package identity

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
)

// ErrMismatch is host.ErrIdentity.
var ErrMismatch = errors.New("data directory of another node")

const (
	plainFormat = "tenet data folder, format 1"
	// catalogFormat is the format once a group was created or destroyed. Older
	// releases would start such a group with the wrong members, or revive it.
	catalogFormat = "tenet data folder, format 2 (with created or destroyed groups)"
	// finalFormat is the format once an upgrade from release 7 is final. That release
	// prints it when it refuses the directory.
	finalFormat = "tenet data folder, format 3 (for release 8 or later: there is no way back to release 7)"
)

// Identity is the content of the file. host.Identity documents the fields.
type Identity struct {
	Cluster    string           `json:"cluster"`
	Node       machine.NodeID   `json:"node"`
	Nodes      []machine.NodeID `json:"nodes"`
	Origin     string           `json:"origin"`
	Log        bool             `json:"log"`
	Unfinished bool             `json:"unfinished,omitempty"`
	Repaired   bool             `json:"repaired,omitempty"`
	Restored   bool             `json:"restored,omitempty"`
	ClusterID  string           `json:"cluster_id,omitempty"`

	// Empty means that the node waits for its cluster, so the directory has no data. The file
	// exists only to keep the directory ID, which an init may have recorded.
	Empty bool `json:"empty,omitempty"`
	// Repair is random, and new after each repair. It is 0 without one, and after one by
	// release 7 or earlier.
	Repair uint64 `json:"repair,omitempty"`
	// Directory is the random ID of the data directory.
	Directory [16]byte `json:"-"`
	// HasCatalog means that the file has the format for created or destroyed groups.
	HasCatalog bool `json:"-"`
	// Final means that the directory may have forms that release 7 cannot read.
	Final bool `json:"-"`
}

// file is an Identity as it is stored.
type file struct {
	Format string `json:"format"`
	Identity
	DirectoryID string `json:"folder"`
	// Catalog is HasCatalog in the finalFormat.
	Catalog bool `json:"catalog,omitempty"`
}

// Joined reports whether the node joined later, and so is not an initial member.
func (id Identity) Joined() bool { return !slices.Contains(id.Nodes, id.Node) }

// Original reports whether the directory is that of an initial member, and was never
// restored, recovered or repaired.
func (id Identity) Original() bool { return id.Origin == "" && !id.Repaired && !id.Joined() }

// DirectoryID returns Directory in hexadecimal, as peers store it.
func (id Identity) DirectoryID() string { return hex.EncodeToString(id.Directory[:]) }

// Write stores an identity durably.
func Write(dir disk.Folder, id Identity) error {
	stored := file{Format: plainFormat, Identity: id, DirectoryID: id.DirectoryID()}
	switch {
	case id.Final:
		stored.Format = finalFormat
		stored.Catalog = id.HasCatalog
	case id.HasCatalog:
		stored.Format = catalogFormat
	}
	if err := metafile.WriteJSON(dir, layout.IdentityFile, stored); err != nil {
		return fmt.Errorf("host: store the node's identity: %w", err)
	}
	return nil
}

// Read reads the identity of a data directory. It fails with fs.ErrNotExist if there
// is none.
func Read(dir disk.Folder) (Identity, error) {
	text, err := layout.Read(dir, layout.IdentityFile)
	if err != nil {
		return Identity{}, err
	}
	id, err := parse(text)
	if err != nil {
		return Identity{}, fmt.Errorf("host: the file %s: %w", layout.IdentityFile, err)
	}
	return id, nil
}

// ReadWithData is Read, but also fails with fs.ErrNotExist if the node is Empty.
func ReadWithData(dir disk.Folder) (Identity, error) {
	id, err := Read(dir)
	if err == nil && id.Empty {
		return Identity{}, fmt.Errorf("host: node %d has no data, because it has never had a cluster: %w", id.Node, fs.ErrNotExist)
	}
	return id, err
}

func parse(text []byte) (Identity, error) {
	var stored file
	if err := json.Unmarshal(text, &stored); err != nil {
		return Identity{}, err
	}
	if stored.Format != plainFormat && stored.Format != catalogFormat && stored.Format != finalFormat {
		return Identity{}, fmt.Errorf("the format is %q, expected %q", stored.Format, finalFormat)
	}
	id := stored.Identity
	directory, err := hex.DecodeString(stored.DirectoryID)
	if err != nil || len(directory) != len(id.Directory) {
		return Identity{}, fmt.Errorf("the directory ID is %q, expected %d hexadecimal digits",
			stored.DirectoryID, 2*len(id.Directory))
	}
	copy(id.Directory[:], directory)
	id.HasCatalog = stored.Format == catalogFormat || stored.Catalog
	id.Final = stored.Format == finalFormat
	return id, nil
}

// CheckOwner returns an error unless the identity is that of this node and cluster.
func (id Identity) CheckOwner(node machine.NodeID, cluster string) error {
	// Release 7 accepted a name that is not UTF-8, and JSON has replaced each wrong byte in it.
	asStored := string([]rune(cluster))
	if id.Cluster == asStored && id.Node == node {
		return nil
	}
	return fmt.Errorf("host: %w: it belongs to node %d of cluster %q, expected node %d of %q",
		ErrMismatch, id.Node, id.Cluster, node, cluster)
}

// CheckSameCluster returns an error unless two data directories belong to one cluster.
// The maps have the directory IDs that each has recorded.
func CheckSameCluster(a, b Identity, knownToA, knownToB map[machine.NodeID]string) error {
	differ := func(what string, atA, atB any) error {
		return fmt.Errorf("host: %w: nodes %d and %d are of different clusters: "+
			"%s is %v at the first and %v at the second", ErrMismatch, a.Node, b.Node, what, atA, atB)
	}
	switch {
	case a.Cluster != b.Cluster:
		return differ("the name", a.Cluster, b.Cluster)
	case a.Origin != b.Origin:
		return differ("the origin (a backup or a recovery)", cmp.Or(a.Origin, "none"), cmp.Or(b.Origin, "none"))
	case clusterid.Differ(a.ClusterID, b.ClusterID):
		return differ("the cluster ID", cmp.Or(a.ClusterID, "none"), cmp.Or(b.ClusterID, "none"))
	case !slices.Equal(a.Nodes, b.Nodes):
		return differ("the list of initial members", a.Nodes, b.Nodes)
	}
	for _, id := range nodeset.Sorted(knownToA) {
		if knownToB[id] != "" && knownToB[id] != knownToA[id] {
			return differ(fmt.Sprintf("the ID of the data directory of node %d", id), knownToA[id], knownToB[id])
		}
	}
	return nil
}
