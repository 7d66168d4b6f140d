package wal

import (
	"bytes"
	"fmt"
)

// The stage of a segment is two adjacent pages with the same contents: the
// small frames that are durable, and not yet written in place.
//
//	frames | zeros | header || header | frames | zeros
//
// A frame and a copy in a slot are two requests to the disk. The stage takes
// one. When it is full, its frames are written in place with the next frame.
//
// The segment header guards the border: no contiguous corruption can reach the
// frames of both pages without destroying both headers. Each write repeats the
// headers and the earlier frames, so a crash cannot change them.
const (
	stageBegin  = pageBytes
	stageBytes  = 2 * pageBytes
	stageFrames = pageBytes - segmentHeader // bytes for frames in each page
)

// writeStage replaces the contents of the stage. pages is a buffer of
// stageBytes.
func (s *segment) writeStage(pages, frames []byte) error {
	clear(pages)
	copy(pages, frames)
	copy(pages[stageFrames:], s.header)
	copy(pages[pageBytes:], s.header)
	copy(pages[pageBytes+segmentHeader:], frames)
	if _, err := s.whole.WriteAt(pages, stageBegin); err != nil {
		return fmt.Errorf("wal: write %s: %w", segmentName(s.number), err)
	}
	return s.sync()
}

// clearStage durably empties the stage.
func (s *segment) clearStage() error {
	if s.legacy() {
		return nil
	}
	return s.writeStage(make([]byte, stageBytes), nil)
}

// fitsStage reports whether a frame of this size can be staged. A frame that
// makes its segment grow cannot: the disk may be full later.
func (l *Log) fitsStage(s *segment, size int64) bool {
	return !s.legacy() && int64(len(l.staged))+size <= stageFrames && l.end.offset()+size <= s.size
}

// stage makes a frame durable in the stage.
func (l *Log) stage(s *segment, frame []byte) error {
	l.staged = append(l.staged, frame...)
	return s.writeStage(l.pages, l.staged)
}

// writeInPlace writes the staged frames and then frame, without a sync.
func (l *Log) writeInPlace(s *segment, frame []byte) error {
	var err error
	if len(l.staged) > 0 {
		_, err = s.file.WriteAt(l.staged, l.end.offset()-int64(len(l.staged)))
	}
	if err == nil && len(frame) > 0 {
		_, err = s.file.WriteAt(frame, l.end.offset())
	}
	if err != nil {
		return fmt.Errorf("wal: write %s: %w", segmentName(s.number), err)
	}
	return nil
}

// unstage makes the staged frames durable in place.
func (l *Log) unstage(s *segment) error {
	if len(l.staged) == 0 {
		return nil
	}
	if err := l.writeInPlace(s, nil); err != nil {
		return err
	}
	l.countSync()
	if err := s.sync(); err != nil {
		return err
	}
	l.staged = l.staged[:0]
	return nil
}

// readStage collects the frames in the stage of s as copies.
func (c *scanner) readStage(s *segment) error {
	if s.legacy() {
		return nil
	}
	pages := make([]byte, stageBytes)
	if _, err := s.whole.ReadAt(pages, stageBegin); err != nil {
		return fmt.Errorf("wal: read %s at byte %d: %w", segmentName(s.number), stageBegin, err)
	}
	if !bytes.HasPrefix(pages[stageFrames:], s.header) && !bytes.HasPrefix(pages[pageBytes:], s.header) {
		return &DamageError{segmentName(s.number), stageBegin + stageFrames, "both pages with the newest frames are corrupt"}
	}
	for _, rest := range [][]byte{pages[:stageFrames], pages[pageBytes+segmentHeader:]} {
		for len(rest) >= frameHeader {
			where, frame := decodeHeader(rest).position, s.validFrame(rest, c.salt)
			if frame == nil {
				c.torn[where] = true
				c.readBeyond(s, rest)
				break
			}
			c.addCopy(frame)
			c.staged[where]++
			rest = rest[len(frame):]
		}
	}
	return nil
}

// readBeyond looks for valid frames after an invalid one in a page of the stage.
// Each shows how far the log was durable, so a frame that is corrupt in both
// pages does not pass for a torn write.
func (c *scanner) readBeyond(s *segment, rest []byte) {
	for ; len(rest) >= frameHeader; rest = rest[frameAlign:] {
		if s.validFrame(rest, c.salt) != nil {
			c.copied = max(c.copied, decodeHeader(rest).synced)
		}
	}
}

// endsInStage reports whether the newest frame is staged, and no mark reports
// that it was written in place. Such a frame is as valid as one in place, so
// Options.Truncate must not drop it.
func (c *scanner) endsInStage() bool {
	var newest position
	for where := range c.copies {
		newest = max(newest, where)
	}
	return c.staged[newest] > 0 && newest >= c.mark.durable
}
