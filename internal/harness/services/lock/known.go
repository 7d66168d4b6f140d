package lock

import (
	"github.com/tenet-go/tenet/internal/harness/contract"
	"github.com/tenet-go/tenet/internal/harness/service"
)

func init() {
	contract.Known = append(contract.Known, []*contract.KnownFailure{
		{
			Services: "lock", Scenarios: "scale-up", Promise: service.OneCluster,
			Summary: "Empty nodes that outnumber the members, and list them as peers, found a second cluster.",
			Pattern: `(replicas agree|but Who returns|mutual exclusion|fencing tokens grow|granted in order|two clusters have the same name).*after: [4-6] nodes start beside`,
		},
		{
			Services: "lock", Scenarios: "deaths", Promise: service.SelfHealing,
			Summary: "ReplaceDead does not replace a voter whose disk hangs.",
			Pattern: `redundancy returns: \d voters serve.*has a hung disk`,
		},
		{
			Services: "lock", Scenarios: "lasting-faults deaths", Promise: service.Available, GoesOn: true,
			Summary: "A remote client stays with a node whose disk hangs.",
			Pattern: `calls succeed: for 30s at client\d+, [^\n]*(deadline exceeded|context canceled).*has a hung disk`,
		},
		{
			Services: "lock", Scenarios: "lasting-faults", Promise: service.OnTime, GoesOn: true,
			Summary: "A remote holder loses its lock if the disk of the node that it is connected to hangs.",
			Pattern: `a live holder keeps its lease: client\d+ loses [^\n]*contact with the lock service was lost.*has a hung disk$`,
		},
		{
			Services: "lock", Promise: service.Bounded, GoesOn: true,
			Scenarios: "faults turmoil lasting-faults wrong-disk scale-up deaths dead-holder shutdown overload churn addresses",
			Summary:   "With recovery.Replay, a standby whose last state has a lock sends ticks without end.",
			Pattern:   `an idle service writes nothing: [^\n]*the log "replay" grows`,
		},
	}...)
}
