package datadir

import (
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/host/disk"
)

// Groups returns the groups that may have data in a data directory, in ascending order.
// A host makes a group's subdirectory durable before any of the group's records.
func Groups(folder disk.Folder) ([]uint64, error) {
	dirs, err := folder.Subs()
	if err != nil {
		return nil, err
	}
	links, err := folder.Names() // a symbolic link to a directory is listed as a file
	if err != nil {
		return nil, err
	}
	var groups []uint64
	for _, name := range slices.Concat(dirs, links) {
		number, isGroup := strings.CutPrefix(name, "blobs-")
		if group, err := strconv.ParseUint(number, 10, 64); isGroup && err == nil {
			groups = append(groups, group)
		}
	}
	slices.Sort(groups)
	return groups, nil
}
