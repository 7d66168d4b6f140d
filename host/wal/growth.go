package wal

import (
	"encoding/binary"
	"fmt"

	"github.com/tenet-go/tenet/host/disk"
)

const (
	// firstSegmentBytes is the size of the first segment, unless
	// Options.SegmentBytes is set.
	firstSegmentBytes = 512 << 10
	// outgrownName is the name of the last small segment that the log has given
	// up. It is used again only if no larger one can be created. To a release
	// whose segments do not grow, it is a spare of the wrong size, and is removed.
	outgrownName = "outgrown" + spareSuffix
)

// growth is the range of the sizes of new segments. The two are equal if the
// segments do not grow.
type growth struct{ first, full int64 }

// after returns the size of the segment that follows one of the given size.
func (g growth) after(size int64) int64 { return min(max(2*size, g.first), g.full) }

// isSmall reports whether size is one that segments have while they grow.
func (g growth) isSmall(size int64) bool { return g.first <= size && size < g.full }

// fullSegments returns how many segments of the full size the given ones amount
// to, rounded up. All small segments of a new log together count as one, so
// growth does not make summaries due earlier.
func (l *Log) fullSegments(segments []*segment) uint32 {
	full := l.o.SegmentBytes
	var sum int64
	for _, s := range segments {
		sum += min(s.nominal, full)
	}
	return uint32((sum + full - 1) / full)
}

// behind returns by how many full segments s precedes the last segment.
func (l *Log) behind(s *segment) uint32 {
	index := int(s.number - l.segments[0].number)
	return l.fullSegments(l.segments[index : len(l.segments)-1])
}

// isOldest reports whether s is the oldest segment, or one of the small ones
// that count as the oldest.
func (l *Log) isOldest(s *segment) bool {
	index := int(s.number - l.segments[0].number)
	return l.fullSegments(l.segments[:index+1]) == 1
}

// keepOutgrown gives up a small segment, which replaces the last outgrown one.
// Without it, a log that is still growing could not recycle space on a full disk.
func (p *pool) keepOutgrown(name string) error {
	if err := p.folder.Rename(name, outgrownName); err != nil {
		return err
	}
	p.hasOutgrown = true
	return p.syncFolder()
}

// dropOutgrown removes the outgrown segment, once another one is prepared.
func (p *pool) dropOutgrown() {
	if p.hasOutgrown {
		p.hasOutgrown = false
		_ = p.folder.Remove(outgrownName) // a file that remains is found by the next Open
	}
}

// reuseOutgrown opens the outgrown segment, and returns its size. It keeps that
// size and layout, so that no old record comes to lie in a slot.
func (p *pool) reuseOutgrown() (disk.File, int64, error) {
	file, err := p.folder.Open(outgrownName)
	if err != nil {
		return nil, 0, err
	}
	size, err := p.outgrownSize(file)
	if err != nil {
		_ = file.Close()
		return nil, 0, err
	}
	return file, size, nil
}

func (p *pool) outgrownSize(file disk.File) (int64, error) {
	header := make([]byte, segmentHeader)
	if _, err := file.ReadAt(header, 0); err != nil {
		return 0, err
	}
	length, err := file.Size()
	if err != nil {
		return 0, err
	}
	size := int64(binary.LittleEndian.Uint64(header[20:]))
	if _, _, fileBytes := layout(size); !p.growth.isSmall(size) || length < fileBytes {
		return 0, fmt.Errorf("%s has %d bytes, and its header the size %d", outgrownName, length, size)
	}
	return size, nil
}
