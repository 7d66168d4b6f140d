package coordinator

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// store is a durable ledger.
type store interface {
	// write returns the result of ledger.applyAll once the batch is durable. It
	// has one caller, which does not call it again after ctx has ended.
	write(ctx context.Context, rs batch) (string, error)
	// read returns a copy of the ledger with all acknowledged writes.
	read(ctx context.Context) (*ledger, error)
	health(ctx context.Context) host.Health
	self() uint64
	isMember(node uint64) bool
	Done() <-chan struct{}
	Err() error
	Close(ctx context.Context) error
}

const (
	// maxBatch keeps a batch of the largest records below replicated.MaxCommand.
	maxBatch = 480
	// stallTimeout is how long a write may take before transactions stop beginning.
	stallTimeout = 2 * time.Second
)

var (
	errRejected  = errors.New("the log has rejected the record")
	errAmbiguous = errors.New("the log has rejected the record, but may have accepted an earlier attempt")
)

// writer writes records in order, with group commit. Its queue has at most two
// records for each unfinished transaction, and those of one round of recovery.
type writer struct {
	rt    *sched.Scheduler
	store store
	wake  chan struct{}

	mu    sync.Mutex
	queue []*pending
	since time.Time // when the write in flight began, or zero
}

// pending is a queued record.
type pending struct {
	record
	done chan struct{}
	err  error // nil, errRejected or errAmbiguous
}

// add queues a record. It costs no sync of its own unless wait is called.
func (w *writer) add(r record) *pending {
	p := &pending{record: r, done: make(chan struct{})}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.queue = append(w.queue, p)
	return p
}

// wait returns nil when a record is durable and accepted.
func (w *writer) wait(ctx context.Context, p *pending) error {
	w.flush()
	if err := await(ctx, w.rt, p.done); err != nil {
		return err
	}
	return p.err
}

func (w *writer) write(ctx context.Context, r record) error { return w.wait(ctx, w.add(r)) }

func (w *writer) flush() { signal(w.wake) }

func (w *writer) stalled() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return !w.since.IsZero() && w.rt.Since(w.since) > stallTimeout
}

func (w *writer) run(ctx context.Context) {
	for ctx.Err() == nil && await(ctx, w.rt, w.wake) == nil {
		w.mu.Lock()
		queue := w.queue
		w.queue = nil
		w.mu.Unlock()
		for part := range slices.Chunk(queue, maxBatch) {
			w.setSince(w.rt.Now())
			w.writeBatch(ctx, part)
			w.setSince(time.Time{})
		}
	}
}

func (w *writer) setSince(t time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.since = t
}

// writeBatch retries until the records are durable or ctx ends.
func (w *writer) writeBatch(ctx context.Context, part []*pending) {
	rs := make(batch, len(part))
	for i, p := range part {
		rs[i] = p.record
	}
	rejection := errRejected
	for ; ctx.Err() == nil; sleep(ctx, w.rt, minRetry) {
		accepted, err := w.store.write(ctx, rs)
		if err != nil {
			if !errors.Is(err, machine.ErrNotApplied) {
				rejection = errAmbiguous
			}
			continue
		}
		for i, p := range part {
			if accepted[i] == 0 {
				p.err = rejection
			}
			close(p.done)
		}
		return
	}
}
