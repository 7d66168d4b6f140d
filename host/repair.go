package host

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/machine"
)

// damaged is the suffix of the files that Repair has renamed.
const damaged = ".damaged"

// Repair gives a stopped node a new log, and keeps its identity. Each group
// that the data directory ever had starts with the records that the function
// records returns. These records must inform the machine that it has lost its
// votes. The old log and blobs are not read, but renamed with the suffix
// ".damaged".
//
// Repair finds the groups by their directories "blobs-N". A group without such
// a directory starts without records, so its protocol must take
// Identity.Repaired into account.
//
// Only c.Dir or c.Folder is required. If Repair is interrupted, the node cannot
// start until Repair is called again.
func Repair(c Config, records func(Identity) ([]machine.Record, error)) error {
	c.Offline = true
	fresh := map[uint64][]machine.Record{}
	begin := func(folder disk.Folder, _ *Config) (Identity, error) {
		id, err := ReadIdentity(folder)
		if err != nil {
			return id, err
		}
		if known, err := readTable(folder, peersFile); err != nil {
			return id, err
		} else if len(known) == 0 {
			return id, fmt.Errorf("host: node %d has never had a peer, so no other node has its data: restore a backup", id.Node)
		}
		catalog, err := readCatalog(folder, id)
		if err != nil {
			return id, err
		}
		groups, err := groupFolders(folder)
		if err != nil {
			return id, err
		}
		old := []string{"log"}
		for _, group := range slices.DeleteFunc(groups, catalog.destroyed) {
			if fresh[group], err = records(id); err != nil {
				return id, err
			}
			old = append(old, fmt.Sprintf(blobsFolder, group))
		}
		if len(fresh) == 0 && !id.cataloged {
			return id, fmt.Errorf("host: node %d has no group directory, such as "+blobsFolder+", so no group would learn that it has lost its votes: "+
				"create an empty one for each group, and repeat the repair", id.Node, 1)
		}
		id.Unfinished, id.Repaired, id.Log = true, true, false
		if err := writeIdentity(folder, id); err != nil {
			return id, err
		}
		for _, name := range old {
			err = errors.Join(err, putAside(folder, name))
		}
		return id, err
	}
	return build(c, begin, func(h *Host) error {
		if h.catalog.Load().NewFrom != 0 {
			if err := h.changeCatalog(func(c *catalog) { c.NewFrom = 0 }); err != nil {
				return err
			}
		}
		for _, group := range slices.Sorted(maps.Keys(fresh)) {
			h.log.Replace(group, fresh[group])
			if err := h.endQuarantine(group); err != nil {
				return err
			}
		}
		return nil
	})
}

// putAside renames the files of a directory. It replaces none.
func putAside(parent disk.Folder, sub string) error {
	folder, err := parent.Sub(sub)
	if err != nil {
		return err
	}
	names, err := folder.Names()
	for _, name := range names {
		if strings.HasSuffix(name, damaged) {
			continue
		}
		to := name + damaged
		for i := 2; slices.Contains(names, to); i++ {
			to = fmt.Sprintf("%s.%d%s", name, i, damaged)
		}
		err = errors.Join(err, folder.Rename(name, to))
	}
	return errors.Join(err, folder.Sync())
}
