package wal

import (
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
)

func TestFilesOfTheOperatingSystemCanAllocate(t *testing.T) {
	folder, err := disk.OS(t.TempDir())
	require.NoError(t, err)
	file, err := folder.Create(unfinished)
	require.NoError(t, err)
	require.Implements(t, (*allocator)(nil), file)
	require.NoError(t, file.Close())
}

func TestARetryWritesNothingWhileTheFileCannotFit(t *testing.T) {
	directory, err := os.Open(t.TempDir())
	require.NoError(t, err)
	defer func() { require.NoError(t, directory.Close()) }()
	const tiny, huge = 1, 1 << 60
	p := &pool{directory: directory}
	require.False(t, p.cannotFit(huge), "the first attempt is always made")

	p.noteAttempt(huge, syscall.ENOSPC)
	require.True(t, p.cannotFit(huge))
	require.False(t, p.cannotFit(tiny), "space was freed")

	p.noteAttempt(tiny, syscall.EDQUOT)
	require.True(t, p.cannotFit(tiny), "the file system does not show a quota")

	p.attempt.ended = time.Now().Add(-maxRetryPause)
	require.False(t, p.cannotFit(huge), "a wrong figure must not last")

	p.noteAttempt(tiny, syscall.EMFILE)
	require.False(t, p.cannotFit(huge), "that attempt has filled nothing")
}
