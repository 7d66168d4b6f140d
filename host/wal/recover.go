package wal

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/sched"
)

// Open opens or creates the log in a directory that nothing else uses (see
// disk.Folder.Lock). It drops a torn write at the end. If durable data is
// corrupt or missing and has no valid copy (see Stats.Recovery), Open fails
// with a DamageError. It streams the log, and needs no free disk space unless
// the log is new.
func Open(folder disk.Folder, o Options) (*Log, error) {
	return open(folder, o, cmp.Or(o.SegmentBytes, firstSegmentBytes))
}

// open is Open for a log whose segments grow from the size first.
func open(folder disk.Folder, o Options, first int64) (*Log, error) {
	if err := o.complete(); err != nil {
		return nil, err
	}
	names, err := folder.Names()
	if err != nil {
		return nil, fmt.Errorf("wal: open the log: %w", err)
	}
	l := &Log{rt: sched.Of(folder), o: o, done: make(chan struct{}), groups: map[uint64]*group{}, partBytes: partBytes, pages: make([]byte, stageBytes)}
	l.wake.L = &l.mu
	l.growth = growth{first, o.SegmentBytes}
	l.traffic.alwaysCopied = alwaysCopied
	if err := l.load(folder, names); err != nil {
		l.closeFiles()
		return nil, err
	}
	if err := l.pool.keepDirectoryOpen(); err != nil {
		l.segments = append(l.segments, l.pool.ready...) // to be closed
		l.closeFiles()
		return nil, fmt.Errorf("wal: open the log directory: %w", err)
	}
	l.bePatient(l.segments[len(l.segments)-1])
	l.measure()
	l.durable.Store(uint64(l.synced))
	l.pool.short = l.runShort
	l.trackResources()
	l.rt.Go(l.pool.run)
	l.rt.Go(l.run)
	return l, nil
}

// load opens the existing files and finds the end of the log.
func (l *Log) load(folder disk.Folder, names []string) error {
	if err := l.openSegments(folder, names); err != nil {
		return err
	}
	if len(l.segments) == 0 {
		if l.o.Existing {
			return &DamageError{segmentName(1), 0, "the file is missing, like all other files of the log"}
		}
		return l.create(folder, names)
	}
	// A process may have renamed files and died before it synced the directory.
	if err := folder.Sync(); err != nil {
		return fmt.Errorf("wal: sync the log directory: %w", err)
	}
	c := &scanner{salt: l.salt, segments: l.segments}
	r := &recovery{groups: map[uint64]*recovered{}}
	if err := c.readCopies(); err != nil {
		return err
	}
	if err := c.scan(r.frame); err != nil {
		return err
	}
	if err := l.complete(c, r); err != nil {
		return err
	}
	if err := c.checkMark(l.o.Truncate); err != nil {
		return err
	}
	if err := c.confirm(); err != nil {
		return err
	}
	if err := c.resetSlots(); err != nil {
		return err
	}
	if err := c.linkLegacy(); err != nil {
		return err
	}
	if err := c.wipe(); err != nil {
		return err
	}
	l.end, l.synced = c.end, c.end
	l.adopt(r)
	l.stats.Recovery, l.stats.Corrupt, l.stats.Truncated = strings.Join(c.notes, "; "), c.corrupt, c.truncated
	newest := l.segments[len(l.segments)-1]
	l.pool = newPool(folder, names, l.salt, newest.number+1, l.growth)
	l.pool.next = l.growth.after(newest.nominal)
	// Segments that were prepared and not written are the next ones.
	used := int(l.end.segment()-l.segments[0].number) + 1
	l.pool.ready = slices.Clone(l.segments[used:])
	l.segments = l.segments[:used]
	return nil
}

// complete checks that no files are missing before the first one. The first file
// of a log has number 1, and its files are removed only when later ones replace
// what is in them.
func (l *Log) complete(c *scanner, r *recovery) error {
	first := l.segments[0].number
	if first > 1 && c.end == at(first, framesBegin) {
		return &DamageError{segmentName(first - 1), 0, fmt.Sprintf("the file is missing, and %s is empty", segmentName(first))}
	}
	for _, id := range slices.Sorted(maps.Keys(r.groups)) {
		if r.groups[id].headless {
			return &DamageError{segmentName(first - 1), 0, fmt.Sprintf("the file is missing, and %s continues the records of group %d", segmentName(first), id)}
		}
	}
	return nil
}

// openSegments opens the segments, which must follow each other.
func (l *Log) openSegments(folder disk.Folder, names []string) error {
	for _, name := range names {
		number, ok := segmentNumber(name)
		if !ok {
			continue
		}
		if n := len(l.segments); n > 0 && l.segments[n-1].number+1 != number {
			missing := segmentName(l.segments[n-1].number + 1)
			return &DamageError{missing, 0, fmt.Sprintf("the file is missing, but %s exists", name)}
		}
		file, err := folder.Open(name)
		if err != nil {
			return fmt.Errorf("wal: open %s: %w", name, err)
		}
		s := &segment{number: number, whole: file, file: file}
		l.segments = append(l.segments, s)
		if s.size, err = file.Size(); err != nil {
			return fmt.Errorf("wal: size of %s: %w", name, err)
		}
		salt, err := readSegmentHeader(s)
		if err != nil {
			return err
		}
		if len(l.segments) > 1 && salt != l.salt {
			return &DamageError{name, 16, "the file belongs to another log"}
		}
		l.salt = salt
	}
	return nil
}

// create creates a log.
func (l *Log) create(folder disk.Folder, names []string) error {
	var salt [4]byte
	l.rt.Read(salt[:])
	l.salt = binary.LittleEndian.Uint32(salt[:])
	l.pool = newPool(folder, names, l.salt, 1, l.growth)
	first, err := l.pool.prepare(1, "")
	if err != nil {
		return fmt.Errorf("wal: begin the log: %w", err)
	}
	l.pool.number = 2
	l.segments = append(l.segments, first)
	l.end = at(first.number, framesBegin)
	l.synced = l.end
	return nil
}

// adopt takes over the groups that were found.
func (l *Log) adopt(r *recovery) {
	for id, found := range r.groups {
		g := &group{id: id, begun: true, recovered: found, summary: found.size}
		l.settle(g, l.segments[found.begin.segment()-l.segments[0].number])
		l.groups[id] = g
	}
}

// ErrStarted is the error of Replay for a group that has appended already.
var ErrStarted = errors.New("wal: cannot replay a group after it has appended records")

// Replay calls record with each record of a group, in order. It can be used
// only before the first Append of the group. record may keep the bytes. An
// error of record ends the replay and is returned.
func (l *Log) Replay(id uint64, record func([]byte) error) error {
	l.mu.Lock()
	g := l.groups[id]
	if g == nil {
		l.mu.Unlock()
		return nil
	}
	found, segments := g.recovered, make([]*segment, len(l.segments))
	for i, s := range l.segments { // copies, since the last one may grow meanwhile
		segments[i] = &segment{number: s.number, file: s.file, size: s.size}
	}
	l.mu.Unlock()
	if found == nil {
		return fmt.Errorf("replay group %d: %w", id, ErrStarted)
	}
	c := &scanner{salt: l.salt, segments: segments}
	give := func(extents []extent, k kind, from, to position) error {
		return c.entries(extents, func(e entry, where position) error {
			if e.kind != k || e.group != id || where < from || where > to {
				return nil
			}
			return record(e.data)
		})
	}
	if err := give(found.parts, kindPart, found.begin, found.end); err != nil {
		return err
	}
	return give(found.records, kindRecord, found.begin, ^position(0))
}
