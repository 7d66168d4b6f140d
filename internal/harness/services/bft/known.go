package bft

import (
	"github.com/tenet-go/tenet/internal/harness/contract"
	"github.com/tenet-go/tenet/internal/harness/service"
)

func init() {
	contract.Known = append(contract.Known, []*contract.KnownFailure{
		{
			Services: "bft", Scenarios: "lasting-faults wrong-disk", Promise: service.Honest, GoesOn: true,
			Summary: "A BFT node has no way to report that it is cut off, refused by its peers, or stalled by its disk.",
			Pattern: `ready means able to serve: [^\n]*reports no problem[^\n]*deadline exceeded`,
		},
		{
			Services: "bft", Scenarios: "overload", Promise: service.Overload, GoesOn: true,
			Summary: "A BFT client sends more calls than the nodes can execute before their deadlines, so goodput collapses under overload.",
			Pattern: `goodput stays above 80 %: at \w+, [1-9]\d* calls succeed|service is normal 2 s later: [^\n]*deadline exceeded`,
		},
		{
			Services: "bft", Scenarios: "churn", Promise: service.Bounded, GoesOn: true,
			Summary: "A BFT node keeps up to 32 connections of each client key whose clients have lost power, unless TCP ends them.",
			Pattern: `goroutines: [5-8]\d, and earlier [4-6]\d\n`,
		},
		{
			Services: "bft", Scenarios: "large-data", Promise: service.Available,
			Summary: "BFT clients and nodes resend a large command faster than a slow link carries it, so it takes minutes to commit.",
			Pattern: `(cannot store data|calls succeed)[^\n]*deadline exceeded.*at (69905|174762) bytes a second`,
		},
	}...)
}
