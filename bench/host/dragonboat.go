package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"sync"
	"time"

	"github.com/lni/dragonboat/v4"
	"github.com/lni/dragonboat/v4/client"
	"github.com/lni/dragonboat/v4/config"
	"github.com/lni/dragonboat/v4/logger"
	"github.com/lni/dragonboat/v4/statemachine"

	"github.com/tenet-go/tenet/bench/internal/drive"
)

const (
	boatGroup   = 1
	boatTimeout = time.Minute
)

// boat is a cluster of github.com/lni/dragonboat with one Raft group.
type boat struct {
	nodes  []*dragonboat.NodeHost
	leader *dragonboat.NodeHost
	// sessions holds no-op sessions, which do not deduplicate commands. Several
	// of them spread the clients over dragonboat's locks.
	sessions sync.Pool
}

// startDragonboat returns the start function for a log store. Nil selects the
// default, Pebble.
func startDragonboat(logStore config.LogDBFactory) func(context.Context, string, *network) (cluster, error) {
	return func(ctx context.Context, dir string, net *network) (cluster, error) {
		silenceDragonboat()
		c := &boat{}
		if err := c.start(ctx, dir, net, logStore); err != nil {
			return nil, errors.Join(err, c.Close())
		}
		return c, nil
	}
}

func (c *boat) start(ctx context.Context, dir string, net *network, logStore config.LogDBFactory) error {
	peers, err := net.addresses(3)
	if err != nil {
		return err
	}
	members := map[uint64]string{1: peers[0], 2: peers[1], 3: peers[2]}
	// One group uses one worker and one shard of the log store.
	expert := config.GetDefaultExpertConfig()
	expert.LogDBFactory, expert.LogDB.Shards, expert.Engine.ExecShards = logStore, 1, 1
	newApp := func(_, _ uint64) statemachine.IConcurrentStateMachine { return &boatApp{} }
	for id, address := range members {
		node, err := dragonboat.NewNodeHost(config.NodeHostConfig{
			NodeHostDir: filepath.Join(dir, fmt.Sprint(id)), RTTMillisecond: 100,
			RaftAddress: address, ListenAddress: net.listen[address], Expert: expert,
		})
		if err != nil {
			return err
		}
		c.nodes = append(c.nodes, node)
		err = node.StartConcurrentReplica(members, false, newApp, config.Config{
			ShardID: boatGroup, ReplicaID: id, CheckQuorum: true, PreVote: true,
			ElectionRTT: 10, HeartbeatRTT: 1, CompactionOverhead: 10_000,
		})
		if err != nil {
			return err
		}
	}
	// A leader serves reads once it has committed an entry of its term.
	i, err := drive.Leader(ctx, c.nodes, func(n *dragonboat.NodeHost) bool {
		id, _, known, err := n.GetLeaderID(boatGroup)
		if err != nil || !known || members[id] != n.RaftAddress() {
			return false
		}
		_, err = boatRead(n, "")
		return err == nil
	})
	c.leader = c.nodes[i]
	c.sessions.New = func() any { return c.leader.GetNoOPSession(boatGroup) }
	return err
}

// Do applies a command. Unlike SyncPropose, Propose needs no timer per call.
func (c *boat) Do(_ context.Context, command string) (string, error) {
	session := c.sessions.Get().(*client.Session)
	defer c.sessions.Put(session)
	request, err := c.leader.Propose(session, []byte(command), boatTimeout)
	if err != nil {
		return "", err
	}
	return boatResult(request)
}

// Submit begins a command.
func (c *boat) Submit(_ context.Context, command string) (future, error) {
	session := c.sessions.Get().(*client.Session)
	defer c.sessions.Put(session)
	request, err := c.leader.Propose(session, []byte(command), boatTimeout)
	if err != nil {
		return nil, err
	}
	return func() (string, error) { return boatResult(request) }, nil
}

