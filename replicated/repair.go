package replicated

import (
	"fmt"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/offline"
	"github.com/tenet-go/tenet/rsm/replog"
)

// repairable is a log whose nodes can rejoin after losing records.
type repairable interface {
	Repair(own machine.Durable, nonce uint64) []machine.Record
}

// insteadOfRepair returns what to do with a node that cannot be repaired. It
// returns "" if Repair works for this configuration and log.
func (c *Config) insteadOfRepair(log replog.Protocol) string {
	if c.NoRepair != "" {
		return c.NoRepair
	}
	if _, ok := log.(repairable); ok {
		return ""
	}
	if _, ok := log.(replog.Changeable); ok {
		return "remove the node, and add one with a new node ID"
	}
	// The members are fixed, so the node cannot be replaced either.
	return "leave the node stopped, and create a new cluster with Node.Backup and replicated.Restore"
}

// nonce returns a random number that is not 0.
func nonce(rt *sched.Scheduler) uint64 { return rt.Rand().Uint64() | 1 }

// Repair prepares a stopped node to rejoin its cluster when its log or snapshot
// is corrupt, or its data directory is an old copy. Set c.Dir or c.Folder, and
// c.Log.
//
// Repair renames the node's data files with the suffix ".damaged". After its
// next start, the node receives the data from the leader. The node has
// forgotten its votes, so it counts as down until a majority of the members has
// readmitted it. The node itself does not count toward that majority.
//
// Repair refuses a node that also runs another service, such as counters.
//
// Each application that the node later starts without data must also be
// readmitted, because the data directory may predate that application.
func Repair(c Config) error {
	if c.Log == nil {
		c.Log = Raft
	}
	err := host.Repair(c.host(), func(id host.Identity) ([]machine.Record, error) {
		log, err := c.Log(new(Config).logConfig(id))
		if err != nil {
			return nil, err
		}
		if remedy := c.insteadOfRepair(log); remedy != "" {
			return nil, fmt.Errorf("this node does not support repair: %s", remedy)
		}
		if err := checkOnlyLogs(c); err != nil {
			return nil, err
		}
		return log.(repairable).Repair(log.Empty(id.Node), nonce(sched.Of(c.Folder))), nil
	})
	if err != nil {
		return fmt.Errorf("replicated: repair a node: %w", err)
	}
	return nil
}

// checkOnlyLogs returns an error if a repair would take the data of another service. All groups
// share the write-ahead log, and only a replicated log can get its data back.
func checkOnlyLogs(c Config) error {
	others, err := offline.OtherGroups(c.offline())
	if err != nil || len(others) == 0 {
		return err
	}
	return fmt.Errorf("the groups %v of this node belong to services without a repair, so nothing was changed: "+
		"leave the node stopped, and replace it in each service by a node with a new node ID", others)
}
