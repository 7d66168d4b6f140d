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
			Pattern: `(each start is a new incarnation|to be alive|is unknown).*restarts with (an empty disk|the disk of another cluster|other settings)`,
		},
		{
			Services: "detector", Scenarios: "wrong-disk", Promise: service.OneCluster,
			Summary: "A member on an old copy of its disk repeats an incarnation, so the others can miss its restart.",
			Pattern: `(each start is a new incarnation|is left in .* to be alive).*restarts with an old disk`,
		},
		{
			Services: "detector", Scenarios: "faults addresses turmoil lasting-faults wrong-disk scale-up deaths dead-holder shutdown overload churn operators", Promise: service.Consistent,
			Summary: "Two members that join by seeds can stay unknown to each other for good, with heartbeats or if their seed dies.",
			Pattern: `is unknown, with the detection "(fixed|chen|phi)" and the discovery "(seeds|open)"|is unknown, .* "seeds".*after: .*node 1 is dead`,
		},
	}...)
}
