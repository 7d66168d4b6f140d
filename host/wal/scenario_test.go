package wal

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// node is a process with a log, on a simulated disk.
type node struct {
	t      *testing.T
	disk   *disktest.Disk
	log    *Log
	seq    machine.Seq
	acked  machine.Seq
	failed []error
	asked  []uint64
	// segmentBytes is 4096 if it is 0. The stage holds a whole segment of that
	// size.
	segmentBytes int64
	// firstBytes, unless it is 0, is the size from which the segments grow.
	firstBytes int64
}

// scenario runs a test in a bubble, in which synctest.Wait waits until
// everything that can happen has happened.
func scenario(t *testing.T, test func(n *node)) {
	synctest.Test(t, func(t *testing.T) {
		n := &node{t: t, disk: disktest.New(1)}
		n.start()
		defer func() { _ = n.log.Close() }()
		test(n)
	})
}

func (n *node) options() Options {
	return Options{
		SegmentBytes: cmp.Or(n.segmentBytes, 4096),
		Persisted:    func(_ uint64, seq machine.Seq) { n.acked = seq },
		Failed:       func(err error) { n.failed = append(n.failed, err) },
		Summarize:    func(group uint64) { n.asked = append(n.asked, group) },
	}
}

func (n *node) start() {
	n.seq, n.acked, n.failed = 0, 0, nil
	o := n.options()
	log, err := open(n.disk.Folder(), o, cmp.Or(n.firstBytes, o.SegmentBytes))
	require.NoError(n.t, err)
	n.log = log
}

// append appends to group 1 and waits for all that follows from it.
func (n *node) append(records ...string) {
	n.seq++
	n.log.Append(1, n.seq, texts(records...))
	synctest.Wait()
}

// restart ends the process by Crash or Kill, and starts it again.
func (n *node) restart(end func()) {
	end()
	_ = n.log.Close()
	n.start()
}

// widen starts the node on a new disk, with segments that overflow the stage.
func (n *node) widen() {
	n.segmentBytes = 16 << 10
	n.load(nil)
}

func (n *node) has(records ...string) {
	n.t.Helper()
	require.Equal(n.t, records, replay(n.t, n.log, 1))
}

// openFails ends the process and says why it does not start again.
func (n *node) openFails() error {
	require.NoError(n.t, n.log.Close())
	_, err := Open(n.disk.Folder(), n.options())
	require.Error(n.t, err)
	return err
}

func TestScenarioH01_AFailedSyncIsNeverFollowedByAcknowledgements(t *testing.T) {
	scenario(t, func(n *node) {
		n.append("a")
		n.disk.FailSync("*.wal")
		n.append("b")
		n.append("c") // its sync would succeed
		require.Equal(t, machine.Seq(1), n.acked)
		require.Len(t, n.failed, 1)
		require.ErrorIs(t, n.failed[0], syscall.EIO)
		require.ErrorIs(t, n.log.Close(), syscall.EIO)
	})
}

func TestScenarioH02_WhatARestartReadsIsDurable(t *testing.T) {
	for _, size := range []int{1, 3000, 9000} { // staged, copied to a slot, not copied
		scenario(t, func(n *node) {
			n.widen()
			want := n.fill(3000)
			n.disk.FailSync("*.wal")
			want = append(want, n.fill(size)...)
			// Only the process ends: the frame is in memory, and no sync writes it
			// any more.
			n.restart(n.disk.Kill)
			n.has(want...)
			for range 7 { // whatever a crash keeps
				n.restart(n.disk.Crash)
				n.has(want...)
			}
		})
	}
}

func TestScenarioH03_ASegmentIsUsedWhenItsNameIsDurable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for seed := range uint64(20) {
			n := &node{t: t, disk: disktest.New(seed)}
			n.start()
			n.append("a")
			n.restart(n.disk.Crash)
			n.has("a")
			// The process dies when the next segment has its name, which is not
			// synced. The next process finds it and uses it.
			hangs := n.disk.Stall(".")
			big := strings.Repeat("b", 3540) // fills a segment
			n.append(big)
			<-hangs
			n.restart(n.disk.Kill)
			n.disk.Stall(".") // from here on nothing else syncs the name
			n.append(big)
			require.Equal(t, machine.Seq(1), n.acked)
			n.restart(n.disk.Crash)
			n.has("a", big, big)
			require.NoError(t, n.log.Close())
		}
	})
}

