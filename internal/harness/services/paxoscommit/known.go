package paxoscommit

import (
	"github.com/tenet-go/tenet/internal/harness/contract"
	"github.com/tenet-go/tenet/internal/harness/service"
)

func init() {
	contract.Known = append(contract.Known, []*contract.KnownFailure{
		{
			Services: "paxoscommit", Scenarios: "turmoil faults lasting-faults wrong-disk scale-up churn addresses", Promise: service.OnTime, GoesOn: true,
			Summary: "After a crash, Paxos Commit does not abort the branches that had not voted, so a database keeps their locks.",
			Pattern: `gets neither Commit nor Abort after a crash of that node`,
		},
		{
			Services: "paxoscommit", Scenarios: "overload", Promise: service.Overload, GoesOn: true,
			Summary: "Paxos Commit has no admission control: its managers work for callers that have given up, and nothing commits.",
			Pattern: `goodput stays above 80 %: [^\n]*, [1-9]\d* calls succeed|service is normal 2 s later: [^\n]*enlist at node`,
		},
		{
			Services: "paxoscommit", Scenarios: "lasting-faults", Promise: service.Honest, GoesOn: true,
			Summary: "A node of a service without a leader reports no problem while it reaches no quorum.",
			Pattern: `(is isolated|has no fault), is ready and reports no problem [^\n]*(deadline exceeded|no response within TransactionTimeout)`,
		},
		{
			Services: "paxoscommit", Scenarios: "wrong-disk", Promise: service.Honest, GoesOn: true,
			Summary: "A node that all its peers reject cannot serve, but reports no problem.",
			Pattern: `may refuse to serve, is ready and reports no problem .*restarts with (an empty disk|the disk of another cluster|other settings)`,
		},
		{
			Services: "paxoscommit", Scenarios: "wrong-disk", Promise: service.OneCluster,
			Summary: "A node of Paxos Commit on an old or foreign disk reuses transaction IDs, and replays old branches to its manager.",
			Pattern: `(transaction IDs are unique|the contract of Manager|atomicity): .*restarts with (an old disk|the disk of another cluster)`,
		},
		{
			Services: "paxoscommit", Scenarios: "scale-up", Promise: service.OneCluster,
			Summary: "Empty nodes that outnumber the members, and list them as peers, found a second cluster.",
			Pattern: `atomicity: [^\n]*aborted for Resolve.*after: [4-6] nodes start beside`,
		},
	}...)
}
