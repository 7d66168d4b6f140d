package detector

import (
	"github.com/tenet-go/tenet/internal/harness/contract"
	"github.com/tenet-go/tenet/internal/harness/service"
)

func init() {
	contract.Known = append(contract.Known, []*contract.KnownFailure{
		{
			Services: "detector", Scenarios: "wrong-disk", Promise: service.OneCluster,
			Summary: "A node that all its peers reject keeps serving on its own.",
			Pattern: `(each start is a new incarnation|to be alive|is unknown).*restarts with (an empty disk|the disk of another cluster)`,
		},
		{
			Services: "detector", Scenarios: "wrong-disk", Promise: service.OneCluster, GoesOn: true,
			Summary: "A member on an old copy of its disk repeats an incarnation, so the others can miss its restart.",
			Pattern: `each start is a new incarnation.*restarts with an old disk`,
		},
		{
			Services: "detector", Scenarios: "addresses faults turmoil lasting-faults wrong-disk scale-up deaths dead-holder shutdown overload churn operators", Promise: service.Consistent,
			Summary: "With heartbeats, two members that have joined by seeds can stay unknown to each other for good.",
			Pattern: `is unknown, with the detection "(fixed|chen|phi)" and the discovery "(seeds|open)"`,
		},
	}...)
}
