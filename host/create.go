package host

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/internal/admission"
	"github.com/tenet-go/tenet/host/internal/founding"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/repair"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// Create builds a node's data directory from a backup. The directory must be
// empty. fill writes the groups, using a host without connections.
//
// No node can start in the directory until all data is durable. If Create
// fails, it can be called again on the same directory.
func Create(c Config, origin string, fill func(*Host) error) error {
	if err := c.complete(); err != nil {
		return err
	}
	if err := c.node().CheckPeers(); err != nil {
		return fmt.Errorf("host: configuration: %w", err)
	}
	begin := func(h *Host) (identity.Identity, error) {
		return founding.BeginRestore(h.rt, h.dir, c.node(), origin)
	}
	return build(c, begin, fill)
}

// build lets begin mark a directory as unfinished and fill write its log, and
// removes the mark when that is durable.
func build(c Config, begin func(*Host) (identity.Identity, error), fill func(*Host) error) error {
	// The directory is opened first, because an offline host would not create it.
	dir, err := c.openDir(true)
	if err != nil {
		return fileerr.Explain(err)
	}
	c.Folder = dir
	c.Offline = true
	h, err := open(context.Background(), c, func(h *Host, _ admission.FirstSurvey) (identity.Identity, error) { return begin(h) })
	if err != nil {
		return err
	}
	err = fill(h)
	if err == nil {
		err = h.finishBuild()
	}
	if err != nil {
		_ = h.Close() // it may return the same error again
		return fileerr.Explain(err)
	}
	return h.Close()
}

func (h *Host) finishBuild() error {
	// Closing the log waits until its records are durable.
	if err := h.log.Close(); err != nil {
		return err
	}
	h.identity.Unfinished = false
	h.identity.HasCatalog = h.catalog.InUse() // groups may have been created since Open
	return identity.Write(h.dir, h.identity)
}

// Adopt moves the data directory of a stopped node to a new cluster, whose
// members are given by c. Nodes of the old cluster stop with ErrTwoClusters if
// they meet it while it has a quorum.
func Adopt(c Config) error {
	if err := c.complete(); err != nil {
		return err
	}
	offline := c
	offline.Offline = true
	h, err := Open(offline) // which ensures that no other process uses the directory
	if err != nil {
		return err
	}
	if err := h.identity.CheckOwner(c.ID, c.Cluster); err != nil {
		return errors.Join(err, h.Close())
	}
	err = founding.MoveToNewCluster(h.rt, h.dir, c.node(), h.identity)
	return errors.Join(fileerr.Explain(err), h.Close())
}

// Detach is for Tenet's own services. It makes a copy of a data directory of the
// cluster copyOf the only node of the cluster c.Cluster, with a new directory ID.
// rewrite must remove the old members from the groups, and from other files in dir.
//
// If Detach is interrupted, the node cannot start until Detach is called again. Once
// it has finished, a further call does nothing.
func Detach(_ private.Key, c Config, copyOf string, rewrite func(h *Host, dir disk.Folder) error) error {
	c.Offline = true
	begin := func(h *Host) (identity.Identity, error) {
		return founding.BeginDetach(h.rt, h.dir, copyOf, c.Cluster)
	}
	err := build(c, begin, func(h *Host) error { return rewrite(h, h.dir) })
	if errors.Is(err, founding.ErrDetached) {
		return nil
	}
	return err
}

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
	var initial map[uint64][]machine.Record
	begin := func(h *Host) (id identity.Identity, err error) {
		id, initial, err = repair.Begin(h.rt, h.dir, func(id identity.Identity) ([]machine.Record, error) {
			return records(exportIdentity(id))
		})
		return id, err
	}
	return build(c, begin, func(h *Host) error {
		// The repair is the remedy for an old copy, so that verdict ends. The rest stays.
		if h.history.Load() == nil && h.history.Read().OutdatedBy != 0 {
			h.history.MarkOutdated(0)
		}
		if err := h.catalog.ResetNew(); err != nil {
			return err
		}
		for _, group := range slices.Sorted(maps.Keys(initial)) {
			h.log.Replace(group, initial[group])
			if err := h.markers(group).EndQuarantine(h.rt); err != nil {
				return err
			}
		}
		return nil
	})
}
