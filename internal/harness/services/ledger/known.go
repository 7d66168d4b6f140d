package ledger

import (
	"github.com/tenet-go/tenet/internal/harness/contract"
	"github.com/tenet-go/tenet/internal/harness/service"
)

func init() {
	contract.Known = append(contract.Known, []*contract.KnownFailure{
		{
			Services: "replicated persistent", Scenarios: "scale-up", Promise: service.OneCluster,
			Summary: "Empty nodes that outnumber the members, and list them as peers, found a second cluster.",
			Pattern: `(a stale read at|but another replica has applied|had completed before|two clusters have the same name).*after: [4-6] nodes start beside`,
		},
		{
			Services: "replicated persistent", Scenarios: "deaths", Promise: service.SelfHealing,
			Summary: "ReplaceDead does not replace a voter whose disk hangs.",
			Pattern: `redundancy returns: [^\n]*is a voter, and does not serve\nhung: `,
		},
		{
			Services: "replicated persistent", Scenarios: "lasting-faults deaths", Promise: service.Available, GoesOn: true,
			Summary: "A remote client stays with a node whose disk hangs.",
			Pattern: `calls succeed: for 30s at client\d+, [^\n]*deadline exceeded.*has a hung disk`,
		},
		{
			Services: "replicated", Scenarios: "wrong-disk", Promise: service.OneCluster,
			Summary: "With a recovery strategy, a node that restarts on an old disk serves stale reads or stops the cluster.",
			Pattern: `(calls succeed: |a stale read at|had completed before).*log: (primary-backup|chain|replay).*restarts with an old disk`,
		},
		{
			Services: "replicated", Scenarios: "large-data", Promise: service.Available,
			Summary: "With a recovery strategy, large data on a slow link stops the service, for example by endless view changes.",
			Pattern: `(cannot store data|calls succeed).*log: ((primary-backup|chain).*stored in values of 1048576|replay.*stored in values of \d+), at (69905|174762|524288) bytes`,
		},
		{
			Services: "replicated persistent", Scenarios: "large-data", Promise: service.Available,
			Summary: "A command that fills the queue of a slow link for longer than the election timeout causes endless elections.",
			Pattern: `(cannot store data|calls succeed)[^\n]*(deadline exceeded|session expired).*stored in values of 1048576, at (69905|174762|524288) bytes`,
		},
		{
			Services: "persistent replicated", Scenarios: "large-data", Promise: service.Operable,
			Summary: "Over a slow link, the catch-up of a new node with large commands starts over again and again.",
			Pattern: `cannot change the members[^\n]*waits for nodes to catch up.*stored in values of 1048576, at (69905|174762|524288) bytes`,
		},
		{
			Services: "persistent", Scenarios: "repairs", Promise: service.Operable,
			Summary: "The only repair for a lost database discards the node's votes, so losing a majority of the databases stops the cluster.",
			Pattern: `a repair finishes: [^\n]*deadline exceeded.*loses its database; (node \d+ is repaired; )?node \d+ loses its database`,
		},
		{
			Services: "persistent", Scenarios: "faults", Promise: service.Honest,
			Summary: "A wrong result goes unnoticed if any node restarts before the results are compared.",
			Pattern: `a wrong result is noticed: .*has restarted soon afterwards: it serves its wrong state`,
		},
		{
			Services: "persistent", Scenarios: "faults repairs", Promise: service.Consistent,
			Summary: "After a repair, a node trusts a database whose Restore was interrupted.",
			Pattern: `(has interrupted a|from an unfinished) Restore, and the node was repaired`,
		},
		{
			Services: "persistent", Scenarios: "faults", Promise: service.Bounded,
			Summary: "After a peak, the log of a node with a database stays above its bound until more commands arrive.",
			Pattern: `the log is bounded: .*only further commands have shortened it`,
		},
	}...)
}
