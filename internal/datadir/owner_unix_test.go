//go:build unix

package datadir

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/private"
)

// swapping is a directory whose user replaces the lock file by a link, after all checks
// and just before the lock is taken.
type swapping struct {
	disk.Folder
	locker
	swap func()
}

func (f swapping) Lock() (func() error, error) {
	f.swap()
	return f.Folder.Lock()
}

func (f swapping) LockOpened(key private.Key, file *os.File) (func() error, error) {
	f.swap()
	return f.locker.LockOpened(key, file)
}

// owned returns a directory, and its folder for an offline command.
func owned(t *testing.T) (string, ownedFolder) {
	dir := t.TempDir()
	folder, err := disk.OS(dir)
	require.NoError(t, err)
	user := &owner{uid: os.Geteuid(), gid: os.Getegid(), logger: slog.New(slog.DiscardHandler)}
	return dir, ownedFolder{Folder: folder, owner: user, path: dir}
}

func TestALateLinkCreatesNoFile(t *testing.T) {
	dir, folder := owned(t)
	lock, target := filepath.Join(dir, lockFile), filepath.Join(t.TempDir(), "target")
	require.NoError(t, os.WriteFile(lock, nil, 0o600))
	folder.Folder = swapping{folder.Folder, folder.Folder.(locker), func() {
		require.NoError(t, os.Remove(lock))
		require.NoError(t, os.Symlink(target, lock))
	}}
	unlock, err := folder.Lock()
	require.NoError(t, err)
	require.NoError(t, unlock())
	require.NoFileExists(t, target)

	_, err = folder.Lock()
	require.ErrorContains(t, err, "is a link")
	require.NoFileExists(t, target)
}

func TestTheLockOfAnOfflineCommandExcludesTheNode(t *testing.T) {
	for name, prepare := range map[string]func(lock string) error{
		"new":      func(string) error { return nil },
		"existing": func(lock string) error { return os.WriteFile(lock, nil, 0o600) },
		"a link to the user's own file": func(lock string) error {
			return errors.Join(os.WriteFile(lock+".moved", nil, 0o600), os.Symlink(lock+".moved", lock))
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir, folder := owned(t)
			require.NoError(t, prepare(filepath.Join(dir, lockFile)))
			for _, order := range [][2]disk.Folder{{folder, folder.Folder}, {folder.Folder, folder}} {
				unlock, err := order[0].Lock()
				require.NoError(t, err)
				_, err = order[1].Lock()
				require.ErrorIs(t, err, disk.ErrLocked)
				require.NoError(t, unlock())
			}
		})
	}
}
