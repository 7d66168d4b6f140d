package host

import (
	"errors"

	"github.com/tenet-go/tenet/host/internal/catalog"
	"github.com/tenet-go/tenet/machine"
)

// ErrDestroyed means that a group was destroyed on this node, or that
// CreateGroup has skipped its ID. The ID can never be used again.
var ErrDestroyed = catalog.ErrDestroyed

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
	return h.catalog.Create(group, nodes)
}

// CreatedGroups returns the groups of CreateGroup that are not destroyed, in
// ascending order.
func (h *Host) CreatedGroups() []uint64 { return h.catalog.Created() }

// Destroyed reports whether a group's ID can never be used again on this node.
func (h *Host) Destroyed(group uint64) bool { return h.catalog.Destroyed(group) }

// GroupIdentity returns the node's identity as one group sees it, and whether
// that group was created. A created group has its own Nodes and is not Restored,
// unless Adopt has moved the data directory to another cluster since.
func (h *Host) GroupIdentity(group uint64) (id Identity, created bool) {
	own, created := h.catalog.IdentityOf(group)
	return exportIdentity(own), created
}

// DeclareNew records that no group with an ID of at least first was created on
// this node before its last repair. Such groups have lost no votes, so they are
// not Repaired in GroupIdentity. DeclareNew does nothing on a node that was never
// repaired, and after the first call since a repair.
func (h *Host) DeclareNew(first uint64) error { return h.catalog.DeclareNew(first) }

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
	if err := h.groups.Block(group); err != nil {
		return err
	}
	return h.catalog.Destroy(group)
}

// releaseGroup removes a destroyed group from all parts.
func (h *Host) releaseGroup(group uint64) error {
	// The table comes first, so that no summary follows the removal from the log.
	h.groups.Remove(group)
	h.unopened.Remove(group)
	h.agreement.ForgetGroup(group)
	hasSettings := h.settings.Group(group) != nil
	err := h.markers(group).RemoveAll()
	if hasSettings {
		err = errors.Join(err, h.settings.RemoveGroup(group))
	}
	return err
}
