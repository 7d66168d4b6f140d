package server

import (
	"fmt"
	"hash/crc64"

	"github.com/tenet-go/tenet/kv/server/internal/member"
	"github.com/tenet-go/tenet/replicated"
)

// defaultID is the ID of a cluster without a configured name. For legacyID, see
// old_formats.go.
var defaultID = hashName("tenet")

func hashName(name string) uint64 {
	return crc64.Checksum([]byte("tenet "+name), crc64.MakeTable(crc64.ECMA))
}

// deriveClusterID returns the cluster ID by the data directory alone. Clusters that
// were started with etcd's flags share a name, and differ in their first node IDs.
func deriveClusterID(node replicated.Status, legacy bool) uint64 {
	switch {
	case legacy:
		return legacyID
	case len(node.FirstNodes) > 0 && node.FirstNodes[0] >= member.FirstDerivedID:
		return hashName(fmt.Sprintf("%s %d", node.Cluster, node.FirstNodes))
	default:
		return hashName(node.Cluster)
	}
}

// clusterID returns the ID in response headers.
func (s *Server) clusterID() uint64 {
	if s.cluster == defaultID && s.meta.Table().Get(legacyIDKey) != "" {
		return legacyID
	}
	return s.cluster
}
