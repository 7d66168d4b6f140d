package wal

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
)

// scanner reads the frames of a log.
type scanner struct {
	salt     uint32
	segments []*segment
	synced   position // the highest durable position in any frame
	// end is where the log continues: after the last frame, or at that frame's
	// position if it has no entries, because such a frame only marks
	// durability.
	end position
	// reach is the end of the last frame, even if it has no entries.
	reach  position
	mark   mark                // merged from all slots
	copies map[position][]byte // from the slots and stages
	copied position            // the highest durable position in any copy
	// staged counts the pages of a stage that have a frame, and torn has the
	// invalid frames there.
	staged   map[position]int
	torn     map[position]bool
	restored []*segment // were written by restore, and need a sync
	// These become Stats.Recovery, Stats.Corrupt and Stats.Truncated.
	notes              []string
	corrupt, truncated bool
}

func (c *scanner) segment(number uint32) *segment {
	if first := c.segments[0].number; number >= first && number-first < uint32(len(c.segments)) {
		return c.segments[number-first]
	}
	return nil
}

// read reads the frame at a position. If there is no frame, wrong reports why.
// It returns an error if the file cannot be read.
func (c *scanner) read(where position) (h header, entries []byte, wrong string, err error) {
	s := c.segment(where.segment())
	room := s.size - where.offset() - frameHeader
	if room < 0 {
		return h, nil, "the file ends", nil
	}
	var b [frameHeader]byte
	if _, err := s.file.ReadAt(b[:], where.offset()); err != nil {
		return h, nil, "", c.unreadable(where, err)
	}
	h = decodeHeader(b[:])
	switch {
	case h.position != where:
		return h, nil, fmt.Sprintf("expected a frame at position %x, found %x", uint64(where), uint64(h.position)), nil
	case int64(h.length) > room:
		return h, nil, fmt.Sprintf("the frame has %d bytes, and %d are left in the file", h.length, room), nil
	}
	entries = make([]byte, h.length)
	if _, err := s.file.ReadAt(entries, where.offset()+frameHeader); err != nil {
		return h, nil, "", c.unreadable(where, err)
	}
	if sum := crc32.Update(crc32.Update(c.salt, castagnoli, b[4:]), castagnoli, entries); sum != h.checksum {
		return h, nil, fmt.Sprintf("the checksum of the frame is %08x, expected %08x", sum, h.checksum), nil
	}
	return h, entries, "", nil
}

func (c *scanner) unreadable(where position, err error) error {
	return fmt.Errorf("wal: read %s: %w", c.place(where), err)
}

// offset returns the offset of a position in its whole file.
func (c *scanner) offset(where position) int64 {
	if s := c.segment(where.segment()); s != nil {
		return s.guard + where.offset()
	}
	return where.offset()
}

func (c *scanner) place(where position) string {
	return fmt.Sprintf("byte %d of %s", c.offset(where), segmentName(where.segment()))
}

func (c *scanner) damage(where position, found string) error {
	return &DamageError{segmentName(where.segment()), c.offset(where), found}
}

func after(where position, h header) position {
	return where + position(aligned(frameHeader+int64(h.length)))
}

// scan calls frame with each frame up to the end of the log. If bytes after the
// end were durable, scan fails with a DamageError.
func (c *scanner) scan(frame func(entries []byte, where, end position)) error {
	where := at(c.segments[0].number, framesBegin)
	c.end, c.reach = where, where
	for {
		if err := c.restore(where); err != nil {
			return err
		}
		h, entries, wrong, err := c.read(where)
		if err != nil {
			return err
		}
		if wrong != "" {
			next, err := c.follow(where, wrong)
			if err != nil || next == 0 {
				return err
			}
			where = next
			continue
		}
		if err := c.checkEntries(entries, where); err != nil {
			return err
		}
		c.synced = max(c.synced, h.synced)
		frame(entries, where, after(where, h))
		where = after(where, h)
		c.end, c.reach = where, where
		if len(entries) == 0 && h.position.offset() > framesBegin {
			c.end = h.position
		}
	}
}

// checkEntries checks the entries of a frame whose checksum is right.
func (c *scanner) checkEntries(entries []byte, where position) error {
	for rest := entries; len(rest) > 0; {
		_, after, ok := nextEntry(rest)
		if !ok {
			return c.damage(where+frameHeader+position(len(entries)-len(rest)), "the checksum is valid, but the entry is not: a faulty program wrote it")
		}
		rest = after
	}
	return nil
}