// boatResult waits for the result of a command.
func boatResult(request *dragonboat.RequestState) (string, error) {
	defer request.Release()
	result := <-request.AppliedC()
	if !result.Completed() {
		return "", fmt.Errorf("command failed: %+v", result)
	}
	return string(result.GetResult().Data), nil
}

// Read uses ReadIndex on the leader.
func (c *boat) Read(_ context.Context, key string) (string, error) { return boatRead(c.leader, key) }

func boatRead(node *dragonboat.NodeHost, key string) (string, error) {
	request, err := node.ReadIndex(boatGroup, boatTimeout)
	if err != nil {
		return "", err
	}
	defer request.Release()
	if result := <-request.AppliedC(); !result.Completed() {
		return "", fmt.Errorf("read failed: %+v", result)
	}
	value, err := node.ReadLocalNode(request, key)
	if err != nil {
		return "", err
	}
	return value.(string), nil
}

// Snapshot makes the leader take a snapshot, which also compacts its log.
func (c *boat) Snapshot(ctx context.Context) error { return boatSnapshot(ctx, c.leader) }

// SnapshotAll makes all nodes take a snapshot at the same time.
func (c *boat) SnapshotAll(ctx context.Context) error {
	return drive.Together(ctx, len(c.nodes), func(ctx context.Context, i int) error { return boatSnapshot(ctx, c.nodes[i]) })
}

func boatSnapshot(ctx context.Context, node *dragonboat.NodeHost) error {
	ctx, cancel := context.WithTimeout(ctx, boatTimeout)
	defer cancel()
	_, err := node.SyncRequestSnapshot(ctx, boatGroup, dragonboat.DefaultSnapshotOption)
	if errors.Is(err, dragonboat.ErrRejected) {
		return nil // the latest snapshot is current
	}
	return err
}

// Close stops the nodes.
func (c *boat) Close() error {
	for _, node := range c.nodes {
		node.Close()
	}
	return nil
}

// boatApp is the application with the interface of dragonboat that applies
// commands in batches and writes snapshots concurrently. The mutex is for reads.
type boatApp struct {
	mutex sync.RWMutex
	store store
}

// Update applies entries.
func (a *boatApp) Update(entries []statemachine.Entry) ([]statemachine.Entry, error) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	for i := range entries {
		e := &entries[i]
		e.Result.Data = []byte(a.store.Apply(e.Index, string(e.Cmd)))
	}
	return entries, nil
}

// Lookup returns the value of a key.
func (a *boatApp) Lookup(key any) (any, error) {
	a.mutex.RLock()
	defer a.mutex.RUnlock()
	return a.store.get(key.(string)), nil
}

// PrepareSnapshot returns a view of the state.
func (a *boatApp) PrepareSnapshot() (any, error) { return a.store.Snapshot(), nil }

// SaveSnapshot writes a view.
func (*boatApp) SaveSnapshot(view any, w io.Writer, _ statemachine.ISnapshotFileCollection, _ <-chan struct{}) error {
	_, err := view.(io.WriterTo).WriteTo(w)
	return err
}

// RecoverFromSnapshot replaces the state.
func (a *boatApp) RecoverFromSnapshot(r io.Reader, _ []statemachine.SnapshotFile, _ <-chan struct{}) error {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	return a.store.Restore(r)
}

// Close does nothing.
func (*boatApp) Close() error { return nil }

var silenceDragonboat = sync.OnceFunc(func() {
	logger.SetLoggerFactory(func(string) logger.ILogger { return silent{} })
})

// silent is a logger that prints nothing.
type silent struct{}

func (silent) SetLevel(logger.LogLevel)          {}
func (silent) Debugf(string, ...any)             {}
func (silent) Infof(string, ...any)              {}
func (silent) Warningf(string, ...any)           {}
func (silent) Errorf(string, ...any)             {}
func (silent) Panicf(format string, args ...any) { panic(fmt.Sprintf(format, args...)) }
