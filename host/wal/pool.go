package wal

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/shortage"
)

const (
	// unfinished is the name of a segment that is being created.
	unfinished = "new"
	// spareSuffix ends the names of files that are ready to be used as segments
	// again.
	spareSuffix = ".spare"
	// mostSpares is how many of them are kept.
	mostSpares = 2
)

// pool prepares the next segment in its own goroutine, while the current one is
// written. It takes all the space of the segment in advance: see fill. It also
// recycles segments that are no longer needed.
type pool struct {
	rt     *sched.Scheduler
	folder disk.Folder
	salt   uint32
	growth growth
	bytes  int64  // of a file of the full size
	short  func() // is called after each step during and at the end of a failure
	done   chan struct{}
	// directory is the folder, kept open for its syncs, or nil.
	directory *os.File
	// lack is nil unless failing is a shortage.
	lack atomic.Pointer[lack]
	// loaded means that the last full segment was written under load.
	loaded atomic.Bool

	// Only the pool's goroutine uses these.
	next        int64 // the size of the next segment that is created
	hasOutgrown bool  // the file outgrownName exists
	refused     error // of the last attempt to create a file
	unsynced    bool  // the directory could not be opened for a sync
	allocated   bool  // fill has not written the last file
	attempt     attempt

	mu      sync.Mutex
	changed sched.Cond
	closing bool
	number  uint32     // of the segment that is prepared next
	ready   []*segment // by number; more than one only after a crash
	err     error      // why none is ready; it is tried again when something has changed
	failing error      // the last err, until a segment is ready and a shortage has ended
	broken  error      // a sync of the directory has failed, after which nothing is known about its names
	old     []*segment
	spares  []string
	pause   time.Duration // before the next attempt
}

// newPool returns a pool whose next segment has the given number and the first
// size. names are those in the directory.
func newPool(folder disk.Folder, names []string, salt, number uint32, g growth) *pool {
	p := &pool{rt: sched.Of(folder), folder: folder, salt: salt, growth: g, next: g.first, number: number, done: make(chan struct{})}
	p.changed.L = &p.mu
	_, _, p.bytes = layout(g.full)
	for _, name := range names {
		if name == outgrownName {
			p.hasOutgrown = true
		} else if strings.HasSuffix(name, spareSuffix) {
			p.spares = append(p.spares, name)
		}
	}
	return p
}

// run is the goroutine of the pool.
func (p *pool) run() {
	defer close(p.done)
	retry := p.rt.AfterFunc(maxRetryPause, p.retry)
	defer retry.Stop()
	retry.Stop()
	p.mu.Lock()
	defer p.mu.Unlock()
	for {
		switch {
		case p.closing:
			return
		case p.broken != nil:
			p.changed.Wait(p.rt)
		case p.err != nil:
			retry.Reset(p.pause)
			p.changed.Wait(p.rt)
		case p.unsynced:
			p.step(p.syncFolder)
		case len(p.old) > 0:
			p.retireOldest()
		case len(p.ready) == 0:
			p.prepareNext()
		case p.failing != nil:
			p.step(p.probe)
		default:
			p.changed.Wait(p.rt)
		}
	}
}

// step calls f without the mutex, and records its result.
func (p *pool) step(f func() error) {
	begun := p.rt.Now()
	var err error
	unlocked(&p.mu, func() { err = f() })
	p.conclude(begun, err)
}

// retireOldest gives up the segments one after the other, each durably, so that no
// crash leaves a gap. mu is held.
func (p *pool) retireOldest() {
	begun := p.rt.Now()
	s, spare := p.old[0], len(p.spares) < mostSpares
	name, err := "", error(nil)
	unlocked(&p.mu, func() { name, err = p.retire(s, spare) })
	if err == nil || p.unsynced { // then only the sync must be repeated
		p.old = p.old[1:]
		if name != "" {
			p.spares = append(p.spares, name)
		}
	}
	p.conclude(begun, err)
}

// prepareNext makes a segment ready. mu is held.
func (p *pool) prepareNext() {
	begun := p.rt.Now()
	spare := ""
	if n := len(p.spares); n > 0 {
		spare, p.spares = p.spares[n-1], p.spares[:n-1]
	}
	number := p.number
	s, err := (*segment)(nil), error(nil)
	unlocked(&p.mu, func() { s, err = p.prepare(number, spare) })
	switch {
	case err == nil:
		p.ready = append(p.ready, s)
		p.number++
	case spare != "" && shortage.Is(err):
		p.spares = append(p.spares, spare) // it may only have failed to open
	}
	p.conclude(begun, err)
}

// retry lets the pool try again, so that a disk that has space again is no
// longer reported as full.
func (p *pool) retry() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.err = nil
	p.changed.Broadcast()
}

// unlocked releases mu during f.
func unlocked(mu *sync.Mutex, f func()) {
	mu.Unlock()
	defer mu.Lock()
	f()
}

