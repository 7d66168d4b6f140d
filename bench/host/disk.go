package bench

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// spread puts the data directory of each node on one of disks. Every library
// keeps node n in the subdirectory n of dir, which becomes a symbolic link.
func spread(dir string, disks []string) (remove func() error, err error) {
	var made []string
	remove = func() error {
		var errs []error
		for _, own := range made {
			errs = append(errs, os.RemoveAll(own))
		}
		return errors.Join(errs...)
	}
	for i, disk := range disks {
		own, err := os.MkdirTemp(disk, "")
		if err != nil {
			return nil, errors.Join(err, remove())
		}
		made = append(made, own)
		if err := os.Symlink(own, filepath.Join(dir, strconv.Itoa(i+1))); err != nil {
			return nil, errors.Join(err, remove())
		}
	}
	return remove, nil
}

// written returns how many bytes anyone has written to the block devices of
// dirs, including the file system's journal. Each directory must be on its own
// device. It fails where there are no such counters, as outside Linux.
func written(dirs []string) (int64, error) {
	syscall.Sync() // bytes count when they reach the device
	total := int64(0)
	for _, dir := range dirs {
		var status unix.Stat_t
		if err := unix.Stat(dir, &status); err != nil {
			return 0, err
		}
		device := uint64(status.Dev) //nolint:unconvert // its type depends on the system
		counters, err := os.ReadFile(fmt.Sprintf("/sys/dev/block/%d:%d/stat", unix.Major(device), unix.Minor(device)))
		if err != nil {
			return 0, err
		}
		// The seventh counter is the number of sectors written, of 512 bytes each.
		fields := strings.Fields(string(counters))
		if len(fields) < 7 {
			return 0, fmt.Errorf("the device of %s has the counters %q, expected at least 7", dir, counters)
		}
		sectors, err := strconv.ParseInt(fields[6], 10, 64)
		if err != nil {
			return 0, err
		}
		total += 512 * sectors
	}
	return total, nil
}
