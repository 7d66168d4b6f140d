package replicated

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Left describes what is in the data folder of a node. It can be written as
// JSON.
type Left struct {
	host.Identity
	// Protocol is the name of the log: "raft", "multipaxos", or "" for another one.
	Protocol string `json:"protocol"`
	// Groups are the applications, in the order of their numbers. The
	// application of Start has the number 1.
	Groups []GroupLeft `json:"groups"`
	// Settings are the stored settings by name, such as "application".
	Settings map[string]string `json:"settings,omitempty"`
}

// GroupLeft describes the data of one application in a data folder.
type GroupLeft struct {
	Group uint64 `json:"group"`
	// Last is the end of the log, and LastTerm the term of the last entry.
	Last     uint64 `json:"last"`
	LastTerm uint64 `json:"last_term"`
	// Snapshot is the index of the newest snapshot, and SnapshotBytes its size.
	Snapshot      uint64 `json:"snapshot"`
	SnapshotBytes uint64 `json:"snapshot_bytes"`
	// Members are the newest that the folder has, if the log can change them.
	Members []MemberStatus `json:"members,omitempty"`
}

// Inspect returns what is in the data folder of a node that does not run. It
// needs only Dir or Folder of c, and Log if it is neither Raft nor MultiPaxos.
func Inspect(c Config) (Left, error) {
	r, err := examine(c)
	if err != nil {
		return Left{}, fmt.Errorf("replicated: inspect a data folder: %w", err)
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
		return left, fmt.Errorf("replicated: inspect a data folder: %w", err)
	}
	return left, nil
}

// ForgetSetting removes a setting, named as in Left.Settings, from the data
// directory of a node that does not run. The next start adopts the configured
// value. It is for renaming the application, and for a value that was adopted by
// mistake; it does not change Limits safely. It needs only Dir or Folder of c.
func ForgetSetting(c Config, name string) error {
	h, err := host.Open(host.Config{Dir: c.Dir, Folder: c.Folder, Logger: c.Logger, Offline: true})
	if err != nil {
		return err
	}
	return errors.Join(h.ForgetSetting(name), h.Close())
}

// Recover makes a new cluster from one remaining node when a majority of the
// old cluster is lost forever. others are the other nodes that are left; their
// folders are only read. None of them may run. Recover needs only Dir or Folder
// of each, and Log if it is neither Raft nor MultiPaxos; if ID and Cluster are
// set, they must be those of the folder. Afterwards, start the node with only
// itself in Peers. To have several nodes again, let new ones join it.
//
// Commands that only lost nodes had are lost, even if they were acknowledged.
// Commands that were not acknowledged may take effect. If one of the others has
// more than the node of c, the error says so, and nothing is changed. Recover
// also refuses a node whose repair is unfinished, and others of another cluster.
// It is not atomic: copy the directory first, and after a crash repeat it on the copy.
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

// surviveOthers opens the folders of the other nodes that are left.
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
			return nil, fmt.Errorf("a folder of node %d of cluster %q on %s is given beside node %d of cluster %q on %s, expected other nodes of one cluster",
				its.Node, its.Cluster, o.name, own.Node, own.Cluster, r.name)
		}
		if err := r.host.SameCluster(o.host); err != nil {
			if own.Restored && len(own.Nodes) == 1 {
				err = fmt.Errorf("%w; if an earlier recovery of node %d was interrupted, repeat it on a copy of its directory from before", err, own.Node)
			}
			return nil, err
		}
	}
	return r.survive(others)
}
