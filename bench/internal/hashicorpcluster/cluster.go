// Package hashicorpcluster runs three nodes of github.com/hashicorp/raft, for
// Tenet's own tests and benchmarks. They use its TCP transport, its snapshot
// files, and github.com/hashicorp/raft-wal.
package hashicorpcluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/metadb"

	"github.com/tenet-go/tenet/bench/internal/drive"
)

// Cluster is a running cluster. App is the FSM of its Leader.
type Cluster[A raft.FSM] struct {
	Leader *raft.Raft
	App    A
	nodes  []*hashicorpNode
}

type hashicorpNode struct {
	*raft.Raft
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

// Start starts the nodes in dir, on loopback addresses that it gets from
// addresses, and waits for a leader.
func Start[A raft.FSM](ctx context.Context, dir string, addresses func(int) ([]string, error), newApp func() A) (*Cluster[A], error) {
	return StartBehind(ctx, nil, dir, addresses, newApp)
}

// StartBehind is like Start for nodes behind proxies. listen maps the address of
// a proxy to the listen address of its node.
func StartBehind[A raft.FSM](
	ctx context.Context, listen map[string]string, dir string, addresses func(int) ([]string, error), newApp func() A,
) (*Cluster[A], error) {
	peers, err := addresses(3)
	if err != nil {
		return nil, err
	}
	var members raft.Configuration
	for i, address := range peers {
		id := raft.ServerID(fmt.Sprint(i + 1))
		members.Servers = append(members.Servers, raft.Server{ID: id, Address: raft.ServerAddress(address)})
	}
	c, apps := &Cluster[A]{}, []A{newApp(), newApp(), newApp()}
	for i, member := range members.Servers {
		node, err := startHashicorpNode(filepath.Join(dir, string(member.ID)), cmp.Or(listen[peers[i]], peers[i]), member, members, apps[i])
		if err != nil {
			return nil, errors.Join(err, c.Close())
		}
		c.nodes = append(c.nodes, node)
	}
	i, err := drive.Leader(ctx, c.nodes, func(n *hashicorpNode) bool { return n.State() == raft.Leader })
	if err == nil {
		c.Leader, c.App = c.nodes[i].Raft, apps[i]
		err = c.Leader.Barrier(time.Minute).Error()
	}
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

func startHashicorpNode(dir, listen string, member raft.Server, members raft.Configuration, app raft.FSM) (*hashicorpNode, error) {
	advertise, err := net.ResolveTCPAddr("tcp", string(member.Address))
	if err != nil {
		return nil, err
	}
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
	transport, err := raft.NewTCPTransportWithConfig(listen, advertise, &raft.NetworkTransportConfig{
		MaxPool: 3, Timeout: 10 * time.Second, Logger: hclog.NewNullLogger(),
	})
	if err != nil {
		return nil, errors.Join(err, log.Close())
	}
	config := hashicorpConfig(member.ID)
	err = raft.BootstrapCluster(config, cache, log, snapshots, transport, members)
	if errors.Is(err, raft.ErrCantBootstrap) {
		err = nil // the directory already has a cluster
	}
	var node *raft.Raft
	if err == nil {
		node, err = raft.NewRaft(config, app, cache, log, snapshots, transport)
	}
	if err != nil {
		return nil, errors.Join(err, transport.Close(), log.Close())
	}
	return &hashicorpNode{node, log, transport}, nil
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

// SnapshotAll makes all nodes take a snapshot at the same time.
func (c *Cluster[A]) SnapshotAll(ctx context.Context) error {
	return drive.Together(ctx, len(c.nodes), func(_ context.Context, i int) error { return c.nodes[i].Snapshot().Error() })
}

// Close stops the nodes.
func (c *Cluster[A]) Close() error {
	var errs []error
	for _, node := range c.nodes {
		errs = append(errs, node.Shutdown().Error(), node.transport.Close(), node.log.Close())
	}
	return errors.Join(errs...)
}
