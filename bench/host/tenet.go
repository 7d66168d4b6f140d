package bench

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"github.com/tenet-go/tenet/bench/internal/tenetcluster"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// tenet is a cluster of package replicated.
type tenet struct {
	*tenetcluster.Cluster[application]
	dir    string
	stream *replicated.Stream[string, string]
}

// application is a store, with or without optional interfaces.
type application interface {
	rsm.StateMachine
	get(key string) string
}

func newStore() application { return &store{} }

// sharingStore is a store whose commands may share log entries.
type sharingStore struct{ store }

var _ rsm.EntrySharer = (*sharingStore)(nil)

func newSharingStore() application { return &sharingStore{} }

// ApplicationVersion returns the only version.
func (*sharingStore) ApplicationVersion() uint64 { return 1 }

// SharedEntriesVersion returns the only version.
func (*sharingStore) SharedEntriesVersion() uint64 { return 1 }

// startTenet returns the start function for an application.
func startTenet(newApp func() application) func(context.Context, string, *network) (cluster, error) {
	return func(ctx context.Context, dir string, net *network) (cluster, error) {
		configure := func(c *replicated.Config) { c.Listen = net.listen[c.Peers[c.ID]] }
		c, err := tenetcluster.StartWith(ctx, configure, dir, net.addresses, newApp)
		if err != nil {
			return nil, err
		}
		// A new cluster does this by itself, but perhaps only during the run.
		if sharer, ok := c.App.(rsm.EntrySharer); ok {
			if err := c.Leader.Activate(ctx, sharer.SharedEntriesVersion()); err != nil {
				return nil, errors.Join(err, c.Stop())
			}
		}
		return &tenet{Cluster: c, dir: dir, stream: c.Leader.Stream()}, nil
	}
}

// Do applies a command.
func (c *tenet) Do(ctx context.Context, command string) (string, error) {
	return c.Leader.Do(ctx, command)
}

// Submit begins a command.
func (c *tenet) Submit(ctx context.Context, command string) (future, error) {
	applied, err := c.stream.Submit(ctx, command)
	return func() (string, error) { return applied.Wait(ctx) }, err
}

// Read reads from the leader's application.
func (c *tenet) Read(ctx context.Context, key string) (value string, err error) {
	err = c.Leader.Read(ctx, func() { value = c.App.get(key) })
	return value, err
}

// Snapshot backs up the leader's state to a file. The file is synced as often
// as the snapshots that a node takes by itself.
func (c *tenet) Snapshot(ctx context.Context) error {
	file, err := os.Create(filepath.Join(c.dir, "backup"))
	if err != nil {
		return err
	}
	return errors.Join(c.Leader.Backup(ctx, &synced{File: file}), file.Sync(), file.Close())
}

// Close stops the nodes.
func (c *tenet) Close() error { return c.Stop() }

// synced is a file that is synced after each MiB.
type synced struct {
	*os.File
	unsynced int
}

func (s *synced) Write(b []byte) (int, error) {
	n, err := s.File.Write(b)
	if s.unsynced += n; err == nil && s.unsynced >= 1<<20 {
		s.unsynced, err = 0, s.Sync()
	}
	return n, err
}
