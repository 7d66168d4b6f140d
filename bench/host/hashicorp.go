package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/metadb"

	"github.com/tenet-go/tenet/bench/internal/drive"
)

// hashicorp is a cluster of github.com/hashicorp/raft with its own TCP
// transport, its snapshot files, and github.com/hashicorp/raft-wal.
type hashicorp struct {
	nodes  []*hashicorpNode
	leader *hashicorpNode
}

type hashicorpNode struct {
	*raft.Raft
	fsm       *fsm
	log       *hashicorpLog
	transport *raft.NetworkTransport
}

// hashicorpConfig returns the default configuration with changes for
// throughput. BatchApplyCh is also set by Vault. The value of MaxAppendEntries
// was the fastest with 256 clients. The other changes only avoid unnecessary
// work.
func hashicorpConfig(id raft.ServerID) *raft.Config {
	config := raft.DefaultConfig()
	config.LocalID = id
	config.BatchApplyCh = true
	config.MaxAppendEntries = 1024
	config.NoLegacyTelemetry = true
	config.Logger = hclog.NewNullLogger()
	return config
}

func startHashicorp(ctx context.Context, dir string) (cluster, error) {
	listen, err := addresses(dir)(nodes)
	if err != nil {
		return nil, err
	}
	var members raft.Configuration
	for i, address := range listen {
		id := raft.ServerID(fmt.Sprint(i + 1))
		members.Servers = append(members.Servers, raft.Server{ID: id, Address: raft.ServerAddress(address)})
	}
	c := &hashicorp{}
	for _, member := range members.Servers {
		node, err := startHashicorpNode(filepath.Join(dir, string(member.ID)), member, members)
		if err != nil {
			return closed(c, err)
		}
		c.nodes = append(c.nodes, node)
	}
	i, err := drive.Leader(ctx, c.nodes, func(n *hashicorpNode) bool { return n.State() == raft.Leader })
	if err == nil {
		c.leader = c.nodes[i]
		err = c.leader.Barrier(startTimeout).Error()
	}
	if err != nil {
		return closed(c, err)
	}
	return c, nil
}

func startHashicorpNode(dir string, member raft.Server, members raft.Configuration) (*hashicorpNode, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	log, err := openHashicorpLog(dir)
	if err != nil {
		return nil, err
	}
	// Consul also puts a cache of this size in front of its log.
	cache, err := raft.NewLogCache(512, log)
	if err != nil {
		return nil, errors.Join(err, log.Close())
	}
	snapshots, err := raft.NewFileSnapshotStoreWithLogger(dir, 2, hclog.NewNullLogger())
	if err != nil {
		return nil, errors.Join(err, log.Close())
	}
	transport, err := raft.NewTCPTransportWithConfig(string(member.Address), nil, &raft.NetworkTransportConfig{
		MaxPool: 3, Timeout: 10 * time.Second, Logger: hclog.NewNullLogger(),
	})
	if err != nil {
		return nil, errors.Join(err, log.Close())
	}
	config, app := hashicorpConfig(member.ID), &fsm{}
	err = raft.BootstrapCluster(config, cache, log, snapshots, transport, members)
	if errors.Is(err, raft.ErrCantBootstrap) {
		err = nil // the folder already has a cluster
	}
	var node *raft.Raft
	if err == nil {
		node, err = raft.NewRaft(config, app, cache, log, snapshots, transport)
	}
	if err != nil {
		return nil, errors.Join(err, transport.Close(), log.Close())
	}
	return &hashicorpNode{node, app, log, transport}, nil
}

// hashicorpLog is a log that closes all its files. A wal.WAL does not close the
// database that it keeps next to its segments, and so keeps its lock.
type hashicorpLog struct {
	*wal.WAL
	meta metadb.BoltMetaDB
}

func openHashicorpLog(dir string) (*hashicorpLog, error) {
	log := &hashicorpLog{}
	var err error
	log.WAL, err = wal.Open(dir, wal.WithMetaStore(&log.meta), wal.WithLogger(hclog.NewNullLogger()))
	if err != nil {
		return nil, errors.Join(err, log.meta.Close())
	}
	return log, nil
}

// Close closes the log.
func (l *hashicorpLog) Close() error { return errors.Join(l.WAL.Close(), l.meta.Close()) }

// Do applies a command.
func (c *hashicorp) Do(_ context.Context, command string) (string, error) {
	future := c.leader.Apply([]byte(command), 0)
	if err := future.Error(); err != nil {
		return "", err
	}
	return future.Response().(string), nil
}

// Read asks the leader to verify that it still leads. A leader has applied all
// commands that it has answered.
func (c *hashicorp) Read(_ context.Context, key string) (string, error) {
	if err := c.leader.VerifyLeader().Error(); err != nil {
		return "", err
	}
	c.leader.fsm.mutex.RLock()
	defer c.leader.fsm.mutex.RUnlock()
	return c.leader.fsm.store.get(key), nil
}

// Snapshot makes the leader take a snapshot, which also compacts its log.
func (c *hashicorp) Snapshot(context.Context) error { return c.leader.Snapshot().Error() }

// Close stops the nodes.
func (c *hashicorp) Close() error {
	var errs []error
	for _, node := range c.nodes {
		errs = append(errs, node.Shutdown().Error(), node.transport.Close(), node.log.Close())
	}
	return errors.Join(errs...)
}

// fsm is the application with the interface of hashicorp/raft. The mutex is for
// reads.
type fsm struct {
	mutex sync.RWMutex
	store store
}

var _ raft.BatchingFSM = (*fsm)(nil)

// Apply applies one entry.
func (f *fsm) Apply(entry *raft.Log) any { return f.ApplyBatch([]*raft.Log{entry})[0] }

// ApplyBatch applies entries.
func (f *fsm) ApplyBatch(entries []*raft.Log) []any {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	results := make([]any, len(entries))
	for i, entry := range entries {
		if entry.Type == raft.LogCommand {
			results[i] = f.store.Apply(entry.Index, string(entry.Data))
		}
	}
	return results
}

// Snapshot returns a view of the state.
func (f *fsm) Snapshot() (raft.FSMSnapshot, error) { return persister{f.store.Snapshot()}, nil }

// Restore replaces the state.
func (f *fsm) Restore(in io.ReadCloser) error {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	return errors.Join(f.store.Restore(in), in.Close())
}

type persister struct{ io.WriterTo }

// Persist writes the snapshot.
func (p persister) Persist(sink raft.SnapshotSink) error {
	if _, err := p.WriteTo(sink); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

// Release does nothing.
func (persister) Release() {}
