package replicated

import (
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

const (
	// A batch of an rsm.Batcher ends at this many entries or bytes.
	maxBatch, maxBatchBytes = 1024, 4 << 20
	// A transaction ends once it has this many bytes of entries.
	maxTransaction = 16 << 20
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

// isControl reports whether an entry is one of the node's own. rsm finds such an
// entry malformed, so a node that does not know it ignores it.
func isControl(entry string) bool { return strings.HasPrefix(entry, "\xff") }

// applyEntries applies entries, and completes the calls that proposed them. The
// last commands of an rsm.Batcher wait for further ones, until publish is called.
func (n *Node) applyEntries(c replog.Committed) error {
	b := &n.applier.batch
	err := n.change(func() error {
		for e := range c.Committed() {
			before := b.unpublished
			err := n.add(e)
			if err == nil && before/maxTransaction < b.unpublished/maxTransaction { // c may be the whole log
				if err = n.flush(); err == nil {
					err = n.commit()
				}
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
	if err == nil && (b.limit == 1 || len(b.entries) == 0 || b.unpublished >= maxBatchBytes || n.rt.Since(b.since) > uncountedLag) {
		return n.publish(false)
	}
	return err
}

// change calls f with the applier's lock held. It reports a panic in f as one
// of the application.
func (n *Node) change(f func() error) (err error) {
	a := n.applier
	a.rt.Lock(&a.lock)
	defer a.lock.Unlock()
	if a.broken != nil {
		return a.broken
	}
	defer func() {
		if value := recover(); value != nil {
			err = n.panicked(a.batch.last-uint64(max(len(a.batch.entries), 1))+1, value)
		}
	}()
	return f()
}

// add adds the next entry to the batch, and applies the batch if it is full.
func (n *Node) add(e replog.Entry) error {
	b := &n.applier.batch
	if b.unpublished == 0 && b.limit > 1 {
		b.since = n.rt.Now()
	}
	b.unpublished += int64(len(e.Data)) + entryOverhead
	if e.Index <= b.last {
		n.rt.Reach(markAhead)
		if e.Request != 0 {
			n.settle(e.Request, rsm.Outcome{Kind: rsm.Unknown})
		}
		return nil
	}
	control := isControl(e.Data)
	if control || e.Internal {
		err := n.flush()
		if err == nil && control {
			err = n.commit()
		}
		if err != nil {
			return err
		}
	}
	if b.last = e.Index; e.Internal {
		n.applier.replica.Pass(e.Index)
		return nil
	}
	b.entries, b.requests = append(b.entries, rsm.Logged{Index: e.Index, Data: e.Data}), append(b.requests, e.Request)
	if b.bytes += len(e.Data); control || len(b.entries) >= b.fit || b.bytes >= maxBatchBytes {
		return n.flush()
	}
	return nil
}

// flush applies the batch. Its calls complete before the transaction ends: the
// log has made the commands durable, and determines their results.
func (n *Node) flush() error {
	b := &n.applier.batch
	if len(b.entries) == 0 {
		return nil
	}
	var begun time.Time
	if b.limit > 1 {
		begun = n.rt.Now()
	}
	if err := n.applyBatch(); err != nil {
		return n.failed(err)
	}
	if b.limit > 1 {
		b.measure(n.rt.Since(begun))
	}
	n.observeVersion()
	for i := range b.entries {
		e := &b.entries[i]
		if isControl(e.Data) {
			if err := n.control(e.Index, e.Data); err != nil {
				return err
			}
		}
		n.large.observe(e)
		n.observe(e.Index, e.Outcome)
		if b.requests[i] != 0 {
			n.settle(b.requests[i], e.Outcome)
		}
	}
	clear(b.entries)
	b.entries, b.requests, b.bytes = b.entries[:0], b.requests[:0], 0
	return nil
}

// control applies a control entry. The applier's lock is held, and all earlier
// commands are committed.
func (n *Node) control(index uint64, entry string) error {
	n.renumber(entry)
	n.hashState(index, entry)
	return nil
}

// commit ends the open transaction, if there is one. The applier's lock is held.
func (n *Node) commit() error {
	if err := n.applier.replica.Commit(); err != nil {
		return n.failed(err)
	}
	return nil
}

// publish applies the rest of the batch, ends the transaction, and lets reads
// proceed. Unless now is set, it leaves a recent transaction open that no read
// waits for.
func (n *Node) publish(now bool) error {
	a := n.applier
	b := &a.batch
	if b.unpublished == 0 {
		return nil
	}
	left := time.Duration(0)
	if b.delay > 0 && !now && b.unpublished < maxTransaction && !a.awaited() {
		left = b.delay - n.rt.Since(b.since)
	}
	err := n.change(func() error {
		if err := n.flush(); err != nil || left > 0 {
			return err
		}
		n.boundResults()
		n.rt.Observe(sched.Results, int(a.replica.ResultBytes()))
		return n.commit()
	})
	switch {
	case err != nil:
	case left <= 0:
		a.move(b.last)
		n.grow(b.unpublished)
		b.unpublished, b.timed = 0, false
	case !b.timed:
		b.timed = true
		n.rt.AfterFunc(left, func() { signal(a.wake) })
	}
	return err
}
