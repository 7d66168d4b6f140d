package replicated

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// repairable is a log whose nodes can rejoin after losing records.
type repairable interface {
	Repair(own machine.Durable, nonce uint64) []machine.Record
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
		r, ok := log.(repairable)
		if !ok {
			return nil, errors.New("this log does not support repair: remove the node, and add one with a new node ID")
		}
		return r.Repair(log.Empty(id.Node), nonce(sched.Of(c.Folder))), nil
	})
	if err != nil {
		return fmt.Errorf("replicated: repair a node: %w", err)
	}
	return nil
}
