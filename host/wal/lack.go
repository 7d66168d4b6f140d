package wal

import (
	"os"
	"time"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/shortage"
)

// After an error the pool pauses, unless it has a reason to try earlier. An attempt fills
// what space is left, so the pause is pauseFactor times as long as the attempt.
const (
	minRetryPause = time.Second
	maxRetryPause = 30 * time.Second
	pauseFactor   = 8
)

// lack describes the shortage of a pool.
type lack struct {
	cause error
	// exhausted means that no segment is ready, not even a recycled one.
	exhausted bool
	pause     time.Duration
}

// exhausted returns the shortage for which no segment is ready, or nil.
func (p *pool) exhausted() error {
	if l := p.lack.Load(); l != nil && l.exhausted {
		return l.cause
	}
	return nil
}

// publish updates p.lack. mu is held.
func (p *pool) publish() {
	if p.broken != nil || !shortage.Is(p.failing) {
		p.lack.Store(nil)
		return
	}
	p.lack.Store(&lack{cause: p.failing, exhausted: len(p.ready) == 0, pause: p.pause})
}

// conclude records the result of a step that began at the given time. mu is held.
func (p *pool) conclude(begun time.Time, err error) {
	wasFailing := p.failing != nil
	p.err = err
	switch {
	case err != nil:
		p.failing = err
		p.pause = min(max(pauseFactor*p.rt.Since(begun), minRetryPause), maxRetryPause)
	case len(p.ready) == 0:
		// The step has not brought a segment, so nothing is known yet.
	case len(p.spares) > 0 || !shortage.Is(p.refused):
		p.failing = nil
		p.refused = nil
	default:
		// The segment is a recycled one. The disk is still full, and the next summary
		// may not fit.
		p.failing = p.refused
	}
	p.publish()
	p.changed.Broadcast()
	if wasFailing || p.failing != nil {
		unlocked(&p.mu, p.short)
	}
}

// attempt describes the last time that the pool has tried to create a file.
type attempt struct {
	ended time.Time
	// hadRoom means that the file system showed enough free space afterwards.
	hadRoom bool
}

// noteAttempt records the result of an attempt to create a file of this size.
func (p *pool) noteAttempt(bytes int64, err error) {
	p.refused = err
	p.attempt = attempt{ended: p.rt.Now()}
	if p.directory != nil && shortage.OfSpace(err) {
		free, known := freeBytes(p.directory)
		p.attempt.hadRoom = known && free >= bytes
	}
}

// cannotFit reports whether to skip an attempt that would fail again. It would fill the
// disk for a moment, and so could make a write of the application's database fail.
//
// The file system's figure can be wrong in both directions, as with a quota or with blocks
// that are reserved for root. So it never postpones an attempt beyond maxRetryPause.
func (p *pool) cannotFit(bytes int64) bool {
	if p.directory == nil || !shortage.OfSpace(p.refused) || p.rt.Since(p.attempt.ended) >= maxRetryPause {
		return false
	}
	free, known := freeBytes(p.directory)
	return !known || free < bytes || p.attempt.hadRoom
}

// probe finds out whether a segment could be created again.
func (p *pool) probe() error {
	file, err := p.create()
	if err != nil {
		return err
	}
	_ = file.Close() // it has only zeros
	return p.folder.Remove(unfinished)
}

func (p *pool) isBroken() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.broken != nil
}

// keepDirectoryOpen lets the pool sync a directory of the operating system without a
// further descriptor.
func (p *pool) keepDirectoryOpen() error {
	folder, ok := p.folder.(interface {
		OpenDirectory(private.Key) (*os.File, error)
	})
	if !ok {
		return nil
	}
	var err error
	p.directory, err = folder.OpenDirectory(private.Key{})
	return err
}
