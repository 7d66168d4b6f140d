//go:build extended

package released

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

var upgrade = flag.Bool("upgrade", false, "run the rolling upgrades, which need git and build releases")

// lastRelease is the only release whose nodes form a cluster with the checkout's.
var lastRelease = release15c13a1f2

var (
	allServices = target{
		module: ".",
		files:  "serve config plain journal values bft kv cluster weak claims locks counters leaderless commit gossip",
	}
	plainNode    = target{module: ".", files: "serve config plain"}
	compatServer = target{module: "compat/raft", files: "serve compat"}
	tenetKV      = target{module: "kv/server", pkg: "./cmd/tenet-kv"}
	etcdClient   = target{module: "kv/server", files: "serve claims etcd"}
)

// An upgradeCase runs a cluster whose program is built at the last release and from
// the checkout.
type upgradeCase struct {
	name   string
	target target
	run    func(t *testing.T, old, current program)
}

var upgradeCases = []upgradeCase{
	{"cluster", allServices, rolling{
		command: "cluster --replication-factor 3", nodes: 4, log: true, remote: true, claims: true,
		workloads: clusterLoads, atEachStage: actions{(*processes).handOff},
	}.run},
	{"cluster-multipaxos-tls-leases", allServices, rolling{
		command: "cluster --log multipaxos --leases", tls: true, log: true, remote: true, workloads: clusterLoads,
	}.run},
	{"tenet-kv", tenetKV, upgradeServer},
	{"tenet-kv-named", tenetKV, upgradeNamedServer},
	{"tenet-kv-tls-leases", tenetKV, upgradeServerWithLeases},

	{"locks-raft", allServices, rolling{
		command: "locks", log: true, remote: true, claims: true, workloads: workloads{newMutexLoad},
	}.run},
	{"locks-multipaxos-tls-leases", allServices, rolling{
		command: "locks --log multipaxos --leases", tls: true, log: true, remote: true, claims: true,
		workloads: workloads{newMutexLoad},
	}.run},

	{"kv-raft-tls-leases", allServices, rolling{
		command: "kv --leases", tls: true, log: true, remote: true, claims: true, workloads: registerLoads,
	}.run},
	{"kv-multipaxos", allServices, rolling{
		command: "kv --log multipaxos", log: true, remote: true, claims: true, workloads: registerLoads,
	}.run},
	{"kv-snapshots", allServices, rolling{
		command: "embedded-kv", log: true, remote: true, workloads: registerLoads, compact: (*processes).padKV,
	}.run},

	{"replicated-raft", allServices, journalOn("--log raft").withSnapshots().run},
	{"replicated-multipaxos", allServices, journalOn("--log multipaxos").withSnapshots().run},
	{"replicated-raft-tls-leases", allServices, journalOn("--log raft --leases").withTLS().run},
	{"replicated-multipaxos-leases", allServices, journalOn("--log multipaxos --leases").run},
	{"recovery-primary-backup", allServices, journalOn("--strategy primary-backup").withSnapshots().run},
	{"recovery-chain", allServices, journalOn("--strategy chain").run},
	{"recovery-consensus", allServices, journalOn("--strategy consensus").run},
	// A cold standby takes no part in a verification.
	{"recovery-replay", allServices, rolling{
		command: "journal --strategy replay", log: true, remote: true, workloads: registerLoads,
		atEachStage: actions{(*processes).activate},
	}.run},
	{"values", allServices, upgradeValues},
	{"wiped", allServices, upgradeAndWipe},
	{"join-raft", allServices, mixJoiners("raft")},
	{"join-multipaxos", allServices, mixJoiners("multipaxos")},
	{"compat-raft", compatServer, upgradeCompat},

	{"bft", allServices, rolling{
		command: "bft", nodes: 4, isNeverFinal: true, remote: true, workloads: registerLoads, atEachStage: actions{(*processes).awaitCheckpoints},
	}.run},
	{"register", allServices, rolling{command: "register", workloads: registerLoads}.run},
	{"benor", allServices, rolling{command: "benor", cluster: "released", workloads: workloads{newDecisionsLoad}}.run},
	{"paxoscommit", allServices, rolling{command: "paxoscommit", workloads: workloads{newCommitLoad}}.run},
	{"coordinator", allServices, rolling{command: "coordinator", log: true, workloads: workloads{newCommitLoad}}.run},

	{"causal", allServices, rolling{command: "causal", workloads: workloads{newCausalLoad}}.run},
	{"eventual", allServices, rolling{command: "eventual", workloads: workloads{weakLoad("/eventual")}}.run},
	{"counter", allServices, rolling{command: "counter", workloads: workloads{newStockLoad}}.run},
	{"counters", allServices, rolling{command: "counters", remote: true, workloads: counterLoads}.run},
	{"counters-tls", allServices, rolling{command: "counters", tls: true, remote: true, workloads: counterLoads}.run},

	{"detector", allServices, rolling{command: "detector", isNeverFinal: true, workloads: workloads{newMembersLoad}}.run},
	{"detector-heartbeats-tls", allServices, rolling{
		command: "detector --heartbeats --cluster tenet", tls: true, isNeverFinal: true, workloads: workloads{newMembersLoad},
	}.run},
	{"gossip", allServices, mixGossip("")},
	{"gossip-encrypted", allServices, mixGossip("0123456789abcdef")},
}

var (
	registerLoads = workloads{newRegisterLoad}
	clusterLoads  = workloads{newRegisterLoad, weakLoad("/causal"), weakLoad("/eventual")}
	counterLoads  = workloads{newStockLoad, newViewsLoad}
)

// journalOn returns the upgrade of an application of Typed and Value.
func journalOn(flags string) rolling {
	return rolling{
		command: "journal " + flags, log: true, remote: true, workloads: registerLoads,
		atEachStage: actions{(*processes).verify, (*processes).activate},
	}
}

func (r rolling) withSnapshots() rolling {
	r.compact = (*processes).padJournal
	return r
}

func (r rolling) withTLS() rolling {
	r.tls = true
	return r
}

func skipUnlessRequested(t *testing.T) {
	if !*upgrade {
		t.Skip("run it with: go test -tags extended ./internal/selftest/released -run TestRollingUpgrade -upgrade -v")
	}
}

func TestRollingUpgrade(t *testing.T) {
	skipUnlessRequested(t)
	// The cases share the programs, which must outlive each of them.
	dir := t.TempDir()
	old := map[target]program{}
	current := map[target]program{}
	for _, c := range upgradeCases {
		t.Run(c.name, func(t *testing.T) {
			if _, built := current[c.target]; !built {
				old[c.target] = lastRelease.program(t, c.target)
				if c.target == tenetKV {
					lastRelease.program(t, etcdClient) // its cases then find it in the cache
				}
				p := checkout.build(t, c.target)
				kept := filepath.Join(dir, fmt.Sprint(len(current), ".exe"))
				require.NoError(t, os.Rename(p.path, kept))
				current[c.target] = program{p.version, kept}
			}
			t.Parallel() // after the builds, which would otherwise slow down the clusters
			c.run(t, old[c.target], current[c.target])
		})
	}
}
