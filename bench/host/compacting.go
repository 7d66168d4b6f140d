package bench

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
)

// snapshotter is a cluster that takes no snapshots by itself in a short run.
type snapshotter interface {
	// SnapshotAll makes all nodes take a snapshot, and waits for them.
	SnapshotAll(ctx context.Context) error
}

// With its defaults, Tenet takes its first snapshot of these loads after
// firstSnapshot bytes of commands. The next follows after snapshotBytes, or after
// the size of the last snapshot if that is more.
const (
	firstSnapshot = 16 << 20
	snapshotBytes = 64 << 20
)

// compacting is a cluster that takes snapshots when Tenet would. Its commands
// must have one size, and set one key after the other.
type compacting struct {
	cluster
	nodes snapshotter
	// applied counts the bytes of all commands. The next snapshot is due at due.
	applied, due atomic.Int64
	// turn is locked while a snapshot is written, and guards err.
	turn sync.Mutex
	err  error
}

// likeTenet returns a system that takes as many snapshots as Tenet.
func likeTenet(s system) system {
	return system{s.name, func(ctx context.Context, dir string, net *network) (cluster, error) {
		c, err := s.start(ctx, dir, net)
		nodes, ok := c.(snapshotter)
		if err != nil || !ok {
			return c, err
		}
		return newCompacting(c, nodes), nil
	}}
}

func newCompacting(c cluster, nodes snapshotter) *compacting {
	result := &compacting{cluster: c, nodes: nodes}
	result.due.Store(firstSnapshot)
	return result
}

// Do applies a command, and begins a snapshot if one is due.
func (c *compacting) Do(ctx context.Context, command string) (string, error) {
	result, err := c.cluster.Do(ctx, command)
	size := int64(len(command))
	applied := c.applied.Add(size)
	if applied < c.due.Load() || !c.turn.TryLock() {
		return result, err
	}
	state := min(applied, keys*size)
	c.due.Store(applied + max(snapshotBytes, state))
	go func() {
		defer c.turn.Unlock()
		c.err = errors.Join(c.err, c.nodes.SnapshotAll(context.WithoutCancel(ctx))) // it may outlast the run
	}()
	return result, err
}

// wait waits for a snapshot in progress, and returns the errors of all so far.
func (c *compacting) wait() error {
	c.turn.Lock()
	defer c.turn.Unlock()
	return c.err
}

// Close stops the nodes after their last snapshot.
func (c *compacting) Close() error {
	err := c.wait()
	return errors.Join(err, c.cluster.Close())
}
