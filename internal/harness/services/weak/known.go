package weak

import (
	"github.com/tenet-go/tenet/internal/harness/contract"
	"github.com/tenet-go/tenet/internal/harness/service"
)

func init() {
	contract.Known = append(contract.Known, []*contract.KnownFailure{
		{
			Services: "causal eventual", Scenarios: "wrong-disk", Promise: service.OneCluster,
			Summary: "A node that all its peers reject keeps serving on its own.",
			Pattern: `(a read reflects its past|liveness: .*(the nodes differ|has the values)).*restarts with (an empty disk|the disk of another cluster)`,
		},
		{
			Services: "causal eventual", Scenarios: "wrong-disk", Promise: service.OneCluster,
			Summary: "A node on an old copy of its disk serves stale data, and can lose the writes that it takes.",
			Pattern: `(a read reflects its past|liveness: .*(the nodes differ|has the values)).*restarts with an old disk`,
		},
		{
			Services: "causal", Scenarios: "wrong-disk", Promise: service.Honest, GoesOn: true,
			Summary: "A node that has detected an old copy of its disk refuses calls, but reports no problem.",
			Pattern: `reports no problem .* runs on an old copy.*restarts with an old disk`,
		},
		{
			Services: "causal eventual", Scenarios: "scale-up", Promise: service.OneCluster,
			Summary: "SCALE",
			Pattern: `(two clusters have the same name|(a read reflects its past|liveness: .*(the nodes differ|has the values))).*nodes start beside`,
		},
		{
			Services: "causal", Scenarios: "large-data", Promise: service.Operable,
			Summary: "On a slow link, the causal store answers each digest with the same writes again, so a node cannot catch up.",
			Pattern: `cannot change the members .* hand over .* are behind.*bytes a second`,
		},
		{
			Services: "eventual", Scenarios: "overload", Promise: service.Overload, GoesOn: true,
			Summary: "The eventual store has no admission control, so an overload makes its writes time out.",
			Pattern: `goodput stays above|service is normal 2 s later`,
		},
		{
			Services: "eventual", Scenarios: "operators", Promise: service.Operable,
			Summary: "Two changes of the ring at once leave two rings of one version, and no later change succeeds.",
			Pattern: `has a different ring.*two operators remove`,
		},
	}...)
}
