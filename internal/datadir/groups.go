package datadir

import (
	"errors"
	"fmt"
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

// StoreGroup is the group of the causal keys of a kv/cluster.
const StoreGroup = 1 << 30

// otherFile is in the directory of a group that is no replicated log, such as a counter. The
// write-ahead log cannot tell that once it is corrupt.
const otherFile = "NOT-A-LOG"

// JoinedFile is in the directory of a register whose node has joined.
const JoinedFile = "JOINED"

// MarkOther durably records in a group's directory whether the group is no replicated log.
func MarkOther(groupDir disk.Folder, isOther bool) error {
	names, err := groupDir.Names()
	if err != nil || slices.Contains(names, otherFile) == isOther {
		return err
	}
	if !isOther {
		return errors.Join(groupDir.Remove(otherFile), groupDir.Sync())
	}
	file, err := groupDir.Create(otherFile)
	if err != nil {
		return err
	}
	return errors.Join(file.Close(), groupDir.Sync())
}

// OtherGroups returns the groups that MarkOther has marked, in ascending order. Release 7 and
// earlier ones mark none.
func OtherGroups(folder disk.Folder) ([]uint64, error) {
	groups, err := Groups(folder)
	if err != nil {
		return nil, err
	}
	var others []uint64
	for _, group := range groups {
		dir, err := folder.Sub(fmt.Sprint("blobs-", group))
		if err != nil {
			return nil, err
		}
		names, err := dir.Names()
		if err != nil {
			return nil, err
		}
		if slices.Contains(names, otherFile) {
			others = append(others, group)
		}
	}
	return others, nil
}
