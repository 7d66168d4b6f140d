package store

import (
	"github.com/tenet-go/tenet/internal/harness/contract"
	"github.com/tenet-go/tenet/internal/harness/service"
)

func init() {
	contract.Known = append(contract.Known, []*contract.KnownFailure{
		{
			Services: "shard kv-cluster placement", Scenarios: "scale-up", Promise: service.OneCluster,
			Summary: "Empty nodes that outnumber the members, and list them as peers, found a second cluster.",
			Pattern: `^one cluster: (linearizability|strict serializability|watches have no gaps|a read sees|a backup has|[^\n]*two clusters have the same name).*after: [4-6] nodes start beside`,
		},
		{
			Services: "kv-cluster placement", Scenarios: "scale-up wrong-disk", Promise: service.OneCluster,
			Summary: "A node that all its peers reject keeps serving on its own.",
			Pattern: `the causal key\d+, written .*(restarts with (an empty disk|the disk of another cluster)|nodes start beside)`,
		},
		{
			Services: "kv-cluster placement", Scenarios: "wrong-disk", Promise: service.OneCluster, GoesOn: true,
			Summary: "A node on an old copy of its disk serves weak keys until it detects that, and then refuses calls without reporting a problem.",
			Pattern: `(the (causal|eventual) key\d+, written |reports no problem [^\n]* runs on an old copy).*restarts with an old disk`,
		},
		{
			Services: "shard kv-cluster placement", Scenarios: "wrong-disk", Promise: service.Honest, GoesOn: true,
			Summary: "A node with other Splits refuses all calls on strong keys, but reports no problem.",
			Pattern: `reports no problem [^\n]*opened with other splits`,
		},
		{
			Services: "shard kv-cluster placement", Scenarios: "lasting-faults deaths", Promise: service.Available, GoesOn: true,
			Summary: "A remote client stays with a node whose disk hangs.",
			Pattern: `(calls succeed: for 30s at (client\d+, a strong [^\n]*deadline exceeded|node\d+, a strong [^\n]*a shard is remote)|loses a lease).*has a hung disk`,
		},
		{
			Services: "placement", Scenarios: "deaths", Promise: service.SelfHealing,
			Summary: "A placed store does not replace the replicas of a node whose disk hangs.",
			Pattern: `redundancy returns: .*has a hung disk(; node \d+ restarts)?$`,
		},
		{
			Services: "kv-cluster placement", Scenarios: "deaths", Promise: service.SelfHealing,
			Summary: "Eventual keys do not regain their copies: after two deaths, a store can neither take a backup nor change its members.",
			Pattern: `cannot take a backup [^\n]*owners of partition \d+ responded.*is dead.*is dead`,
		},
		{
			Services: "kv-cluster placement", Scenarios: "operators", Promise: service.Operable,
			Summary: "Two changes of the ring at once leave two rings of one version, and no later change succeeds.",
			Pattern: `(has a different ring|is still receiving partitions).*two operators remove`,
		},
		{
			Services: "kv-cluster placement", Scenarios: "operators", Promise: service.Operable,
			Summary: "If new nodes die while they join the ring, no later change succeeds.",
			Pattern: `cannot change the members [^\n]*eventual: change membership.* is interrupted; node \d+ is dead`,
		},
		{
			Services: "placement", Scenarios: "lasting-faults", Promise: service.Available, GoesOn: true,
			Summary: "After a backup or a view has begun a snapshot, calls on a healthy shard fail while any other shard has no majority.",
			Pattern: `calls succeed: [^\n]*(not all shards could be reached|a shard has no majority)`,
		},
		{
			Services: "placement", Scenarios: "lasting-faults", Promise: service.Available, GoesOn: true,
			Summary: "A node gets the map only from its leader, so with that link down it loses the keys of each shard that is handed off.",
			Pattern: `calls succeed: for 30s at node[^\n]*its map is stale.*the link between`,
		},
		{
			Services: "placement", Scenarios: "dead-holder", Promise: service.OnTime, GoesOn: true,
			Summary: "Each handoff of a shard gives its leases their full TTL again, so a dead holder can keep one for good.",
			Pattern: `a lease ends with its holder: [^\n]*its shard was handed off`,
		},
		{
			Services: "placement", Scenarios: "large-data", Promise: service.Bounded,
			Summary: "A read with a limit fetches its whole range if that spans several shards.",
			Pattern: `a strong page fails: [^\n]*it uses [2-9] of|bytes sent for a strong page`,
		},
		{
			Services: "placement", Scenarios: "large-data", Promise: service.Operable,
			Summary: "A step of a handoff has a fixed timeout, so large data cannot move over a slow link, and the retries block its shard.",
			Pattern: `(cannot change the members [^\n]*shard: drain|cannot store data [^\n]*the store is full|calls succeed: [^\n]*a handoff is in progress).*, at [1-9]\d{4,5} bytes a second`,
		},
		{
			Services: "placement", Scenarios: "restore", Promise: service.Operable,
			Summary: "A restore fails with \"the store is full\" if it loads the keys faster than the shards split.",
			Pattern: `the restore is not complete[^\n]*the store is full`,
		},
		{
			Services: "placement", Scenarios: "restore", Promise: service.Operable, GoesOn: true,
			Summary: "A client that outlives a restore keeps the map of the lost store, and its calls on strong keys time out.",
			Pattern: `a client of a lost cluster is served or refused: [^\n]*a strong`,
		},
		{
			Services: "shard kv-cluster placement", Scenarios: "large-data", Promise: service.Available,
			Summary: "A command that fills the queue of a slow link for longer than the election timeout causes endless elections.",
			Pattern: `(cannot store data|calls succeed)[^\n]*(deadline exceeded|timed out|no response)(.*stored in values of 1048576|[^\n]*a value has 262144 bytes.*), at [1-9]\d{4,5} bytes a second`,
		},
		{
			Services: "shard kv-cluster placement", Scenarios: "overload", Promise: service.Overload, GoesOn: true,
			Summary: "When the disk is the bottleneck, a shard admits more writes than it can store in time, and most of them time out.",
			Pattern: `(goodput stays above|service is normal 2 s later).*the disk is the bottleneck`,
		},
		{
			Services: "placement shard kv-cluster", Scenarios: "addresses", Promise: service.Operable,
			Summary: "After all nodes get new addresses, calls to a shard on other nodes still go to the old ones.",
			Pattern: `calls succeed: for 30s at (client\d+, a strong|[^\n]*(a shard is remote|not all shards could be reached)).*the nodes \[\d[^]]+\] get new addresses`,
		},
		{
			Services: "kv-cluster placement", Scenarios: "faults operators churn deaths large-data wrong-disk", Promise: service.Operable, GoesOn: true,
			Summary: "A node that is being removed acknowledges causal writes of its own process, and the last ones are lost.",
			Pattern: `acknowledged writes reach all nodes: [^\n]*the causal key\d+, written in node \d+ while it was joining or leaving`,
		},
	}...)
}
