// Package catalog records durably which groups a host has created and destroyed. Writing
// the catalog is the one step that creates or destroys a group.
package catalog

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// ErrDestroyed is host.ErrDestroyed.
var ErrDestroyed = errors.New("the group was destroyed")

// Config connects a Catalog to its host.
type Config struct {
	Dir      disk.Folder
	Identity identity.Identity
	Stored   *identity.Stored
	// Err returns why the host has stopped, or nil.
	Err func() error
	// LogGroups is wal.Log.Groups.
	LogGroups func() []uint64
	// FinalizeIdentity keeps later starts from replacing the identity. It is called
	// before the first change of the catalog.
	FinalizeIdentity func() error
	// Release drops all that the host has of a destroyed group, except its directory.
	Release func(group uint64) error
}

// Catalog is safe for concurrent use.
type Catalog struct {
	rt     *sched.Scheduler
	config Config
	// durable is replaced as a whole, so readers need no lock.
	durable atomic.Pointer[File]
	// inUse means that the stored identity has the format for a catalog.
	inUse atomic.Bool

	// creating is held while a group is created or started. It comes before writing.
	creating sync.Mutex
	// writing is held while the catalog is changed.
	writing sync.Mutex

	mu sync.Mutex
	// queued has the groups for the next write of Destroy.
	queued []uint64
}

// New returns the Catalog for a File that Read has returned.
func New(rt *sched.Scheduler, c Config, f *File) *Catalog {
	catalog := &Catalog{rt: rt, config: c}
	catalog.durable.Store(f)
	catalog.inUse.Store(c.Identity.HasCatalog)
	return catalog
}

// InUse returns the current value of the stored identity's HasCatalog.
func (c *Catalog) InUse() bool { return c.inUse.Load() }

// Destroyed reports whether a group's ID can never be used again.
func (c *Catalog) Destroyed(group uint64) bool { return c.durable.Load().IsDestroyed(group) }

// Created returns the created groups that are not destroyed, in ascending order.
func (c *Catalog) Created() []uint64 { return slices.Sorted(maps.Keys(c.durable.Load().Created)) }

// IdentityOf returns the node's identity as one group sees it, and whether that group
// was created.
func (c *Catalog) IdentityOf(group uint64) (id identity.Identity, created bool) {
	id = c.config.Identity
	f := c.durable.Load()
	own, created := f.Created[group]
	if !created {
		return id, false
	}
	if own.Origin != id.Origin {
		return id, true // the data directory has moved to another cluster since
	}
	id.Nodes = own.Nodes
	id.Restored = false
	if f.NewFrom != 0 && group >= f.NewFrom {
		id.Repaired = false // it was created after the repair
	}
	return id, true
}

// update stores a changed copy of the catalog. The caller holds writing.
func (c *Catalog) update(change func(*File)) error {
	if err := c.config.Err(); err != nil {
		return err // the data directory may be unlocked
	}
	next := c.durable.Load().clone()
	if !c.InUse() {
		if err := c.beginUse(next); err != nil {
			return err
		}
	}
	change(next)
	if err := next.write(c.config.Dir); err != nil {
		return err
	}
	c.durable.Store(next)
	return nil
}

// beginUse changes the identity's format, which keeps older releases out before the
// catalog has any content.
func (c *Catalog) beginUse(unchanged *File) error {
	if err := c.config.FinalizeIdentity(); err != nil {
		return err
	}
	// The format implies that the file exists, so the file is written first.
	if err := unchanged.write(c.config.Dir); err != nil {
		return err
	}
	if err := c.config.Stored.Change(func(id *identity.Identity) { id.HasCatalog = true }); err != nil {
		return err
	}
	c.inUse.Store(true)
	return nil
}

// Create records a group with its initial members. See host.Host.CreateGroup.
func (c *Catalog) Create(group uint64, nodes []machine.NodeID) error {
	c.rt.Lock(&c.creating)
	defer c.creating.Unlock()
	c.rt.Lock(&c.writing)
	defer c.writing.Unlock()

	existing, err := c.groupsWithData()
	if err != nil {
		return err
	}
	f := c.durable.Load()
	nodes = slices.Sorted(slices.Values(nodes))
	before, created := f.Created[group]
	switch {
	case group == 0 || group > control.MaxGroup:
		return fmt.Errorf("host: the group ID is %d, expected 1 to %d", group, control.MaxGroup)
	case created && slices.Equal(before.Nodes, nodes):
		return nil
	case created:
		return fmt.Errorf("host: group %d was created with the members %v, not %v", group, before.Nodes, nodes)
	case !f.IsDestroyed(group) && slices.Contains(existing, group):
		return fmt.Errorf("host: group %d already exists with the cluster's initial members: "+
			"use another group ID", group)
	case f.IsDestroyed(group) || group < f.Last:
		return fmt.Errorf("host: group %d: %w, or was skipped: the highest created ID is %d",
			group, ErrDestroyed, f.Last)
	}
	return c.update(func(next *File) {
		next.create(group, creation{Nodes: nodes, Origin: c.config.Identity.Origin}, existing)
	})
}

// WithoutCreation calls f while no Create is in progress. A group starts in this way,
// because a concurrent Create may have missed the group, and skip its ID.
func (c *Catalog) WithoutCreation(f func() error) error {
	// In a simulation, Lock lets other goroutines run even if the mutex is free.
	if !c.creating.TryLock() {
		c.rt.Lock(&c.creating)
	}
	defer c.creating.Unlock()
	return f()
}

// DeclareNew records that the groups from first on were created after the last repair.
// See host.Host.DeclareNew.
func (c *Catalog) DeclareNew(first uint64) error {
	c.rt.Lock(&c.writing)
	defer c.writing.Unlock()
	if !c.config.Identity.Repaired {
		return nil
	}
	if c.durable.Load().NewFrom != 0 {
		return nil // only the first call since a repair counts
	}
	return c.update(func(f *File) { f.NewFrom = max(first, f.Last+1) })
}

// ResetNew undoes DeclareNew, for another repair. No other call may be in progress.
func (c *Catalog) ResetNew() error {
	if c.durable.Load().NewFrom == 0 {
		return nil
	}
	return c.update(func(f *File) { f.NewFrom = 0 })
}

// groupsWithData returns the groups that have a directory or records, in ascending
// order. After an error, it still returns those with records.
func (c *Catalog) groupsWithData() ([]uint64, error) {
	groups, err := layout.Groups(c.config.Dir)
	groups = append(groups, c.config.LogGroups()...)
	slices.Sort(groups)
	return slices.Compact(groups), err
}
