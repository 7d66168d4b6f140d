package hashicorp

import (
	"errors"
	"io"
	"time"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/internal/callback"
)

// compactInterval is the time between two attempts to compact the log.
const compactInterval = 5 * time.Millisecond

// Snapshot writes the FSM's state to Config.Snapshots, in the FSM's own format. A
// restart of this server then begins from that state. It fails with
// raft.ErrNothingNewToSnapshot before the first command.
//
// Without Config.UseSnapshotStore, the node also takes a snapshot of its own, so
// FSM.Snapshot is called twice. A follower skips that if it has applied nothing
// since its last one, and the leader while it sends its last one to a follower.
//
// A server that joins later may still get the log instead: see [Raft.Compact].
func (r *Raft) Snapshot() raft.SnapshotFuture {
	f := &snapshotFuture{store: r.config.Snapshots}
	f.future = start(func() error {
		if r.State() == raft.Shutdown {
			return raft.ErrRaftShutdown
		}
		if r.AppliedIndex() == 0 {
			return raft.ErrNothingNewToSnapshot
		}
		// A panic in this goroutine would end the process.
		err := callback.Run("FSM.Snapshot, Release or SnapshotStore", func() error { return r.storeSnapshot(f) })
		r.panics.Note(r.config.Node.Logger, time.Now(), err)
		if err != nil || r.config.UseSnapshotStore {
			return err
		}
		return r.snapshotNode()
	})
	return f
}

func (r *Raft) storeSnapshot(f *snapshotFuture) (err error) {
	if r.config.UseSnapshotStore {
		f.id, err = r.machine.takeIntoStore()
		return err
	}
	s, err := r.machine.snapshot()
	if err != nil {
		return err
	}
	defer s.view.Release()
	_, addresses := raft.NewInmemTransport("") // Create needs one to encode addresses
	out, err := f.store.Create(raft.SnapshotVersionMax, s.applied(), s.Term, r.configuration(), s.applied(), addresses)
	if err != nil {
		return err
	}
	// The sink must be canceled after a panic too.
	err = callback.Run("FSMSnapshot.Persist", func() error {
		_, err := s.persist(out, out.ID())
		return err
	})
	if err != nil {
		return errors.Join(err, out.Cancel())
	}
	f.id = out.ID()
	return out.Close()
}

type snapshotFuture struct {
	*future
	store raft.SnapshotStore
	id    string
}

func (f *snapshotFuture) Open() (*raft.SnapshotMeta, io.ReadCloser, error) {
	if err := f.Error(); err != nil {
		return nil, nil, err
	}
	return f.store.Open(f.id)
}

// snapshotNode makes the node take its own snapshot.
func (r *Raft) snapshotNode() error {
	if t, err := r.leading(); err == nil {
		// A new snapshot restarts the transfer, so calls from a timer could keep a
		// follower behind forever.
		if t.node.sendsSnapshot() {
			return nil
		}
		err := r.compactAsLeader(t)
		if !errors.Is(err, raft.ErrLeadershipLost) {
			return err
		}
		// Snapshot needs no quorum.
	}
	n := r.node.Load()
	if n == nil || n.vacated.Load() || r.awaitsReturn(n) {
		return nil // the server waits to be added, and has no log to compact
	}
	return r.compact(n)
}

// sendsSnapshot reports whether a connected follower is receiving the node's snapshot.
func (n *incarnation) sendsSnapshot() bool {
	s, err := n.Status()
	if err != nil {
		return false
	}
	peers := n.host.Peers()
	for _, f := range s.Followers {
		if f.State == "snapshot" && peers[f.ID].Connected {
			return true
		}
	}
	return false
}

// Compact makes the leader's node take a snapshot of the FSM's current state. Every
// server that joins later begins from that snapshot, or from a later one. It
// replaces a Snapshot with a TrailingLogs of 0 or 1.
//
// Call it after you have loaded data into the FSM of a single server without Apply,
// and add no server until it has succeeded. It writes a copy of the whole state. It
// fails if FSM.Snapshot does, even if only because nothing has changed. Servers
// that are members already do not get the snapshot.
func (r *Raft) Compact() raft.Future {
	t, err := r.leading()
	if err != nil {
		return failed(err)
	}
	return start(func() error {
		if r.machine.store != nil {
			r.machine.store.outdate()
		}
		return r.compactAsLeader(t)
	})
}

// compactAsLeader returns when the node has a durable snapshot that was begun after
// the call.
func (r *Raft) compactAsLeader(t *term) error {
	// The log accepts a snapshot only at a new index. That index also tells this
	// snapshot from one that is being written.
	if _, err := t.Do(t.ctx, blankEntry()); err != nil {
		return r.lost()
	}
	if err := r.compact(t.node); err != nil {
		return err
	}
	// The node shows a snapshot that it has taken by itself before that is durable.
	// Its disk stores this entry later.
	if _, err := t.Do(t.ctx, blankEntry()); err != nil {
		return r.lost()
	}
	return nil
}

// compact returns when the node's snapshot covers all that it knows to be committed.
func (r *Raft) compact(n *incarnation) error {
	var target *uint64
	var failure error
	for {
		s, err := n.Status()
		if err != nil {
			return raft.ErrRaftShutdown
		}
		// The status of a paused node may be old.
		if !s.Paused {
			if target == nil {
				target = &s.Committed
			}
			// This precedes the failure, because the log refuses a snapshot that one from
			// the leader has overtaken.
			if s.Snapshot >= *target {
				return nil
			}
			if failure != nil {
				return failure
			}
			if s.Applied >= *target {
				failure = n.Compact() // it does nothing while a snapshot is being written
			}
		}
		if !pause(r.running, compactInterval) {
			return raft.ErrRaftShutdown
		}
	}
}
