//go:build !arm

package blob

import (
	"errors"
	"os"
	"syscall"

	"github.com/tenet-go/tenet/host/disk"
)

// writeAndWait is SYNC_FILE_RANGE_WAIT_BEFORE, _WRITE and _WAIT_AFTER.
const writeAndWait = 1 | 2 | 4

// writeBackOf returns sync_file_range for an empty file. It returns nil if the file is
// not the operating system's, or if a sandbox refuses that call.
func writeBackOf(file disk.File) writeBack {
	conn, ok := file.(syscall.Conn)
	if !ok {
		return nil
	}
	raw, err := conn.SyscallConn()
	if err != nil {
		return nil
	}
	back := func(offset, length int64) error {
		var failed error
		err := raw.Control(func(fd uintptr) {
			failed = syscall.SyncFileRange(int(fd), offset, length, writeAndWait)
			for errors.Is(failed, syscall.EINTR) {
				failed = syscall.SyncFileRange(int(fd), offset, length, writeAndWait)
			}
		})
		// The caller must not ignore a failure: a later sync would not report it again.
		return errors.Join(err, os.NewSyscallError("sync_file_range", failed))
	}
	if back(0, writeBackBytes) != nil {
		return nil
	}
	return back
}
