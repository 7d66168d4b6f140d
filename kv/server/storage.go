package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/roster"

	"github.com/prometheus/client_golang/prometheus"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/shortage"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
	"github.com/tenet-go/tenet/kv/server/internal/pebblestore"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// DefaultCache is the default of Config.Cache.
const DefaultCache = 128 << 20

// checkpointBytes is the default of Node.SnapshotBytes for a store on disk. The log
// is kept in memory, and a checkpoint costs only a flush.
const checkpointBytes = 16 << 20

// indexValues is how many bytes of small values the store's index holds. That is
// enough for all such values of 130,000 keys.
const indexValues = 16 << 20

// metadataReserve is the disk space that lets the store start on a full disk. It holds
// a manifest of thousands of files.
const metadataReserve = 1 << 20

// storeDir is the subdirectory of the data directory that holds the database.
const storeDir = "kv"

// onDisk is the replicated application with its state in Pebble.
type onDisk struct {
	withMetadata
	gate
	db      *pebblestore.DB
	close   func() error
	logger  *slog.Logger
	commits prometheus.Histogram
}

var _ rsm.Persistent = (*onDisk)(nil)

// onDisk reports whether the store is a database in the data directory.
func (c *Config) onDisk() bool {
	if c.InMemory || c.Node.Folder != nil || c.Node.Dir == "" {
		return false
	}
	if c.Node.Log == nil {
		return true
	}
	log, err := c.Node.Log(replicated.LogConfig{Nodes: []machine.NodeID{1, 2, 3}, ElectionTimeout: c.Node.ElectionTimeout})
	_, supported := log.(replog.Replacer)
	return supported || err != nil
}

// startNode opens the store and starts the node.
func (s *Server) startNode(ctx context.Context) (err error) {
	c := &s.config
	if !c.onDisk() {
		s.service = client.NewService()
		s.node, err = replicated.Start(ctx, inMemory{withMetadata{s.service, s.meta}, gate{server: s, isInMemory: true}}, c.Node)
		return err
	}
	c.Node.SnapshotBytes = cmp.Or(c.Node.SnapshotBytes, checkpointBytes)
	if err := c.setStoreAside(); err != nil {
		return fmt.Errorf("kv server: the data directory %s: %w", c.Node.Dir, fileerr.Explain(err))
	}
	dir := filepath.Join(c.Node.Dir, storeDir)
	_, missing := os.Stat(dir)
	_, missingParent := os.Stat(c.Node.Dir)
	db, state, err := pebblestore.Open(pebblestore.Options{
		Dir:         dir,
		Logger:      c.Node.Logger,
		Cache:       cmp.Or(c.Cache, DefaultCache),
		MemTable:    8 << 20,
		Recent:      4 << 20,
		IndexValues: indexValues,
		Reserve:     metadataReserve,
	})
	switch {
	case shortage.Is(err):
		return fmt.Errorf("kv server: %w; %s, and start again", err, shortage.Remedy(err))
	case errors.Is(err, disk.ErrLocked) || errors.Is(err, fs.ErrPermission) || fileerr.CauseOf(err) != fileerr.Other:
		return fmt.Errorf("kv server: %w", fileerr.Explain(err))
	case err != nil:
		return fmt.Errorf("kv server: %w; see docs/etcd/storage.md#crashes-and-disk-failures", err)
	}
	if err = s.useStore(db, state); err == nil {
		s.node, err = replicated.Start(ctx, s.disk, c.Node)
	}
	if err == nil {
		return nil
	}
	err = errors.Join(err, db.Close())
	if errors.Is(missing, fs.ErrNotExist) { // the directory may not even be Tenet's
		err = errors.Join(err, os.RemoveAll(dir))
	}
	if errors.Is(missingParent, fs.ErrNotExist) {
		_ = os.Remove(c.Node.Dir) // fails unless it is empty
	}
	if errors.Is(err, roster.ErrAsidePending) {
		s.disk = nil
		return s.startNode(ctx) // it begins with setStoreAside, so this happens once
	}
	return err
}

