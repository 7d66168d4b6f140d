package wal

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/host/disk"
)

// A segment is a file of frames, which begins with a header:
//
//	magic 8 | version 4 | number 4 | salt 4 | size 8 | checksum 4
//
// where size is the segment's own size, from which layout derives the rest:
//
//	header, one page | stage | slot | slot | header again, one sector | frames
//
// The second header is a guard: no contiguous corruption can reach both a frame
// and a slot without destroying it. Offsets in a position count from the guard.
//
// A legacy segment, of version 1, is only a header sector and frames. Its one
// slot is in that sector, and has no room for a frame.
const (
	magic         = "tenetwal"
	version       = 2
	legacyVersion = 1
	segmentHeader = 32
	framesBegin   = 512
	pageBytes     = 4 << 10
	// maxSlotBytes is about the size above which writing a frame twice takes
	// longer than a second sync.
	maxSlotBytes = 256 << 10
)

// layout returns the size of each slot, the offset of the guard, and the size
// of the file. Tiny segments get their stage and slots in addition to size.
func layout(size int64) (slotBytes, guard, fileBytes int64) {
	slotBytes = min(max(size/16&^(pageBytes-1), pageBytes), maxSlotBytes)
	guard = stageBegin + stageBytes + 2*slotBytes
	if size < 16*pageBytes {
		return slotBytes, guard, guard + size
	}
	return slotBytes, guard, size
}

const segmentSuffix = ".wal"

// segment is an open segment. Its holders are guarded by the log's mutex.
type segment struct {
	number uint32
	// whole is the file. file and size are its part from the guard on.
	whole, file disk.File
	size        int64
	// nominal is the size in the header. A large frame can make the file longer.
	nominal int64
	// guard and slotBytes are those of layout, and 0 in a legacy segment.
	guard, slotBytes int64
	// header is the encoded header, except in a legacy segment.
	header []byte
	// allocated means that this process has created the file without writing it.
	// zeroed is then the offset in file up to which zeroAhead has written.
	allocated bool
	zeroed    int64
	// holders counts the groups whose records begin here.
	holders int
}

func (s *segment) legacy() bool { return s.guard == 0 }

// slots returns the offsets of the slots in the whole file.
func (s *segment) slots() []int64 {
	if s.legacy() {
		return []int64{segmentHeader}
	}
	return []int64{s.guard - 2*s.slotBytes, s.guard - s.slotBytes}
}

// arrange gives s the layout for size, in a file of fileBytes.
func (s *segment) arrange(header []byte, size, fileBytes int64) {
	s.header = header
	s.slotBytes, s.guard, _ = layout(size)
	s.file, s.size = shifted{s.whole, s.guard}, fileBytes-s.guard
}

func (s *segment) sync() error {
	if err := s.whole.Sync(); err != nil {
		return fmt.Errorf("wal: sync %s: %w", segmentName(s.number), err)
	}
	return nil
}

// shifted is the part of a file from an offset on.
type shifted struct {
	disk.File
	by int64
}

func (f shifted) ReadAt(b []byte, offset int64) (int, error)  { return f.File.ReadAt(b, f.by+offset) }
func (f shifted) WriteAt(b []byte, offset int64) (int, error) { return f.File.WriteAt(b, f.by+offset) }

// format durably makes s an empty segment of the current version. The header
// is written last, so a crash leaves an unused legacy segment valid.
func (s *segment) format(salt uint32, size int64) error {
	_, guard, fileBytes := layout(size)
	header := encodeSegmentHeader(version, s.number, salt, size)
	_, err := s.whole.WriteAt(header, guard)
	if err == nil {
		_, err = s.whole.WriteAt(slices.Concat(header, header), stageBegin+stageFrames)
	}
	if err == nil && s.size < fileBytes {
		_, err = s.whole.WriteAt([]byte{0}, fileBytes-1)
	}
	if err == nil {
		err = s.whole.Sync()
	}
	if err == nil {
		_, err = s.whole.WriteAt(header, 0)
	}
	if err != nil {
		return err
	}
	s.arrange(header, size, fileBytes)
	return s.whole.Sync()
}

func segmentName(number uint32) string { return fmt.Sprintf("%08x%s", number, segmentSuffix) }

// segmentNumber returns the number in the name of a segment, and whether it is
// one.
func segmentNumber(name string) (uint32, bool) {
	digits, ok := strings.CutSuffix(name, segmentSuffix)
	if !ok || len(digits) != 8 {
		return 0, false
	}
	n, err := strconv.ParseUint(digits, 16, 32)
	return uint32(n), err == nil
}

func encodeSegmentHeader(version, number, salt uint32, size int64) []byte {
	b := append(make([]byte, 0, segmentHeader), magic...)
	b = binary.LittleEndian.AppendUint32(b, version)
	b = binary.LittleEndian.AppendUint32(b, number)
	b = binary.LittleEndian.AppendUint32(b, salt)
	b = binary.LittleEndian.AppendUint64(b, uint64(size))
	return binary.LittleEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
}

// readSegmentHeader checks the header of the segment s, gives s its layout, and
// returns the salt.
func readSegmentHeader(s *segment) (salt uint32, err error) {
	b := make([]byte, segmentHeader)
	name := segmentName(s.number)
	if s.size < framesBegin {
		return 0, &DamageError{name, 0, fmt.Sprintf("the file has %d bytes, expected at least %d", s.size, framesBegin)}
	}
	if _, err := s.file.ReadAt(b, 0); err != nil {
		return 0, fmt.Errorf("wal: read the header of %s: %w", name, err)
	}
	if string(b[:8]) != magic {
		return 0, &DamageError{name, 0, fmt.Sprintf("the file begins with %q, expected %q", b[:8], magic)}
	}
	v := binary.LittleEndian.Uint32(b[8:])
	if v != version && v != legacyVersion {
		return 0, &VersionError{name, v}
	}
	if sum, want := binary.LittleEndian.Uint32(b[28:]), crc32.Checksum(b[:28], castagnoli); sum != want {
		return 0, &DamageError{name, 28, fmt.Sprintf("the checksum of the header is %08x, expected %08x", sum, want)}
	}
	if n := binary.LittleEndian.Uint32(b[12:]); n != s.number {
		return 0, &DamageError{name, 12, fmt.Sprintf("the header is that of segment %d, expected %d: was the file renamed?", n, s.number)}
	}
	salt, size := binary.LittleEndian.Uint32(b[16:]), int64(binary.LittleEndian.Uint64(b[20:]))
	s.nominal = size
	_, guard, fileBytes := layout(size)
	if v == legacyVersion {
		fileBytes = size
	}
	if s.size < fileBytes {
		return 0, &DamageError{name, s.size, fmt.Sprintf("the file ends here, expected %d bytes", fileBytes)}
	}
	if v == legacyVersion {
		return salt, nil
	}
	second := make([]byte, segmentHeader)
	if _, err := s.whole.ReadAt(second, guard); err != nil {
		return 0, fmt.Errorf("wal: read %s at byte %d: %w", name, guard, err)
	}
	if !bytes.Equal(second, b) {
		return 0, &DamageError{name, guard, "the second header differs from the first"}
	}
	s.arrange(b, size, s.size)
	return salt, nil
}
