package benor

import (
	"github.com/tenet-go/tenet/internal/harness/contract"
	"github.com/tenet-go/tenet/internal/harness/service"
)

func init() {
	contract.Known = append(contract.Known, []*contract.KnownFailure{
		{
			Services: "benor", Scenarios: "lasting-faults", Promise: service.Honest, GoesOn: true,
			Summary: "A node of a service without a leader reports no problem while it reaches no quorum.",
			Pattern: `(is isolated|has no fault), is ready and reports no problem [^\n]*(deadline exceeded|no response within TransactionTimeout)`,
		},
		{
			Services: "benor", Scenarios: "wrong-disk", Promise: service.Honest, GoesOn: true,
			Summary: "A node that all its peers reject cannot serve, but reports no problem.",
			Pattern: `may refuse to serve, is ready and reports no problem .*restarts with (an empty disk|the disk of another cluster|other settings)`,
		},
		{
			Services: "benor", Scenarios: "overload", Promise: service.Overload, GoesOn: true,
			Summary: "A host does not limit how many groups start and end at once, so a flood of Ben-Or decisions delays later ones.",
			Pattern: `goodput stays above 80 %: [^\n]*, [1-9]\d* calls succeed|service is normal 2 s later`,
		},
		{
			Services: "benor", Scenarios: "wrong-disk", Promise: service.OneCluster,
			Summary: "A node that all its peers reject keeps serving on its own.",
			Pattern: `(agreement|validity): .*restarts with the disk of another cluster`,
		},
		{
			Services: "benor", Scenarios: "scale-up", Promise: service.OneCluster,
			Summary: "Empty nodes that outnumber the members, and list them as peers, found a second cluster.",
			Pattern: `agreement: .*after: [4-6] nodes start beside`,
		},
	}...)
}
