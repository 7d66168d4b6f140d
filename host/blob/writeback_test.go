package blob

import (
	"runtime"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
)

func createOnDisk(t *testing.T) *Writer {
	folder, err := disk.OS(t.TempDir())
	require.NoError(t, err)
	store, err := Open(folder)
	require.NoError(t, err)
	w, err := store.Create()
	require.NoError(t, err)
	t.Cleanup(w.Abort)
	return w
}

func TestLinuxWritesBackInsteadOfMostSyncs(t *testing.T) {
	if runtime.GOOS != "linux" || runtime.GOARCH == "arm" {
		t.Skip("sync_file_range is not available: run this on Linux, outside a sandbox that refuses it")
	}
	w := createOnDisk(t)
	_, err := w.Write(make([]byte, syncBytes))
	require.NoError(t, err)
	require.EqualValues(t, syncBytes, w.writtenBack)
	require.Equal(t, syncBytes, w.unsynced)

	_, err = w.Write(make([]byte, rareSyncBytes-syncBytes))
	require.NoError(t, err)
	require.Zero(t, w.unsynced)
}

func TestOnlyCompleteStepsAreWrittenBack(t *testing.T) {
	const step = writeBackBytes
	w := createOnDisk(t)
	var ranges [][2]int64
	w.writeBack = new(writeBack(func(offset, length int64) error {
		ranges = append(ranges, [2]int64{offset, length})
		return nil
	}))
	for _, size := range []int{step - 1, 2, 10, 2 * step} {
		_, err := w.Write(make([]byte, size))
		require.NoError(t, err)
	}
	require.Equal(t, [][2]int64{{0, step}, {step, 2 * step}}, ranges)
}

// The kernel reports a failed write only once, so the sync in Commit would succeed.
func TestABlobWhoseWriteBackFailedIsNotCommitted(t *testing.T) {
	w := createOnDisk(t)
	w.writeBack = new(writeBack(func(int64, int64) error { return syscall.EIO }))
	_, err := w.Write(make([]byte, writeBackBytes))
	require.ErrorIs(t, err, syscall.EIO)
	_, err = w.Commit(1)
	require.ErrorIs(t, err, syscall.EIO)
}
