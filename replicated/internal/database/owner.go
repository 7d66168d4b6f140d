package database

import (
	"encoding/hex"
	"fmt"
	"hash/crc32"
	"strings"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/machine"
)

// owner names the log that a database belongs to. The database stores it (see
// rsm.Owner), unless it is empty. It consists of the data directory and the cluster's
// origin. Recover changes only the origin.
type owner string

const (
	// directoryFormat begins an owner.
	directoryFormat = "node %d, group %d, data directory %x"
	// originLabel separates the data directory from the origin.
	originLabel = ", origin "
)

// newOwner returns the owner of a node's database. discarded is the reason of the last
// quarantine that Repair has ended, or "".
func newOwner(id host.Identity, group uint64, discarded string) owner {
	directory := fmt.Sprintf(directoryFormat, id.Node, group, id.Folder)
	if discarded != "" {
		// The database that has diverged has another owner, and so is refused.
		directory += fmt.Sprintf(" after the repair of divergence %08x", crc32.ChecksumIEEE([]byte(discarded)))
	}
	return owner(directory + originLabel + id.Origin)
}

// directory returns the owner without the origin.
func (o owner) directory() string {
	directory, _, _ := strings.Cut(string(o), originLabel)
	return directory
}

// detached returns the owner with the directory ID that Detach has given to a copy, if
// it names the original of that copy. The database was copied along, and so continues
// as after Recover.
func (o owner) detached(id host.Identity) owner {
	original := datadir.DetachedFrom(id.Origin)
	if original == "" {
		return o
	}
	const label = "data directory "
	return owner(strings.Replace(string(o), label+original, label+hex.EncodeToString(id.Folder[:]), 1))
}

// isForeign reports whether the owner may be of another group or cluster. Clusters can
// agree in name, origin and node IDs, but not in the random IDs of their data
// directories. directoryIDs has those that this node knows, in hexadecimal. It learns
// them when it joins.
func (o owner) isForeign(group uint64, directoryIDs map[machine.NodeID]string) bool {
	var (
		node        machine.NodeID
		ownersGroup uint64
		directoryID []byte
	)
	if _, err := fmt.Sscanf(string(o), directoryFormat, &node, &ownersGroup, &directoryID); err != nil {
		return true
	}
	if ownersGroup != group {
		return true
	}
	known, ok := directoryIDs[node]
	return !ok || known != hex.EncodeToString(directoryID)
}
