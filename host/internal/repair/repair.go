// Package repair sets aside the corrupt log and blobs of a stopped node, so that the node
// can get a new log and keep its identity.
package repair

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/internal/catalog"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// suffix ends the name of a file that was set aside.
const suffix = ".damaged"

// Begin marks a directory as repaired and unfinished, and sets its log and blobs aside.
// It returns the new identity, and for each group the result of one call of records. It
// changes nothing if the directory cannot be repaired.
func Begin(
	rt *sched.Scheduler, dir disk.Folder, records func(identity.Identity) ([]machine.Record, error),
) (identity.Identity, map[uint64][]machine.Record, error) {
	id, err := identity.ReadWithData(dir)
	if err != nil {
		return id, nil, err
	}
	groups, err := findGroups(dir, id)
	if err != nil {
		return id, nil, err
	}
	initial := map[uint64][]machine.Record{}
	for _, group := range groups {
		initial[group], err = records(id)
		if err != nil {
			return id, nil, err
		}
	}

	// The identity is stored first, so that no node starts after an interrupted repair.
	id.Unfinished = true
	id.Repaired = true
	id.Repair = rt.Rand().Uint64() | 1 // 0 means none
	id.Log = false
	if err := identity.Write(dir, id); err != nil {
		return id, nil, err
	}
	err = setAside(dir, layout.LogDir)
	for _, group := range groups {
		err = errors.Join(err, setAside(dir, layout.BlobsDir(group)))
	}
	return id, initial, err
}

// findGroups returns the groups that have a directory and are not destroyed. It fails if
// a repair would be useless or unsafe.
func findGroups(dir disk.Folder, id identity.Identity) ([]uint64, error) {
	peers, err := layout.ReadTable(dir, layout.PeersFile)
	if err != nil {
		return nil, err
	}
	if len(peers) == 0 {
		// An operator may have removed a corrupt list, so this does not show that the node is alone.
		return nil, fmt.Errorf("host: node %d has never had a peer, or has lost the file %s, so it cannot be repaired: "+
			"if it is the only member, restore a backup, and otherwise replace it by a node with a new node ID",
			id.Node, layout.PeersFile)
	}
	listed, err := catalog.Read(dir, id)
	if err != nil {
		return nil, err
	}
	groups, err := layout.Groups(dir)
	if err != nil {
		return nil, err
	}
	groups = slices.DeleteFunc(groups, listed.IsDestroyed)
	// A group's directory is empty until its first snapshot, and many ways to copy files
	// leave empty directories out.
	if len(groups) == 0 && !id.HasCatalog {
		return nil, fmt.Errorf("host: node %d has no group directory, such as %s, "+
			"so no group would learn that it has lost its votes: "+
			"create an empty one for each group, and repeat the repair", id.Node, layout.BlobsDir(1))
	}
	return groups, nil
}

// setAside renames the files of a subdirectory. It replaces none, so the files of an
// earlier repair stay.
func setAside(parent disk.Folder, sub string) error {
	dir, err := parent.Sub(sub)
	if err != nil {
		return err
	}
	names, err := dir.Names()
	for _, name := range names {
		if strings.HasSuffix(name, suffix) {
			continue
		}
		to := name + suffix
		for i := 2; slices.Contains(names, to); i++ {
			to = fmt.Sprintf("%s.%d%s", name, i, suffix)
		}
		err = errors.Join(err, dir.Rename(name, to))
	}
	return errors.Join(err, dir.Sync())
}
