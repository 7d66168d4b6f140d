package host

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// fold adds a group's records to its storage. It can lend the storage to another
// goroutine, and queues the records meanwhile.
type fold struct {
	rt      *sched.Scheduler
	group   uint64
	storage machine.Durable

	mu      sync.Mutex
	lent    bool
	backlog []machine.Record
	loan    sched.WaitGroup
}

func (f *fold) add(records []machine.Record) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.lent {
		f.backlog = append(f.backlog, records...)
		return
	}
	f.addNow(records)
}

func (f *fold) addNow(records []machine.Record) {
	for _, r := range records {
		if err := f.storage.Add(r); err != nil {
			panic(fmt.Sprintf("host: the machine of group %d wrote a record that cannot follow its earlier records: %v", f.group, err))
		}
	}
}

func (f *fold) isLent() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.lent
}

// lend calls use in a new goroutine, while the storage does not change. That
// goroutine also adds the backlog.
func (f *fold) lend(use func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.lent = true
	f.loan.Go(f.rt, func() {
		use()
		for records := f.takeBacklog(); len(records) > 0; records = f.takeBacklog() {
			f.addNow(records)
		}
	})
}

// takeBacklog ends the loan if there is no backlog.
func (f *fold) takeBacklog() []machine.Record {
	f.mu.Lock()
	defer f.mu.Unlock()
	records := f.backlog
	f.backlog, f.lent = nil, len(records) > 0
	return records
}

// summarize replaces the group's records in the log by a summary of its storage.
// Another goroutine makes the summary, since that takes time in proportion to
// the state.
func (l *loop) summarize() {
	s, ok := l.storage.(machine.Summarized)
	if !ok || l.fold.isLent() {
		return
	}
	// On a slow disk, summaries that supersede each other might never finish.
	if done, _ := l.host.log.Replaced(l.config.ID); !done { // a failed log stops the host
		l.reclaimLater()
		return
	}
	l.rt.Reach(markSummary)
	finish := l.host.log.BeginReplace(l.config.ID)
	if _, keeper := s.(machine.BlobKeeper); keeper {
		// The loop reads this storage's blobs after each write, so it cannot be
		// lent. Its large data is in blobs, and its clones are cheap.
		if clone, ok := s.Clone().(machine.Summarized); ok {
			l.fold.loan.Go(l.rt, func() { finish(clone.Records()) })
		} else {
			finish(encode(s.Records()))
		}
		return
	}
	l.fold.lend(func() { finish(encode(s.Records())) })
}

// encode returns records that share no memory with the storage that made them.
func encode(records []machine.Record) []machine.Record {
	all := make([]machine.Record, len(records))
	for i, r := range records {
		all[i] = encoded(r.AppendTo(nil))
	}
	return all
}

const (
	// usualSegments is how many segments a log with small summaries has in use.
	usualSegments = 3
	// reclaimDelay is how long after its last compaction a group summarizes anyway.
	reclaimDelay = 5 * time.Second
)

// reclaim summarizes right after a record has shrunk the storage, when the
// summary is smallest. The log predicts the gain from the last summary, which
// may date from a peak. So if it predicts none, a long log is summarized later.
func (l *loop) reclaim(records []machine.Record) {
	if !slices.ContainsFunc(records, func(r machine.Record) bool { _, ok := r.(machine.Compaction); return ok }) {
		return
	}
	l.cancelReclaim()
	if l.host.log.Reclaimable(l.config.ID) {
		l.summarize()
	} else {
		l.reclaimLater()
	}
}

// reclaimLater schedules a summary if the log is long.
func (l *loop) reclaimLater() {
	l.cancelReclaim()
	if l.host.Log().Segments > usualSegments {
		l.reclaiming = new(l.rt.AfterFunc(reclaimDelay, func() { l.inbox.put(event{kind: summarize}) }))
	}
}

func (l *loop) cancelReclaim() {
	if l.reclaiming != nil {
		l.reclaiming.Stop()
	}
}
