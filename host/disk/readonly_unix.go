//go:build unix

package disk

import (
	"errors"
	"os"
	"syscall"
)

// lockForReading is lockFile for a file that is open only for reading. The lock is
// shared, because NFS grants no other one on such a file.
func lockForReading(f *os.File) error {
	err := syscall.Flock(int(f.Fd()), syscall.LOCK_SH|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return ErrLocked
	}
	return err
}
