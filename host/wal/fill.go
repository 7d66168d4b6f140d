package wal

import (
	"fmt"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/shortage"
)

// zeroBytes is how many zeros are written and synced at once. It is small,
// because the log's own syncs wait for them.
const zeroBytes = 256 << 10

// allocator is a file that can take disk space without writing to it.
type allocator interface {
	// Allocate extends an empty file to size bytes, which read as zeros.
	Allocate(_ private.Key, size int64) error
}

// fill gives a new file its size and takes all its space, so that the reserve for a full
// disk exists.
//
// The first sync of a block that was only allocated also writes the file system's
// metadata. That would slow down small frames, so they get a file that is written
// already. Under load, the zeros would cost more.
func (p *pool) fill(file disk.File, size int64) error {
	if a, ok := file.(allocator); ok && p.loaded.Load() {
		err := a.Allocate(private.Key{}, size)
		if err == nil || shortage.OfSpace(err) {
			p.allocated = true
			return err
		}
		// Not every file system can allocate.
	}
	p.allocated = false
	return p.writeZeros(file, size)
}

func (p *pool) writeZeros(file disk.File, size int64) error {
	zeros := make([]byte, min(zeroBytes, size))
	for at := int64(0); at < size; at += zeroBytes {
		if p.isClosing() {
			return ErrClosed
		}
		if _, err := file.WriteAt(zeros[:min(zeroBytes, size-at)], at); err != nil {
			return err
		}
		if err := file.Sync(); err != nil {
			return err
		}
	}
	return nil
}

// zeroAhead makes up for the zeros of a segment that was only allocated, once the load
// has ended. It writes them after the next frame, which ends at the given offset. That
// frame's sync covers them, and so updates the metadata for many later frames.
//
// These bytes read as zeros already, so no crash can tell whether they were written.
func (l *Log) zeroAhead(s *segment, end int64) error {
	if !s.allocated || !l.traffic.isCalm() || end <= s.zeroed || end >= s.size {
		return nil
	}
	s.zeroed = min(end+zeroBytes, s.size)
	if _, err := s.file.WriteAt(make([]byte, s.zeroed-end), end); err != nil {
		return fmt.Errorf("wal: write %s: %w", segmentName(s.number), err)
	}
	return nil
}
