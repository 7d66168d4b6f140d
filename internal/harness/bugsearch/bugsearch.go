// Package bugsearch says which simulated systems look for an injected bug, for
// tenet mutants simulator and for the command hunt.
package bugsearch

import (
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/mutants/matrix"
)

// byPath assigns a file to the first row that has a prefix of its path. A system
// that is listed twice gets twice as many seeds.
var byPath = []struct{ prefixes, systems string }{
	{"kv/server/ compat/raft/", ""}, // modules of their own

	{"kv/shard/pin.go kv/shard/client/snapshot.go kv/cluster/members.go kv/cluster/admin.go kv/cluster/status.go", "kv-cluster placement"},
	{"kv/cluster/", "kv-cluster"},
	{"kv/discovery/", "kv-cluster kv"},
	{"kv/internal/ kv/shard/handoff.go kv/shard/client/manage.go kv/shard/client/placer.go kv/shard/client/tend.go", "placement"},
	{"kv/shard/client/report.go kv/shard/client/layout.go kv/shard/client/first.go", "placement"},
	{"kv/shard/client/node.go kv/shard/client/watch.go", "placement shard"},
	{"kv/shard/", "shard placement"},
	{"kv/causal/", "causal"},
	{"kv/eventual/ kv/ring/ internal/hashing/", "eventual"},
	{"kv/ internal/kvsnapshot/", "kv kv kv kv-cluster"},
	{"lock/", "lock"},
	{"internal/tick/ internal/renumber/", "lock kv"},
	{"internal/rpc/", "host host host kv-cluster"},
	{"internal/clusterid/", "named replicated neighbors"},
	{"internal/roster/ replicated/naming.go", "named"},
	{"clock/", "causal eventual"},
	{"counter/named/ counter/internal/named/", "counters"},
	{"counter/", "counter"},
	{"detector/estimate/", "detector replicated"},
	{"detector/gossip/ detector/internal/mesh/", "gossip"},
	{"detector/", "detector"},
	{"paxos/register/ paxos/group/", "register"},
	{"paxos/", "register paxoscommit replicated"},
	{"twopc/paxoscommit/", "paxoscommit"},
	{"twopc/coordinator/", "coordinator"},
	{"twopc/", "paxoscommit shard"},
	{"benor/", "benor"},
	{"bft/", "bft"},

	{"host/internal/admission/monitor.go host/internal/admission/facts.go host/internal/admission/callers.go", "named replicated"},
	{"host/catalog.go host/internal/catalog/", "host host host placement replicated"},
	{"rsm/journal.go rsm/batch.go replicated/database.go replicated/internal/checkpoint/ replicated/internal/database/", "persistent"},
	{"replicated/internal/snapshot/store.go", "persistent"},
	{"replicated/version.go replicated/internal/appversion/ replicated/internal/compare/", "persistent replicated"},
	{"replicated/groups.go replicated/server.go", "placement replicated"},
	{"host/runner.go host/service.go host/internal/drain/", "host host host host eventual counter register paxoscommit causal"},
	{"host/create.go host/internal/founding/join.go host/internal/founding/restore.go host/internal/repair/ host/internal/loop/handle.go", "replicated replicated replicated persistent"},
	{"host/internal/founding/ host/internal/identity/ host/internal/node/ host/internal/settings/", "replicated replicated persistent counter register host"},
	{"host/config.go host/internal/layout/empty.go", "replicated replicated persistent counter register host"},
	{"host/", "replicated host host replicated host persistent host replicated host counter host replicated eventual placement"},
	{"", "replicated replicated replicated persistent"},
}

// Systems returns the systems that run a file, the most relevant one first. The
// path is from the module's root, with slashes.
func Systems(file string) []string {
	for _, row := range byPath {
		for prefix := range strings.SplitSeq(row.prefixes, " ") {
			if strings.HasPrefix(file, prefix) {
				return strings.Fields(row.systems)
			}
		}
	}
	return nil
}

// Test returns the check that runs consecutive seeds, with no setting fixed. A seed
// belongs to the system at its remainder.
func Test(systems []string, first uint64, runs int) matrix.GoTest {
	args := []string{"-system=" + strings.Join(systems, ","), fmt.Sprint("-first=", first), fmt.Sprint("-runs=", runs)}
	return matrix.GoTest{Package: "internal/harness/systems", Tests: "^TestSearch$", Args: args, Env: []string{"GOGC=400"}}
}

// Violation reads the result of a Test. It reports false if that names no seed.
func Violation(r matrix.Result) (seed uint64, violation string, ok bool) {
	_, err := fmt.Sscanf(r.Why, "seed %d:", &seed)
	_, violation, _ = strings.Cut(r.Why, ": ")
	return seed, violation, err == nil
}