// follow returns where the log continues when there is no frame at end: in the
// next segment, or nowhere (0). If a later frame reports that bytes at end or
// after it were durable, these bytes are corrupt.
func (c *scanner) follow(end position, wrong string) (position, error) {
	if c.segment(end.segment()+1) != nil {
		next := at(end.segment()+1, framesBegin)
		h, _, bad, err := c.read(next)
		if err != nil {
			return 0, err
		}
		if bad == "" && (h.synced == end || h.synced == c.end) {
			return next, nil
		}
	}
	for number := end.segment(); c.segment(number) != nil; number++ {
		from := at(number, framesBegin)
		if number == end.segment() {
			from = end + frameAlign
		}
		later, synced, err := c.search(from, end)
		if err != nil {
			return 0, err
		}
		if later != 0 {
			return 0, c.damage(end, fmt.Sprintf("%s. The frame at %s was written when all before %s was durable", wrong, c.place(later), c.place(synced)))
		}
	}
	return 0, nil
}

// search looks in the rest of a segment for a frame that reports that bytes
// after end were durable.
func (c *scanner) search(from, end position) (later, synced position, err error) {
	const chunk = 256 << 10
	s := c.segment(from.segment())
	b := make([]byte, min(chunk, max(0, s.size-from.offset())))
	for len(b) >= frameHeader {
		if _, err := s.file.ReadAt(b, from.offset()); err != nil {
			return 0, 0, c.unreadable(from, err)
		}
		next := 0
		for ; next+frameHeader <= len(b); next += frameAlign {
			where := from + position(next)
			if position(binary.LittleEndian.Uint64(b[next+8:])) != where || position(binary.LittleEndian.Uint64(b[next+16:])) <= end {
				continue
			}
			h, _, wrong, err := c.read(where)
			if err != nil {
				return 0, 0, err
			}
			if wrong == "" {
				return where, h.synced, nil
			}
		}
		from += position(next)
		b = b[:min(int64(len(b)), s.size-from.offset())]
	}
	return 0, 0, nil
}

// confirm makes the last frames durable by writing and syncing them again. They
// could be read, but a process may have died before it synced them, or a sync
// may have failed. Then they are only in the memory of the operating system,
// which does not write them unless they are written again. This needs no space
// on the disk.
func (c *scanner) confirm() error {
	for _, s := range c.restored {
		if err := s.sync(); err != nil {
			return err
		}
	}
	for where := max(c.synced, at(c.segments[0].number, framesBegin)); where < c.end; {
		h, _, wrong, err := c.read(where)
		if err != nil {
			return err
		}
		if wrong != "" { // the rest of a segment
			where = at(where.segment()+1, framesBegin)
			continue
		}
		next := after(where, h)
		b := make([]byte, next-where)
		s := c.segment(where.segment())
		if _, err := s.file.ReadAt(b[:min(int64(len(b)), s.size-where.offset())], where.offset()); err != nil {
			return c.unreadable(where, err)
		}
		if _, err := s.file.WriteAt(b, where.offset()); err != nil {
			return fmt.Errorf("wal: write the last records of %s again: %w", segmentName(s.number), err)
		}
		if err := s.sync(); err != nil {
			return err
		}
		where = next
	}
	return nil
}

// wipe erases the header of a torn frame. The next frame may take its place. If
// that one is torn too, and both end with the same bytes, the old frame's
// beginning and the new frame's end would resurrect the dropped frame. Wiping
// needs no free space.
//
// It wipes even if it reads no header: after a failed sync of an earlier wipe,
// the header is still on the disk.
func (c *scanner) wipe() error {
	// The frame was written at the end or, if there was no room, in the next file.
	for _, where := range []position{c.end, at(c.end.segment()+1, framesBegin)} {
		s := c.segment(where.segment())
		if s == nil {
			continue
		}
		h, _, wrong, err := c.read(where)
		if err != nil {
			return err
		}
		if wrong == "" || where.offset()+frameHeader > s.size {
			continue
		}
		if (h.position == where || c.torn[where]) && !c.truncated {
			c.notes = append(c.notes, fmt.Sprintf("the frame at %s was torn by a crash before it was acknowledged, and was dropped", c.place(where)))
		}
		if _, err := s.file.WriteAt(make([]byte, frameHeader), where.offset()); err != nil {
			return fmt.Errorf("wal: wipe what a crash has left in %s: %w", segmentName(s.number), err)
		}
		if err := s.sync(); err != nil {
			return err
		}
	}
	return nil
}

// entries calls give with each entry of some frames.
func (c *scanner) entries(extents []extent, give func(e entry, where position) error) error {
	for _, x := range extents {
		for frame := x.first; frame < x.end; {
			h, entries, wrong, err := c.read(frame)
			if err != nil {
				return err
			}
			if wrong != "" {
				return c.damage(frame, wrong+". It was valid when the log was opened")
			}
			for rest := entries; len(rest) > 0; {
				e, after, _ := nextEntry(rest)
				if err := give(e, frame+frameHeader+position(len(entries)-len(rest))); err != nil {
					return err
				}
				rest = after
			}
			frame = after(frame, h)
		}
	}
	return nil
}
