package replay

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/sched"
)

const (
	// syncDelay is how long a write may stay unsynced.
	syncDelay = time.Second
	// The first promptWrites writes after a sync are made at once. Each further one is
	// followed by writePause, so that a busy node writes many hashes at a time.
	promptWrites = 100
	writePause   = 10 * time.Millisecond
	// groupsAtFullRate is how many groups of a process get those rates. More groups
	// share them, because each has a file of its own.
	groupsAtFullRate = 10
	// trailing is how many hashes are kept from before the snapshot. It exceeds the 10,000
	// entries that a log keeps there, which a new node gets instead of the snapshot.
	trailing = 1 << 14
	// trimEvery is how many hashes are added between two attempts to drop old ones.
	trimEvery = 1 << 13
	// maxWaste is how much larger than twice its record the file may be, in bytes.
	maxWaste = 1 << 20
)

// JournalConfig configures a Journal.
type JournalConfig struct {
	GroupID uint64
	Logger  *slog.Logger
	// Dir is the group's directory, and Owner the ID of the data directory.
	Dir   disk.Folder
	Owner []byte
	// Snapshot is the index of the log's snapshot at the start. SnapshotNow returns that
	// of a running node, or 0.
	Snapshot    uint64
	SnapshotNow func() uint64
	// Groups returns how many groups the process runs.
	Groups  func() int
	Stopped <-chan struct{}
}

// Journal is a node's record of its results. It writes them to a file in the background,
// so no command waits for the disk. It is safe for concurrent use.
type Journal struct {
	rt     *sched.Scheduler
	config JournalConfig
	added  chan struct{}

	mu     sync.Mutex
	record record
	// written is the index up to which the file has the record.
	written uint64

	// The other fields belong to Run.
	file *file
	// nextTrim is the last index of the record at which old hashes are dropped again.
	nextTrim uint64
	// failed means that the last write or sync has failed, so the file may lack hashes.
	failed bool
}

// OpenJournal reads the record of earlier starts. A directory of an earlier release has
// none.
func OpenJournal(rt *sched.Scheduler, c JournalConfig) (*Journal, error) {
	j := &Journal{
		rt:     rt,
		config: c,
		added:  make(chan struct{}, 1),
		record: record{base: lastUnneeded(rt, c.Snapshot)},
		file:   newFile(c.Dir, c.Owner),
	}
	invalid, err := j.file.load(&j.record)
	if err != nil {
		return nil, fmt.Errorf("replicated: read the file %s of group %d: %w; "+
			"remove the cause, or delete the file to start without checking the replay",
			datadir.ResultsFile, c.GroupID, err)
	}
	j.written = j.record.last()
	if invalid > 0 {
		c.Logger.Info("the record of results has a torn or corrupt end, so later results are not compared",
			"group", c.GroupID, "index", j.written, "bytes", invalid)
	}
	return j, nil
}

// Recall is compare.Config.Recall.
func (j *Journal) Recall(after uint64, limit int) (from uint64, hashes []uint64) {
	j.mu.Lock()
	defer j.mu.Unlock()
	from = max(after, j.record.base)
	hashes = j.record.after(from)
	return from, slices.Clone(hashes[:min(len(hashes), limit)])
}

// last returns the index at which the record ends.
func (j *Journal) last() uint64 {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.record.last()
}

// get returns the hash of the first result at an index, or 0.
func (j *Journal) get(index uint64) uint64 {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.record.get(index)
}

// add records a hash, unless the index has one, which it then returns.
func (j *Journal) add(index, hash uint64) (earlier uint64) {
	j.mu.Lock()
	defer j.mu.Unlock()
	earlier = j.record.get(index)
	if !j.record.add(index, hash) {
		return earlier
	}
	j.written = min(j.written, index-1)
	select {
	case j.added <- struct{}{}:
	default:
	}
	return earlier
}

// Run writes the record until the node has stopped. It sets no timer while the node is
// idle.
func (j *Journal) Run() {
	var syncDue <-chan time.Time // nil if all writes are synced
	writes := 0                  // since the last sync
	for {
		select {
		case <-sched.Case(j.rt, j.added):
			share := max(1, j.config.Groups()/groupsAtFullRate)
			j.trim()
			// After a failure, each attempt writes the whole record, so it waits for the sync.
			if !j.failed {
				j.write()
			}
			if syncDue == nil {
				syncDue = j.rt.After(time.Duration(share) * syncDelay)
			}
			writes++
			if writes > promptWrites/share {
				j.sleep(time.Duration(share) * writePause)
			}
		case <-sched.Case(j.rt, syncDue):
			j.write()
			j.sync()
			syncDue = nil
			writes = 0
		case <-sched.Wait(j.rt, j.config.Stopped):
			if j.write() || syncDue != nil {
				j.sync()
			}
			return
		}
	}
}

func (j *Journal) sleep(d time.Duration) {
	select {
	case <-sched.Case(j.rt, j.rt.After(d)):
	case <-sched.Wait(j.rt, j.config.Stopped):
	}
}

// trim drops the hashes that a snapshot covers, if enough were added since it last did.
func (j *Journal) trim() {
	last := j.last()
	if last < j.nextTrim {
		return
	}
	j.nextTrim = last + uint64(j.rt.Scale(trimEvery))
	snapshot := j.config.SnapshotNow() // which waits for the log, so mu is not held
	j.mu.Lock()
	defer j.mu.Unlock()
	j.record.dropThrough(lastUnneeded(j.rt, snapshot))
}

// lastUnneeded returns the index up to which no node needs this node's hashes.
func lastUnneeded(rt *sched.Scheduler, snapshot uint64) uint64 {
	return snapshot - min(snapshot, uint64(rt.Scale(trailing)))
}

// write brings the file up to date, and reports whether there was anything to write.
func (j *Journal) write() bool {
	frames, whole := j.takeUnwritten()
	switch {
	case whole:
		j.report(j.file.replace(frames))
	case len(frames) > 0:
		j.report(j.file.append(frames))
	default:
		return false
	}
	return true
}

// takeUnwritten returns the frames that the file lacks. whole means that they are the
// whole record, and replace the file.
func (j *Journal) takeUnwritten() (frames []byte, whole bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	needed := int64(len(j.record.hashes)) * hashSize
	whole = j.failed || j.file.size > 2*needed+int64(j.rt.Scale(maxWaste))
	from := j.record.base
	if !whole {
		from = max(from, j.written)
	}
	j.written = j.record.last()
	return j.file.encode(from, j.record.after(from)), whole
}

func (j *Journal) sync() {
	// The next write replaces the file, and a sync that succeeds would hide that need.
	if j.failed {
		return
	}
	j.report(j.file.sync())
}

// report logs the first of a series of failures. The node continues, because its data
// does not depend on the file.
func (j *Journal) report(err error) {
	first := err != nil && !j.failed
	j.failed = err != nil
	if !first {
		return
	}
	level := slog.LevelWarn
	select {
	case <-j.config.Stopped:
		level = slog.LevelInfo // a disk that has stopped the node is reported already
	default:
	}
	j.config.Logger.Log(context.Background(), level,
		"cannot record the results of commands, so the next start may not check its replay",
		"group", j.config.GroupID, "error", err)
}
