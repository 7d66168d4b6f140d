package applier

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/internal/undecoded"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

const (
	// A batch of an rsm.Batcher ends at this many entries or bytes.
	maxBatch, maxBatchBytes = 1024, 4 << 20
	// A transaction ends once it has this many bytes of entries.
	maxTransaction = 16 << 20
	// EntryOverhead is how many bytes an entry takes in the log in addition to its data.
	EntryOverhead = 16
)

// batch has the entries that are waiting to be applied. Only the applier's
// goroutine changes it.
type batch struct {
	// limit is how many entries can be applied at once, and delay is how long a
	// transaction may stay open.
	limit int
	delay time.Duration
	// fit is how many entries probably take no longer than admission.WindowSlack, or than
	// twice single. That is the time of the last batch of one entry, or of a
	// later batch that was faster.
	fit    int
	single time.Duration

	// entries are not yet applied. requests has the proposer of each, or 0.
	entries  []rsm.Logged
	requests []machine.RequestID
	bytes    int
	// last is the last index that is applied or among the entries.
	last uint64
	// unpublished is the size in the log of the entries since the last publish,
	// and since is when the first of them arrived.
	unpublished int64
	since       time.Time
	timed       bool // a timer will wake the applier after delay
}

func newBatch(app rsm.StateMachine, delay time.Duration) batch {
	b := batch{limit: 1}
	if _, ok := app.(rsm.Batcher); ok {
		b.limit = maxBatch
	}
	if _, ok := app.(rsm.Persistent); ok {
		b.delay = delay
	}
	b.fit = b.limit
	return b
}

// measure adapts fit to the time that the entries took. All commands of a batch
// complete together, so long batches would hide the idle latency from the
// callers' windows, which would then never shrink under overload.
func (b *batch) measure(took time.Duration) {
	if len(b.entries) == 1 || took < b.single { // the single entry may have stalled
		b.single = took
	}
	target := max(2*b.single, admission.WindowSlack)
	b.fit = int(min(max(int64(len(b.entries))*int64(target)/int64(max(took, 1)), 1), maxBatch))
}

