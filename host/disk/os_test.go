package disk

import (
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// A volume is mounted in a directory that cannot be synced, as on squashfs.
func TestAVolumeBelowADirectoryWithoutSync(t *testing.T) {
	for failure, opens := range map[syscall.Errno]bool{
		syscall.EINVAL: true, syscall.EROFS: true, syscall.ENOTSUP: true, syscall.EACCES: true, syscall.EIO: false,
	} {
		root := t.TempDir()
		volume := filepath.Join(root, "data")
		require.NoError(t, os.Mkdir(volume, 0o750))
		sync := func(dir string) error {
			if dir == root {
				return &fs.PathError{Op: "sync", Path: dir, Err: failure}
			}
			return nil
		}
		require.Equal(t, opens, makeFolder(volume, sync) == nil, failure)
		require.Equal(t, opens, makeFolder(filepath.Join(volume, "new"), sync) == nil, failure)
		require.ErrorIs(t, makeFolder(filepath.Join(root, "new"), sync), failure, "a new directory must be durable")
	}
}