func TestScenarioH04_ATornTailIsDropped(t *testing.T) {
	torn := 0
	synctest.Test(t, func(t *testing.T) {
		for seed := range uint64(40) {
			n := &node{t: t, disk: disktest.New(seed)}
			n.start()
			n.append("a")
			n.disk.Stall("*.wal")
			n.append(strings.Repeat("b", 3000)) // six sectors
			n.restart(n.disk.Crash)
			if found := replay(t, n.log, 1); len(found) == 1 {
				torn++
				n.append("c")
				n.restart(n.disk.Crash)
				n.has("a", "c")
			}
			require.NoError(t, n.log.Close())
		}
	})
	require.Positive(t, torn)
}

// Two crashes cut off two writes to the same place, which differ at their
// beginning only. The beginning of one and the end of the other are no record.
func TestScenarioH04_WhatWasDroppedStaysAway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for seed := range uint64(500) {
			n := &node{t: t, disk: disktest.New(seed)}
			n.start()
			end := strings.Repeat(".", 1000)
			n.disk.Stall("*.wal")
			n.append("old" + end)
			n.restart(n.disk.Crash)
			if len(replay(t, n.log, 1)) == 0 {
				n.disk.Stall("*.wal")
				n.append("new" + end)
				n.restart(n.disk.Crash)
				require.NotContains(t, replay(t, n.log, 1), "old"+end)
			}
			require.NoError(t, n.log.Close())
		}
	})
}

func TestScenarioH05_DamageToDurableRecordsIsReported(t *testing.T) {
	for _, offset := range []int64{0, 5, 9, 20, frameHeader, frameHeader + entryHeader} {
		scenario(t, func(n *node) {
			n.widen()
			n.fill(1, 3000, 3000, 1) // only the last two frames have copies
			n.disk.Damage("00000001.wal", firstFrame+offset)
			err := n.openFails()
			var damage *DamageError
			require.ErrorAs(t, err, &damage)
			require.Equal(t, "00000001.wal", damage.File)
			require.Equal(t, int64(firstFrame), damage.Offset)
			require.ErrorContains(t, err, "Do not delete the file")
		})
	}
}

func TestScenarioH05_AMissingSegmentIsReported(t *testing.T) {
	scenario(t, func(n *node) {
		for range 5 {
			n.append(strings.Repeat("a", 3000))
		}
		require.NoError(t, n.disk.Folder().Remove("00000003.wal"))
		require.ErrorContains(t, n.openFails(), "00000003.wal is corrupt at byte 0: the file is missing")
	})
}

// Files are removed when nothing in them counts any more, and only by the log.
func TestScenarioH05_FilesThatAreGoneOrCutAreReported(t *testing.T) {
	files := []string{"00000001.wal", "00000002.wal", "00000003.wal"}
	for name, damage := range map[string]func(n *node) error{
		"the first file": func(n *node) error { return n.disk.Folder().Remove(files[0]) },
		"all but one": func(n *node) error {
			return errors.Join(n.disk.Folder().Remove(files[0]), n.disk.Folder().Remove(files[1]))
		},
		"the end of a file": func(n *node) error {
			old, err := n.disk.Folder().Open(files[0])
			if err != nil {
				return err
			}
			content := make([]byte, 600)
			_, err = old.ReadAt(content, 0)
			err = errors.Join(err, old.Close(), n.disk.Folder().Remove(files[0]))
			cut, creating := n.disk.Folder().Create(files[0])
			if err := errors.Join(err, creating); err != nil {
				return err
			}
			_, err = cut.WriteAt(content, 0)
			return errors.Join(err, cut.Close())
		},
	} {
		t.Run(name, func(t *testing.T) {
			scenario(t, func(n *node) {
				for range 2 {
					n.append(strings.Repeat("a", 3000))
				}
				require.NoError(t, n.log.Close())
				names, err := n.disk.Folder().Names()
				require.NoError(t, err)
				require.Subset(t, names, files)
				require.NoError(t, damage(n))
				_, err = Open(n.disk.Folder(), n.options())
				require.ErrorAs(t, err, new(*DamageError))
			})
		})
	}
	scenario(t, func(n *node) {
		require.NoError(t, n.log.Close())
		names, err := n.disk.Folder().Names()
		require.NoError(t, err)
		for _, name := range names {
			require.NoError(t, n.disk.Folder().Remove(name))
		}
		o := n.options()
		o.Existing = true
		_, err = Open(n.disk.Folder(), o)
		require.ErrorContains(t, err, "the file is missing, like all other files of the log")
	})
}

