package counter

import (
	"github.com/tenet-go/tenet/internal/harness/contract"
	"github.com/tenet-go/tenet/internal/harness/service"
)

func init() {
	contract.Known = append(contract.Known, []*contract.KnownFailure{
		{
			Services: "counter", Scenarios: "wrong-disk", Promise: service.OneCluster,
			Summary: "A node that all its peers reject keeps serving on its own.",
			Pattern: `(the value is within its bounds|not the sum of all acknowledged calls|refuses an update without a cause).*restarts with (an empty disk|the disk of another cluster)`,
		},
		{
			Services: "counter", Scenarios: "wrong-disk", Promise: service.OneCluster,
			Summary: "A node on an old copy of its disk serves stale data, and can lose the writes that it takes.",
			Pattern: `(the value is within its bounds|not the sum of all acknowledged calls|refuses an update without a cause).*restarts with an old disk`,
		},
		{
			Services: "counter", Scenarios: "wrong-disk", Promise: service.Honest, GoesOn: true,
			Summary: "A node that has detected an old copy of its disk refuses calls, but reports no problem.",
			Pattern: `reports no problem .* two replicas with one identity.*restarts with an old disk`,
		},
		{
			Services: "counter", Scenarios: "overload", Promise: service.Overload, GoesOn: true,
			Summary: "The counter and the weak stores have no admission control: under overload, their writes time out.",
			Pattern: `goodput stays above|service is normal 2 s later`,
		},
	}...)
}
