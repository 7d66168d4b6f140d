package catalog

import (
	"fmt"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
)

// File is the content of the catalog file.
type File struct {
	// First and Last are the lowest and the highest ID that was ever created, or
	// 0. The IDs between them are destroyed, except for Created and Passed.
	First   uint64              `json:"first"`
	Last    uint64              `json:"last"`
	Created map[uint64]creation `json:"created"`
	// Passed are groups that were not created, and existed before Last passed them.
	Passed []uint64 `json:"passed,omitempty"`
	// Destroyed are the destroyed groups that are not between First and Last.
	Destroyed idSet `json:"destroyed,omitempty"`
	// NewFrom is the argument of DeclareNew since the last repair, or 0.
	NewFrom uint64 `json:"new_from,omitempty"`
}

// creation has a group's initial members, and the cluster's origin at that time.
type creation struct {
	Nodes  []machine.NodeID `json:"nodes"`
	Origin string           `json:"origin,omitempty"`
}

// Read reads the catalog of a data directory. The file may be missing, unless the
// identity implies it.
func Read(dir disk.Folder, id identity.Identity) (*File, error) {
	f := &File{}
	if err := layout.ReadJSON(dir, layout.CatalogFile, f); err != nil {
		return nil, err
	}
	missing := f.Created == nil // a stored file always has this map
	if missing && id.HasCatalog {
		return nil, fmt.Errorf("host: the file %s is missing: replace the node by one with a new node ID",
			layout.CatalogFile)
	}
	return f, nil
}

func (f *File) write(dir disk.Folder) error {
	if err := metafile.WriteJSON(dir, layout.CatalogFile, f); err != nil {
		return fmt.Errorf("host: store the list of groups: %w", err)
	}
	return nil
}

// clone returns a copy that may be changed. Its Created is not nil.
func (f *File) clone() *File {
	next := *f
	next.Created = map[uint64]creation{}
	maps.Copy(next.Created, f.Created)
	next.Passed = slices.Clone(f.Passed)
	next.Destroyed = slices.Clone(f.Destroyed)
	return &next
}

// covers reports whether a group is between First and Last.
func (f *File) covers(group uint64) bool {
	return f.Last != 0 && f.First <= group && group <= f.Last
}

// IsDestroyed reports whether a group's ID can never be used again.
func (f *File) IsDestroyed(group uint64) bool {
	if !f.covers(group) {
		return f.Destroyed.contains(group)
	}
	_, created := f.Created[group]
	return !created && !slices.Contains(f.Passed, group)
}

// create adds a group above Last. existing lists the groups that have data.
func (f *File) create(group uint64, c creation, existing []uint64) {
	// The IDs that the range gains count as destroyed, so those in use must be listed.
	inUse := slices.DeleteFunc(slices.Clone(existing), func(id uint64) bool {
		return f.covers(id) || f.IsDestroyed(id)
	})
	if f.Last == 0 {
		f.First = group
	}
	f.Last = group
	f.Created[group] = c
	for _, id := range inUse {
		if f.covers(id) {
			f.Passed = append(f.Passed, id)
		}
	}
	f.Destroyed = slices.DeleteFunc(f.Destroyed, func(r idRange) bool {
		return f.covers(r.first) && f.covers(r.last)
	})
}

func (f *File) destroy(groups []uint64) {
	var uncovered []idRange
	for _, group := range groups {
		delete(f.Created, group)
		f.Passed = slices.DeleteFunc(f.Passed, func(other uint64) bool { return other == group })
		if !f.covers(group) {
			uncovered = append(uncovered, idRange{first: group, last: group})
		}
	}
	f.Destroyed = f.Destroyed.with(uncovered)
}
