package hashicorp

import (
	"fmt"
	"hash/crc32"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/rangetable"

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
	return owner{
		cluster:   clusterHash(id, quoteInUnicode15),
		directory: crc32.ChecksumIEEE(id.Folder[:]),
	}
}

// isOfCluster reports whether the owner belongs to the cluster of id.
func (o owner) isOfCluster(id host.Identity) bool {
	if o.cluster == clusterHash(id, quoteInUnicode15) {
		return true
	}
	// Release 6 quotes as its version of Go does, which may be 1.27.
	return o.cluster == clusterHash(id, strconv.Quote)
}

func clusterHash(id host.Identity, quote func(string) string) uint32 {
	text := fmt.Appendf(nil, "%s %s %d", quote(id.Cluster), quote(id.Origin), id.Nodes)
	return ownerBit + crc32.ChecksumIEEE(text)%ownerBit
}

// quoteInUnicode15 is the strconv.Quote of Go 1.26, which escapes all characters
// that are newer than Unicode 15.0. Later versions of Go know more characters, so
// their Quote would change a stored hash.
func quoteInUnicode15(s string) string {
	known := rangetable.Assigned("15.0.0")
	var quoted strings.Builder
	// Quote escapes what every version does, such as control characters and invalid bytes.
	for _, r := range strconv.Quote(s) {
		if unicode.Is(known, r) {
			quoted.WriteRune(r)
		} else {
			escape := strings.Trim(strconv.QuoteRuneToASCII(r), "'")
			quoted.WriteString(escape)
		}
	}
	return quoted.String()
}

func (o owner) encode() uint64 { return uint64(o.cluster)<<32 | uint64(o.directory) }

func decodeOwner(index uint64) owner {
	return owner{cluster: uint32(index >> 32), directory: uint32(index)}
}
