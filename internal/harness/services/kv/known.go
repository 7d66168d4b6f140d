package kv

import (
	"github.com/tenet-go/tenet/internal/harness/contract"
	"github.com/tenet-go/tenet/internal/harness/service"
)

func init() {
	contract.Known = append(contract.Known, []*contract.KnownFailure{
		{
			Services: "kv kv-server", Scenarios: "scale-up", Promise: service.OneCluster,
			Summary: "Empty nodes that outnumber the members, and list them as peers, found a second cluster.",
			Pattern: `(at node([4-9]|1\d), the read|node([4-9]|1\d) has the state|node ([4-9]|1\d) applies|two clusters have the same name).*after: [4-6] nodes start beside`,
		},
		{
			Services: "kv kv-server", Scenarios: "deaths", Promise: service.SelfHealing,
			Summary: "ReplaceDead does not replace a voter whose disk hangs.",
			Pattern: `redundancy returns: [^\n]*is a voter, and does not serve\nhung: `,
		},
		{
			Services: "kv kv-server", Scenarios: "lasting-faults deaths", Promise: service.Available, GoesOn: true,
			Summary: "A remote client stays with a node whose disk hangs.",
			Pattern: `(calls succeed: for 30s at client\d+, [^\n]*deadline exceeded|client\d+ loses a lease).*has a hung disk`,
		},
		{
			Services: "kv", Scenarios: "large-data", Promise: service.Available,
			Summary: "With a recovery strategy, large data on a slow link stops the service, for example by endless view changes.",
			Pattern: `(cannot store data|calls succeed).*log: ((primary-backup|chain).*stored in values of 1048576|replay.*stored in values of \d+), at (69905|174762|524288) bytes`,
		},
		{
			Services: "kv kv-server", Scenarios: "large-data", Promise: service.Available,
			Summary: "A command that fills the queue of a slow link for longer than the election timeout causes endless elections.",
			Pattern: `(cannot store data|calls succeed)[^\n]*(deadline exceeded|timed out|session expired).*stored in values of 1048576, at (69905|174762|524288) bytes`,
		},
		{
			Services: "kv", Scenarios: "wrong-disk", Promise: service.OneCluster,
			Summary: "With a recovery strategy, a node that restarts on an old disk serves stale reads or stops the cluster.",
			Pattern: `(calls succeed|, the read|has the state|followers see|watches have no gaps).*log: (primary-backup|chain|replay).*restarts with an old disk`,
		},
		{
			Services: "kv", Scenarios: "wrong-disk", Promise: service.OneCluster,
			Summary: "On the disk of another cluster, a node's local watches deliver the changes of that cluster.",
			Pattern: `watches have no gaps: the watch of [^\n]* at node\d+ from .*restarts with the disk of another cluster$`,
		},
		{
			Services: "kv-server", Scenarios: "repairs", Promise: service.Operable,
			Summary: "The only repair for a lost database discards the node's votes, so losing a majority of the databases stops the cluster.",
			Pattern: `a repair finishes: [^\n]*deadline exceeded.*loses its database; (node \d+ (is repaired|loses power|is corrupted: [^;]*); )*node \d+ loses its database`,
		},
		{
			Services: "kv-server", Scenarios: "overload", Promise: service.Overload, GoesOn: true,
			Summary: "If the disk of the log is the bottleneck, goodput can collapse under overload.",
			Pattern: `(goodput stays above|service is normal 2 s later).*the disk is the bottleneck`,
		},
	}...)
}
