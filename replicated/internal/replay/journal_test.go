package replay

import (
	"encoding/binary"
	"log/slog"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/replicated/internal/resulthash"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func hashOf(index uint64) uint64 { return index<<16 | 7 }

func looseHashOf(index uint64) uint64 { return resulthash.WithMeaning(hashOf(index), ^hashOf(index)) }

func openOn(t require.TestingT, d *disktest.Disk, c JournalConfig) *Journal {
	c.Logger = slog.New(slog.DiscardHandler)
	c.Dir = d.Folder()
	c.Groups = func() int { return 1 }
	if c.SnapshotNow == nil {
		c.SnapshotNow = func() uint64 { return 0 }
	}
	j, err := OpenJournal(nil, c)
	require.NoError(t, err)
	return j
}

// Whatever a crash leaves, the file has every synced hash, and no wrong one.
func TestACrashLosesOnlyUnsyncedHashes(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		d := disktest.New(rapid.Uint64().Draw(t, "seed"))
		j := openOn(t, d, JournalConfig{})
		var last, synced uint64
		t.Repeat(map[string]func(*rapid.T){
			"write": func(t *rapid.T) {
				for range rapid.IntRange(1, 200).Draw(t, "hashes") {
					last++
					j.add(last, hashOf(last))
				}
				j.write()
			},
			"replace": func(*rapid.T) {
				j.failed = true
				j.sync()
				synced = last
			},
			"sync": func(*rapid.T) {
				j.sync()
				synced = last
			},
			"crash": func(t *rapid.T) {
				d.Crash()
				j = openOn(t, d, JournalConfig{})
				last = j.record.last()
				require.GreaterOrEqual(t, last, synced)
				for index := uint64(1); index <= last; index++ {
					require.Equal(t, hashOf(index), j.get(index))
				}
			},
		})
	})
}

// This is the stored format: the results of loose hashes are only in the remarks.
func TestTheFramesAloneShowLooseHashesAsExecutions(t *testing.T) {
	d := disktest.New(1)
	j := openOn(t, d, JournalConfig{})
	recorded := []uint64{hashOf(1), looseHashOf(2), 0, looseHashOf(4), hashOf(5)}
	require.True(t, j.extend(1, recorded))
	j.write()
	_, hashes := openOn(t, d, JournalConfig{}).Recall(0, 16)
	require.Equal(t, recorded, hashes)

	var framed record
	for frames := j.takeFrames(true); len(frames) > 0; {
		index := binary.BigEndian.Uint64(frames)
		end := headerSize + hashSize*binary.BigEndian.Uint32(frames[8:])
		for hash := range slices.Chunk(frames[headerSize:end], hashSize) {
			index++
			framed.add(index, binary.BigEndian.Uint64(hash))
		}
		frames = frames[end+checksumSize:]
	}
	executed := resulthash.WithoutResult(hashOf(2))
	require.Equal(t, []uint64{hashOf(1), executed, 0, executed, hashOf(5)}, framed.hashes)
}

func TestAContradictionSurvivesAPowerLoss(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := disktest.New(1)
		stopped := make(chan struct{})
		defer close(stopped)
		j := openOn(t, d, JournalConfig{Stopped: stopped})
		go j.Run()
		require.True(t, j.extend(1, []uint64{hashOf(1), hashOf(2), hashOf(3), hashOf(4)}))
		time.Sleep(2 * syncDelay) // virtual

		require.NoError(t, j.Contradict(2, 3, looseHashOf(3)))
		j.add(4, hashOf(4)) // the applier runs until the node stops
		j.Flush()
		d.Crash()

		again := openOn(t, d, JournalConfig{})
		require.Equal(t, record{hashes: []uint64{hashOf(1), 0, looseHashOf(3)}, contradicted: 3}, again.record)
	})
}

func TestCorruptionEndsTheRecord(t *testing.T) {
	const frameSize = headerSize + hashSize + checksumSize
	// The stamp comes first, and is as long as a frame with one hash.
	for offset := range int64(4 * frameSize) {
		d := disktest.New(1)
		j := openOn(t, d, JournalConfig{})
		for index := range uint64(3) {
			j.add(index+1, hashOf(index+1))
			j.write()
		}
		j.sync()
		d.Damage(datadir.ResultsFile, offset)
		intact := max(offset/frameSize-1, 0)
		require.EqualValues(t, intact, openOn(t, d, JournalConfig{}).record.last(), "byte %d", offset)
	}
}

