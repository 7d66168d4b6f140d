package host

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
)

// catalogFile lists the created and the destroyed groups, as JSON. A data
// directory that never had such a group has no such file.
const catalogFile = "NODE-GROUPS"

// ErrDestroyed means that a group was destroyed on this node, or that
// CreateGroup has skipped its ID. The ID can never be used again.
var ErrDestroyed = errors.New("the group was destroyed")

// catalog is the content of catalogFile. Writing it is the one step that creates
// or destroys a group. A catalog in use is never changed.
type catalog struct {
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

func (c *catalog) covers(group uint64) bool {
	return c.Last != 0 && c.First <= group && group <= c.Last
}

func (c *catalog) destroyed(group uint64) bool {
	if _, created := c.Created[group]; c.covers(group) {
		return !created && !slices.Contains(c.Passed, group)
	}
	return c.Destroyed.contains(group)
}

func (c *catalog) destroy(groups []uint64) {
	var uncovered []idRange
	for _, group := range groups {
		delete(c.Created, group)
		c.Passed = slices.DeleteFunc(c.Passed, func(other uint64) bool { return other == group })
		if !c.covers(group) {
			uncovered = append(uncovered, idRange{group, group})
		}
	}
	c.Destroyed = c.Destroyed.with(uncovered)
}

func readCatalog(folder disk.Folder, id Identity) (*catalog, error) {
	c := &catalog{}
	if err := readJSON(folder, catalogFile, c); err != nil || c.Created != nil {
		return c, err
	}
	if id.cataloged {
		return c, fmt.Errorf("host: the file %s is missing: replace the node by one with a new node ID", catalogFile)
	}
	return c, nil
}

// changeCatalog stores a changed copy of the catalog. The caller holds
// h.cataloging.
func (h *Host) changeCatalog(change func(*catalog)) error {
	if err := h.Err(); err != nil {
		return err // the data directory may be unlocked
	}
	c := *h.catalog.Load()
	c.Created, c.Passed, c.Destroyed = map[uint64]creation{}, slices.Clone(c.Passed), slices.Clone(c.Destroyed)
	maps.Copy(c.Created, h.catalog.Load().Created)
	if !h.cataloged {
		// The identity's format keeps older releases out before the catalog has any
		// content, and implies that the file exists.
		id := h.identity
		id.cataloged = true
		if err := h.settle(); err != nil {
			return err
		} else if err := metafile.WriteJSON(h.folder, catalogFile, c); err != nil {
			return fmt.Errorf("host: store the list of groups: %w", err)
		} else if err := writeIdentity(h.folder, id); err != nil {
			return err
		}
		h.cataloged = true
	}
	change(&c)
	if err := metafile.WriteJSON(h.folder, catalogFile, c); err != nil {
		return fmt.Errorf("host: store the list of groups: %w", err)
	}
	h.catalog.Store(&c)
	return nil
}

// CreateGroup durably records a group with its own initial members, which
// [Host.GroupIdentity] then returns. It does nothing if the group was created
// with these members before.
//
// IDs must ascend: for an ID below the highest one so far, the error matches
// ErrDestroyed unless the group exists. The IDs between two created groups count
// as destroyed, except for groups that already exist, which keeps the record of
// destroyed groups small. Releases without CreateGroup refuse the data directory
// afterwards.
func (h *Host) CreateGroup(group uint64, nodes []machine.NodeID) error {
	h.rt.Lock(&h.creating)
	defer h.creating.Unlock()
	h.rt.Lock(&h.cataloging)
	defer h.cataloging.Unlock()
	c := h.catalog.Load()
	nodes = slices.Sorted(slices.Values(nodes))
	before, created := c.Created[group]
	existing, err := h.storedGroups()
	switch {
	case err != nil:
		return err
	case group == 0 || group >= controlChannel/2:
		return fmt.Errorf("host: the group ID is %d, expected 1 to %d", group, uint64(controlChannel/2-1))
	case created && slices.Equal(before.Nodes, nodes):
		return nil
	case created:
		return fmt.Errorf("host: group %d was created with the members %v, not %v", group, before.Nodes, nodes)
	case !c.destroyed(group) && slices.Contains(existing, group):
		return fmt.Errorf("host: group %d already exists with the cluster's initial members: use another group ID", group)
	case c.destroyed(group) || group < c.Last:
		return fmt.Errorf("host: group %d: %w, or was skipped: the highest created ID is %d", group, ErrDestroyed, c.Last)
	}
	return h.changeCatalog(func(next *catalog) {
		if next.Last = group; c.Last == 0 {
			next.First = group
		}
		next.Created[group] = creation{nodes, h.identity.Origin}
		next.Destroyed = slices.DeleteFunc(next.Destroyed, func(r idRange) bool { return next.covers(r.first) && next.covers(r.last) })
		for _, other := range existing {
			if next.covers(other) && !c.covers(other) && !c.destroyed(other) {
				next.Passed = append(next.Passed, other)
			}
		}
	})
}

// CreatedGroups returns the groups of CreateGroup that are not destroyed, in
// ascending order.
func (h *Host) CreatedGroups() []uint64 { return slices.Sorted(maps.Keys(h.catalog.Load().Created)) }

// Destroyed reports whether a group's ID can never be used again on this node.
func (h *Host) Destroyed(group uint64) bool { return h.catalog.Load().destroyed(group) }

// GroupIdentity returns the node's identity as one group sees it, and whether
// that group was created. A created group has its own Nodes and is not Restored,
// unless Adopt has moved the data directory to another cluster since.
func (h *Host) GroupIdentity(group uint64) (id Identity, created bool) {
	id, c := h.identity, h.catalog.Load()
	own, created := c.Created[group]
	if created && own.Origin == id.Origin {
		id.Nodes, id.Restored = own.Nodes, false
		id.Repaired = id.Repaired && (c.NewFrom == 0 || group < c.NewFrom)
	}
	return id, created
}

// DeclareNew records that no group with an ID of at least first was created on
// this node before its last repair. Such groups have lost no votes, so they are
// not Repaired in GroupIdentity. DeclareNew does nothing on a node that was never
// repaired, and after the first call since a repair.
func (h *Host) DeclareNew(first uint64) error {
	h.rt.Lock(&h.cataloging)
	defer h.cataloging.Unlock()
	if c := h.catalog.Load(); !h.identity.Repaired || c.NewFrom != 0 {
		return nil
	}
	return h.changeCatalog(func(c *catalog) { c.NewFrom = max(first, c.Last+1) })
}

// DestroyGroup removes a group that does not run, with its records, blobs and
// settings. After a crash, the group is either intact or destroyed. Afterwards,
// Host.Recover fails with ErrDestroyed, even if the group never existed.
// DestroyGroup may be repeated. Concurrent calls share a write, and delay no
// group that starts.
//
// The host stores destroyed IDs as ranges, in a file of at most 1 MiB. That is enough
// for 20,000 ranges of any length. If the file is full, DestroyGroup fails, and the
// group keeps its data but stays closed until the host restarts.
func (h *Host) DestroyGroup(group uint64) error {
	if err := h.doom(group); err != nil {
		return err
	}
	h.rt.Lock(&h.cataloging)
	defer h.cataloging.Unlock()
	err := h.Err()
	if !h.Destroyed(group) {
		h.mu.Lock()
		groups := h.doomed
		h.doomed = nil
		h.mu.Unlock()
		err = h.changeCatalog(func(c *catalog) {
			c.destroy(append(groups, group)) // a write that failed may have taken this one
		})
	}
	if err != nil {
		return err // the group stays closed, because the file may have been written
	}
	return h.erase(group)
}

// doom keeps a group from starting, and adds it to the next write of DestroyGroup.
func (h *Host) doom(group uint64) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.groups[group] != nil {
		return fmt.Errorf("host: group %d %w: close it first", group, ErrRunning)
	}
	if _, closed := h.closed[group]; !closed {
		h.closed[group] = nil
	}
	if !h.Destroyed(group) {
		h.doomed = append(h.doomed, group)
	}
	return nil
}

