package wal

import (
	"os"
	"syscall"
)

// freeBytes returns how much of a directory's file system an ordinary user may fill.
func freeBytes(directory *os.File) (bytes int64, known bool) {
	var fs syscall.Statfs_t
	if err := syscall.Fstatfs(int(directory.Fd()), &fs); err != nil {
		return 0, false
	}
	return int64(fs.Bavail) * int64(fs.Bsize), true //nolint:unconvert // Bsize has 32 bits on some machines
}
