package wal

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
)

// FuzzOpen opens a log whose only segment is arbitrary bytes: that succeeds or
// fails with an error, and no more is replayed than was there. If mend is set,
// headers and checksums are corrected, so that only the entries are arbitrary.
func FuzzOpen(f *testing.F) {
	f.Add([]byte{}, false)
	f.Add(frames([]byte("a")), false)
	f.Add(frames(entryOf(kindRecord, "a"), entryOf(kindBegin, ""), entryOf(kindPart, "b"), entryOf(kindEnd, ""), entryOf(kindRecord, "c")), true)
	f.Add(frames(entryOf(kindEnd, ""), entryOf(kindPart, ""), entryOf(kindRemove, ""), entryOf(kindRecord, "c"), nil), true)
	f.Fuzz(openArbitrary)
}

func openArbitrary(t *testing.T, data []byte, mend bool) {
	if mend {
		data = mended(data)
	}
	d := disktest.New(1)
	file, err := d.Folder().Create(segmentName(1))
	require.NoError(t, err)
	_, err = file.WriteAt(data, 0)
	require.NoError(t, err)
	l, err := Open(d.Folder(), Options{SegmentBytes: 4096})
	if err != nil {
		return
	}
	for _, group := range l.Groups() {
		size := 0
		require.NoError(t, l.Replay(group, func(b []byte) error { size += len(b); return nil }))
		require.LessOrEqual(t, size, len(data))
	}
	l.Append(1, 1, texts("next"))
	require.NoError(t, l.Close())
	l, err = Open(d.Folder(), Options{SegmentBytes: 4096})
	require.NoError(t, err)
	found := replay(t, l, 1)
	require.Equal(t, "next", found[len(found)-1])
	require.NoError(t, l.Close())
}

// TestOpenChangedBytes is a short run of the fuzz target that needs no
// instrumentation: logs of which some bytes were changed.
func TestOpenChangedBytes(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	log := frames(entryOf(kindRecord, "a"), entryOf(kindBegin, ""), entryOf(kindPart, "b"), entryOf(kindEnd, ""), entryOf(kindRecord, "c"), entryOf(kindRemove, ""))
	for range 3000 {
		changed := bytes.Clone(log)
		for range 1 + random.IntN(4) {
			changed[framesBegin+random.IntN(len(log)-framesBegin)] = byte(random.IntN(256) >> random.IntN(8))
		}
		openArbitrary(t, changed, random.IntN(4) > 0)
	}
}

func entryOf(k kind, data string) []byte {
	b := append(beginEntry(nil, k, 1), data...)
	endEntry(b, 0)
	return b
}

// frames returns a segment with a frame for each element.
func frames(entries ...[]byte) []byte {
	b := append(encodeSegmentHeader(legacyVersion, 1, 0, 0), make([]byte, framesBegin-segmentHeader)...)
	for _, e := range entries {
		where := at(1, int64(len(b)))
		b = append(b, seal(append(make([]byte, frameHeader), e...), 0, where, where)...)
	}
	return b
}

// mended corrects the headers and checksums.
func mended(data []byte) []byte {
	b := make([]byte, max(len(data), framesBegin))
	copy(b, data)
	copy(b, encodeSegmentHeader(legacyVersion, 1, 0, 0))
	for offset := int64(framesBegin); offset+frameHeader <= int64(len(b)); {
		frame := b[offset:]
		length := min(int64(binary.LittleEndian.Uint32(frame[4:])), int64(len(frame)-frameHeader))
		binary.LittleEndian.PutUint32(frame[4:], uint32(length))
		binary.LittleEndian.PutUint64(frame[8:], uint64(at(1, offset)))
		binary.LittleEndian.PutUint64(frame[16:], uint64(at(1, offset)))
		binary.LittleEndian.PutUint32(frame, crc32.Update(0, castagnoli, frame[4:frameHeader+length]))
		offset += aligned(frameHeader + length)
	}
	return b
}