func TestScenarioH06_ZerosAndOldFramesAreNotRecords(t *testing.T) {
	scenario(t, func(n *node) {
		n.restart(n.disk.Crash)
		require.Empty(t, n.log.Groups())
		// Use each file several times, and always in the same way: what is left in
		// it after the last frame is a frame too, of an earlier use.
		record := strings.Repeat("a", 1000)
		for i := range 36 {
			n.append(record)
			if i%3 == 2 {
				n.log.Replace(1, texts("s"))
				synctest.Wait()
			}
		}
		names, err := n.disk.Folder().Names()
		require.NoError(t, err)
		require.NotContains(t, names, "00000001.wal")
		require.Less(t, len(names), 8, "the log is recycled: %v", names)
		n.append(record)
		n.restart(n.disk.Crash)
		n.has("s", record)
	})
}

func TestScenarioH07_TheLogGoesOnWhereItEnded(t *testing.T) {
	scenario(t, func(n *node) {
		var want []string
		for i := range 30 {
			r := fmt.Sprint(i, strings.Repeat(".", i*40))
			want = append(want, r)
			n.append(r)
			n.restart([]func(){n.disk.Crash, n.disk.Kill, func() { _ = n.log.Close() }}[i%3])
			n.has(want...)
		}
	})
}

func TestScenarioH08_SegmentsAreReadInTheirOrder(t *testing.T) {
	scenario(t, func(n *node) {
		var want []string
		for i := range 300 { // numbers of one and of two digits, and of letters
			r := fmt.Sprint(i, strings.Repeat(".", 1500))
			want = append(want, r)
			n.append(r)
		}
		require.Greater(t, n.log.Stats().Segments, 100)
		n.restart(n.disk.Crash)
		n.has(want...)
	})
}

func TestScenarioH12_ADiskThatBecomesFullHalfWayLosesNothing(t *testing.T) {
	scenario(t, func(n *node) {
		n.append("a")
		n.disk.Limit(n.disk.Used() + 4096)
		n.append(strings.Repeat("b", 20_000)) // larger than a segment, which must grow
		require.Empty(t, n.failed)
		require.ErrorIs(t, n.log.Stats().Full, syscall.ENOSPC)
		require.Equal(t, machine.Seq(1), n.acked)
		n.restart(n.disk.Crash)
		n.has("a")
		n.disk.Limit(0)
		n.append("c")
		require.Equal(t, machine.Seq(1), n.acked)
	})
}

func TestScenarioH14_AFullDiskIsSeenEarlyAndDoesNotPreventAStart(t *testing.T) {
	scenario(t, func(n *node) {
		n.append(strings.Repeat("a", 1000))
		require.NoError(t, n.log.Stats().Ahead)
		n.disk.Limit(1)
		n.append(strings.Repeat("b", 3000)) // takes the segment that was ready
		require.ErrorIs(t, n.log.Stats().Ahead, syscall.ENOSPC, "seen before it is needed")
		require.Empty(t, n.failed)
		n.restart(n.disk.Crash)
		n.restart(n.disk.Kill)
		require.Len(t, replay(t, n.log, 1), 2)
		n.append("c")
		require.Equal(t, machine.Seq(1), n.acked, "there is room in the present segment")
		n.append(strings.Repeat("d", 3000))
		require.Empty(t, n.failed)
		require.ErrorIs(t, n.log.Stats().Full, syscall.ENOSPC)
		require.Equal(t, machine.Seq(1), n.acked, "the write waits")
		n.restart(n.disk.Kill)
		n.disk.Limit(0)
		n.append(strings.Repeat("e", 3000))
		require.Equal(t, machine.Seq(1), n.acked)
		require.Len(t, replayAgain(n), 4)
	})
}

