//go:build extended

package released

import (
	"os"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// clusterDir returns a temporary directory for a cluster's data, in memory if
// there is room. The upgrades kill processes but cut no power, so they do not
// depend on syncs, which would take a sixth of their time.
func clusterDir(t *testing.T) string {
	const (
		memory = "/dev/shm"
		room   = 4 << 30 // for all clusters; tenet-kv has segments of 64 MiB
	)
	var stat syscall.Statfs_t
	if err := syscall.Statfs(memory, &stat); err != nil || stat.Bavail*uint64(stat.Bsize) < room {
		return t.TempDir()
	}
	dir, err := os.MkdirTemp(memory, "tenet-upgrade")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() { require.NoError(t, os.RemoveAll(dir)) })
	return dir
}
