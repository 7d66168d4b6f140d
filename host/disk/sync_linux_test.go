package disk

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/private"
)

func TestAllocateTakesTheSpace(t *testing.T) {
	const size = 1 << 20
	dir := t.TempDir()
	created, err := folder(dir).Create("a")
	require.NoError(t, err)
	defer func() { require.NoError(t, created.Close()) }()
	err = created.(*file).Allocate(private.Key{}, size)
	if errors.Is(err, errors.ErrUnsupported) {
		t.Skip("the file system has no fallocate: set TMPDIR to a directory on ext4, XFS or tmpfs")
	}
	require.NoError(t, err)

	path := filepath.Join(dir, "a")
	content, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, make([]byte, size), content)
	var status syscall.Stat_t
	require.NoError(t, syscall.Stat(path, &status))
	require.GreaterOrEqual(t, 512*status.Blocks, int64(size), "the file has holes")
}
