// Package proposal has what all stages of package replicated's command path share.
// A [Batch] of log entries passes from a session through a router to the leader's
// intake, and each stage keeps its batches in flight in a [Table].
package proposal

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/rsm"
)

// A batch has at most MaxEntries entries. It is full at MaxBytes of commands.
const (
	MaxEntries = 512
	MaxBytes   = 256 << 10
)

// Batch is one attempt to propose some entries. Each entry gets exactly one outcome,
// independently of the others. Only small commands share a batch.
//
// The methods are safe for concurrent use.
type Batch struct {
	Entries []string
	// Deadlines has each entry's deadline for the leader's gate, or zero for none.
	Deadlines []time.Time
	// Continues, unless it is nil, tells for each entry whether it belongs to the
	// same call as the one before.
	Continues []bool
	// Receive gets the outcomes of consecutive entries. It must neither block nor
	// keep the slice, and may be called concurrently.
	Receive func(first int, outcomes []rsm.Outcome)
	Options

	mu       sync.Mutex
	settled  [MaxEntries / 64]uint64 // a set of entries
	count    int                     // of settled
	dequeues []func() bool           // by entry; nil if none had to wait
	ended    func()                  // see Table.Add
}

// Options apply to all entries of a batch.
type Options struct {
	// Term, unless it is nil, is the only term in which the entries may be proposed.
	// They are then never forwarded.
	Term *uint64
	// Urgent entries bypass the gate if this node leads.
	Urgent bool
	// Trace, unless it is nil, has the span of the only entry.
	Trace context.Context
}

// Priority is how admission control treats one entry. The zero value waits for its
// turn, however long that takes. It is unrelated to a node's priority as a leader.
type Priority struct {
	// Deadline, unless it is zero, lets a gate reject an entry whose turn would come
	// too late.
	Deadline time.Time
	// Urgent is as in Options.
	Urgent bool
}

// Settle delivers the outcomes of consecutive entries. It ignores those of entries
// that already have one, or do not exist.
func (b *Batch) Settle(first int, outcomes ...rsm.Outcome) {
	for at, end := first, min(first+len(outcomes), len(b.Entries)); at < end; {
		from, to, last := b.claim(at, end)
		if last && b.ended != nil {
			b.ended()
		}
		if from < to {
			b.Receive(from, outcomes[from-first:to-first])
		}
		at = to
	}
}

// claim marks the first run of entries in [at, end) that have no outcome. It reports
// whether they were the last of the batch.
func (b *Batch) claim(at, end int) (from, to int, last bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for from = at; from < end && b.isSettled(from); {
		from++
	}
	for to = from; to < end && !b.isSettled(to); to++ {
		b.settled[to/64] |= 1 << (to % 64)
	}
	b.count += to - from
	return from, to, from < to && b.count == len(b.Entries)
}

func (b *Batch) isSettled(i int) bool { return b.settled[i/64]&(1<<(i%64)) != 0 }

// Refuse ends a batch of which no entry was proposed.
func (b *Batch) Refuse() { b.end(rsm.NotApplied) }

// Abandon ends a batch whose responses may never arrive. The missing outcomes are
// Unknown, except for entries that can be withdrawn.
func (b *Batch) Abandon() {
	for i := range b.Entries {
		b.Withdraw(i)
	}
	b.end(rsm.Unknown)
}

func (b *Batch) end(k rsm.Kind) {
	b.Settle(0, slices.Repeat([]rsm.Outcome{{Kind: k}}, len(b.Entries))...)
}

// Queued records that an entry waits at this node's gate. dequeue reports whether it
// has removed the entry from there in time.
func (b *Batch) Queued(i int, dequeue func() bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.dequeues == nil {
		b.dequeues = make([]func() bool, len(b.Entries))
	}
	b.dequeues[i] = dequeue
}

// Withdraw settles an entry as NotApplied if it still waits at this node's gate, and
// reports whether it did.
func (b *Batch) Withdraw(i int) bool {
	b.mu.Lock()
	withdrawn := i < len(b.dequeues) && b.dequeues[i] != nil && b.dequeues[i]()
	b.mu.Unlock()
	if withdrawn {
		b.Settle(i, rsm.Outcome{Kind: rsm.NotApplied})
	}
	return withdrawn
}
