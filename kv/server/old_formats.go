package server

import (
	"errors"
	"os"
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
)

// The cluster ID is a hash of the cluster's name. Without a configured name,
// release 2 hashes "", and later releases hash the default name. A cluster
// keeps the former, legacy ID: its upgraded members have legacyIDFile, and set
// legacyIDKey in the metadata table for the members that join later.
const (
	legacyIDFile = "LEGACY-CLUSTER-ID"
	legacyIDKey  = "cluster/legacy-id"
)

var legacyID = hashName("")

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
