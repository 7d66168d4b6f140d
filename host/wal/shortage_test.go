package wal

import (
	"io/fs"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/private"
)

// exhaust leaves the log at the start of a segment of 64 KiB, without a next one. It
// returns the records so far.
func (n *node) exhaust() []string {
	n.segmentBytes = 64 * kib
	n.load(nil)
	synctest.Wait()
	n.disk.Limit(n.disk.Used())
	return n.reach(2)
}

func TestTheReserveIsGivenOutByImportance(t *testing.T) {
	scenario(t, func(n *node) {
		want := n.exhaust()
		require.ErrorIs(t, n.log.Stats().Ahead, syscall.ENOSPC)
		require.NoError(t, n.log.Stats().Full)
		require.ErrorIs(t, n.log.Admit(private.Key{}, 50*kib), syscall.ENOSPC, "a command that is too large")

		record := strings.Repeat("x", 500)
		appendWhile := func(admit func(private.Key, int) error) (count int) {
			for ; admit(private.Key{}, len(record)) == nil; count++ {
				n.append(record)
				want = append(want, record)
				require.Equal(t, n.seq, n.acked, "what is admitted is stored")
			}
			return count
		}
		require.Greater(t, appendWhile(n.log.Admit), 10)
		require.ErrorIs(t, n.log.Stats().Full, syscall.ENOSPC)
		require.Greater(t, appendWhile(n.log.AdmitReserved), 10)
		n.append("a vote")
		require.Equal(t, n.seq, n.acked)

		last := strings.Repeat("y", 10*kib)
		n.append(last)
		time.Sleep(time.Hour)
		synctest.Wait()
		require.Equal(t, n.seq-1, n.acked, "a log that has nothing left waits")
		require.Empty(t, n.failed)

		n.disk.Limit(0)
		time.Sleep(2 * time.Second)
		synctest.Wait()
		require.Equal(t, n.seq, n.acked)
		require.NoError(t, n.log.Stats().Ahead)
		require.NoError(t, n.log.Admit(private.Key{}, 50*kib))
		n.restart(n.disk.Crash)
		n.has(append(want, "a vote", last)...)
	})
}

func TestASummaryNeverUsesUpTheReserve(t *testing.T) {
	scenario(t, func(n *node) {
		want := n.exhaust()
		require.Equal(t, []uint64{1}, n.asked)
		written := n.log.Stats().Bytes
		n.log.BeginReplace(1)(texts(want...))
		time.Sleep(time.Hour)
		synctest.Wait()
		require.Less(t, n.log.Stats().Bytes-written, uint64(kib), "it is abandoned before its first part")
		require.Equal(t, []uint64{1}, n.asked, "and not requested again")
		require.NoError(t, n.log.Stats().Full)
		n.restart(n.disk.Crash)
		n.has(want...)

		for n.log.Stats().Full == nil {
			n.append(strings.Repeat("x", 500))
		}
		require.True(t, n.log.Reclaimable(1))
		n.log.BeginReplace(1)(texts("a state that has shrunk"))
		synctest.Wait()
		require.NoError(t, n.log.Stats().Full, "one that fits frees a segment")
		require.ErrorIs(t, n.log.Stats().Ahead, syscall.ENOSPC, "but the disk is still full")

		n.disk.Limit(0)
		time.Sleep(2 * time.Second)
		synctest.Wait()
		require.NoError(t, n.log.Stats().Ahead)
		require.NotContains(t, n.files(), unfinished)
	})
}

func TestAFrameThatExtendsItsSegmentWaitsForSpace(t *testing.T) {
	scenario(t, func(n *node) {
		n.append("a")
		n.disk.Limit(n.disk.Used() + 4096)
		large := strings.Repeat("b", 20_000)
		n.append(large)
		time.Sleep(time.Minute)
		synctest.Wait()
		require.Equal(t, n.seq-1, n.acked)
		n.disk.Limit(0)
		time.Sleep(2 * time.Second)
		synctest.Wait()
		require.Equal(t, n.seq, n.acked)
		require.NoError(t, n.log.Stats().Full)
		n.restart(n.disk.Crash)
		n.has("a", large)
	})
}

func TestCloseDoesNotWaitForSpace(t *testing.T) {
	scenario(t, func(n *node) {
		n.exhaust()
		n.append(strings.Repeat("x", 60*kib))
		require.ErrorIs(t, n.log.Close(), syscall.ENOSPC)
	})
}

// lacking is a directory in which one kind of operation fails while fault is set.
type lacking struct {
	disk.Folder
	fault *atomic.Pointer[fs.PathError]
}

func (f lacking) fails(op string) error {
	if err := f.fault.Load(); err != nil && err.Op == op {
		return err
	}
	return nil
}

func (f lacking) Create(name string) (disk.File, error) {
	if err := f.fails("open"); err != nil {
		return nil, err
	}
	return f.file(f.Folder.Create(name))
}

