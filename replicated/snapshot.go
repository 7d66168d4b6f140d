package replicated

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"

	"github.com/tenet-go/tenet/host/blob"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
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
	// failure reports that the application's snapshot is being retried.
	failure atomic.Pointer[string]
	// reclaiming means that a goroutine frees the results of idle sessions.
	reclaiming atomic.Bool
}

// Published records that this many bytes of entries were applied. It starts a
// snapshot when the log has grown by the size of the last one, so the cost per
// command does not depend on the size of the state. A snapshot transfer
// postpones it.
func (n applierOwner) Published(bytes int64) {
	if n.checkpoints != nil {
		n.checkpoints.grow(bytes)
		return
	}
	s := &n.snapshots
	s.grown += bytes
	due := s.transfers.due(s.grown, max(n.config.SnapshotBytes, s.last.Load()), n.group.SendingSnapshot())
	if !due || !s.taking.CompareAndSwap(false, true) {
		return
	}
	s.grown = 0
	snapshot := n.snapshot()
	n.background.Go(n.rt, func() {
		err := n.take(snapshot)
		s.taking.Store(false)
		if err != nil {
			n.config.Logger.Warn("snapshot failed, so the log keeps growing", "error", err)
		}
		if errors.Is(err, rsm.ErrSnapshot) {
			n.retrySnapshot(snapshot.Index(), err)
		}
	})
}

// retrySnapshot takes snapshots until the log has one that covers index, unless
// another goroutine does so.
func (n *Node) retrySnapshot(index uint64, why error) {
	if !n.snapshots.failure.CompareAndSwap(nil, new(fmt.Sprintf("the log keeps growing until a snapshot succeeds: %v", why))) {
		return
	}
	defer n.snapshots.failure.Store(nil)
	covered := func() bool {
		log, _ := n.logNow()
		return log.Snapshot.Index >= min(index, log.Committed)
	}
	for attempt := 0; !covered() && n.sleepFor(n.config.ElectionTimeout<<min(attempt, 4)) && !covered(); attempt++ {
		if err := n.takeNow(); err != nil {
			n.config.Logger.Warn("snapshot failed again", "group", n.number, "error", err)
		}
	}
}

// Compact takes a snapshot on this node now. That frees the disk space of a
// state that has shrunk, without waiting for the log to grow by
// Config.SnapshotBytes. It does nothing if a snapshot is being written, or if no
// entry was applied since the last one.
func (n *Node) Compact() error {
	if n.view.Load().witness {
		return ErrWitness
	} else if !n.join() {
		return ErrClosed
	}
	defer n.background.Done(n.rt)
	if log, running := n.logNow(); !running {
		return ErrClosed
	} else if min(n.applier.Reached(), log.Committed) <= log.Snapshot.Index {
		return nil // the log would refuse the snapshot
	}
	return n.takeNow()
}

// take makes a snapshot durable, and then has the machine compact the log. It
// closes the snapshot.
func (n *Node) take(snapshot *rsm.Snapshot) error {
	w, err := n.group.CreateBlob()
	if err != nil {
		return errors.Join(err, snapshot.Close())
	}
	if err := n.writeSnapshot(w, snapshot); err != nil {
		w.Abort()
		return err
	}
	if n.database == nil {
		w.SetNote(n.noteOfHashes(snapshot.Index()))
	}
	b, err := n.announce(w, snapshot.Index())
	if err == nil {
		n.snapshots.last.Store(int64(b.Size))
	}
	return err
}

// snapshot returns the current state, which can be written while the
// application continues.
func (n *Node) snapshot() *rsm.Snapshot {
	s, err := n.applier.Snapshot()
	if err != nil {
		n.group.Fail(err)
	}
	return s
}

// writeSnapshot writes a snapshot, until the node stops.
func (n *Node) writeSnapshot(w io.Writer, s *rsm.Snapshot) error {
	_, err := s.WriteTo(n.metered("writing a snapshot", 0).writer(w))
	return err
}

// announce commits a snapshot of the state at index, and makes it the newest
// one of the log.
//
// After a restart, a database can be ahead of what the log knows to be
// committed, and the log may be unable to commit until a follower has this
// snapshot. The snapshot then gets the lower index, and a node that restores it
// skips the entries in between.
func (n *Node) announce(w *blob.Writer, index uint64) (machine.Blob, error) {
	state, running := n.logNow()
	if !running {
		w.Abort()
		return machine.Blob{}, ErrClosed
	}
	b, err := n.group.CommitBlob(w, min(index, state.Committed))
	if err != nil {
		return b, err
	}
	defer n.group.ReleaseBlob(b)
	op := n.log.TakeSnapshot(b)
	if n.checkpoints != nil && b.Index == state.Snapshot.Index {
		op = n.log.(replog.Replacer).ReplaceSnapshot(b)
	}
	_, err = n.request(context.Background(), op)
	return b, err
}
