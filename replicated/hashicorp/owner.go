package hashicorp

import (
	"fmt"
	"hash/crc32"

	"github.com/tenet-go/tenet/host"
)

// owner identifies the node that has written a snapshot to Config.Snapshots. The index
// of a snapshot from another log would make the server skip commands. An owner is
// stored as the ConfigurationIndex, which Tenet has no other use for.
type owner struct {
	// cluster is a hash of the name, the origin and the founders, which two clusters
	// can share. directory is a hash of the random ID of the data directory.
	cluster, directory uint32
}

// ownerBit keeps an owner apart from the indexes of hashicorp/raft. The bit above it
// stays 0, for stores that keep an index in an int64.
const ownerBit = 1 << 30

func ownerOf(id host.Identity) owner {
	cluster := fmt.Appendf(nil, "%q %q %d", id.Cluster, id.Origin, id.Nodes)
	return owner{
		cluster:   ownerBit + crc32.ChecksumIEEE(cluster)%ownerBit,
		directory: crc32.ChecksumIEEE(id.Folder[:]),
	}
}

func (o owner) encode() uint64 { return uint64(o.cluster)<<32 | uint64(o.directory) }

func decodeOwner(index uint64) owner {
	return owner{cluster: uint32(index >> 32), directory: uint32(index)}
}
