// Package systems lists the simulated systems, one for each service on the
// host, for Tenet's own tests.
package systems

import (
	"github.com/tenet-go/tenet/bft/group/grouptest"
	"github.com/tenet-go/tenet/internal/harness/services/benor"
	"github.com/tenet-go/tenet/internal/harness/services/coordinator"
	"github.com/tenet-go/tenet/internal/harness/services/counter"
	"github.com/tenet-go/tenet/internal/harness/services/counters"
	"github.com/tenet-go/tenet/internal/harness/services/detector"
	"github.com/tenet-go/tenet/internal/harness/services/gossip"
	"github.com/tenet-go/tenet/internal/harness/services/kv"
	"github.com/tenet-go/tenet/internal/harness/services/ledger"
	"github.com/tenet-go/tenet/internal/harness/services/lock"
	"github.com/tenet-go/tenet/internal/harness/services/paxoscommit"
	"github.com/tenet-go/tenet/internal/harness/services/register"
	"github.com/tenet-go/tenet/internal/harness/services/store"
	"github.com/tenet-go/tenet/internal/harness/services/weak"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/bare"
	"github.com/tenet-go/tenet/internal/harness/sim/named"
)

// WithHost is All with the systems host, named and neighbors, which have no description.
func WithHost() []*sim.System { return append(All(), bare.System, named.System, named.Neighbors) }

// All returns the systems of all services. Saved inputs of FuzzCluster refer to their order.
func All() []*sim.System {
	return []*sim.System{
		ledger.System,
		ledger.PersistentSystem,
		lock.System,
		kv.System,
		store.ShardSystem,
		store.ClusterSystem,
		store.PlacementSystem,
		counter.System,
		detector.System,
		register.System,
		weak.CausalSystem,
		weak.EventualSystem,
		paxoscommit.System,
		benor.System,
		grouptest.System,
		gossip.System,
		coordinator.System,
		counters.System,
	}
}
