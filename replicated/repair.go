package replicated

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// repairable is a log whose nodes can come back after they have lost records.
type repairable interface {
	Repair(own machine.Durable, nonce uint64) []machine.Record
}

// nonce returns a random number that is not 0.
func nonce(rt *sched.Scheduler) uint64 { return rt.Rand().Uint64() | 1 }

// Repair lets a node start again whose log or snapshot is damaged, or whose folder
// is an old copy. The node must not run. Repair needs only Dir or Folder of c, and
// Log.
//
// The node's data are put aside, in files whose names end in ".damaged". After its
// next start it gets them from the leader. It has forgotten its votes, so it counts
// as down until a majority of the members, without it, has admitted it again.
//
// The same holds for each application that the node starts later without data,
// since the folder may be older than the application.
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
			return nil, errors.New("this log cannot be repaired: remove the node, and add one with a new number")
		}
		return r.Repair(log.Empty(id.Node), nonce(sched.Of(c.Folder))), nil
	})
	if err != nil {
		return fmt.Errorf("replicated: repair a node: %w", err)
	}
	return nil
}