// retire gives up the oldest segment, and returns the name of the spare file
// that it becomes, if any.
func (p *pool) retire(s *segment, spare bool) (string, error) {
	name := segmentName(s.number)
	_ = s.file.Close() // nothing in it is needed
	if p.growth.isSmall(s.nominal) {
		return "", p.keepOutgrown(name)
	}
	if !spare || s.guard+s.size != p.bytes {
		if err := p.folder.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return "", err
		}
		return "", p.syncFolder()
	}
	to := strings.TrimSuffix(name, segmentSuffix) + spareSuffix
	if err := p.folder.Rename(name, to); err != nil {
		return "", err
	}
	return to, p.syncFolder()
}

// prepare makes a segment, from the spare file if there is one. The segment
// gets its name only when it is complete.
func (p *pool) prepare(number uint32, spare string) (*segment, error) {
	file, from, size, err := p.obtain(spare)
	if err != nil {
		return nil, err
	}
	_, _, fileBytes := layout(size)
	s := &segment{number: number, whole: file, file: file, size: fileBytes, nominal: size}
	s.allocated = from == unfinished && p.allocated
	if err := p.name(s, from); err != nil {
		_ = file.Close()
		_ = p.folder.Remove(from) // the pool no longer knows it
		return nil, err
	}
	p.next = p.growth.after(size)
	p.dropOutgrown()
	return s, nil
}

// obtain returns the file for the next segment, with its name and the segment's
// size: the spare, or else a new file, or else the outgrown one.
func (p *pool) obtain(spare string) (file disk.File, name string, size int64, err error) {
	file, err = p.reuse(spare)
	if file != nil || err != nil {
		return file, spare, p.growth.full, err
	}
	file, err = p.create()
	if err == nil || !p.hasOutgrown || shortage.OfDescriptors(err) {
		return file, unfinished, p.next, err
	}
	file, size, reuseErr := p.reuseOutgrown()
	if reuseErr != nil {
		p.dropOutgrown() // its space may be enough for the next try
		return nil, "", 0, errors.Join(err, reuseErr)
	}
	p.hasOutgrown = false
	return file, outgrownName, size, nil
}

func (p *pool) name(s *segment, from string) error {
	if err := s.format(p.salt, s.nominal); err != nil {
		return err
	}
	if err := p.folder.Rename(from, segmentName(s.number)); err != nil {
		return err
	}
	return p.syncFolder()
}

func (p *pool) syncFolder() error {
	var err error
	if p.directory != nil {
		err = p.directory.Sync()
	} else {
		err = p.folder.Sync()
	}
	// Without a descriptor, the sync has not begun, so it can be repeated.
	p.unsynced = shortage.OfDescriptors(err)
	if err != nil && !p.unsynced {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.broken = fmt.Errorf("sync the log directory: %w", err)
	}
	return err
}

// reuse opens a spare file. It returns nil if there is none of the right size.
func (p *pool) reuse(spare string) (disk.File, error) {
	if spare == "" {
		return nil, nil
	}
	file, err := p.folder.Open(spare)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil // an earlier attempt has renamed or removed it
	}
	if err != nil {
		return nil, err
	}
	size, err := file.Size()
	if err == nil && size == p.bytes {
		return file, nil
	}
	_ = file.Close()
	if err != nil {
		return nil, err
	}
	return nil, p.folder.Remove(spare)
}

// create makes a file of zeros. It removes what it has made if the disk is
// full.
func (p *pool) create() (_ disk.File, err error) {
	_, _, fileBytes := layout(p.next)
	if p.cannotFit(fileBytes) {
		return nil, p.refused
	}
	defer func() { p.noteAttempt(fileBytes, err) }()
	if err := p.folder.Remove(unfinished); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	file, err := p.folder.Create(unfinished)
	if err != nil {
		return nil, err
	}
	if err := p.fill(file, fileBytes); err != nil {
		_ = file.Close()
		_ = p.folder.Remove(unfinished) // it is removed before the next try too
		return nil, fmt.Errorf("prepare a file of %d bytes: %w", fileBytes, err)
	}
	return file, nil
}

func (p *pool) isClosing() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.closing
}

// isReady reports whether take would return a segment at once.
func (p *pool) isReady() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.ready) > 0 && p.broken == nil
}

// take returns the next segment when it is ready. If it could not be prepared,
// take tries once more.
func (p *pool) take() (*segment, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.err = nil
	p.changed.Broadcast()
	for len(p.ready) == 0 && p.err == nil && p.broken == nil {
		p.changed.Wait(p.rt)
	}
	if err := cmp.Or(p.broken, p.err); err != nil {
		return nil, err
	}
	s := p.ready[0]
	p.ready = p.ready[1:]
	p.publish()
	p.changed.Broadcast()
	return s, nil
}

// release gives the oldest segment back.
func (p *pool) release(s *segment) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.old = append(p.old, s)
	p.err = nil
	p.changed.Broadcast()
}

// problem returns Stats.Ahead.
func (p *pool) problem() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return cmp.Or(p.broken, p.failing)
}

// close ends the goroutine and closes what was not used.
func (p *pool) close() {
	p.mu.Lock()
	p.closing = true
	p.changed.Broadcast()
	p.mu.Unlock()
	<-sched.Wait(p.rt, p.done)
	p.lack.Store(nil)
	for _, s := range slices.Concat(p.ready, p.old) {
		_ = s.file.Close()
	}
	if p.directory != nil {
		_ = p.directory.Close() // nothing is written through it
	}
}
