package wal

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/tla/value"
)

const (
	specSegmentBytes = 16 << 10
	specSalt         = 7
	headBytes        = 64 // the first block of a frame
)

var frameSizes = map[string]int{"small": 1536, "medium": pageBytes - markBytes, "large": pageBytes}

// blocks is a segment, cut into the blocks of spec/wal/WAL.tla. In a batch of
// writes, the other blocks are nil.
type blocks [][]byte

func (b blocks) with(batch blocks) blocks {
	b = slices.Clone(b)
	for i, block := range batch {
		if block != nil {
			b[i] = block
		}
	}
	return b
}

// blockFile maps the bytes of a segment to the blocks of the spec.
type blockFile struct {
	sizes  value.Value
	frames []int  // their bytes
	cuts   []int  // where each block begins, and the file ends
	kinds  string // of each block: guard, mark, head or tail of a frame
	header []byte
}

// newBlockFile also returns the blocks of a new segment.
func newBlockFile(t *testing.T, sizes []string) (*blockFile, blocks) {
	d := disktest.New(1)
	_, err := newPool(d.Folder(), nil, specSalt, 1, growth{specSegmentBytes, specSegmentBytes}).prepare(1, "")
	require.NoError(t, err)
	image, err := corrupt.Read(d.Folder())
	require.NoError(t, err)
	content := image[segmentName(1)]
	f := &blockFile{cuts: []int{0}, header: content[:segmentHeader]}
	add := func(kinds string, lengths ...int) {
		f.kinds += kinds
		for _, n := range lengths {
			f.cuts = append(f.cuts, f.cuts[len(f.cuts)-1]+n)
		}
	}
	first := frameSizes["small"]
	page := []int{headBytes, first - headBytes, headBytes, stageFrames - first - headBytes}
	slot := []int{markBytes, headBytes, pageBytes - markBytes - headBytes}
	add("g"+"htht"+"gg"+"htht", slices.Concat([]int{pageBytes}, page, []int{segmentHeader, segmentHeader}, page)...)
	add("mht"+"mht"+"g", slices.Concat(slot, slot, []int{framesBegin})...)
	var names []value.Value
	for _, size := range sizes {
		f.frames, names = append(f.frames, frameSizes[size]), append(names, value.String(size))
		add("ht", headBytes, frameSizes[size]-headBytes)
	}
	f.sizes = value.Tuple(names...)
	return f, f.cut(content, func(int) bool { return true })
}

func (f *blockFile) cut(content []byte, wanted func(block int) bool) blocks {
	b := make(blocks, len(f.kinds))
	for i := range b {
		if wanted(i) {
			b[i] = bytes.Clone(content[f.cuts[i]:f.cuts[i+1]])
		}
	}
	return b
}

// record returns the one record of a frame. It has the frame's name up to the
// end of the first block, and its position after that.
func (f *blockFile) record(frame int) string {
	position, before := frame%10, frameHeader+entryHeader
	if position == 1 {
		before += entryHeader // kindFirst
	}
	return strings.Repeat(string(rune(frame)), headBytes-before) + strings.Repeat(string(rune(position)), f.frames[position-1]-headBytes)
}

// number returns what block i holds in the spec.
func (f *blockFile) number(i int, block []byte) (n int) {
	switch kind := f.kinds[i]; {
	case block == nil:
	case kind == 'g' && bytes.HasPrefix(block, f.header):
		n = 1
	case kind == 'h' && binary.LittleEndian.Uint64(block[8:]) != 0:
		n = int(block[headBytes-1])
	case kind == 't':
		n = int(block[0])
	case kind == 'm':
		for end := int64(framesBegin); end < decodeMark(block, specSalt).durable.offset(); n++ {
			end += int64(f.frames[n])
		}
	}
	return n
}

func (f *blockFile) value(b blocks) value.Value {
	var pairs []value.Pair
	for i, block := range b {
		if block != nil {
			pairs = append(pairs, value.Pair{Key: value.Number(i + 1), Value: value.Number(f.number(i, block))})
		}
	}
	return value.Function(pairs...)
}

// differing returns the blocks of a that hold something else in b.
func (f *blockFile) differing(a, b blocks) (all []int) {
	for i, block := range a {
		if block != nil && f.number(i, block) != f.number(i, b[i]) {
			all = append(all, i)
		}
	}
	return all
}

func (f *blockFile) zeroed(b blocks, from, to int) blocks {
	return b.with(f.cut(make([]byte, f.cuts[to+1]), func(i int) bool { return from <= i && i <= to }))
}

// subsets returns each part of a batch that a power loss may keep. A mark and
// the block after it share a sector.
func (f *blockFile) subsets(batch, old blocks) []blocks {
	all := []blocks{make(blocks, len(batch))}
	for changed := f.differing(batch, old); len(changed) > 0; {
		i, n := changed[0], 1
		if f.kinds[i] == 'm' && slices.Contains(changed, i+1) {
			n = 2
		}
		for _, without := range all {
			kept := slices.Clone(without)
			copy(kept[i:i+n], batch[i:])
			all = append(all, kept)
		}
		changed = changed[n:]
	}
	return all
}

// recorder is a file that records the blocks written before each sync.
type recorder struct {
	disk.File
	layout  *blockFile
	bytes   []byte
	writes  [][2]int
	batches []blocks
}

func (r *recorder) Size() (int64, error)                   { return int64(len(r.bytes)), nil }
func (r *recorder) Close() error                           { return nil }
func (r *recorder) ReadAt(b []byte, at int64) (int, error) { return copy(b, r.bytes[at:]), nil }

func (r *recorder) WriteAt(b []byte, at int64) (int, error) {
	r.writes = append(r.writes, [2]int{int(at), int(at) + len(b)})
	return copy(r.bytes[at:], b), nil
}

func (r *recorder) Sync() error {
	batch := r.layout.cut(r.bytes, func(i int) bool {
		return slices.ContainsFunc(r.writes, func(w [2]int) bool { return w[0] < r.layout.cuts[i+1] && r.layout.cuts[i] < w[1] })
	})
	if slices.ContainsFunc(batch, func(b []byte) bool { return b != nil }) {
		r.batches = append(r.batches, batch)
	}
	r.writes = nil
	return nil
}

func (r *recorder) take() (batches []blocks) {
	batches, r.batches = r.batches, nil
	return batches
}

// oneFile is a directory with one segment, and no room for a second.
type oneFile struct {
	disk.Folder
	file *recorder
}

func (oneFile) Names() ([]string, error)         { return []string{segmentName(1)}, nil }
func (oneFile) Sync() error                      { return nil }
func (oneFile) Remove(string) error              { return errors.ErrUnsupported }
func (f oneFile) Open(string) (disk.File, error) { return f.file, nil }
