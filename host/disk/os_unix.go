//go:build unix

package disk

import (
	"errors"
	"os"
	"syscall"

	"github.com/tenet-go/tenet/internal/private"
)

func openFile(path string, flags int) (*os.File, error) { return os.OpenFile(path, flags, 0o600) }

func rename(from, to string) error { return os.Rename(from, to) }

func syncFolder(path string) error {
	opened, err := os.Open(path)
	if err != nil {
		return err
	}
	err = opened.Sync()
	if closed := opened.Close(); err == nil {
		err = closed
	}
	return err
}

// OpenDirectory is for the log, which keeps its directory open for its syncs.
func (f folder) OpenDirectory(private.Key) (*os.File, error) { return os.Open(string(f)) }

// LockOpened is Lock for a caller that has opened the lock file itself, and gives it up.
func (folder) LockOpened(_ private.Key, file *os.File) (unlock func() error, err error) {
	return lockOpened(file)
}

// lockFile locks an open file until it is closed or the process ends.
func lockFile(f *os.File) error {
	err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return ErrLocked
	}
	return err
}
