package wal

import (
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// copyOnlyUpTo lowers the size above which frames get marks under load.
func (l *Log) copyOnlyUpTo(bytes int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.traffic.alwaysCopied = bytes
}

// allocatingFolder has files that can allocate. It counts only their writes.
type allocatingFolder struct {
	countedFolder
	refusal error // of each allocation, unless it is nil
}

func (f allocatingFolder) Create(name string) (disk.File, error) {
	file, err := f.Folder.Create(name)
	return allocatingFile{countedFile{file, f.work}, f.refusal}, err
}

type allocatingFile struct {
	countedFile
	refusal error
}

func (f allocatingFile) Allocate(_ private.Key, size int64) error {
	if f.refusal != nil {
		return f.refusal
	}
	_, err := f.File.WriteAt(make([]byte, size), 0)
	return err
}

// countedScenario is a scenario with the default sizes, on a disk that can allocate.
// No time passes unless the test sleeps, so its appends are a load.
func countedScenario(t *testing.T, refusal error, test func(n *node, work *diskWork)) {
	synctest.Test(t, func(t *testing.T) {
		n := &node{t: t, disk: disktest.New(1), segmentBytes: defaultSegmentBytes, firstBytes: firstSegmentBytes}
		work := &diskWork{}
		var err error
		n.log, err = open(allocatingFolder{countedFolder{n.disk.Folder(), work}, refusal}, n.options(), n.firstBytes)
		require.NoError(t, err)
		defer func() { _ = n.log.Close() }()
		synctest.Wait()
		work.bytes.Store(0)
		test(n, work)
	})
}

func TestUnderLoadEachByteIsWrittenOnce(t *testing.T) {
	countedScenario(t, nil, func(n *node, work *diskWork) {
		const frames, size = 200, 20 * kib
		want := n.fill(slices.Repeat([]int{size}, frames)...)
		require.Equal(t, 4, n.log.Stats().Segments)
		require.Less(t, work.bytes.Load(), int64(frames*size*21/20))
		n.restart(n.disk.Crash)
		n.has(want...)
	})
}

func TestALoneLargeFrameCostsOneSync(t *testing.T) {
	countedScenario(t, nil, func(n *node, _ *diskWork) {
		for range 3 {
			n.fill(20 * kib)
			time.Sleep(20 * time.Millisecond)
		}
		require.Equal(t, uint64(3), n.log.Stats().Syncs)
	})
}

// timedFolder has files whose syncs take some time.
type timedFolder struct {
	disk.Folder
	syncTime *atomic.Int64
}

func (f timedFolder) Create(name string) (disk.File, error) {
	file, err := f.Folder.Create(name)
	return timedFile{file, f.syncTime}, err
}

type timedFile struct {
	disk.File
	syncTime *atomic.Int64
}

func (f timedFile) Sync() error {
	time.Sleep(time.Duration(f.syncTime.Load())) // virtual
	return f.File.Sync()
}

func TestTheTimeOfASyncDecidesBetweenCopiesAndMarks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var syncTime atomic.Int64
		durable := make(chan struct{})
		l, err := Open(timedFolder{disktest.New(1).Folder(), &syncTime}, Options{
			SegmentBytes: 16 << 20,
			Persisted:    func(uint64, machine.Seq) { durable <- struct{}{} },
		})
		require.NoError(t, err)
		defer func() { require.NoError(t, l.Close()) }()
		synctest.Wait()

		var seq machine.Seq
		records := texts(strings.Repeat("r", 20*kib))
		// marks appends frames without a pause, and counts their second syncs.
		marks := func(frames int, eachSync time.Duration) int {
			syncTime.Store(int64(eachSync))
			before := l.Stats().Syncs
			for range frames {
				seq++
				l.Append(1, seq, records)
				<-durable
			}
			synctest.Wait()
			return int(l.Stats().Syncs-before) - frames
		}
		const fast, slow = 50 * time.Microsecond, 2 * time.Millisecond
		marks(100, slow)
		require.LessOrEqual(t, marks(100, slow), 2, "slow syncs")
		marks(100, fast)
		require.GreaterOrEqual(t, marks(100, fast), 98, "the syncs have become fast")
		marks(3, slow)
		require.GreaterOrEqual(t, marks(20, fast), 19, "a few syncs were slow")
	})
}

func TestSmallFramesCostOneSyncUnderLoad(t *testing.T) {
	countedScenario(t, nil, func(n *node, _ *diskWork) {
		n.fill(20*kib, 15*kib, 15*kib, 15*kib)
		require.Equal(t, uint64(4), n.log.Stats().Syncs)
	})
}

func TestSegmentsAreZeroedAgainAfterALoad(t *testing.T) {
	countedScenario(t, nil, func(n *node, work *diskWork) {
		for n.log.Stats().Segments < 2 {
			n.fill(20 * kib)
		}
		var last int64
		for n.log.Stats().Segments < 3 {
			last = work.bytes.Load()
			n.fill(8 * kib)
		}
		require.Greater(t, work.bytes.Load()-last, int64(8*firstSegmentBytes), "the fourth segment")
	})
}

func TestAnAllocatedSegmentGetsItsZerosAfterTheLoad(t *testing.T) {
	countedScenario(t, nil, func(n *node, work *diskWork) {
		var want []string
		for n.log.Stats().Segments < 3 {
			want = append(want, n.fill(20*kib)...)
		}
		zeroings := 0
		for n.log.Stats().Segments < 4 {
			before := work.bytes.Load()
			want = append(want, n.fill(kib)...)
			if work.bytes.Load()-before > zeroBytes {
				zeroings++
			}
		}
		// The last one is the pool's, for the fifth segment.
		require.Equal(t, 6+1, zeroings)
		require.Equal(t, int64(4*firstSegmentBytes), int64(len(n.image()[segmentName(3)])))
		n.restart(n.disk.Crash)
		n.has(want...)
	})
}

func TestAFileSystemThatCannotAllocateGetsZeros(t *testing.T) {
	countedScenario(t, errors.ErrUnsupported, func(n *node, work *diskWork) {
		for n.log.Stats().Segments < 2 {
			n.fill(20 * kib)
		}
		require.NoError(t, n.log.Stats().Ahead)
		require.Greater(t, work.bytes.Load(), int64(4*firstSegmentBytes), "the third segment")
	})
}

func TestAnAllocationThatLacksSpaceIsAShortage(t *testing.T) {
	countedScenario(t, syscall.ENOSPC, func(n *node, _ *diskWork) {
		for n.log.Stats().Segments < 2 {
			n.fill(20 * kib)
		}
		require.ErrorIs(t, n.log.Stats().Ahead, syscall.ENOSPC)
	})
}

// The slots still have the copies of older frames, which say nothing about the last.
func TestScenarioH41_CorruptionUnderLoad(t *testing.T) {
	scenario(t, func(n *node) {
		n.widen()
		n.log.copyOnlyUpTo(1000)
		want := n.fill(3500, 900, 2500, 2500, 2500, 2500)
		require.Equal(t, uint64(6+1), n.log.Stats().Syncs, "only the last frame has a mark")
		n.disk.Crash()
		checkFaults(t, n.image(), [2][]string{want})
	})
}