// SetsDatabaseAside keeps a named node from overwriting the database of an old copy.
func (*onDisk) SetsDatabaseAside(private.Key) {}

// useStore makes an open database the server's store.
func (s *Server) useStore(db *pebblestore.DB, state *kv.State) error {
	table, err := meta.Decode(db.Metadata())
	if err != nil {
		return err
	}
	s.meta.Set(table)
	s.service = client.NewServiceOf(state)
	s.disk = &onDisk{withMetadata{s.service, s.meta}, gate{server: s}, db, sync.OnceValue(db.Close), s.config.Node.Logger, newCommitHistogram()}
	s.disk.followRules()
	return nil
}

// stopOnFailure stops the server and its node if the store fails. The node by
// itself would notice only at its next command.
func (s *Server) stopOnFailure() {
	if s.disk == nil {
		return
	}
	select {
	case <-s.disk.db.Failed():
		s.config.Node.Logger.Error("stopping the server", "error", s.disk.db.Err())
		s.stop(rpctypes.ErrGRPCStopped)
		_ = s.node.Close(s.running) // at once; Close reports the store's error
	case <-s.running.Done():
	}
}

// storeErr returns the failure of the store. A read is valid only if storeErr
// returns nil after it.
func (s *Server) storeErr() error {
	if s.disk == nil {
		return nil
	}
	return s.disk.db.Err()
}

// closeStore closes the store after the node.
func (s *Server) closeStore() error {
	if s.disk == nil {
		return nil
	}
	closed := make(chan error, 1)
	go func() { closed <- s.disk.close() }()
	select {
	case err := <-closed:
		return err
	case <-time.After(30 * time.Second):
		return errors.New("kv server: closing the store timed out, probably because the disk is stalled")
	}
}

// dbSize returns the size of the store, and the part that counts toward its
// limit. etcd's tools expect 0 < inUse <= size, even if the files are smaller.
func (s *Server) dbSize(usage uint64) (size, inUse int64) {
	inUse = max(int64(usage), 1)
	if s.disk == nil {
		return inUse, inUse
	}
	return max(s.disk.db.Size(), inUse), inUse
}

func (a *onDisk) ApplyBatch(batch []rsm.Call) error {
	for i := range batch {
		a.db.AwaitSpace()
		batch[i].Result = a.Apply(batch[i].Index, batch[i].Command)
	}
	return a.db.Err()
}

func (a *onDisk) Commit(records []rsm.Record) error {
	defer prometheus.NewTimer(a.commits).ObserveDuration()
	return a.db.Commit(records, a.meta.Table().Encode())
}

func (a *onDisk) Record(key uint32) (string, error) { return a.db.Record(key) }

func (a *onDisk) Sync() error { return a.db.Sync() }

// StoreProblem adds the failures that the store retries to the node's status.
func (a *onDisk) StoreProblem() (full bool, err error) {
	err = a.db.Problem()
	return shortage.OfSpace(err), err
}

// StoreShortage makes the node treat a store that cannot write like a full log.
func (a *onDisk) StoreShortage() error { return a.db.Full() }

// Restore also migrates a data directory that has a snapshot but no database.
func (a *onDisk) Restore(snapshot io.Reader) error {
	a.logger.Info("loading a snapshot into the store on disk")
	in := &loading{Reader: snapshot, logger: a.logger, began: time.Now()}
	if err := a.withMetadata.Restore(in); err != nil {
		return err
	}
	a.logger.Info("loaded the snapshot", "MiB", in.read>>20, "took", time.Since(in.began).Round(time.Millisecond))
	return nil
}

// loading logs the progress of a restore every 5 seconds.
type loading struct {
	io.Reader
	logger *slog.Logger
	began  time.Time
	logged time.Duration
	read   int64
}

func (l *loading) Read(b []byte) (int, error) {
	n, err := l.Reader.Read(b)
	l.read += int64(n)
	if elapsed := time.Since(l.began); elapsed-l.logged >= 5*time.Second {
		l.logged = elapsed
		l.logger.Info("still loading the snapshot", "MiB", l.read>>20)
	}
	return n, err
}
