package main

import (
	"errors"
	"path/filepath"
	"sync/atomic"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/metadb"
)

const (
	onBolt   = "raft-boltdb"
	onWAL    = "raft-wal"
	inMemory = "memory"
)

var stores = []string{onBolt, onWAL, inMemory}

// storage has the stores of one server.
type storage struct {
	logs      *countedLogs
	stable    raft.StableStore
	snapshots raft.SnapshotStore
	close     func() error
}

func openStorage(dir, store string) (storage, error) {
	if store == inMemory {
		both := raft.NewInmemStore()
		return newStorage(both, raft.NewInmemSnapshotStore(), func() error { return nil })
	}
	// This also creates the directory.
	snapshots, err := raft.NewFileSnapshotStoreWithLogger(dir, 2, hclog.NewNullLogger())
	if err != nil {
		return storage{}, err
	}
	if store == onBolt {
		both, err := raftboltdb.NewBoltStore(filepath.Join(dir, "raft.db"))
		if err != nil {
			return storage{}, err
		}
		return newStorage(both, snapshots, both.Close)
	}
	// A WAL does not close the database beside its segments.
	meta := new(metadb.BoltMetaDB)
	both, err := wal.Open(dir, wal.WithMetaStore(meta), wal.WithLogger(hclog.NewNullLogger()))
	if err != nil {
		return storage{}, errors.Join(err, meta.Close())
	}
	return newStorage(both, snapshots, func() error { return errors.Join(both.Close(), meta.Close()) })
}

type logAndStableStore interface {
	raft.LogStore
	raft.StableStore
}

func newStorage(both logAndStableStore, snapshots raft.SnapshotStore, closeAll func() error) (storage, error) {
	// Consul also puts a cache of this size in front of its log.
	cache, err := raft.NewLogCache(512, both)
	if err != nil {
		return storage{}, errors.Join(err, closeAll())
	}
	return storage{logs: &countedLogs{LogCache: cache}, stable: both, snapshots: snapshots, close: closeAll}, nil
}

// countedLogs counts the calls that append. Each costs raft-wal one sync, and
// raft-boltdb two.
type countedLogs struct {
	*raft.LogCache
	appends atomic.Int64
}

func (c *countedLogs) StoreLogs(logs []*raft.Log) error {
	c.appends.Add(1)
	return c.LogCache.StoreLogs(logs)
}