func TestScenarioH14_ADiskWithSpaceAgainIsNoLongerReported(t *testing.T) {
	scenario(t, func(n *node) {
		n.append(strings.Repeat("a", 1000))
		n.disk.Limit(1)
		n.append(strings.Repeat("b", 3000))
		time.Sleep(time.Hour) // virtual
		require.ErrorIs(t, n.log.Stats().Ahead, syscall.ENOSPC)
		n.disk.Limit(0)
		time.Sleep(time.Minute)
		require.NoError(t, n.log.Stats().Ahead)
	})
}

func replayAgain(n *node) []string {
	n.restart(n.disk.Crash)
	return replay(n.t, n.log, 1)
}

func TestScenarioH14_ASummaryMakesSpaceOnAFullDisk(t *testing.T) {
	scenario(t, func(n *node) {
		n.append(strings.Repeat("a", 3000))
		n.disk.Limit(1)
		n.append(strings.Repeat("b", 2000))
		require.Equal(t, []uint64{1}, n.asked, "the group is asked before the log is long")
		n.log.Replace(1, texts("s"))
		synctest.Wait()
		require.True(t, n.log.pool.isReady(), "the old segment is the next one")
		n.append(strings.Repeat("c", 3000))
		require.Empty(t, n.failed)
		require.Equal(t, machine.Seq(3), n.acked)
	})
}

func TestScenarioH15_SummariesAreAskedForByBytes(t *testing.T) {
	scenario(t, func(n *node) {
		for range 5 { // few records, and large
			n.append(strings.Repeat("a", 3500))
		}
		require.Contains(t, n.asked, uint64(1))
	})
	scenario(t, func(n *node) {
		for range 5 { // as many, and small
			n.append("a")
		}
		require.Empty(t, n.asked)
	})
}

func TestScenarioH16_WhatWasAcceptedCanBeRecovered(t *testing.T) {
	scenario(t, func(n *node) {
		large := strings.Repeat("a", 50_000) // many segments
		n.append("a", large, "b")
		require.Equal(t, machine.Seq(1), n.acked)
		require.NoError(t, n.log.Close())

		o := n.options()
		o.MaxRecord = 1000
		log, err := Open(n.disk.Folder(), o)
		require.NoError(t, err)
		require.Equal(t, []string{"a", large, "b"}, replay(t, log, 1), "the limit is for what is appended")
		n.acked = 0
		log.Append(1, 1, texts(strings.Repeat("c", 1001)))
		synctest.Wait()
		var tooLarge *TooLargeError
		require.Len(t, n.failed, 1)
		require.ErrorAs(t, n.failed[0], &tooLarge)
		require.Zero(t, n.acked)
		require.Error(t, log.Close())
		n.start()
		n.has("a", large, "b")
	})
}

func TestScenarioH17_NothingIsAcknowledgedBeforeItIsSynced(t *testing.T) {
	scenario(t, func(n *node) {
		n.disk.Stall("*.wal")
		n.append("a")
		n.append("b")
		require.Zero(t, n.acked)
		n.disk.Resume()
		synctest.Wait()
		require.Equal(t, machine.Seq(2), n.acked)
	})
}

