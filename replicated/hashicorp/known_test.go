package hashicorp

import (
	"github.com/tenet-go/tenet/internal/harness/contract"
	"github.com/tenet-go/tenet/internal/harness/service"
)

func init() {
	contract.Known = append(contract.Known, []*contract.KnownFailure{
		{
			Services: "hashicorp", Scenarios: "addresses", Promise: service.Operable,
			Summary: "RemoveServer and AddVoter, the usual way to change a server's address, lose the server for good.",
			Pattern: `was removed from the cluster.*get new addresses`,
		},
		{
			Services: "hashicorp", Scenarios: "overload", Promise: service.Overload, GoesOn: true,
			Summary: "The hashicorp adapter queues 1,024 commands however slow the FSM is, so goodput collapses under overload.",
			Pattern: `goodput stays above 80 %: at \w+, [1-9]\d* calls succeed|service is normal 2 s later: [^\n]*(deadline exceeded|timeout|timed out|not the leader|leadership lost)`,
		},
		{
			Services: "hashicorp", Scenarios: "scale-up", Promise: service.OneCluster,
			Summary: "Empty nodes that outnumber the members, and list them as peers, found a second cluster.",
			Pattern: `(a stale read at|but another replica has applied|had completed before|two clusters have the same name).*after: [4-6] nodes start beside`,
		},
		{
			Services: "hashicorp", Scenarios: "deaths", Promise: service.SelfHealing,
			Summary: "ReplaceDead does not replace a voter whose disk hangs.",
			Pattern: `redundancy returns: the voters are .*has a hung disk`,
		},
		{
			Services: "hashicorp", Scenarios: "large-data", Promise: service.Available,
			Summary: "With the hashicorp adapter, a command that takes longer to send than the election timeout fails with ErrLeadershipLost each time.",
			Pattern: `cannot store data[^\n]*leadership lost while committing.*stored in values of 1048576`,
		},
	}...)
}