func TestTheFileOfAnotherDirectoryIsIgnored(t *testing.T) {
	d := disktest.New(1)
	j := openOn(t, d, JournalConfig{Owner: []byte("one")})
	j.add(1, hashOf(1))
	j.write()
	require.Equal(t, hashOf(1), openOn(t, d, JournalConfig{Owner: []byte("one")}).get(1))
	require.Zero(t, openOn(t, d, JournalConfig{Owner: []byte("two")}).get(1))
}

func TestTheFirstResultStays(t *testing.T) {
	d := disktest.New(1)
	j := openOn(t, d, JournalConfig{})
	const first, second = 1<<32 | 1, 2<<32 | 1
	j.add(1, 0)
	j.add(2, resulthash.WithoutResult(first))
	j.add(3, first)
	j.write()
	for index := range uint64(3) {
		j.add(index+1, second)
	}
	j.write()
	_, hashes := openOn(t, d, JournalConfig{}).Recall(0, 16)
	require.Equal(t, []uint64{second, second, first}, hashes)
}

func TestAFarSnapshotLeavesNoGapInMemory(t *testing.T) {
	var r record
	r.add(1, 10)
	r.add(1<<40, 20)
	require.Equal(t, record{base: 1<<40 - 1, hashes: []uint64{20}}, r)
}

func TestARunExtendsOnlyTheEndOfTheRecord(t *testing.T) {
	d := disktest.New(1)
	j := openOn(t, d, JournalConfig{})
	want := []uint64{hashOf(1), 0, hashOf(3)}
	require.True(t, j.extend(1, want))
	require.False(t, j.extend(3, want), "the first result of index 3 must be compared")
	require.False(t, j.extend(5, want), "index 4 is missing")
	j.write()
	_, hashes := openOn(t, d, JournalConfig{}).Recall(0, 16)
	require.Equal(t, want, hashes)
}

func TestARecordFreesTheMemoryOfABurst(t *testing.T) {
	var r record
	for index := uint64(1); index <= 10_000; index++ {
		r.add(index, hashOf(index))
	}
	r.dropThrough(9_900)
	r.dropThrough(9_990)
	require.Less(t, cap(r.hashes), 100)
	require.Equal(t, hashOf(9_991), r.get(9_991))
}

func TestMemoryAndFileFollowTheSnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const commands, snapshotEvery = 1_000_000, 10_000
		var snapshot atomic.Uint64
		d := disktest.New(1)
		stopped := make(chan struct{})
		j := openOn(t, d, JournalConfig{SnapshotNow: snapshot.Load, Stopped: stopped})
		go j.Run()
		for index := uint64(1); index <= commands; index++ {
			j.add(index, hashOf(index))
			if index%1000 == 0 {
				time.Sleep(10 * time.Millisecond) // virtual
				require.Less(t, d.Used(), int64(2*maxWaste))
			}
			if index%snapshotEvery == 1 {
				snapshot.Store(index)
			}
		}
		close(stopped)
		synctest.Wait()
		require.Less(t, len(j.record.hashes), trailing+2*snapshotEvery)

		d.Crash()
		again := openOn(t, d, JournalConfig{Snapshot: snapshot.Load()})
		for index := snapshot.Load() - trailing + 1; index <= commands; index++ {
			require.Equal(t, hashOf(index), again.get(index))
		}
	})
}

func TestFilesThatDoNotFitLeaveNothingBehind(t *testing.T) {
	d := disktest.New(1)
	d.Limit(8 << 10)
	large := make([]byte, 64<<10)
	require.ErrorIs(t, newFile(d.Folder(), nil).replace(large), syscall.ENOSPC)
	require.Zero(t, d.Used())
	require.ErrorIs(t, metafile.WritePlain(d.Folder(), datadir.ResultsFile, large), syscall.ENOSPC)
	require.Zero(t, d.Used())
}