func TestScenarioH18_ARefusedWriteIsNotAcknowledged(t *testing.T) {
	for _, size := range []int{1, 4027, 9000} { // staged, copied to a slot, not copied
		scenario(t, func(n *node) {
			n.widen()
			n.disk.FailWrite("*.wal")
			vote := n.fill(size)
			n.append("vote again")
			require.Zero(t, n.acked)
			require.Len(t, n.failed, 1)
			require.ErrorContains(t, n.failed[0], "wal: write 00000001.wal")
			n.restart(n.disk.Kill) // keeps the half that was written
			if size == 1 {
				n.has(vote...) // that half is a whole page of the stage
			} else {
				n.has()
			}
		})
	}
}

func TestScenarioH19_ADiskThatHangsIsSeen(t *testing.T) {
	scenario(t, func(n *node) {
		n.append("a")
		require.Zero(t, n.log.Stats().Writing)
		n.disk.Stall("*.wal")
		n.append("b")
		time.Sleep(3 * time.Second) // of the bubble, where it takes no time
		require.Equal(t, 3*time.Second, n.log.Stats().Writing)
		n.disk.Resume()
	})
}

func TestScenarioH24_AppendsDoNotWaitForASummary(t *testing.T) {
	scenario(t, func(n *node) {
		n.disk.Stall("*.wal")
		n.append("a")
		parts := make([]string, 100)
		for i := range parts {
			parts[i] = strings.Repeat("s", 10_000)
		}
		n.log.Replace(2, texts(parts...))
		n.log.Append(1, 2, texts("b"))
		var before uint64
		n.log.o.Persisted = func(_ uint64, seq machine.Seq) {
			if seq == 2 {
				before = n.log.Stats().Frames
			}
		}
		n.disk.Resume()
		synctest.Wait()
		require.Equal(t, uint64(1), before, "b is in the frame after that of a")
		require.Greater(t, n.log.Stats().Frames, uint64(10), "the summary is in many")
		require.Len(t, replayGroup(n, 2), len(parts))
	})
}

func replayGroup(n *node, group uint64) []string {
	n.restart(n.disk.Crash)
	return replay(n.t, n.log, group)
}

func TestWhatWasRemovedStaysAway(t *testing.T) {
	scenario(t, func(n *node) {
		n.disk.Stall("*.wal")
		n.append("a")
		n.append("b") // in one frame with what follows
		n.log.Remove(1)
		n.append("c")
		n.disk.Resume()
		synctest.Wait()
		n.restart(n.disk.Crash)
		n.has("c")
		n.log.Remove(1)
		synctest.Wait()
		n.restart(n.disk.Crash)
		require.Empty(t, n.log.Groups())
	})
}

func TestAppendsDuringASummaryFollowIt(t *testing.T) {
	scenario(t, func(n *node) {
		n.append("a")
		n.disk.Stall("*.wal")
		n.append("b")
		part := strings.Repeat("s", partBytes) // a frame for each
		n.log.Replace(1, texts(part, part, part))
		n.append("c")
		n.disk.Resume()
		synctest.Wait()
		n.append("d")
		n.restart(n.disk.Crash)
		n.has(part, part, part, "c", "d")
	})
}

func TestUnknownVersionIsRefused(t *testing.T) {
	scenario(t, func(n *node) {
		require.NoError(t, n.log.Close())
		n.disk.Damage("00000001.wal", 8)
		_, err := Open(n.disk.Folder(), n.options())
		var v *VersionError
		require.ErrorAs(t, err, &v)
		require.Equal(t, uint32(version^0x55), v.Version)
		require.ErrorContains(t, err, "Run the program that wrote it")
	})
}

func TestOptionsAreChecked(t *testing.T) {
	_, err := Open(disktest.New(1).Folder(), Options{SegmentBytes: 1, MaxRecord: -1})
	require.ErrorContains(t, err, "SegmentBytes is 1")
	require.ErrorContains(t, err, "MaxRecord is -1")
}

func TestReplayAfterAppendIsRefused(t *testing.T) {
	scenario(t, func(n *node) {
		n.append("a")
		err := n.log.Replay(1, func([]byte) error { return nil })
		require.ErrorIs(t, err, ErrStarted)
		n.restart(n.disk.Kill)
		mine := errors.New("mine")
		require.ErrorIs(t, n.log.Replay(1, func([]byte) error { return mine }), mine)
	})
}
