package disk

import (
	"errors"
	"io/fs"
	"syscall"

	"github.com/tenet-go/tenet/internal/private"
)

// Sync is fdatasync: it leaves out the times of the file, which would cost a
// second write, but not its size.
func (f *file) Sync() error { return f.call("sync", syscall.Fdatasync) }

// Allocate is for the log. It takes the disk space for the first size bytes of
// the file, without writing them. Bytes that were never written read as zeros.
func (f *file) Allocate(_ private.Key, size int64) error {
	return f.call("allocate", func(fd int) error { return syscall.Fallocate(fd, 0, 0, size) })
}

// call makes a system call on the file, and repeats it after an interruption.
func (f *file) call(op string, call func(fd int) error) error {
	raw, err := f.SyscallConn()
	if err != nil {
		return err
	}
	var failed error
	err = raw.Control(func(fd uintptr) {
		failed = call(int(fd))
		for errors.Is(failed, syscall.EINTR) {
			failed = call(int(fd))
		}
	})
	if err == nil {
		err = failed
	}
	if err != nil {
		return &fs.PathError{Op: op, Path: f.Name(), Err: err}
	}
	return nil
}