// applyEntries applies entries, and completes the calls that proposed them. The
// last commands of an rsm.Batcher wait for further ones, until publish is called.
func (a *Applier) applyEntries(c replog.Committed) error {
	b := &a.batch
	err := a.change(func() error {
		for e := range c.Committed() {
			before := b.unpublished
			err := a.add(e)
			if err == nil && before/maxTransaction < b.unpublished/maxTransaction { // c may be the whole log
				if err = a.flush(); err == nil {
					err = a.commit()
				}
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
	a.settle()
	if err == nil && (b.limit == 1 || len(b.entries) == 0 || b.unpublished >= maxBatchBytes || a.rt.Since(b.since) > uncountedLag) {
		return a.publish(false)
	}
	return err
}

// change calls f with the applier's lock held. It reports a panic in f as one
// of the application.
func (a *Applier) change(f func() error) (err error) {
	a.rt.Lock(&a.lock)
	defer a.unlockUnlessSuspended()
	if a.broken != nil {
		return a.broken
	}
	defer func() {
		if a.resumed != nil {
			return // the panic is not the application's
		}
		if value := recover(); value != nil {
			index := a.batch.last - uint64(max(len(a.batch.entries), 1)) + 1
			_ = a.poison(fmt.Errorf("replicated: Apply panicked at log index %d, so the node has stopped", index))
			err = a.config.Owner.Panicked(index, value)
		}
	}()
	return f()
}

// add adds the next entry to the batch, and applies the batch if it is full.
func (a *Applier) add(e replog.Entry) error {
	b := &a.batch
	if b.unpublished == 0 && b.limit > 1 {
		b.since = a.rt.Now()
	}
	b.unpublished += int64(len(e.Data)) + EntryOverhead
	if e.Index <= b.last {
		a.rt.Reach(markAhead)
		a.outbox.add(e.Request, rsm.Outcome{Kind: rsm.Unknown})
		return nil
	}
	control := proposal.IsControl(e.Data)
	if control || e.Internal {
		err := a.flush()
		if err == nil && control {
			err = a.commit()
		}
		if err != nil {
			return err
		}
	}
	if b.last = e.Index; e.Internal {
		a.pass(e.Index)
		return nil
	}
	b.entries = append(b.entries, rsm.Logged{Index: e.Index, Data: unshared(e.Data)})
	b.requests = append(b.requests, e.Request)
	if b.bytes += len(e.Data); control || len(b.entries) >= b.fit || b.bytes >= maxBatchBytes {
		return a.flush()
	}
	return nil
}

// unshared returns the data of an entry for the application. The entries of one message
// share their memory, so an application that keeps a key of one command would keep all
// of them. Large entries are not worth the copy: a message has only a few.
func unshared(data string) string {
	if len(data) >= proposal.Large {
		return data
	}
	return strings.Clone(data)
}

// flush applies the batch. Its calls complete before the transaction ends: the
// log has made the commands durable, and determines their results.
func (a *Applier) flush() error {
	b := &a.batch
	if len(b.entries) == 0 {
		return nil
	}
	if prepare := a.config.Prepare; prepare != nil {
		prepare(b.entries)
	}
	a.outbox.expect(b.requests[0])
	var begun time.Time
	if b.limit > 1 {
		begun = a.rt.Now()
	}
	a.reportBatch()
	mark := undecoded.Now()
	err := a.applyBatch()
	if a.config.Listener != nil {
		a.Report(tap.Applied{Err: err})
	}
	if err != nil {
		return a.poison(a.config.Owner.Failed(err))
	}
	if b.limit > 1 {
		b.measure(a.rt.Since(begun))
	}
	if check := a.config.Check; check != nil {
		if err := check(Results{Entries: b.entries, Requests: b.requests, Mark: mark}); err != nil {
			return a.poison(err)
		}
	}
	a.config.Owner.Applied(b.entries)
	for i, id := range b.requests {
		a.outbox.add(id, b.entries[i].Outcome)
	}
	if b.limit > 1 {
		a.settle()
	}
	clear(b.entries)
	b.entries, b.requests, b.bytes = b.entries[:0], b.requests[:0], 0
	return nil
}

var errPanicked = errors.New("the application panicked")

// applyBatch passes the batch to the replica, within the spans of its traced commands.
func (a *Applier) applyBatch() error {
	if a.config.Trace != nil {
		return a.applyTraced()
	}
	return a.Replica.ApplyBatch(a.batch.entries)
}

func (a *Applier) applyTraced() (err error) {
	for i, id := range a.batch.requests {
		if end := a.config.Trace(id, a.batch.entries[i].Index); end != nil {
			defer func() { end(err) }() //nolint:gocritic // each span lasts as long as the batch
		}
	}
	err = errPanicked // unless it returns
	return a.Replica.ApplyBatch(a.batch.entries)
}

// commit ends the open transaction, if there is one. The applier's lock is held.
func (a *Applier) commit() error {
	if a.config.Listener != nil {
		a.Report(tap.Committing{Replica: a.Replica})
	}
	if err := a.Replica.Commit(); err != nil {
		return a.poison(a.config.Owner.Failed(err))
	}
	return nil
}

// publish applies the rest of the batch, ends the transaction, and lets reads
// proceed. Unless now is set, it leaves a recent transaction open that no read
// waits for.
func (a *Applier) publish(now bool) error {
	b := &a.batch
	if b.unpublished == 0 {
		return nil
	}
	left := time.Duration(0)
	if b.delay > 0 && !now && b.unpublished < maxTransaction && !a.awaited() {
		left = b.delay - a.rt.Since(b.since)
	}
	err := a.change(func() error {
		if err := a.flush(); err != nil || left > 0 {
			return err
		}
		a.config.Owner.Publishing()
		a.rt.Observe(sched.Results, int(a.Replica.ResultBytes()))
		return a.commit()
	})
	switch {
	case err != nil:
	case left <= 0:
		a.Move(b.last)
		a.config.Owner.Published(b.unpublished)
		b.unpublished, b.timed = 0, false
	case !b.timed:
		b.timed = true
		a.rt.AfterFunc(left, func() { signal(a.wake) })
	}
	return err
}
