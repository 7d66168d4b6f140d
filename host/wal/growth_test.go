package wal

import (
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
)

const kib = 1 << 10

// grow starts the node on a new disk, with segments that grow.
func (n *node) grow(first, full int64) {
	n.firstBytes, n.segmentBytes = first, full
	n.load(nil)
}

// files returns the size of each file in KiB.
func (n *node) files() map[string]int {
	synctest.Wait()
	sizes := map[string]int{}
	for name, content := range n.image() {
		sizes[name] = len(content) / kib
	}
	return sizes
}

// reach appends until the log writes the segment with the given number.
func (n *node) reach(number uint32) (records []string) {
	for position(n.log.Position()).segment() < number {
		records = append(records, n.fill(8*kib)...)
		require.Empty(n.t, n.failed)
	}
	return records
}

func TestANewLogIsSmallUnlessASizeIsSet(t *testing.T) {
	for size, want := range map[int64]struct{ bytes, syncs int64 }{
		0:       {1536 * kib, 10},
		2 << 20: {4 << 20, 20},
	} {
		synctest.Test(t, func(t *testing.T) {
			d := disktest.New(1)
			var work diskWork
			l, err := Open(countedFolder{d.Folder(), &work}, Options{SegmentBytes: size})
			require.NoError(t, err)
			synctest.Wait()
			require.Equal(t, want.bytes, d.Used())
			require.Equal(t, want.syncs, work.syncs.Load())
			require.NoError(t, l.Close())
		})
	}
}

func TestSegmentsDoubleUpToTheFullSize(t *testing.T) {
	for _, restarts := range []bool{false, true} {
		scenario(t, func(n *node) {
			n.grow(64*kib, 300*kib)
			for number := range uint32(4) {
				n.reach(number + 1)
				if restarts {
					n.restart(n.disk.Crash)
				}
			}
			require.Equal(t, map[string]int{
				"00000001.wal": 64, "00000002.wal": 128, "00000003.wal": 256, "00000004.wal": 300, "00000005.wal": 300,
			}, n.files())
		})
	}
}

// Earlier releases wrote such a log.
func TestALogWithFullSegmentsDoesNotStartSmallAgain(t *testing.T) {
	scenario(t, func(n *node) {
		n.grow(256*kib, 256*kib)
		want := n.fill(1)
		n.firstBytes = 64 * kib
		n.restart(n.disk.Crash)
		want = append(want, n.reach(2)...)
		require.Equal(t, 256, n.files()["00000003.wal"])
		n.restart(n.disk.Crash)
		n.has(want...)
	})
}

func TestTheSmallSegmentsCountAsOne(t *testing.T) {
	scenario(t, func(n *node) {
		n.grow(64*kib, 512*kib)
		n.reach(5) // after three small segments and a full one
		require.Empty(t, n.asked)
		n.reach(6)
		require.Equal(t, []uint64{1}, n.asked)

		n.log.Replace(1, texts("summary"))
		require.Equal(t, map[string]int{
			"00000004.spare": 512, "00000005.spare": 512, "00000006.wal": 512, "00000007.wal": 512, outgrownName: 256,
		}, n.files(), "small segments displace no spare")
		n.reach(7)
		require.NotContains(t, n.files(), outgrownName)
	})
}

func TestAGrowingLogRecyclesItsSegmentsOnAFullDisk(t *testing.T) {
	scenario(t, func(n *node) {
		n.grow(64*kib, 1024*kib)
		n.disk.Limit(n.disk.Used())
		for number := range uint32(10) {
			n.asked = nil
			n.reach(number + 2)
			require.ErrorIs(t, n.log.Stats().Ahead, syscall.ENOSPC)
			require.Equal(t, []uint64{1}, n.asked)
			n.log.Replace(1, texts("summary"))
			synctest.Wait()
			require.True(t, n.log.pool.isReady(), "the old segment is the next one")
			require.ErrorIs(t, n.log.Stats().Ahead, syscall.ENOSPC, "the disk is still full")
		}

		n.disk.Limit(0)
		want := append([]string{"summary"}, n.reach(13)...)
		require.Equal(t, 512, n.files()["0000000e.wal"], "with space, it grows again")
		n.restart(n.disk.Crash)
		n.has(want...)
	})
}

// Here the disk fills up after the old segment was given up.
func TestAnOutgrownSegmentIsKeptForAFullDisk(t *testing.T) {
	for _, corrupt := range []bool{false, true} {
		scenario(t, func(n *node) {
			n.grow(64*kib, 1024*kib)
			n.reach(2)
			n.log.Replace(1, texts("summary"))
			synctest.Wait()
			n.disk.Limit(n.disk.Used())
			if corrupt {
				n.disk.Damage(outgrownName, 22) // the size in its header
			}
			n.restart(n.disk.Crash)
			n.reach(3)
			require.NotContains(t, n.files(), outgrownName)
			if corrupt {
				require.ErrorIs(t, n.log.Stats().Ahead, syscall.ENOSPC)
			} else {
				require.Equal(t, 64, n.files()["00000004.wal"])
			}
		})
	}
}

func TestAFullDiskRequestsSummariesForAllSmallSegments(t *testing.T) {
	scenario(t, func(n *node) {
		n.grow(64*kib, 1024*kib)
		n.reach(2)
		n.log.Append(2, 1, texts("idle"))
		n.disk.Limit(n.disk.Used())
		n.reach(3)
		require.Equal(t, []uint64{1, 2}, n.asked)
	})
}