// erase removes what a destroyed group has left.
func (h *Host) erase(group uint64) error {
	h.mu.Lock()
	delete(h.closed, group)
	h.mu.Unlock()
	u := &h.unopened
	h.rt.Lock(&u.mu) // rewrite must not follow Remove
	delete(u.opened, group)
	delete(u.records, group)
	h.log.Remove(group)
	u.mu.Unlock()

	a := &h.agreement
	a.mu.Lock()
	delete(a.own, group)
	stored := a.stored.Groups[group] != nil
	a.mu.Unlock()
	err := errors.Join(metafile.RemovePlain(h.folder, fmt.Sprintf(quarantineFile, group)), metafile.RemovePlain(h.folder, fmt.Sprintf(discardedFile, group)),
		metafile.Remove(h.folder, fmt.Sprintf(incompleteFile, group)))
	if stored {
		err = errors.Join(err, h.store(func(s *storedSettings) { delete(s.Groups, group) }))
	}
	if err == nil { // the directory goes last, since sweep looks for it
		err = removeFolder(h.folder, fmt.Sprintf(blobsFolder, group))
	}
	if err != nil {
		return fmt.Errorf("host: group %d is destroyed, but some of its files remain until the next start: %w", group, err)
	}
	return nil
}

// sweep completes the calls of DestroyGroup that a crash has interrupted.
func (h *Host) sweep() {
	if h.config.Offline || !h.cataloged {
		return
	}
	groups, err := h.storedGroups()
	for _, group := range groups {
		if h.Destroyed(group) {
			err = errors.Join(err, h.erase(group))
		}
	}
	if err != nil {
		h.config.Logger.Warn("the files of destroyed groups could not be removed", "error", err)
	}
}

// storedGroups returns the groups that have a directory or records, in ascending
// order.
func (h *Host) storedGroups() ([]uint64, error) {
	groups, err := groupFolders(h.folder)
	return slices.Compact(slices.Sorted(slices.Values(append(groups, h.log.Groups()...)))), err
}

// groupFolders returns the groups that have a directory.
func groupFolders(folder disk.Folder) (groups []uint64, _ error) {
	subs, err := folder.Subs()
	if err != nil {
		return nil, fmt.Errorf("host: read the data directory: %w", err)
	}
	for _, name := range subs {
		var group uint64
		if _, err := fmt.Sscanf(name, blobsFolder, &group); err == nil {
			groups = append(groups, group)
		}
	}
	return groups, nil
}

// removeFolder removes a directory that has only files.
func removeFolder(parent disk.Folder, name string) error {
	folder, err := parent.Sub(name)
	if err != nil {
		return err
	}
	names, err := folder.Names()
	for _, name := range names {
		err = errors.Join(err, metafile.RemovePlain(folder, name))
	}
	if err := errors.Join(err, folder.Sync()); err != nil {
		return err
	}
	// A Folder that cannot remove directories keeps the empty one.
	if err := parent.Remove(name); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
