// Package summary keeps the storage of a running group equal to the fold of its records,
// and replaces the records in the log by a summary of that storage.
package summary

import (
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host/wal"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

var markSummary = sched.NewMark("host: a group's records are summarized")

const (
	// usualSegments is how many segments a log with small summaries has in use.
	usualSegments = 3
	// reclaimDelay is how long after its last compaction a group summarizes anyway.
	reclaimDelay = 5 * time.Second
)

// Encoded is a record as the log has it.
type Encoded []byte

// AppendTo appends the record to b.
func (r Encoded) AppendTo(b []byte) []byte { return append(b, r...) }

func (r Encoded) String() string { return fmt.Sprintf("a record of %d bytes", len(r)) }

// Log is the part of wal.Log that a Summarizer uses.
type Log interface {
	BeginReplace(group uint64) (finish func([]machine.Record))
	Replaced(group uint64) (bool, error)
	Reclaimable(group uint64) bool
	Stats() wal.Stats
}

// Config connects a Summarizer to its group.
type Config struct {
	Group   uint64
	Storage machine.Durable
	Log     Log
	// Request has the group's goroutine call Summarize. A timer's goroutine calls it.
	Request func()
}

// Summarizer is for the group's goroutine only.
type Summarizer struct {
	rt      *sched.Scheduler
	config  Config
	fold    fold
	workers sched.WaitGroup
	// postponed is the timer of a postponed summary, or nil.
	postponed *sched.Timer
}

// New returns a Summarizer for a storage that has all of the group's records so far.
func New(rt *sched.Scheduler, c Config) *Summarizer {
	return &Summarizer{rt: rt, config: c, fold: fold{group: c.Group, storage: c.Storage}}
}

// Fold adds records to the storage. They are delayed while a summary reads it, unless
// the storage is a machine.BlobKeeper.
func (s *Summarizer) Fold(records []machine.Record) { s.fold.add(records) }

// Summarize replaces the group's records in the log by a summary of its storage. Another
// goroutine makes the summary, since that takes time in proportion to the state.
func (s *Summarizer) Summarize() {
	storage, ok := s.config.Storage.(machine.Summarized)
	if !ok {
		return
	}
	if s.fold.isLent() {
		return // a summary is in progress
	}
	// On a slow disk, summaries that supersede each other might never finish.
	done, _ := s.config.Log.Replaced(s.config.Group) // a failed log stops the host
	if !done {
		s.postpone()
		return
	}

	s.rt.Reach(markSummary)
	finish := s.config.Log.BeginReplace(s.config.Group)
	if _, keeper := storage.(machine.BlobKeeper); keeper {
		// The group reads this storage's blobs after each write, so it cannot be lent.
		s.summarizeClone(storage, finish)
		return
	}
	s.fold.lend()
	s.workers.Go(s.rt, func() {
		records := encode(storage.Records())
		// The end of this summary may cause a request for the next, which needs the storage.
		s.fold.giveBack()
		finish(records)
	})
}

// summarizeClone is for a storage whose large data is in blobs, so its clones are cheap.
func (s *Summarizer) summarizeClone(storage machine.Summarized, finish func([]machine.Record)) {
	clone, ok := storage.Clone().(machine.Summarized)
	if !ok {
		finish(encode(storage.Records()))
		return
	}
	// Nothing changes the clone, so its records need not be encoded first.
	s.workers.Go(s.rt, func() { finish(clone.Records()) })
}

// encode returns records that share no memory with the storage that made them.
func encode(records []machine.Record) []machine.Record {
	all := make([]machine.Record, len(records))
	for i, r := range records {
		all[i] = Encoded(r.AppendTo(nil))
	}
	return all
}

// Reclaim summarizes right after a record has shrunk the storage, when the summary is
// smallest. Call it after the records were appended to the log.
func (s *Summarizer) Reclaim(records []machine.Record) {
	if !slices.ContainsFunc(records, isCompaction) {
		return
	}
	s.cancelPostponed()
	if s.config.Log.Reclaimable(s.config.Group) {
		s.Summarize()
		return
	}
	// The log predicts the gain from the last summary, which may date from a peak. So a
	// long log is summarized later, even if it predicts none.
	s.postpone()
}

func isCompaction(r machine.Record) bool {
	_, ok := r.(machine.Compaction)
	return ok
}

// postpone schedules a summary if the log is long.
func (s *Summarizer) postpone() {
	s.cancelPostponed()
	if s.config.Log.Stats().Segments > usualSegments {
		s.postponed = new(s.rt.AfterFunc(reclaimDelay, s.config.Request))
	}
}

func (s *Summarizer) cancelPostponed() {
	if s.postponed != nil {
		s.postponed.Stop()
	}
}

// Close waits for a summary in progress. Afterwards the storage has all records.
func (s *Summarizer) Close() {
	s.cancelPostponed()
	s.workers.Wait(s.rt)
}
