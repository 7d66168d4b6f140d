package wal

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/internal/sample"
)

// firstFrame is the file offset of the first frame in a segment of these tests.
const firstFrame = 5*pageBytes + framesBegin

func (n *node) image() corrupt.Image {
	image, err := corrupt.Read(n.disk.Folder())
	require.NoError(n.t, err)
	return image
}

// load starts the node on a new disk that has the image.
func (n *node) load(image corrupt.Image) {
	require.NoError(n.t, n.log.Close())
	n.disk = disktest.New(1)
	require.NoError(n.t, image.Write(n.disk.Folder()))
	n.start()
	synctest.Wait()
}

// legacyLog has the record "old", the empty frame of a clean stop, and a
// prepared segment.
func legacyLog() corrupt.Image {
	image := corrupt.Image{}
	for number, content := range [][]byte{frames(append(entryOf(kindFirst, ""), entryOf(kindRecord, "old")...), nil), nil} {
		b := make([]byte, 4096)
		copy(b, content)
		copy(b, encodeSegmentHeader(legacyVersion, uint32(number+1), 0, 4096))
		image[segmentName(uint32(number+1))] = b
	}
	return image
}

// fill appends a frame for each size, and returns the records.
func (n *node) fill(sizes ...int) (records []string) {
	for _, size := range sizes {
		records = append(records, fmt.Sprint(n.seq, strings.Repeat("r", size)))
		n.append(records[len(records)-1])
	}
	return records
}

func checkFaults(t *testing.T, image corrupt.Image, want [2][]string) {
	stride := 499
	if sample.Full() {
		stride = 7
	}
	found, err := openImage(t, image)
	require.NoError(t, err)
	require.Equal(t, want, found)
	for _, fault := range image.Faults(stride) {
		found, err := openImage(t, image.With(fault))
		if !errors.As(err, new(*DamageError)) && !errors.As(err, new(*VersionError)) {
			require.NoError(t, err, fault.Name)
			require.Equal(t, want, found, fault.Name)
		}
	}
}

// openImage returns the records of groups 1 and 2.
func openImage(t *testing.T, image corrupt.Image) ([2][]string, error) {
	d := disktest.New(1)
	require.NoError(t, image.Write(d.Folder()))
	l, err := Open(d.Folder(), Options{SegmentBytes: 4096, Existing: true})
	if err != nil {
		return [2][]string{}, err
	}
	return [2][]string{replay(t, l, 1), replay(t, l, 2)}, l.Close()
}

func TestScenarioH05_CorruptionOfALogWithoutMarksIsReported(t *testing.T) {
	image := legacyLog()
	image[segmentName(1)][framesBegin+frameHeader]++
	_, err := openImage(t, image)
	require.ErrorAs(t, err, new(*DamageError))
}

func TestScenarioH05_DamageToTheLastRecordIsReportedAfterAClose(t *testing.T) {
	for _, closed := range []bool{false, true} {
		scenario(t, func(n *node) {
			n.append("a")
			frame := int64(stageBegin)
			if closed {
				require.NoError(t, n.log.Close())
				frame = firstFrame
			}
			n.disk.Damage("00000001.wal", frame+frameHeader+entryHeader)
			n.restart(n.disk.Kill)
			n.has("a")
			require.Contains(t, n.log.Stats().Recovery, fmt.Sprintf("byte %d of 00000001.wal", firstFrame))
			require.Equal(t, closed, n.log.Stats().Corrupt, "only a clean stop rules out a torn write")
			n.restart(n.disk.Crash)
			n.has("a")
			require.Empty(t, n.log.Stats().Recovery)
		})
	}
}

