package wal

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"slices"
)

// A slot holds a mark, and may hold the copy of a frame:
//
//	checksum 4 | oldest 4 | newest 4 | zero 4 | durable 8 | frame
//
// The checksum covers the mark alone. The mark lies within one sector, so a
// crash cannot tear it.
const markBytes = 24

// mark is a statement about the log that is stored apart from the frames it
// describes. It stays true for as long as the log exists, except that a later
// mark can raise oldest.
//
// The log writes a mark to both segments before it moves to the next, and one
// before it removes the oldest.
type mark struct {
	// The segments from oldest to newest are needed. oldest is 0 if unknown.
	oldest, newest uint32
	// durable is the position before which all frames are durable in place.
	durable position
}

func (m mark) appendTo(b []byte, salt uint32) []byte {
	start := len(b)
	b = append(b, 0, 0, 0, 0)
	b = binary.LittleEndian.AppendUint32(b, m.oldest)
	b = binary.LittleEndian.AppendUint64(b, uint64(m.newest))
	b = binary.LittleEndian.AppendUint64(b, uint64(m.durable))
	binary.LittleEndian.PutUint32(b[start:], markChecksum(b[start:], salt))
	return b
}

// markChecksum inverts the salt, so that no frame passes for a mark.
func markChecksum(b []byte, salt uint32) uint32 {
	return crc32.Update(^salt, castagnoli, b[4:markBytes])
}

// decodeMark returns the zero mark, which claims nothing, if b has none.
func decodeMark(b []byte, salt uint32) mark {
	if binary.LittleEndian.Uint32(b) != markChecksum(b, salt) {
		return mark{}
	}
	return mark{binary.LittleEndian.Uint32(b[4:]), binary.LittleEndian.Uint32(b[8:]), position(binary.LittleEndian.Uint64(b[16:]))}
}

func (m mark) merge(o mark) mark {
	return mark{max(m.oldest, o.oldest), max(m.newest, o.newest), max(m.durable, o.durable)}
}

// progress returns the mark that describes the log now.
func (l *Log) progress() mark {
	return mark{l.segments[0].number, l.segments[len(l.segments)-1].number, l.synced - position(len(l.staged))}
}

// writeCopy writes a copy of a frame, for the frame's own sync to cover. It
// reports false if the frame does not fit into a slot, or is too large for the load.
//
// The slots take turns: a crash that tears this copy must leave the copy of the
// previous frame, which was acknowledged.
func (l *Log) writeCopy(s *segment, frame []byte) (bool, error) {
	now := l.rt.Now()
	if !l.traffic.affordsCopy(now, len(frame)) {
		return false, nil
	}
	if int64(markBytes+len(frame)) > s.slotBytes {
		return false, nil
	}
	l.slot = 1 - l.slot
	l.scratch = append(l.progress().appendTo(l.scratch[:0], l.salt), frame...)
	if _, err := s.whole.WriteAt(l.scratch, s.slots()[l.slot]); err != nil {
		return false, fmt.Errorf("wal: write %s: %w", segmentName(s.number), err)
	}
	l.traffic.copied(now, len(frame))
	return true, nil
}

// markFrame makes a mark durable for the last frame, which has no copy. One slot is
// enough: a corruption that reaches both the mark and the frame destroys the guard, and
// whatever overwrites the mark has a later one.
func (l *Log) markFrame(s *segment) error {
	l.countSync()
	begun := l.rt.Now()
	if _, err := s.whole.WriteAt(s.encodeMark(l.progress(), l.salt), s.slots()[0]); err != nil {
		return fmt.Errorf("wal: write %s: %w", segmentName(s.number), err)
	}
	err := s.sync()
	l.traffic.timeMark(l.rt.Since(begun))
	return err
}

// writeMark makes m durable in all slots of s. Copies of frames stay.
func (l *Log) writeMark(s *segment, m mark) error {
	l.countSync()
	return s.writeSlots(s.encodeMark(m, l.salt))
}

func (l *Log) countSync() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.stats.Syncs++
}

// encodeMark leaves oldest out of a legacy segment. A release that does not
// know marks may still use that segment, and remove older ones.
func (s *segment) encodeMark(m mark, salt uint32) []byte {
	if s.legacy() {
		m.oldest = 0
	}
	return m.appendTo(nil, salt)
}

func (s *segment) writeSlots(b []byte) error {
	for _, offset := range s.slots() {
		if _, err := s.whole.WriteAt(b, offset); err != nil {
			return fmt.Errorf("wal: write %s: %w", segmentName(s.number), err)
		}
	}
	return s.sync()
}

// readCopies merges the marks of all segments into c.mark, and collects the
// copies of frames.
func (c *scanner) readCopies() error {
	c.copies, c.staged, c.torn = map[position][]byte{}, map[position]int{}, map[position]bool{}
	for _, s := range c.segments {
		if err := c.readStage(s); err != nil {
			return err
		}
		for _, offset := range s.slots() {
			m, frame, err := s.readSlot(offset, c.salt)
			if err != nil {
				return fmt.Errorf("wal: read %s at byte %d: %w", segmentName(s.number), offset, err)
			}
			c.mark = c.mark.merge(m)
			if frame != nil {
				c.addCopy(frame)
			}
		}
	}
	// A scan enters a segment only if its first frame is valid.
	for _, s := range c.segments {
		if err := c.restore(at(s.number, framesBegin)); err != nil {
			return err
		}
	}
	return nil
}

func (c *scanner) addCopy(frame []byte) {
	h := decodeHeader(frame)
	c.copies[h.position], c.copied = frame, max(c.copied, h.synced)
}

