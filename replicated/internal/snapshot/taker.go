package snapshot

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/rsm"
)

// maxRetryShift bounds the delay between retries to 16 election timeouts.
const maxRetryShift = 4

// TakerConfig configures a Taker.
type TakerConfig struct {
	GroupID uint64
	Logger  *slog.Logger
	// SnapshotBytes and ElectionTimeout are as in replicated.Config.
	SnapshotBytes   int64
	ElectionTimeout time.Duration

	Store *Store
	// Capture returns the current state, and Write writes and closes it.
	Capture func() *rsm.Snapshot
	Write   func(io.Writer, *rsm.Snapshot) error
	// Hashes, unless it is nil, returns what to store beside the snapshot of an index.
	Hashes func(index uint64) []byte
	// Sending reports whether the node is sending its snapshot to a follower.
	Sending func() bool

	// Background counts the goroutine that writes. Sleep returns false if the node stops.
	Background *sched.WaitGroup
	Sleep      func(time.Duration) bool
}

// Taker takes snapshots, one at a time. It is safe for concurrent use, except for Grow.
type Taker struct {
	rt     *sched.Scheduler
	config TakerConfig
	// grown is how many bytes were applied since the last snapshot. Only Grow uses it
	// and transfers.
	grown     int64
	transfers transfers
	// lastSize is the size of the last snapshot.
	lastSize atomic.Int64
	// busy means that a snapshot or a checkpoint is being written.
	busy atomic.Bool
	// failure reports that the application's snapshot is being retried.
	failure atomic.Pointer[string]
}

// NewTaker returns a Taker.
func NewTaker(rt *sched.Scheduler, c TakerConfig) *Taker { return &Taker{rt: rt, config: c} }

// TryAcquire takes the turn to write a snapshot or a checkpoint, unless it is taken.
func (t *Taker) TryAcquire() bool { return t.busy.CompareAndSwap(false, true) }

// Release gives the turn back.
func (t *Taker) Release() { t.busy.Store(false) }

// Busy reports whether the turn is taken.
func (t *Taker) Busy() bool { return t.busy.Load() }

// LastSize returns the size of the last snapshot that was taken, or 0.
func (t *Taker) LastSize() int64 { return t.lastSize.Load() }

// Failure returns why the application's snapshot is being retried, or nil.
func (t *Taker) Failure() *string { return t.failure.Load() }

// Grow records that this many bytes of entries were applied, and starts a snapshot
// if one is due. Only the applier's goroutine calls it.
func (t *Taker) Grow(bytes int64) {
	t.grown += bytes
	// The log grows by the size of the last snapshot, so the cost per command does
	// not depend on the size of the state.
	usual := max(t.config.SnapshotBytes, t.LastSize())
	due := t.transfers.due(t.grown, usual, t.config.Sending())
	if !due {
		return
	}
	if !t.TryAcquire() {
		return // grown stays, so the next entries try again
	}
	t.grown = 0
	state := t.config.Capture()
	t.config.Background.Go(t.rt, func() { t.finish(state) })
}

// finish writes the snapshot that Grow has started, and releases the turn.
func (t *Taker) finish(state *rsm.Snapshot) {
	err := t.save(state)
	t.Release()
	if err == nil {
		return
	}
	t.config.Logger.Warn("snapshot failed, so the log keeps growing", "error", err)
	if errors.Is(err, rsm.ErrSnapshot) {
		t.retry(state.Index(), err)
	}
}

// retry takes snapshots until the log has one that covers index.
func (t *Taker) retry(index uint64, why error) {
	failure := fmt.Sprintf("the log keeps growing until a snapshot succeeds: %v", why)
	if !t.failure.CompareAndSwap(nil, &failure) {
		return // another goroutine retries
	}
	defer t.failure.Store(nil)
	for attempt := 0; !t.covered(index); attempt++ {
		if !t.config.Sleep(t.config.ElectionTimeout << min(attempt, maxRetryShift)) {
			return
		}
		// Another snapshot may have succeeded during the sleep.
		if t.covered(index) {
			return
		}
		if err := t.CompactNow(); err != nil {
			t.config.Logger.Warn("snapshot failed again", "group", t.config.GroupID, "error", err)
		}
	}
}

// covered reports whether the log has a snapshot that is as recent as one of the
// state at index would be: see Store.Install.
func (t *Taker) covered(index uint64) bool {
	log, _ := t.config.Store.LogState()
	return log.Snapshot.Index >= min(index, log.Committed)
}

// CompactNow takes a snapshot, unless one is being written.
func (t *Taker) CompactNow() error {
	if !t.TryAcquire() {
		return nil
	}
	defer t.Release()
	return t.Take()
}

// Take takes a snapshot. The caller has the turn.
func (t *Taker) Take() error { return t.save(t.config.Capture()) }

// save makes a snapshot durable, and then has the log compact itself. It closes state.
func (t *Taker) save(state *rsm.Snapshot) error {
	w, err := t.config.Store.Create()
	if err != nil {
		return errors.Join(err, state.Close())
	}
	if err := t.config.Write(w, state); err != nil {
		w.Abort()
		return err
	}
	if t.config.Hashes != nil {
		w.SetNote(t.config.Hashes(state.Index()))
	}
	b, err := t.config.Store.Install(w, state.Index())
	if err != nil {
		return err
	}
	t.lastSize.Store(int64(b.Size))
	return nil
}
