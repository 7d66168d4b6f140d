package main

import (
	"fmt"
	"slices"
)

// failedSeeds has each seed with which a random check has failed. Add a line when
// you fix such a failure. A seed gives another schedule once the code has changed,
// so the fix also needs a test of its own.
var failedSeeds = []struct {
	check string
	seed  uint64
}{
	{"cluster/eventual", 456512203},
	{"cluster/lock", 551136150},
	{"cluster/lock", 647025096},
	{"cluster/lock", 763985141},
	{"cluster/persistent", 551136150},
	{"cluster/placement", 305872144},
	{"cluster/placement", 892709495},
	{"cluster/register", 469455977},
	{"cluster/replicated", 551136150},
	{"cluster/shard", 299018004},
	{"full/cmd/tenet", 477523985},
	{"full/cmd/tenet", 658338135},
	{"full/explore/evidence", 262509432},
	{"full/internal/harness/services/bft", 339548647},
	{"full/internal/harness/services/kv", 786513817},
	{"full/internal/harness/services/ledger", 1005679748},
	{"full/internal/harness/services/lock", 551136150},
	{"full/internal/harness/services/store", 338834885},
	{"full/internal/harness/services/store", 551136150},
	{"full/internal/harness/services/weak", 761712620},
	{"full/internal/harness/sim/bare", 14200260},
	{"full/internal/harness/sim/named", 542233536},
	{"full/kv/causal/group/processes", 183954573},
	{"full/kv/server", 1032912285},
	{"full/kv/server", 550151522},
	{"full/linearizability", 400030498},
	{"full/linearizability/follow", 985550090},
	{"full/mutants", 502162792},
	{"full/replicated/replicatedtest", 540689093},
	{"full/spec", 120022759},
	{"race/cmd/tenet", 317691916},
	{"race/internal/harness/sim", 136570574},
	{"race/machine/machinetest", 248393120},
	{"race/replicated/replicatedtest", 831473914},
	{"simulation/paxos", 84755348},
}

// repeatedSeeds runs those checks with those seeds.
func (l list) repeatedSeeds() (all []check, err error) {
	for _, failed := range failedSeeds {
		withSeed := list{source: l.source, seed: failed.seed}
		random := slices.Concat(withSeed.simulations(), withSeed.fullTests(), withSeed.races())
		at := slices.IndexFunc(random, func(c check) bool { return c.name == failed.check })
		if at < 0 {
			return nil, fmt.Errorf("failedSeeds names %s, which is no random check: correct its name", failed.check)
		}

		one := random[at]
		one.name = fmt.Sprintf("seed/%s/%d", failed.check, failed.seed)
		one.near = nil
		all = append(all, one)
	}
	return allIn(soakTier, all...), nil
}
