//go:build unix

package fileerr

import (
	"fmt"
	"os"
	"path/filepath"
	"syscall"
)

var (
	readOnlyErrors = []error{syscall.EROFS}
	deviceErrors   = []error{syscall.EIO}
	shortageErrors = []error{syscall.EMFILE, syscall.ENFILE, syscall.ENOMEM}
)

// describeAccess returns who is refused and by whose file, as the beginning of a remedy.
func describeAccess(path string) string {
	if !filepath.IsAbs(path) {
		return "" // it may be a file of a simulated disk
	}
	// If the file is missing or out of reach, the obstacle is a directory above it.
	info, err := os.Stat(path)
	for err != nil && path != filepath.Dir(path) {
		path = filepath.Dir(path)
		info, err = os.Stat(path)
	}
	if err != nil {
		return ""
	}
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return ""
	}
	return fmt.Sprintf("the process runs as user %d, and %s belongs to user %d, with mode %v: ",
		os.Geteuid(), path, stat.Uid, info.Mode())
}
