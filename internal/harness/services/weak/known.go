package weak

import (
	"github.com/tenet-go/tenet/internal/harness/contract"
	"github.com/tenet-go/tenet/internal/harness/service"
)

func init() {
	contract.Known = append(contract.Known, []*contract.KnownFailure{
		{
			Services: "causal", Scenarios: "wrong-disk scale-up", Promise: service.OneCluster,
			Summary: "A node that all its peers reject keeps serving on its own.",
			Pattern: `(a read reflects its past|liveness: .*(the nodes differ|has the values)).*(restarts with (an empty disk|the disk of another cluster)|after: 1 nodes start beside)`,
		},
		{
			Services: "eventual", Scenarios: "wrong-disk scale-up", Promise: service.OneCluster,
			Summary: "A node that all its peers reject keeps serving on its own.",
			Pattern: `(a read reflects its past|liveness: .*(the nodes differ|has the values)).*quorums: (sloppy|one).*(restarts with (an empty disk|the disk of another cluster)|after: 1 nodes start beside)`,
		},
		{
			Services: "causal eventual", Scenarios: "wrong-disk", Promise: service.OneCluster,
			Summary: "A node on an old copy of its disk serves stale data, and can lose the writes that it takes.",
			Pattern: `(invalid context: it has write|a read reflects its past|liveness: .*(the nodes differ|has the values)).*restarts with an old disk`,
		},
		{
			Services: "causal", Scenarios: "wrong-disk", Promise: service.Honest, GoesOn: true,
			Summary: "A node that has detected an old copy of its disk refuses calls, but reports no problem.",
			Pattern: `reports no problem .* runs on an old copy.*restarts with an old disk`,
		},
		{
			Services: "causal eventual", Scenarios: "scale-up", Promise: service.OneCluster,
			Summary: "Empty nodes that outnumber the members, and list them as peers, found a second cluster.",
			Pattern: `(two clusters have the same name|(a read reflects its past|liveness: .*(the nodes differ|has the values))).*after: [4-6] nodes start beside`,
		},
		{
			Services: "causal", Scenarios: "large-data", Promise: service.Operable,
			Summary: "On a slow link, the causal store answers each digest with the same writes again, so a node cannot catch up.",
			Pattern: `cannot change the members .* hand over .* are behind.*bytes a second`,
		},
		{
			Services: "causal eventual", Scenarios: "overload", Promise: service.Overload, GoesOn: true,
			Summary: "The counter and the weak stores have no admission control: under overload, their writes time out.",
			Pattern: `goodput stays above|service is normal 2 s later|calls succeed: .*too few nodes responded`,
		},
		{
			Services: "eventual", Scenarios: "operators", Promise: service.Operable,
			Summary: "Overlapping changes of the ring leave two rings of one version for good, or one reports success and is overridden.",
			Pattern: `has a different ring.*two operators remove|a change that is reported is done.*is interrupted; node \d+ is dead`,
		},
		{
			Services: "eventual", Scenarios: "deaths wrong-disk operators", Promise: service.Bounded, GoesOn: true,
			Summary: "The eventual store never removes the tombstones of a dead node's last writes.",
			Pattern: `tombstones are removed.*(is dead|restarts with (an|the) .*the members change)`,
		},
		{
			Services: "eventual", Scenarios: "operators", Promise: service.Operable,
			Summary: "If new nodes die while they join the ring, no later change succeeds.",
			Pattern: `still receiving partitions.* is interrupted; node \d+ is dead`,
		},
		{
			Services: "eventual", Scenarios: "large-data", Promise: service.Available,
			Summary: "The eventual store has one timeout for values of any size, so over a slow link a large one fails, and so do the calls behind it.",
			Pattern: `(cannot store data|calls succeed).*too few nodes responded.*in values of 1048576`,
		},
	}...)
}