// readSlot returns the mark of a slot, and its frame if that is valid and
// belongs to this segment.
func (s *segment) readSlot(offset int64, salt uint32) (m mark, frame []byte, err error) {
	var b [markBytes + frameHeader]byte
	if _, err := s.whole.ReadAt(b[:], offset); err != nil {
		return m, nil, err
	}
	m, h := decodeMark(b[:], salt), decodeHeader(b[markBytes:])
	size := frameHeader + int64(h.length)
	if markBytes+size > s.slotBytes {
		return m, nil, nil
	}
	frame = make([]byte, aligned(size))
	if _, err := s.whole.ReadAt(frame[:size], offset+markBytes); err != nil {
		return m, nil, err
	}
	return m, s.validFrame(frame, salt), nil
}

// validFrame returns the frame at the beginning of b with its padding, or nil
// if that is not a valid frame of this segment.
func (s *segment) validFrame(b []byte, salt uint32) []byte {
	h := decodeHeader(b)
	size := frameHeader + int64(h.length)
	if h.position.segment() != s.number || h.position.offset() < framesBegin || aligned(size) > int64(len(b)) ||
		crc32.Update(salt, castagnoli, b[4:size]) != h.checksum {
		return nil
	}
	return b[:aligned(size)]
}

// restore writes the frame at a position from its copy, if it has one. An
// invalid frame is corrupt, was torn by a crash, or has not left the stage.
// Keeping it is correct in all cases. A valid frame that no mark covers may be
// only in the memory of the operating system (see confirm, which syncs it).
func (c *scanner) restore(where position) error {
	s, frame := c.segment(where.segment()), c.copies[where]
	if frame == nil {
		return nil
	}
	_, _, wrong, err := c.read(where)
	marked := where < c.mark.durable
	if err != nil || wrong == "" && marked {
		return err
	}
	if _, err = s.file.WriteAt(frame, where.offset()); err != nil {
		return fmt.Errorf("wal: restore a frame of %s from its copy: %w", segmentName(s.number), err)
	}
	s.size = max(s.size, where.offset()+int64(len(frame)))
	if !slices.Contains(c.restored, s) {
		c.restored = append(c.restored, s)
	}
	cause := "torn by a crash or corrupt"
	if marked {
		cause, c.corrupt = "corrupt", true
	} else if wrong == "" || c.staged[where] == 2 {
		return nil
	}
	c.notes = append(c.notes, fmt.Sprintf("the frame at %s was %s, and was restored from its copy", c.place(where), cause))
	return nil
}

// checkMark fails if the log has less than its marks and copies claim.
// truncate is Options.Truncate.
func (c *scanner) checkMark(truncate bool) error {
	first, last := c.segments[0].number, c.segments[len(c.segments)-1].number
	switch m := c.mark.merge(mark{durable: c.copied}); {
	case m.oldest != 0 && m.oldest < first:
		return &DamageError{segmentName(first - 1), 0, fmt.Sprintf("the file is missing, and the log begins in %s", segmentName(m.oldest))}
	case m.newest > last:
		return &DamageError{segmentName(last + 1), 0, fmt.Sprintf("the file is missing, and the log had reached %s", segmentName(m.newest))}
	case m.durable > c.reach:
		return c.dropEnd(m, truncate)
	}
	return nil
}

// dropEnd handles a log whose valid frames end before a mark.
func (c *scanner) dropEnd(m mark, truncate bool) error {
	damage := c.damage(c.reach, "the valid frames end here, and the log was durable up to "+c.place(m.durable))
	if c.endsInStage() || m.newest > c.end.segment()+1 { // resetSlots reaches no further
		return damage
	}
	if !truncate {
		return fmt.Errorf("%w: %w", ErrEnd, damage)
	}
	c.corrupt, c.truncated = true, true
	c.notes = append(c.notes, fmt.Sprintf("the frames from %s on were durable up to at least %s, are corrupt, and were dropped", c.place(c.reach), c.place(m.durable)))
	return nil
}

// resetSlots ends recovery. The frames that were found can be acknowledged from
// now on, so a mark must cover them. The copies are erased: like a torn frame
// (see wipe), a torn copy could become whole again.
func (c *scanner) resetSlots() error {
	s := c.segment(c.end.segment())
	m := s.encodeMark(mark{c.segments[0].number, s.number, c.end}, c.salt)
	if err := s.writeSlots(append(m, make([]byte, frameHeader)...)); err != nil {
		return err
	}
	if err := s.clearStage(); err != nil { // only after the mark is durable
		return err
	}
	next := c.segment(s.number + 1)
	if next == nil {
		return nil
	}
	// If a sync failed while advance converted this segment, its new header is
	// only in the memory of the operating system (see confirm).
	header := make([]byte, segmentHeader)
	_, err := next.whole.ReadAt(header, 0)
	if err == nil {
		_, err = next.whole.WriteAt(header, 0)
	}
	if err != nil {
		return fmt.Errorf("wal: write the header of %s again: %w", segmentName(next.number), err)
	}
	if err := next.clearStage(); err != nil {
		return err
	}
	return next.writeSlots(make([]byte, markBytes+frameHeader))
}

// linkLegacy marks in each full legacy segment that the log continues in the
// next one, as advance does. Otherwise the loss of all later segments would go
// unnoticed.
func (c *scanner) linkLegacy() error {
	for _, s := range c.segments {
		if s.legacy() && s.number < c.end.segment() {
			if err := s.writeSlots(mark{newest: s.number + 1}.appendTo(nil, c.salt)); err != nil {
				return err
			}
		}
	}
	return nil
}
