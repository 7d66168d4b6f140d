package clusterid

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/machine"
)

// A cluster ID is a hash of one random text from each member. So two nodes that have asked
// the same members arrive at the same ID, and need no further agreement.
const (
	// initPrefix begins the ID of a cluster that was created empty. Each of its nodes has
	// had the ID from its first moment.
	initPrefix = "init-"
	// dataPrefix begins the ID of a cluster that began with data: it was restored,
	// recovered or detached, or is older than IDs. Its nodes serve before they have it.
	dataPrefix = "data-"
)

// ForInit returns the ID of the cluster that empty nodes with these random texts create.
func ForInit(texts map[machine.NodeID]string) string { return initPrefix + digest("", texts) }

// ForData returns the ID on which members with these data directories agree. A recovery
// keeps a directory, so the origin counts too.
func ForData(origin string, directories map[machine.NodeID]string) string {
	return dataPrefix + digest(origin, directories)
}

func digest(origin string, texts map[machine.NodeID]string) string {
	input := fmt.Appendf(nil, "%x", origin)
	for _, id := range slices.Sorted(maps.Keys(texts)) {
		input = fmt.Appendf(input, " %d=%x", id, texts[id])
	}
	return fmt.Sprintf("%.16x", sha256.Sum256(input))
}

// IsFromInit reports whether ForInit has returned an ID.
func IsFromInit(id string) bool { return strings.HasPrefix(id, initPrefix) }

// Differ reports whether the IDs of two nodes show them to be of different clusters. An ID
// is "" if the node's cluster began with data, and the node has none yet.
func Differ(a, b string) bool {
	if a == b {
		return false
	}
	bothKnown := a != "" && b != ""
	return bothKnown || IsFromInit(a) || IsFromInit(b)
}

// OriginForRelease7 returns the origin that a client of release 7 is told. Such a client
// knows no IDs, but never follows a cluster with another origin. An ID for data is left out,
// because it appears while those clients are connected.
func OriginForRelease7(origin, id string) string {
	if !IsFromInit(id) {
		return origin
	}
	return id
}
