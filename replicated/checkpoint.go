package replicated

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/blob"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/applier"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// The log of an rsm.Persistent application is compacted with a checkpoint: a
// blob without content that stands for the state in the database. It is never
// sent. When a follower needs it, a real snapshot replaces it until that
// follower has caught up. spec/resume specifies this.

// checkpointText is shorter than any snapshot, so its size identifies it.
const checkpointText = "tenet checkpoint\n"

func isCheckpoint(b machine.Blob) bool { return b.Size == uint64(len(checkpointText)) }

// checkpoints connects the goroutines that call for a checkpoint to compact.
type checkpoints struct {
	usual int64 // Config.SnapshotBytes
	// logged is the size of all applied entries, and covered is what it was at
	// the index of the last checkpoint or snapshot.
	logged, covered atomic.Int64
	// wake calls for a checkpoint, and wanted for a snapshot in place of one.
	wake, wanted chan struct{}
	// shared is the last snapshot that was written for a follower.
	shared atomic.Pointer[machine.Blob]
	// failures counts the attempts since then. Only compact uses it.
	failures int
}

func (c *checkpoints) grow(bytes int64) {
	if c.logged.Add(bytes)-c.covered.Load() >= c.usual {
		signal(c.wake)
	}
}

// holding decides how long the log is kept for followers that lag behind.
// Without it, a follower that takes long to restore a snapshot would need
// another one, possibly forever.
type holding struct {
	// index is that of the next checkpoint, or 0 if none is due. logged is
	// checkpoints.logged at that index.
	index  uint64
	logged int64
	// absent counts the polls since a follower that is behind was connected.
	absent int
}

const (
	// pollsPerTimeout is how often compact looks at the followers in an election
	// timeout.
	pollsPerTimeout = 4
	// maxAbsent is for how many polls the log or a snapshot is kept for a follower
	// that has disconnected, since it may be restarting.
	maxAbsent = 30 * pollsPerTimeout
	// maxHeld bounds the log that is kept for followers, unless
	// Config.SnapshotBytes is large.
	maxHeld = 1 << 30
)

// holdLimit returns how far the log may grow while it is kept for followers.
// state is the size of the last snapshot.
func holdLimit(usual, state int64) int64 {
	return maxPostponement * max(min(usual, 1<<60), min(state, maxHeld/maxPostponement))
}

// needed reports whether the checkpoint at h.index would free disk space.
func (h *holding) needed(log replog.State, grown bool) bool {
	return grown && h.index > log.Snapshot.Index || hasSnapshot(log) && h.index >= log.Snapshot.Index
}

// waits reports whether the checkpoint at h.index must wait for a follower. A
// short log is also kept for a follower that may be restarting.
func (h *holding) waits(log replog.State, short bool, connected func(machine.NodeID) bool) bool {
	behind := slices.DeleteFunc(slices.Clone(log.Followers), func(f replog.Follower) bool { return f.Match >= h.index })
	if slices.ContainsFunc(behind, func(f replog.Follower) bool { return connected(f.ID) }) {
		h.absent = 0
		return true
	}
	h.absent++
	return len(behind) > 0 && (short || hasSnapshot(log)) && h.absent <= maxAbsent
}

func hasSnapshot(log replog.State) bool { return log.Snapshot.Size > 0 && !isCheckpoint(log.Snapshot) }

// compact is the goroutine that takes checkpoints: when the log has grown by
// Config.SnapshotBytes, and to free the disk space of a snapshot. It also writes
// those snapshots.
func (n *Node) compact() {
	c := n.checkpoints
	var h holding
	for {
		log, running := n.logNow()
		if !running {
			return
		}
		logged := c.logged.Load()
		grown, next := logged-c.covered.Load(), holding{index: min(n.applier.Reached(), log.Committed), logged: logged}
		if !h.needed(log, true) {
			h = holding{} // a snapshot has overtaken it
		}
		if h.index == 0 && next.needed(log, grown >= c.usual) {
			h = next
		}
		waits := h.index > 0 && h.waits(log, grown/2 < c.usual, n.connected)
		if waits && grown >= holdLimit(c.usual, max(n.snapshots.last.Load(), int64(n.rt.Scale(applier.MinBacklog)))) {
			n.config.Logger.Warn("the log is compacted although a follower still needs it: if the follower never catches up, raise SnapshotBytes", "group", n.number)
			h, waits = next, false
		}
		if h.index > 0 && !waits && n.snapshots.taking.CompareAndSwap(false, true) {
			err := n.checkpoint(h.index)
			if n.snapshots.taking.Store(false); err == nil {
				c.covered.Store(h.logged)
				h = holding{}
				continue
			}
			if n.Err() == nil {
				n.config.Logger.Warn("checkpoint failed, so the log keeps growing", "group", n.number, "error", err)
			}
			n.sleep()
		}
		wake, poll := c.wake, (<-chan time.Time)(nil)
		if h.index > 0 { // wake would fire with each batch
			wake, poll = nil, n.rt.After(n.config.ElectionTimeout/pollsPerTimeout)
		}
		select {
		case <-sched.Case(n.rt, wake):
		case <-sched.Case(n.rt, poll):
		case <-sched.Case(n.rt, c.wanted):
			n.share()
		case <-sched.Wait(n.rt, n.group.Stopped()):
		}
	}
}

