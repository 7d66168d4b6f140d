package wal

import (
	"encoding/binary"
	"hash/crc32"
)

// position is a place in the log: the number of a segment and an offset in its
// file. Later places are larger.
type position uint64

func at(segment uint32, offset int64) position {
	return position(segment)<<32 | position(offset)
}

func (p position) segment() uint32 { return uint32(p >> 32) }
func (p position) offset() int64   { return int64(uint32(p)) }

// A frame is what is written and synced as a whole:
//
//	checksum 4 | length 4 | position 8 | synced 8 | entries
//
// The numbers are little-endian. The checksum is CRC-32C, over the salt of the
// log and everything that follows the checksum. length is that of the entries.
// position is the position of the frame, so that nothing written earlier in a
// recycled file is mistaken for a frame. Everything before synced was durable
// when the frame was written. Frames begin at multiples of frameAlign.
const (
	frameHeader = 24
	frameAlign  = 8
)

func aligned(n int64) int64 { return (n + frameAlign - 1) &^ (frameAlign - 1) }

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// header is the decoded header of a frame.
type header struct {
	checksum, length uint32
	position, synced position
}

func decodeHeader(b []byte) header {
	return header{
		binary.LittleEndian.Uint32(b), binary.LittleEndian.Uint32(b[4:]),
		position(binary.LittleEndian.Uint64(b[8:])), position(binary.LittleEndian.Uint64(b[16:])),
	}
}

// seal fills in the header of a frame, for which b has room at its beginning,
// and returns the frame with padding that aligns the next one.
func seal(b []byte, salt uint32, where, synced position) []byte {
	binary.LittleEndian.PutUint32(b[4:], uint32(len(b)-frameHeader))
	binary.LittleEndian.PutUint64(b[8:], uint64(where))
	binary.LittleEndian.PutUint64(b[16:], uint64(synced))
	binary.LittleEndian.PutUint32(b, crc32.Update(salt, castagnoli, b[4:]))
	var zeros [frameAlign]byte
	return append(b, zeros[:aligned(int64(len(b)))-int64(len(b))]...)
}

// kind is the type of an entry in a frame.
type kind byte

const (
	// kindRecord is a record that was appended.
	kindRecord kind = iota + 1
	// kindBegin is where the group was when Replace was called.
	kindBegin
	// kindPart is a record given to Replace.
	kindPart
	// kindEnd ends the parts, which now replace everything before kindBegin.
	kindEnd
	// kindRemove removes the group.
	kindRemove
	// kindFirst comes before the first record of a group. A group of which the
	// log has neither this nor a summary has lost records.
	kindFirst
	kindLast = kindFirst
)

// An entry is
//
//	length 4 | kind 1 | group 8 | bytes
//
// where length is that of the bytes.
const entryHeader = 13

// beginEntry appends an entry without its bytes. After these were appended too,
// endEntry fills in their length.
func beginEntry(b []byte, k kind, group uint64) []byte {
	b = append(b, 0, 0, 0, 0, byte(k))
	return binary.LittleEndian.AppendUint64(b, group)
}

func endEntry(b []byte, start int) {
	binary.LittleEndian.PutUint32(b[start:], uint32(len(b)-start-entryHeader))
}

// entry is a decoded entry.
type entry struct {
	kind  kind
	group uint64
	data  []byte
}

// nextEntry decodes the first entry of b and returns what follows it. ok is
// false if b does not begin with an entry.
func nextEntry(b []byte) (e entry, rest []byte, ok bool) {
	if len(b) < entryHeader {
		return entry{}, nil, false
	}
	length := int64(binary.LittleEndian.Uint32(b))
	e.kind, e.group = kind(b[4]), binary.LittleEndian.Uint64(b[5:])
	b = b[entryHeader:]
	if length > int64(len(b)) || e.kind == 0 || e.kind > kindLast {
		return entry{}, nil, false
	}
	e.data = b[:length:length]
	return e, b[length:], true
}
