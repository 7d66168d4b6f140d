package offline

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Recovery names the nodes that have survived the loss of a majority.
type Recovery struct {
	// Node becomes the only member. The Others are only read.
	Node   Config
	Others []Config
	// ID and Cluster must match the data directory of Node, unless they are zero.
	ID      machine.NodeID
	Cluster string
}

// groupRecords has the records with which each group continues, by group ID.
type groupRecords map[uint64][]machine.Record

// Recover implements replicated.Recover.
func Recover(r Recovery) error {
	// All that can refuse the recovery precedes the first write.
	d, err := Open(r.Node)
	if err != nil {
		return err
	}
	identity := d.Host.Identity()
	records, err := d.planRecovery(r.Others)
	if err := errors.Join(err, d.Close()); err != nil {
		return err
	}
	err = host.Adopt(host.Config{
		ID:      cmp.Or(r.ID, identity.Node),
		Cluster: cmp.Or(r.Cluster, identity.Cluster),
		Dir:     r.Node.Dir,
		Folder:  r.Node.Folder,
		Logger:  r.Node.Logger,
	})
	if err != nil {
		return err
	}
	// Adopt has given the directory another identity.
	d, err = Open(r.Node)
	if err != nil {
		return err
	}
	err = d.rewrite(records)
	return errors.Join(err, d.Close())
}

// planRecovery reads the other survivors, and returns the records with which this node
// continues alone.
func (d *Directory) planRecovery(configs []Config) (records groupRecords, err error) {
	if err := d.checkComplete(); err != nil {
		return nil, err
	}
	var others []*Directory
	defer func() {
		for _, other := range others {
			err = errors.Join(err, other.Close())
		}
	}()
	for _, c := range configs {
		other, err := Look(c)
		if err != nil {
			return nil, err
		}
		others = append(others, other)
		if err := d.checkSameCluster(other); err != nil {
			return nil, err
		}
	}
	return d.survive(others)
}

// checkComplete refuses a node that has not received the cluster's data yet,
// after a repair or after it has joined. Alone, it would serve an empty or old
// state as if nothing were missing.
func (d *Directory) checkComplete() error {
	empty := 0
	repairing := false
	for _, g := range d.Groups {
		m := g.Machine()
		if m.State().Last == 0 {
			empty++
		}
		if m, ok := m.(interface{ Repairing() bool }); ok && m.Repairing() {
			repairing = true
		}
	}
	const remedy = "recover another node, or restore a backup"
	id := d.Host.Identity()
	if id.Repaired && (empty > 0 || len(d.Groups) == 0 || repairing) {
		return fmt.Errorf("the repair of node %d is unfinished, so it lacks committed commands: %s",
			id.Node, remedy)
	}
	// A node that has joined need not be a member of every group.
	if id.Joined() && empty == len(d.Groups) {
		return fmt.Errorf("node %d has joined the cluster, but has not received its data: %s", id.Node, remedy)
	}
	return nil
}

// checkSameCluster returns an error unless other is another node of this cluster.
func (d *Directory) checkSameCluster(other *Directory) error {
	own := d.Host.Identity()
	its := other.Host.Identity()
	if its.Cluster != own.Cluster || its.Node == own.Node || other.LogName != d.LogName {
		return fmt.Errorf("cannot use the data directory of node %d (cluster %q, log %s) "+
			"to recover node %d (cluster %q, log %s): expected different nodes of one cluster",
			its.Node, its.Cluster, other.LogName, own.Node, own.Cluster, d.LogName)
	}
	// Different clusters can have the same name.
	err := d.Host.SameCluster(other.Host)
	if err != nil && own.Restored && len(own.Nodes) == 1 {
		// This is the identity that Adopt leaves behind.
		return fmt.Errorf("%w; if an earlier recovery of node %d was interrupted, "+
			"repeat it on a copy of the original data directory", err, own.Node)
	}
	return err
}

// survive returns the records with which each application continues without the
// lost nodes. others are the other surviving nodes.
func (d *Directory) survive(others []*Directory) (groupRecords, error) {
	all := groupRecords{}
	for _, from := range append([]*Directory{d}, others...) {
		for _, g := range from.Groups {
			if all[g.ID] != nil {
				continue // an earlier directory has it too
			}
			if d.Host.Destroyed(g.ID) {
				if from == d {
					continue // a crash has interrupted its removal
				}
				// The node keeps no record of which of the two it was.
				return nil, fmt.Errorf("node %d has group %d, which node %d has destroyed or never had: recover the former, "+
					"or omit it to continue without that group; if the group was destroyed, finish that there with Server.Destroy", from.node(), g.ID, d.node())
			}
			if from.created(g.ID) && !d.created(g.ID) {
				return nil, fmt.Errorf("node %d has created group %d, and node %d has not: "+
					"recover the former, or omit it to continue without that group", from.node(), g.ID, d.node())
			}
			records, err := d.surviveGroup(g.ID, others)
			if err != nil {
				return nil, err
			}
			all[g.ID] = records
		}
	}
	return all, nil
}

func (d *Directory) surviveGroup(id uint64, others []*Directory) ([]machine.Record, error) {
	storages := make([]machine.Durable, len(others))
	for i, other := range others {
		_, storages[i] = other.logOf(id)
	}
	log, own := d.logOf(id)
	records, err := log.Survive(own, storages)
	if behind, ok := errors.AsType[*replog.BehindError](err); ok {
		return nil, fmt.Errorf("node %d has a more recent log of group %d than node %d: "+
			"recover the former, and pass the latter as another survivor (flag --beside)",
			others[behind.Other].node(), id, d.node())
	}
	return records, err
}

func (d *Directory) node() machine.NodeID { return d.Host.Identity().Node }

// created reports whether Server.Create has made a group on this node.
func (d *Directory) created(group uint64) bool {
	_, created := d.Host.GroupIdentity(group)
	return created
}

// logOf returns a group's protocol and storage. The storage is empty if the directory
// does not have the group.
func (d *Directory) logOf(id uint64) (replog.Protocol, machine.Durable) {
	for _, g := range d.Groups {
		if g.ID == id {
			return g.log, g.stored.Storage()
		}
	}
	return d.log, d.log.Empty(d.node())
}

// rewrite replaces what the directory has of each application. It consumes records.
func (d *Directory) rewrite(records groupRecords) error {
	for _, g := range d.Groups {
		g.stored.Rewrite(records[g.ID])
		delete(records, g.ID)
	}
	// Only other nodes had something of the remaining groups.
	for _, id := range slices.Sorted(maps.Keys(records)) {
		stored, err := recoverGroup(d.Host, id, d.log)
		if err != nil {
			return err
		}
		stored.Rewrite(records[id])
	}
	return nil
}