func (f lacking) Open(name string) (disk.File, error) {
	if err := f.fails("open"); err != nil {
		return nil, err
	}
	return f.file(f.Folder.Open(name))
}

func (f lacking) Sync() error {
	if err := f.fails("sync directory"); err != nil {
		return err
	}
	return f.Folder.Sync()
}

func (f lacking) file(opened disk.File, err error) (disk.File, error) {
	return &lackingFile{File: opened, folder: f}, err
}

type lackingFile struct {
	disk.File
	folder lacking
	// previous undoes the last write since a sync.
	previous func()
}

// WriteAt can fail late, like a network file system: it loses the write before it.
func (f *lackingFile) WriteAt(b []byte, offset int64) (int, error) {
	if err := f.folder.fails("write"); err != nil {
		return 0, err
	}
	if err := f.folder.fails("earlier write"); err != nil && f.previous != nil {
		f.previous()
		return 0, err
	}
	size := len(b)
	f.previous = func() { _, _ = f.File.WriteAt(make([]byte, size), offset) }
	return f.File.WriteAt(b, offset)
}

func (f *lackingFile) Sync() error {
	f.previous = nil
	if err := f.folder.fails("sync"); err != nil {
		return err
	}
	return f.File.Sync()
}

func TestWhichFailuresTheLogOutlasts(t *testing.T) {
	for _, c := range []struct {
		op     string
		err    syscall.Errno
		passes bool
	}{
		{"open", syscall.EMFILE, true},
		{"open", syscall.ENFILE, true},
		{"open", syscall.EDQUOT, true},
		{"sync directory", syscall.EMFILE, true},
		{"write", syscall.ENOSPC, true},
		{"earlier write", syscall.EDQUOT, true},
		{"sync", syscall.ENOSPC, false},
		{"sync directory", syscall.ENOSPC, false},
		{"open", syscall.EIO, false},
		{"write", syscall.EIO, false},
	} {
		t.Run(c.op+": "+c.err.Error(), func(t *testing.T) {
			scenario(t, func(n *node) {
				n.widen()
				require.NoError(t, n.log.Close())
				var fault atomic.Pointer[fs.PathError]
				var err error
				n.log, err = Open(lacking{n.disk.Folder(), &fault}, n.options())
				require.NoError(t, err)
				n.reach(4)
				n.log.Replace(1, texts("summary")) // which leaves spare files
				synctest.Wait()

				fault.Store(&fs.PathError{Op: c.op, Err: c.err})
				want := []string{"summary"}
				n.log.Replace(1, texts(want...))
				for range 20 {
					want = append(want, strings.Repeat("x", 3900))
					n.append(want[len(want)-1])
					want = append(want, "small")
					n.append("small")
				}
				time.Sleep(time.Minute)
				synctest.Wait()
				require.Less(t, n.acked, n.seq)
				if c.passes {
					require.ErrorIs(t, n.log.Stats().Full, c.err)
				}

				fault.Store(nil)
				time.Sleep(2 * time.Second)
				synctest.Wait()
				if !c.passes {
					require.Len(t, n.failed, 1)
					require.Less(t, n.acked, n.seq)
					return
				}
				require.Equal(t, n.seq, n.acked)
				require.NoError(t, n.log.Stats().Ahead)
				for name := range n.files() {
					require.False(t, c.op == "open" && strings.HasSuffix(name, spareSuffix), "%s was not opened again", name)
				}
				n.restart(n.disk.Crash)
				n.has(want...)
				require.Empty(t, n.log.Stats().Recovery, "no frame needs its copy")
			})
		})
	}
}

func TestTheLogKeepsItsDirectoryOpen(t *testing.T) {
	folder, err := disk.OS(t.TempDir())
	require.NoError(t, err)
	if _, ok := folder.(interface {
		OpenDirectory(private.Key) (*os.File, error)
	}); !ok {
		t.Skip("this system does not sync directories through a descriptor: run the test on Linux or macOS")
	}
	l, err := Open(folder, Options{SegmentBytes: 4096})
	require.NoError(t, err)
	require.NoError(t, l.pool.directory.Sync())
	require.NoError(t, l.Close())
	require.ErrorIs(t, l.pool.directory.Sync(), os.ErrClosed)
}

func TestSummariesThatFreeNothingLeaveRoomForEntries(t *testing.T) {
	scenario(t, func(n *node) {
		n.segmentBytes = 64 * kib
		n.load(nil)
		const groups = 40
		for id := range uint64(groups) {
			n.log.Append(2+id, 1, texts("first"))
		}
		synctest.Wait()
		n.disk.Limit(n.disk.Used())
		n.reach(2)
		for id := range uint64(groups) {
			n.log.BeginReplace(2 + id)(texts(strings.Repeat("x", 2000)))
		}
		synctest.Wait()
		require.Equal(t, 2, n.log.Stats().Segments)
		require.NoError(t, n.log.AdmitReserved(private.Key{}, 2*kib))
	})
}
