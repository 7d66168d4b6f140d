package server

import (
	"errors"
	"fmt"
	"hash/crc64"
	"os"
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/kv/server/internal/member"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
	"github.com/tenet-go/tenet/replicated"
)

// The cluster ID is a hash of the cluster's name. Without a configured name,
// release 2 hashes "", and later releases hash the default name. A cluster
// keeps the former, legacy ID: its upgraded members have legacyIDFile, and set
// legacyIDKey in the metadata table for the members that join later.
const (
	legacyIDFile = "LEGACY-CLUSTER-ID"
	legacyIDKey  = "cluster/legacy-id"
)

var legacyID, defaultID = hashName(""), hashName("tenet")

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

// keepLegacyID reports whether the data directory has the legacy ID. It marks a
// directory of release 2, which the node's start will make unrecognizable.
func (c *Config) keepLegacyID() (bool, error) {
	if c.Node.Dir == "" {
		return false, nil
	}
	entries, err := os.ReadDir(c.Node.Dir)
	if fileerr.CauseOf(err) != fileerr.Other {
		return false, err // the start reports any other error
	}
	has := func(name string) bool {
		return slices.ContainsFunc(entries, func(e os.DirEntry) bool { return e.Name() == name })
	}
	switch {
	case !has("IDENTITY"):
		return false, nil
	case has(legacyIDFile):
		return true, nil
	case c.Node.Cluster != "" || has(storeDir) || has("NODE-SETTINGS") || has("NODE-SETTINGS.copy"):
		return false, nil
	}
	dir, err := disk.OS(c.Node.Dir)
	if err != nil {
		return false, err
	}
	if id, err := host.ReadIdentity(dir); err != nil || !id.Log || hashName(id.Cluster) != defaultID {
		return false, err
	}
	file, err := dir.Create(legacyIDFile)
	if err != nil {
		return false, err
	}
	return true, errors.Join(file.Close(), dir.Sync())
}

func (s *Server) publishLegacyID() error {
	if s.cluster != legacyID {
		return nil
	}
	return s.updateMetadata(s.running, func(*meta.Table) (meta.Changes, error) { return meta.Changes{legacyIDKey: "kept"}, nil })
}
