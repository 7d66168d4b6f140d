// Package systems lists the simulated systems, one for each service on the
// host, for Tenet's own tests.
package systems

import (
	"github.com/tenet-go/tenet/bft/group/grouptest"
	"github.com/tenet-go/tenet/internal/harness/services/counter"
	"github.com/tenet-go/tenet/internal/harness/sim"
)

// All returns all systems.
func All() []*sim.System {
	return []*sim.System{
		Replicated,
		Persistent,
		Lock,
		KV,
		Shard,
		KVCluster,
		Placement,
		counter.System,
		Detector,
		Register,
		Causal,
		Eventual,
		PaxosCommit,
		BenOr,
		grouptest.System,
	}
}
