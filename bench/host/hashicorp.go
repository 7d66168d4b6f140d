package bench

import (
	"context"
	"errors"
	"io"
	"sync"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/bench/internal/hashicorpcluster"
)

// hashicorp is a cluster of github.com/hashicorp/raft.
type hashicorp struct {
	*hashicorpcluster.Cluster[*fsm]
}

func startHashicorp(ctx context.Context, dir string, net *network) (cluster, error) {
	c, err := hashicorpcluster.StartBehind(ctx, net.listen, dir, net.addresses, func() *fsm { return &fsm{} })
	return &hashicorp{c}, err
}

// Do applies a command.
func (c *hashicorp) Do(_ context.Context, command string) (string, error) {
	future := c.Leader.Apply([]byte(command), 0)
	if err := future.Error(); err != nil {
		return "", err
	}
	return future.Response().(string), nil
}

// Submit begins a command.
func (c *hashicorp) Submit(_ context.Context, command string) (future, error) {
	applied := c.Leader.Apply([]byte(command), 0)
	return func() (string, error) {
		if err := applied.Error(); err != nil {
			return "", err
		}
		return applied.Response().(string), nil
	}, nil
}

// Read asks the leader to verify that it still leads. A leader has applied all
// commands that it has answered.
func (c *hashicorp) Read(_ context.Context, key string) (string, error) {
	if err := c.Leader.VerifyLeader().Error(); err != nil {
		return "", err
	}
	c.App.mutex.RLock()
	defer c.App.mutex.RUnlock()
	return c.App.store.get(key), nil
}

// Snapshot makes the leader take a snapshot, which also compacts its log.
func (c *hashicorp) Snapshot(context.Context) error { return c.Leader.Snapshot().Error() }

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
