package replicated

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Left describes the contents of a data directory, as returned by [Inspect]. It
// can be marshaled as JSON.
type Left struct {
	host.Identity
	// Protocol is the consensus protocol: "raft", "multipaxos", or "" for any
	// other protocol.
	Protocol string `json:"protocol"`
	// Groups are the applications, sorted by group ID. The application that
	// Start runs is group 1.
	Groups []GroupLeft `json:"groups"`
	// Settings are the stored settings by name, such as "application".
	Settings map[string]string `json:"settings,omitempty"`
}

// GroupLeft describes one application's data in a data directory.
type GroupLeft struct {
	Group uint64 `json:"group"`
	// Last and LastTerm are the index and term of the last log entry.
	Last     uint64 `json:"last"`
	LastTerm uint64 `json:"last_term"`
	// Snapshot is the index of the newest snapshot, and SnapshotBytes its size.
	Snapshot      uint64 `json:"snapshot"`
	SnapshotBytes uint64 `json:"snapshot_bytes"`
	// Members is the latest stored membership, if the protocol supports
	// membership changes.
	Members []MemberStatus `json:"members,omitempty"`
}

// Inspect reads the data directory of a stopped node. Set c.Dir or c.Folder,
// and c.Log if the log is neither Raft nor MultiPaxos.
func Inspect(c Config) (Left, error) {
	r, err := examine(c)
	if err != nil {
		return Left{}, fmt.Errorf("replicated: inspect a data directory: %w", err)
	}
	left := Left{Identity: r.host.Identity(), Protocol: r.name, Settings: r.host.Settings()}
	for i, group := range r.host.Recorded() {
		m := r.node(i)
		s := m.State()
		var members []Member
		if m, ok := m.(replog.ChangeableNode); ok {
			members = m.Membership().Members
		}
		left.Groups = append(left.Groups, GroupLeft{group, s.Last, s.LastTerm, s.Snapshot.Index, s.Snapshot.Size, memberStatus(members)})
	}
	if err := r.host.Close(); err != nil {
		return left, fmt.Errorf("replicated: inspect a data directory: %w", err)
	}
	return left, nil
}

// ForgetSetting removes a setting from the data directory of a stopped node, so
// that the next start adopts the configured value. name is a key of
// Left.Settings. Use it to rename the application, or to correct a value that
// was adopted by mistake. It is not a safe way to change Limits. Set c.Dir or
// c.Folder.
func ForgetSetting(c Config, name string) error {
	h, err := host.Open(host.Config{Dir: c.Dir, Folder: c.Folder, Logger: c.Logger, Offline: true})
	if err != nil {
		return err
	}
	return errors.Join(h.ForgetSetting(name), h.Close())
}

// Recover turns one surviving node into a new single-node cluster, after a
// majority of the old cluster was permanently lost. others are the other
// surviving nodes, whose data is only read. All these nodes must be stopped. In
// each Config, set Dir or Folder, and Log if the log is neither Raft nor
// MultiPaxos. If c.ID or c.Cluster is set, it must match the data directory.
// Afterwards, start the node with only itself in Peers, and add new nodes.
//
// Commands that only the lost nodes had are lost, even if they were
// acknowledged. Unacknowledged commands may take effect. If a node in others
// has a more recent log and must be recovered instead, Recover fails without
// changing anything. Recover also fails if the node's repair is unfinished, or
// if a node in others belongs to a different cluster.
//
// Of the groups of [Server.Create], Recover keeps those that this node has. It
// fails if a node in others has a further one, unless this node has destroyed or
// skipped its ID: that group is lost, with a warning to c.Logger.
//
// Recover is not atomic. Copy the data directory first. If a crash interrupts
// Recover, call it again on the copy.
func Recover(c Config, others ...Config) error {
	if err := recoverNode(c, others); err != nil {
		return fmt.Errorf("replicated: recover a node: %w", err)
	}
	return nil
}

func recoverNode(c Config, others []Config) (err error) {
	r, err := examine(c)
	if err != nil {
		return err
	}
	id := r.host.Identity()
	if err := r.checkComplete(); err != nil {
		return errors.Join(err, r.host.Close())
	}
	records, err := r.surviveOthers(c.Log, others)
	if err := errors.Join(err, r.host.Close()); err != nil {
		return err
	}
	sole := host.Config{ID: id.Node, Cluster: id.Cluster, Dir: c.Dir, Folder: c.Folder, Logger: c.Logger}
	if c.ID != 0 {
		sole.ID = c.ID
	}
	if c.Cluster != "" {
		sole.Cluster = c.Cluster
	}
	if err := host.Adopt(sole); err != nil {
		return err
	}
	if r, err = examine(c); err != nil {
		return err
	}
	return errors.Join(r.rewrite(records), r.host.Close())
}

// surviveOthers opens the directories of the other nodes that are left.
func (r *remains) surviveOthers(log Log, configs []Config) (records map[uint64][]machine.Record, err error) {
	var others []*remains
	defer func() {
		for _, o := range others {
			err = errors.Join(err, o.host.Close())
		}
	}()
	for _, c := range configs {
		if c.Log == nil {
			c.Log = log
		}
		o, err := examine(c)
		if err != nil {
			return nil, err
		}
		others = append(others, o)
		own, its := r.host.Identity(), o.host.Identity()
		if its.Cluster != own.Cluster || its.Node == own.Node || o.name != r.name {
			return nil, fmt.Errorf("cannot use the data directory of node %d (cluster %q, log %s) to recover node %d (cluster %q, log %s): expected different nodes of one cluster",
				its.Node, its.Cluster, o.name, own.Node, own.Cluster, r.name)
		}
		if err := r.host.SameCluster(o.host); err != nil {
			if own.Restored && len(own.Nodes) == 1 {
				err = fmt.Errorf("%w; if an earlier recovery of node %d was interrupted, repeat it on a copy of the original data directory", err, own.Node)
			}
			return nil, err
		}
	}
	return r.survive(others)
}
