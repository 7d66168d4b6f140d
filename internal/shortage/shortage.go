// Package shortage tells a lack of disk space or file descriptors, which passes, from a
// failure of the disk.
package shortage

import (
	"errors"
	"runtime"
	"syscall"
)

// ErrLogFull is replicated.ErrLogFull.
var ErrLogFull = errors.New("writes are refused until the log has room")

// The errors of Windows, where package syscall's ENOSPC and the like never occur.
const (
	windowsTooManyFiles   = 4
	windowsHandleDiskFull = 39
	windowsDiskFull       = 112
	windowsQuotaExceeded  = 1295
)

// Is reports whether err is a lack of space or of descriptors. That does not make a
// retry safe: after a failed sync, the data may be lost whatever the error was.
func Is(err error) bool { return OfSpace(err) || OfDescriptors(err) }

// OfSpace reports whether err means that a disk is full or a quota is used up.
func OfSpace(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) ||
		isWindows(err, windowsDiskFull) || isWindows(err, windowsHandleDiskFull) || isWindows(err, windowsQuotaExceeded)
}

// OfDescriptors reports whether err means that the process or the system has too many
// open files. No sync fails in this way, only the open that precedes it.
func OfDescriptors(err error) bool {
	return errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) || isWindows(err, windowsTooManyFiles)
}

func isWindows(err error, code syscall.Errno) bool {
	return runtime.GOOS == "windows" && errors.Is(err, code)
}

// Remedy returns what ends the shortage that err reports, or "" if it reports none.
func Remedy(err error) string {
	switch {
	case OfDescriptors(err):
		return "close other files or connections, or raise the limit of open files"
	case OfSpace(err):
		return "free space outside the data directory, or enlarge the disk or its quota"
	}
	return ""
}
