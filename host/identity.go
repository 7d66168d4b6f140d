package host

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/internal/sched"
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
	// 20c9781 did not set this field, and would ignore the log entries that
	// make such a cluster skip revisions and fencing tokens (see
	// replicated.Renumberer). Nodes with different values of Restored therefore
	// reject each other.
	Restored bool `json:"restored,omitempty"`
	// Folder is a random ID of the data directory. It distinguishes two
	// directories with the same node ID.
	Folder [16]byte `json:"-"`

	cataloged bool // the file has catalogFormat
}

// Joined reports whether the node joined later, and so is not an initial
// member.
func (id Identity) Joined() bool { return !slices.Contains(id.Nodes, id.Node) }

func (id Identity) folderText() string { return hex.EncodeToString(id.Folder[:]) }

// identityText is the content of the file.
type identityText struct {
	Format string `json:"format"`
	Identity
	Folder string `json:"folder"`
}

// ErrIdentity means that a data directory belongs to another node or cluster.
var ErrIdentity = errors.New("data directory of another node")

// ErrUnfinished means that Create or Repair has failed or was interrupted.
var ErrUnfinished = errors.New("host: the data directory is incomplete, because a restore or repair did not finish: run it again")

const (
	identityFile   = "IDENTITY"
	identityFormat = "tenet data folder, format 1"
	// catalogFormat is the format once a group was created or destroyed. Older
	// releases would start such a group with the wrong members, or revive it.
	catalogFormat = "tenet data folder, format 2 (with created or destroyed groups)"
)

// NewOrigin returns a new random value for Identity.Origin.
func NewOrigin() string { return sched.Of().Text() }

// identify reads the identity of a directory, or gives it one if it is empty.
func identify(folder disk.Folder, c *Config) (Identity, error) {
	id, err := ReadIdentity(folder)
	if errors.Is(err, fs.ErrNotExist) && !c.Offline {
		if err := checkEmpty(folder, c.Join); err != nil {
			return Identity{}, err
		}
		return firstStart(folder, c, newIdentity(c))
	}
	if err == nil && !id.Unfinished && !c.Offline {
		id, err = correct(folder, c, id)
	}
	switch {
	case err != nil:
		return Identity{}, err
	case id.Unfinished:
		return Identity{}, ErrUnfinished
	case c.Offline:
		return id, nil
	case id.Cluster != c.Cluster || id.Node != c.ID:
		return Identity{}, otherNode(id, c)
	case !c.Dynamic && !c.MembersChange && !slices.Equal(id.Nodes, c.nodes()):
		return Identity{}, fmt.Errorf("host: %w: its cluster has the nodes %v, expected %v", ErrIdentity, id.Nodes, c.nodes())
	}
	if err := checkSettings(folder, c, id); err != nil || c.Dynamic || slices.Equal(id.Nodes, c.nodes()) {
		return id, err
	}
	id.Nodes = c.nodes()
	return id, writeIdentity(folder, id)
}

func otherNode(id Identity, c *Config) error {
	return fmt.Errorf("host: %w: it belongs to node %d of cluster %q, expected node %d of %q", ErrIdentity, id.Node, id.Cluster, c.ID, c.Cluster)
}

// firstStart validates a new identity, completes it, and stores it.
func firstStart(folder disk.Folder, c *Config, id Identity) (Identity, error) {
	if err := c.checkFirstStart(id); err != nil {
		return Identity{}, err
	}
	if c.Join {
		if err := join(folder, c, &id); err != nil {
			return Identity{}, err
		}
	}
	if err := c.reserve(); err != nil {
		return Identity{}, err
	}
	return id, writeIdentity(folder, id)
}

func newIdentity(c *Config) Identity {
	id := Identity{Cluster: c.Cluster, Node: c.ID, Nodes: c.nodes()}
	c.scheduler().Read(id.Folder[:])
	return id
}

// checkEmpty fails if a directory without an identity has files, or the data of
// a node that has lost its identity, or those of etcd. Other subdirectories may be
// the application's own, or the file system's. It changes nothing.
func checkEmpty(folder disk.Folder, joins bool) error {
	names, err := folder.Names()
	erased := slices.Contains(names, datadir.ErasedFile)
	if erased { // the application's files have outlived a removed node
		names, err = datadir.Files(folder)
	}
	if err != nil {
		return fmt.Errorf("host: read the data directory: %w", err)
	}
	// A first start may have been interrupted. A node that joins stores its peers
	// before its identity.
	names = slices.DeleteFunc(names, func(name string) bool {
		file := metafile.Name(name)
		if joins && strings.HasPrefix(file, strings.TrimSuffix(incompleteFile, "%d")) { // about the predecessor's database
			return true
		}
		return file == identityFile && strings.HasSuffix(name, metafile.NewSuffix) || joins && (file == peersFile || file == addressesFile)
	})
	subs, err := folder.Subs()
	if err != nil {
		return fmt.Errorf("host: read the data directory: %w", err)
	}
	for _, name := range subs {
		if !erased && hasData(folder, name) {
			names = append(names, name+"/")
		}
	}
	if len(names) > 0 {
		return fmt.Errorf("host: the data directory has %s but no file %s, expected an empty directory or a node's data", names[0], identityFile)
	}
	return nil
}

// hasData reports whether a subdirectory has the data of a node or of etcd.
func hasData(parent disk.Folder, name string) bool {
	if name != "log" && name != "member" {
		return strings.HasPrefix(name, "blobs-")
	}
	folder, err := parent.Sub(name)
	if err != nil {
		return true
	}
	if name == "member" {
		subs, _ := folder.Subs() // then it is not recognized
		return slices.Contains(subs, "wal") || slices.Contains(subs, "snap")
	}
	segments, err := folder.Names()
	return err != nil || len(segments) > 0
}

func writeIdentity(folder disk.Folder, id Identity) error {
	format := identityFormat
	if id.cataloged {
		format = catalogFormat
	}
	if err := metafile.WriteJSON(folder, identityFile, identityText{format, id, id.folderText()}); err != nil {
		return fmt.Errorf("host: store the node's identity: %w", err)
	}
	return nil
}

// ReadIdentity reads the identity of a data directory. It fails with
// fs.ErrNotExist if there is none.
func ReadIdentity(folder disk.Folder) (Identity, error) {
	text, err := readMetadata(folder, identityFile)
	if err != nil {
		return Identity{}, err
	}
	id, err := parseIdentity(text)
	if err != nil {
		return Identity{}, fmt.Errorf("host: the file %s: %w", identityFile, err)
	}
	return id, nil
}

func parseIdentity(text []byte) (id Identity, err error) {
	var file identityText
	if err := json.Unmarshal(text, &file); err != nil {
		return id, err
	}
	folder, err := hex.DecodeString(file.Folder)
	switch {
	case file.Format != identityFormat && file.Format != catalogFormat:
		return id, fmt.Errorf("the format is %q, expected %q", file.Format, identityFormat)
	case err != nil || len(folder) != len(id.Folder):
		return id, fmt.Errorf("the directory ID is %q, expected %d hexadecimal digits", file.Folder, 2*len(id.Folder))
	}
	id = file.Identity
	id.cataloged = file.Format == catalogFormat
	copy(id.Folder[:], folder)
	return id, nil
}
