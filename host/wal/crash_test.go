package wal

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
)

// hookedFolder calls before ahead of each write, sync and rename.
type hookedFolder struct {
	disk.Folder
	before func()
}

func (f hookedFolder) Create(name string) (disk.File, error) {
	file, err := f.Folder.Create(name)
	return hookedFile{file, f.before}, err
}

func (f hookedFolder) Open(name string) (disk.File, error) {
	file, err := f.Folder.Open(name)
	return hookedFile{file, f.before}, err
}

func (f hookedFolder) Rename(from, to string) error { f.before(); return f.Folder.Rename(from, to) }
func (f hookedFolder) Sync() error                  { f.before(); return f.Folder.Sync() }

type hookedFile struct {
	disk.File
	before func()
}

func (f hookedFile) WriteAt(b []byte, at int64) (int, error) {
	f.before()
	return f.File.WriteAt(b, at)
}
func (f hookedFile) Sync() error { f.before(); return f.File.Sync() }

// Allocate needs a sync, like a write.
func (f hookedFile) Allocate(_ private.Key, size int64) error {
	_, err := f.WriteAt(make([]byte, size), 0)
	return err
}

// crashRun appends numbered records to one group, over several processes.
type crashRun struct {
	t            *testing.T
	random       *rand.Rand
	disk         *disktest.Disk
	acked        int // the last record that was acknowledged or replayed
	segmentBytes int64
	firstBytes   int64 // from which the segments grow
}

// check returns the number of the last record, which must not precede acked.
func (r *crashRun) check(records []string, when string) (last int) {
	for i, record := range records {
		number, _ := strconv.Atoi(strings.TrimRight(record, "."))
		require.True(r.t, i == 0 || number == last+1, "%s: record %d follows %d", when, number, last)
		last = number
	}
	require.GreaterOrEqual(r.t, last, r.acked, when)
	return last
}

// process opens the log and uses it. fault strikes before a random disk
// operation, which may be one of Open or Close.
func (r *crashRun) process(fault func()) {
	var left atomic.Int64
	left.Store(1 + r.random.Int64N(2<<r.random.IntN(7)))
	l, err := open(hookedFolder{r.disk.Folder(), func() {
		if left.Add(-1) == 0 {
			fault()
		}
	}}, Options{SegmentBytes: r.segmentBytes, Persisted: func(_ uint64, seq machine.Seq) { r.acked = int(seq) }}, r.firstBytes)
	defer r.disk.Kill()
	if err != nil {
		require.NotErrorAs(r.t, err, new(*DamageError))
		require.LessOrEqual(r.t, left.Load(), int64(0), "%v", err)
		return
	}
	defer func() { _ = l.Close() }()
	if r.random.IntN(2) == 0 {
		l.copyOnlyUpTo(500) // as under load
	}
	require.False(r.t, l.Stats().Corrupt, l.Stats().Recovery)
	var records []string
	if l.Replay(1, func(b []byte) error { records = append(records, string(b)); return nil }) != nil {
		return // the fault has struck the pool
	}
	r.acked = r.check(records, "after a restart")
	for last, n := r.acked, r.random.IntN(12); n > 0; n-- {
		synctest.Wait()
		last++
		record := texts(fmt.Sprint(last, strings.Repeat(".", []int{0, 600, 1500, 4200}[r.random.IntN(4)])))
		l.Append(1, machine.Seq(last), record)
		if r.random.IntN(4) == 0 {
			l.BeginReplace(1)(record)
		}
	}
}

// corrupt checks the files as they are with one corruption added.
func (r *crashRun) corrupt() {
	image, err := corrupt.Read(r.disk.Folder())
	require.NoError(r.t, err)
	faults := image.Faults(499)
	if len(faults) == 0 {
		return
	}
	fault := faults[r.random.IntN(len(faults))]
	if found, err := openImage(r.t, image.With(fault)); !errors.As(err, new(*DamageError)) && !errors.As(err, new(*VersionError)) {
		require.NoError(r.t, err, fault.Name)
		r.check(found[0], fault.Name)
	}
}

// A power loss, a kill or a failed sync at any disk operation, even during
// recovery or the conversion of a legacy log, never looks like corruption and
// loses nothing that was acknowledged.
func TestTheLogOpensAfterAFaultAtAnyOperation(t *testing.T) {
	runs := uint64(20)
	if sample.Full() {
		runs = 1000
	}
	for seed := range 2 * runs { // in the second half, the segments grow
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				d := disktest.New(seed)
				r := &crashRun{t: t, random: rand.New(rand.NewPCG(seed, 0)), disk: d, segmentBytes: 4096 << (seed / 2 % 3)}
				r.firstBytes = r.segmentBytes
				if seed >= runs {
					r.firstBytes = leastSegmentBytes
				}
				if seed%2 == 1 {
					require.NoError(t, legacyLog().Write(d.Folder()))
				}
				for range 8 {
					r.process([]func(){d.Crash, d.Kill, func() { d.FailSync("*") }}[r.random.IntN(3)])
					if r.random.IntN(2) == 0 {
						d.Crash()
						r.corrupt()
					}
				}
			})
		})
	}
}

// After a failed sync, the next process reads a header that is not on the disk.
func TestAFailedSyncDuringAConversionLosesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for seed := range uint64(60) {
			n := &node{t: t, disk: disktest.New(seed)}
			require.NoError(t, legacyLog().Write(n.disk.Folder()))
			var left atomic.Int64
			var err error
			n.log, err = Open(hookedFolder{n.disk.Folder(), func() {
				if left.Add(-1) == 0 {
					n.disk.FailSync(segmentName(2))
				}
			}}, n.options())
			require.NoError(t, err)
			left.Store(int64(1 + seed%10))
			n.append("a")
			n.restart(n.disk.Kill)
			n.append("b")
			n.restart(n.disk.Crash)
			require.Contains(t, replay(t, n.log, 1), "b")
			require.NoError(t, n.log.Close())
		}
	})
}
