package register

import (
	"github.com/tenet-go/tenet/internal/harness/contract"
	"github.com/tenet-go/tenet/internal/harness/service"
)

func init() {
	contract.Known = append(contract.Known, []*contract.KnownFailure{
		{
			Services: "register", Scenarios: "wrong-disk", Promise: service.OneCluster,
			Summary: "A node on an old or foreign disk serves that disk's register if it needs no other node to do so.",
			Pattern: `(linearizability: [^\n]*register 1|no client has deleted register 2).*restarts with (an old disk|the disk of another cluster)`,
		},
		{
			Services: "register", Scenarios: "large-data", Promise: service.Available,
			Summary: "A register accepts a value that takes longer to send than its ballots last, and then serves no call.",
			Pattern: `(cannot store data|calls succeed)[^\n]*deadline exceeded.*stored in values of 1048576`,
		},
		{
			Services: "register", Scenarios: "shutdown turmoil faults lasting-faults wrong-disk scale-up deaths overload churn large-data operators addresses", Promise: service.Available, GoesOn: true,
			Summary: "Over slow links, concurrent calls of a register at several nodes preempt each other until they time out.",
			Pattern: `deadline exceeded \(amid calls at [1-9] other nodes, with a latency of (20ms|.*is slow)`,
		},
		{
			Services: "register", Scenarios: "overload", Promise: service.Overload, GoesOn: true,
			Summary: "A register has no admission control: an overload leaves each call too little of its deadline.",
			Pattern: `goodput stays above 80 %: [^\n]*, [1-9]\d* calls succeed`,
		},
		{
			Services: "register", Scenarios: "lasting-faults", Promise: service.Honest, GoesOn: true,
			Summary: "A node of a service without a leader reports no problem while it reaches no quorum.",
			Pattern: `(is isolated|has no fault), is ready and reports no problem [^\n]*(deadline exceeded|no response within TransactionTimeout)`,
		},
		{
			Services: "register", Scenarios: "wrong-disk", Promise: service.Honest, GoesOn: true,
			Summary: "A node that all its peers reject cannot serve, but reports no problem.",
			Pattern: `may refuse to serve, is ready and reports no problem .*restarts with (an empty disk|the disk of another cluster|other settings)`,
		},
		{
			Services: "register", Scenarios: "scale-up", Promise: service.OneCluster,
			Summary: "Empty nodes that outnumber the members, and list them as peers, found a second cluster.",
			Pattern: `two clusters have the same name.*after: [4-6] nodes start beside`,
		},
	}...)
}