// A crash may tear the copy of the next frame. That must not be the only copy
// of the last acknowledged one.
func TestScenarioH41_CorruptionNextToATornWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, c := range []struct {
			sizes  []int
			torn   int
			offset int64
		}{
			{[]int{1}, 2000, stageBegin},
			{[]int{1000}, 3500, stageBegin},
			{[]int{1000, 3500}, 2000, firstFrame + 3000},
			{[]int{1000, 3500}, 4027, firstFrame + 3000}, // fits a slot, but not the stage
		} {
			for seed := range uint64(20) {
				n := &node{t: t, disk: disktest.New(seed), segmentBytes: 16 << 10}
				n.start()
				want := n.fill(c.sizes...)
				n.disk.Stall("*.wal")
				n.fill(c.torn)
				n.disk.Crash()
				n.disk.Damage("00000001.wal", c.offset)
				n.restart(n.disk.Kill)
				require.Subset(t, replay(t, n.log, 1), want)
				require.NoError(t, n.log.Close())
			}
		}
	})
}

func TestCorruptionOfBothPagesOfTheStageIsReported(t *testing.T) {
	scenario(t, func(n *node) {
		n.append("a")
		n.disk.Kill()
		image := n.image()
		clear(image[segmentName(1)][stageBegin : stageBegin+stageBytes])
		_, err := openImage(t, image)
		require.ErrorAs(t, err, new(*DamageError))
	})
}

// A frame with only parts of a summary has no copy, and no mark covers it.
func TestCorruptionBeforeAStagedFrameIsReported(t *testing.T) {
	scenario(t, func(n *node) {
		n.widen()
		n.log.partBytes = 5000
		part := strings.Repeat("s", 5000)
		n.log.Replace(1, texts(part, part, "end"))
		synctest.Wait()
		n.disk.Kill()
		checkFaults(t, n.image(), [2][]string{{part, part, "end"}})
	})
}

func TestACommitCostsOneSync(t *testing.T) {
	scenario(t, func(n *node) {
		n.widen()
		n.fill(1, 100, 1000, 3000, 3000, 3000)
		require.Equal(t, uint64(6), n.log.Stats().Syncs)

		n.load(legacyLog())
		n.fill(1) // leaves the legacy segment
		before := n.log.Stats().Syncs
		n.fill(1, 100, 1000)
		require.Equal(t, before+3, n.log.Stats().Syncs)
	})
}

// Each write to another part of a file is a further request to the disk.
func TestASmallCommitCostsOneWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &node{t: t, disk: disktest.New(1)}
		var operations atomic.Int64
		var err error
		n.log, err = Open(hookedFolder{n.disk.Folder(), func() { operations.Add(1) }}, n.options())
		require.NoError(t, err)
		synctest.Wait()
		operations.Store(0)
		n.fill(1, 100, 1000)
		require.Equal(t, int64(3+3), operations.Load(), "writes and syncs")
		require.NoError(t, n.log.Close())
	})
}

func TestTruncateRefusesCorruptionBeforeAStagedFrame(t *testing.T) {
	scenario(t, func(n *node) {
		n.widen()
		n.fill(5000, 1)
		n.disk.Kill()
		n.disk.Damage(segmentName(1), firstFrame+frameHeader)
		_, err := Open(n.disk.Folder(), Options{SegmentBytes: 4096, Truncate: true})
		require.ErrorAs(t, err, new(*DamageError))
	})
}

func TestTruncateDropsOnlyACorruptEnd(t *testing.T) {
	scenario(t, func(n *node) {
		n.widen()
		want := n.fill(600, 600, 600, 600, 600, 600, 600, 600, 600)
		require.NoError(t, n.log.Close())
		image, truncated := n.image(), 0
		for _, fault := range image.Faults(499) {
			n.disk = disktest.New(1)
			require.NoError(t, image.With(fault).Write(n.disk.Folder()))
			l, err := Open(n.disk.Folder(), Options{SegmentBytes: 4096, Existing: true, Truncate: true})
			if err != nil {
				continue
			}
			n.log = l
			found := replay(t, l, 1)
			require.Equal(t, len(found) < len(want), l.Stats().Truncated, fault.Name)
			if l.Stats().Truncated {
				truncated++
				require.Regexp(t, "zero the rest|zero a page of 00000001.wal at 24576", fault.Name) // the last page
			}
			n.append(want[0]) // the size of a dropped frame, which must not revive the next
			n.restart(n.disk.Crash)
			n.has(append(want[:len(found):len(found)], want[0])...)
			require.NoError(t, n.log.Close())
		}
		require.Positive(t, truncated)
	})
}
