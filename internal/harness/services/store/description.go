// Package store describes the sharded stores to the drivers, for Tenet's own
// tests: package kv/shard/client, and package kv/cluster without and with a
// replication factor. They share one workload, whose parts have keys of their own:
//
//	0/...               fill.go: bulk data, and pages of it
//	a0, b1...           lists.go: transactions, which must be strictly serializable
//	a0 leased...        leases.go: leases and registrations
//	a probe             register.go: small puts and gets
//	a/, b/, c/...       anomalies.go: the workloads of kv/shard/workload
//	a~ to b!            conditional.go: all options of a conditional transaction
//	causal, eventual    weak.go, and sessions.go for users that outlive long faults
//
// Range reads and watches cover all strong keys except for the bulk data. Some
// clients are remote. The system kv-cluster also checks backups.
//
// In the simulator, a tap (tap.go) shows each command and each map to an audit
// (audit.go), and makes inner steps fail or wait.
//
// # The audit
//
// Each command is checked when the first replica applies it, also in the
// scenarios other than scale-up and wrong-disk:
//
//   - Locks, claims and read sets are respected, and each branch ends as its
//     home shard has decided.
//   - Sampled reads, range reads and snapshots match a model.
//   - Only a key's owner serves it. A handoff commits only if its targets equal
//     its frozen sources.
//   - A shard or map that is restored from a snapshot equals the original.
//
// With the setting mishaps, single internal commands are rejected, delayed,
// repeated or lose their response, and nodes act on stale maps. Drills include
// a shard that fills amid a commit, a lease that ends on a locked key, and a
// backup while a node is down.
//
// At the end of a run of the system placement, each shard must have its factor
// and regions, and no other replica or snapshot may be left.
package store

import (
	"fmt"
	"strconv"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
	kvcluster "github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// variant says which store runs.
type variant struct {
	// mixed is package kv/cluster, which adds causal and eventual keys.
	mixed bool
	// sloppy gives each eventual key one owner, and sloppy quorums.
	sloppy bool
	// factor is the replication factor, or 0 for a static store.
	factor int
	// minShardBytes raises the setting shard-bytes. A scenario lasts for minutes,
	// which would be slow with dozens of groups.
	minShardBytes int
}

// shardBytes is for a placed store. It returns 0 for the default.
func (v variant) shardBytes(s service.Settings) int {
	if s.Int("shard-bytes") == 0 {
		return 0
	}
	return max(s.Int("shard-bytes"), v.minShardBytes)
}

// The descriptions of the three services.
var (
	ShardDescription     = describeShard()
	ClusterDescription   = variant{mixed: true}.describe("kv-cluster", staticSettings)
	PlacementDescription = variant{mixed: true, factor: 3, minShardBytes: 8 << 10}.describe("placement", placementSettings)
)

var staticSettings = []service.Setting{
	service.Choice("nodes", "3 3 3 3 3 3 1 2 4 5"), // more are slow, with a group for each shard
	service.Choice("shards", "2 3"),
	service.Choice("keys", "1 2 2"), // lists in each shard
	service.Tuning("txn-timeout", "2s 500ms"),
	service.Choice("pause", "2ms 20ms 300ms"),                             // at most, between the steps of a function
	service.Choice("dawdle", "0s 1s 1s 4s"),                               // at most, between two changes that a watcher reads
	service.Choice("pace", "0s 50ms 200ms 200ms 200ms 200ms 200ms 200ms"), // see workload.operate
	service.Choice("anomalies", "off off off on"),
	service.Tuning("snapshot-bytes", "2048 1 256 256 2048 2048 2048 16384 16384 16384 1048576 1048576"), // small ones are slow
}

var placementSettings = service.Merge(staticSettings, []service.Setting{
	service.Tuning("log", "raft raft raft raft multipaxos"),
	service.Choice("nodes", "3 3 4 4 4 5 1 2"),
	service.Choice("shards", "1 2"),
	service.Choice("keys", "2 2 3"),
	service.Tuning("quiet", "off on on on"), // heartbeats take most of the time of a run
	service.Choice("regions", "1 1 3"),
	service.Tuning("shard-bytes", "1024 512 65536 2048 4096 65536"),
	service.Tuning("tight", "off on on"),                                    // memory limits that bulk data fits only after splits
	{Name: "anomalies", Values: []string{"off"}, OnRequest: []string{"on"}}, // their keys would make many shards
})

func (v variant) describe(name string, settings []service.Setting) *service.Description {
	return &service.Description{
		Name: name, Settings: settings, OnLog: true, Named: v.mixed, Membership: service.Agreed,
		Start: v.start, Dial: v.dial, Mistakes: []func(*service.Process){otherSplits},
		New:    func(r *service.Run) *service.Workload { return newWorkload(r, v).hooks() },
		Errors: []error{errDeclined, errOwnWrite}, Events: []any{attempt{}, abandoned{}},
		API: []any{(*kvcluster.Store)(nil), (*kvcluster.Client)(nil)},
		Uncalled: map[string]string{
			"Store.Edit":  "it is Change with the revision by which named nodes join and leave in all their scenarios",
			"Client.Edit": "it sends the request of Client.Change, and the node then calls Store.Edit",
		},
	}
}

// describeShard adds a repair. A node of kv/cluster must not start after one.
func describeShard() *service.Description {
	d := variant{}.describe("shard", staticSettings)
	d.Repair = func(p *service.Process) error { return replicated.Repair(p.Config) }
	d.API = []any{(*client.Store)(nil), (*client.Snapshot)(nil), (*kv.Txn)(nil)}
	d.Uncalled = map[string]string{
		"Store.Drain":  "it is a step of a membership change, which the service placement makes through kv/cluster",
		"Txn.End":      "it is for store implementations, and each transaction calls it",
		"Txn.ReadOnly": "it involves no node, and each conditional transaction across shards calls it",
	}
	return d
}

func splitsOf(s service.Settings) []string { return []string{"b", "c"}[:s.Int("shards")-1] }

func otherSplits(p *service.Process) {
	p.Settings["shards"] = strconv.Itoa(p.Settings.Int("shards")%3 + 1)
}

func regionOf(s service.Settings, id machine.NodeID) string {
	return fmt.Sprint("region", int(id-1)%s.Int("regions"))
}