func (n *Node) connected(id machine.NodeID) bool {
	return slices.ContainsFunc(peerStatus(n.host.Peers()), func(p PeerStatus) bool { return p.ID == id && p.Connected })
}

// checkpoint compacts the log up to index, which the database has committed.
func (n *Node) checkpoint(index uint64) error {
	w, err := n.syncDatabase()
	if err != nil {
		return err
	}
	n.rt.Reach(markCheckpoint)
	_, err = n.announce(w, index)
	return err
}

// syncDatabase syncs the database, and returns the content of a checkpoint. A
// failed sync stops the node, because the database may have dropped the writes.
func (n *Node) syncDatabase() (w *blob.Writer, err error) {
	if broken := n.applier.Beside(func() { err = n.app.(rsm.Persistent).Sync() }); broken != nil {
		return nil, broken
	}
	if err != nil {
		err = fmt.Errorf("replicated: group %d has stopped: sync the application's database: %w; remove the cause and restart the node", n.number, err)
		n.group.Fail(err)
		return nil, err
	}
	if w, err = n.group.CreateBlob(); err != nil {
		return nil, err
	}
	if _, err := io.WriteString(w, checkpointText); err != nil {
		w.Abort()
		return nil, err
	}
	return w, nil
}

// handles reports whether scrub need not act on an event of a transfer: it is a
// follower's request for a checkpoint, or concerns a snapshot that was just
// written. c may be nil.
func (c *checkpoints) handles(t host.Transfer) bool {
	if c == nil {
		return false
	}
	if isCheckpoint(t.Blob) {
		signal(c.wanted)
		return true
	}
	shared := c.shared.Load()
	return shared != nil && *shared == t.Blob && t.RejectedBy == 0
}

// share replaces a checkpoint that a follower needs by a snapshot.
func (n *Node) share() {
	log, _ := n.logNow()
	if !isCheckpoint(log.Snapshot) || n.lacksState() || !n.snapshots.taking.CompareAndSwap(false, true) {
		return // the follower's request recurs
	}
	n.rt.Reach(markShared)
	n.config.Logger.Info("writing a snapshot for a follower", "group", n.number)
	c := n.checkpoints
	logged := c.logged.Load()
	err := n.take(n.snapshot())
	if log, _ = n.logNow(); err == nil {
		c.covered.Store(logged)
		c.shared.Store(&log.Snapshot)
		c.failures = 0
	}
	n.snapshots.taking.Store(false)
	if err == nil {
		// The snapshot may have ended an open transaction. Until that is published,
		// compact would see no index for the checkpoint that frees the snapshot.
		_ = n.applier.Await(n.running, log.Snapshot.Index) // it fails only if the node stops
	} else if n.Err() == nil {
		problem := fmt.Sprintf("a follower needs a snapshot, which takes as much disk space as the state: %v", err)
		n.config.Logger.Warn(problem, "group", n.number)
		n.snapshots.problem.Store(&problem)
		defer n.snapshots.problem.Store(nil)
		if c.failures++; c.failures%patience == 0 && errors.Is(err, rsm.ErrSnapshot) {
			n.handOver(n.open) // another node may be able to help the follower
		}
		n.sleepFor(patience * n.config.ElectionTimeout)
	}
}

// awaitStored waits until the log's newest snapshot is the one with which the
// node would restart. Only then may a Restore overwrite a database, on which an
// earlier checkpoint relies.
func (n *Node) awaitStored() error {
	for n.checkpoints != nil {
		log, _ := n.logNow()
		_, err := n.request(context.Background(), n.log.(replog.Replacer).ReplaceSnapshot(log.Snapshot))
		if err == nil || n.applier.HasStopped() || errors.Is(err, ErrClosed) {
			return err
		} // a newer snapshot has arrived
	}
	return nil
}
