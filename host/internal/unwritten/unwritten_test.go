package unwritten

import (
	"fmt"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
)

func write(dir disk.Folder, name string) error {
	f, err := dir.Create(name)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	if _, err := f.WriteAt(make([]byte, 1<<16), 0); err != nil {
		return err
	}
	return f.Sync()
}

func TestAFailureIsReportedUntilTheFileIsWritten(t *testing.T) {
	for name, c := range map[string]struct {
		fault  func(*disktest.Disk)
		remedy string
	}{
		"a full disk":    {func(d *disktest.Disk) { d.Limit(1) }, "free space"},
		"a failed write": {func(d *disktest.Disk) { d.FailWrite("file") }, "check the disk"},
		"a failed sync":  {func(d *disktest.Disk) { d.FailSync("file") }, "check the disk"},
	} {
		t.Run(name, func(t *testing.T) {
			d := disktest.New(1)
			w := New(nil)
			dir, err := w.Watch(d.Folder()).Sub("sub")
			require.NoError(t, err)
			c.fault(d)
			require.Error(t, write(dir, "file"))
			require.NoError(t, dir.Remove("file"))
			require.Regexp(t, "could not write sub/file: .*"+c.remedy, w.Problems())

			d.Limit(1 << 30)
			require.NoError(t, write(dir, "other"))
			require.Len(t, w.Problems(), 1)
			require.NoError(t, write(dir, "file"))
			require.Empty(t, w.Problems())
		})
	}
}

func TestAMissingFileIsNoFailure(t *testing.T) {
	w := New(nil)
	dir := w.Watch(disktest.New(1).Folder())
	require.Error(t, dir.Remove("missing"))
	require.Error(t, dir.Rename("missing", "other"))
	require.Empty(t, w.Problems())
}

func TestReportsAreBoundedAndEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := New(nil)
		for i := range 10 * maxFiles {
			w.Note(fmt.Sprint("file", i), syscall.EIO)
		}
		require.Regexp(t, "file0 and 63 more files", w.Problems())
		time.Sleep(reportTime + time.Second) // virtual
		require.Empty(t, w.Problems())
	})
}

func TestARealFileKeepsItsDescriptor(t *testing.T) {
	dir, err := disk.OS(t.TempDir())
	require.NoError(t, err)
	f, err := New(nil).Watch(dir).Create("file")
	require.NoError(t, err)
	require.Implements(t, (*syscall.Conn)(nil), f)
	require.NoError(t, f.Close())
}
