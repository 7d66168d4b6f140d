package replicated

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/tenet-go/tenet/rsm"
)

// snapshots decides when a snapshot of the application's state replaces the
// log.
type snapshots struct {
	// grown is how many bytes were applied since the last snapshot. Only the
	// applier's goroutine uses it and transfers.
	grown     int64
	transfers transfers
	// last is the size of the last snapshot.
	last atomic.Int64
	// taking means that a snapshot is being written.
	taking atomic.Bool
	// problem reports why the newest snapshot is unusable, until it is
	// replaced. replaced counts those that were.
	problem  atomic.Pointer[string]
	replaced atomic.Uint64
	// reclaiming means that a goroutine frees the results of idle sessions.
	reclaiming atomic.Bool
}

// entryOverhead is how many bytes an entry takes in the log in addition to its
// data.
const entryOverhead = 16

// grow records that this many bytes of entries were applied. It starts a
// snapshot when the log has grown by the size of the last one, so the cost per
// command does not depend on the size of the state. A snapshot transfer
// postpones it.
func (n *Node) grow(bytes int64) {
	n.boundResults()
	s := &n.snapshots
	s.grown += bytes
	due := s.transfers.due(s.grown, max(n.config.SnapshotBytes, s.last.Load()), n.group.SendingSnapshot())
	if !due || !s.taking.CompareAndSwap(false, true) {
		return
	}
	s.grown = 0
	snapshot := n.applier.snapshot()
	n.background.Go(n.rt, func() {
		defer s.taking.Store(false)
		if err := n.take(snapshot); err != nil {
			n.config.Logger.Warn("snapshot failed, so the log keeps growing", "error", err)
		}
	})
}

// take makes a snapshot durable, and then has the machine compact the log. It
// closes the snapshot.
func (n *Node) take(snapshot *rsm.Snapshot) error {
	w, err := n.group.CreateBlob()
	if err != nil {
		return errors.Join(err, snapshot.Close())
	}
	if _, err := snapshot.WriteTo(w); err != nil {
		w.Abort()
		return err
	}
	b, err := n.group.CommitBlob(w, snapshot.Index())
	if err != nil {
		return err
	}
	defer n.group.ReleaseBlob(b)
	n.snapshots.last.Store(int64(b.Size))
	_, err = n.request(context.Background(), n.log.TakeSnapshot(b))
	return err
}
