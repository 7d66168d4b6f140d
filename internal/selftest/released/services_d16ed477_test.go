//go:build extended

package released

// This file and journal_test.go also run at the releases since d16ed477. They
// must use only the API of that commit.

import (
	"bytes"
	"crypto/ed25519"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/stretchr/testify/require"

	benor "github.com/tenet-go/tenet/benor/group"
	bft "github.com/tenet-go/tenet/bft/group"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

var fixturesSinceD16ed477 = []fixture{
	{"crashed", startCrashed, replicated.Raft, true},
	{"changing-raft", startChanging, replicated.Raft, true},
	{"changing-multipaxos", startChanging, replicated.MultiPaxos, true},
	{"converted", startConverted, replicated.Raft, true},
	{"on-disk-raft", startOnDisk, replicated.Raft, true},
	{"on-disk-multipaxos", startOnDisk, replicated.MultiPaxos, true},
	{"placed", startPlaced, replicated.Raft, true},
	{"bft", startBFT, nil, true},
	{"benor", startBenOr, nil, false},
}

// startCrashed starts kv after a power loss of all nodes.
func startCrashed(e *env) service {
	s := startKV(e)
	s.check = func() {
		torn := must(s.nodes[2].Status())
		require.NotEmpty(e, torn.Log.Recovery, "node 3 finds a torn write")
		require.False(e, torn.Log.Corrupt)
		for _, n := range s.nodes[:2] {
			require.Equal(e, torn.Last+2, must(n.Status()).Last, "the others have the torn entry and the last write")
		}
	}
	return s
}

// startChanging starts kv in the middle of a change that demotes nodes 2 and 3.
func startChanging(e *env) service {
	s := startKV(e)
	voters := func(n *replicated.Node) []replicated.Member {
		return slices.DeleteFunc(n.Members(), func(m replicated.Member) bool { return m.Kind != replicated.Voter })
	}
	s.check = func() {
		e.network.Isolate("node1")
		e.network.Isolate("node2")
		settle()
		require.NotEqual(e, "leader", must(s.nodes[0].Status()).Role, "node 1 still needs a majority of the old voters")
		e.network.Rejoin("node1")
		e.network.Rejoin("node2")
		require.NoError(e, s.nodes[0].Read(e.ctx(), func() {}))
		settle()
		for _, n := range s.nodes {
			require.Len(e, voters(n), 1, "the change ends without another request")
			require.False(e, must(n.Status()).Changing)
		}
	}
	return s
}

// startConverted starts kv on directories that 20c9781 created, and that the
// release has converted.
func startConverted(e *env) service {
	oldest := must(os.ReadFile(e.segments(1)[0]))
	files := must(filepath.Glob(filepath.Join(e.config(1).Dir, "IDENTITY*")))
	s := startKV(e)
	s.check = func() {
		require.EqualValues(e, 1, binary.LittleEndian.Uint32(oldest[8:]), "the oldest segment has the version of 20c9781")
		require.Len(e, files, 2, "the conversion has made a copy of IDENTITY")
	}
	return s
}

// startOnDisk starts an rsm.Persistent application. Node 3 loses its commits
// since the last sync, so it needs the log's tail, which the others must skip.
func startOnDisk(e *env) service {
	databases, stored := map[machine.NodeID]*database{}, map[machine.NodeID]string{}
	open := func(id machine.NodeID) *database {
		file := filepath.Join(e.dir, fmt.Sprint("database", id))
		if id == 0 {
			file = filepath.Join(e.TempDir(), "database")
		}
		d := openDatabase(file, id != 3)
		databases[id], stored[id] = d, d.text
		return d
	}
	write := func(p phase, do func(string) string) { e.printf("result %s", do(p.String())) }
	s := replicate(e, open, write, func(d *database) string { return d.text + "\n" })
	s.check = func() {
		require.Equal(e, map[machine.NodeID]string{1: "snapshot;tail;", 2: "snapshot;tail;", 3: "snapshot;"}, stored)
		for i, n := range s.nodes {
			var restored string
			require.NoError(e, n.Read(e.ctx(), func() { restored = databases[machine.NodeID(i+1)].restored }))
			require.Empty(e, restored, "node %d resumes from its database", i+1)
		}
	}
	return s
}

// storeConfig turns off splits and merges by size, which would undo the splits
// of the fixture.
func (e *env) storeConfig(id machine.NodeID) cluster.Config {
	return cluster.Config{Config: e.config(id), ReplicationFactor: 2, ShardBytes: -1}
}

// startStores starts the nodes concurrently, as they require after a restore.
func startStores(e *env) []*cluster.Store {
	stores, errs := make([]*cluster.Store, len(peers)), make([]error, len(peers))
	var starting sync.WaitGroup
	for i, id := range peers.IDs() {
		starting.Go(func() { stores[i], errs[i] = cluster.Start(e.ctx(), e.storeConfig(id)) })
	}
	starting.Wait()
	for _, s := range stores {
		if s != nil {
			e.stops = append(e.stops, func() error { return s.Close(e.ctx()) })
		}
	}
	require.NoError(e, errors.Join(errs...))
	return stores
}

// startPlaced starts a store that has each shard on two nodes. Each phase splits
// a shard, so both the snapshots and the log tails have a handoff.
func startPlaced(e *env) service {
	stores := startStores(e)
	keys := storeService(e, stores)
	awaitHandoffs := func() {
		for ctx := e.ctx(); ; time.Sleep(time.Second) {
			require.NoError(e, ctx.Err())
			if l := stores[0].Shards().Layout(); l.Version > 0 && l.Handoffs+l.Retired == 0 {
				return
			}
		}
	}
	s := service{
		write: func(p phase) {
			keys.write(p)
			require.NoError(e, stores[0].Shards().Split(e.ctx(), []string{"m", "z/t", "a/t"}[p-1]))
			awaitHandoffs()
		},
		pad: func() {
			awaitHandoffs()
			for _, store := range stores {
				for _, n := range store.Shards().Nodes() {
					must(n.Do(e.ctx(), "padding"))
				}
			}
		},
		dump: func() {
			keys.dump()
			e.erase(`(/new=\w+) revision \d+`) // each move by the placement policy raises it
			e.agree(func(i int) (text string) {
				for _, shard := range stores[i].Shards().Layout().Shards {
					text += fmt.Sprintf("shard from %q on %d nodes\n", shard.Span.Key, len(shard.Nodes))
				}
				return text
			})
		},
		check: func() { checkPlaced(e, stores) },
	}
	for _, store := range stores {
		s.nodes = append(s.nodes, store.Shards().Nodes()[0]) // has the map
	}
	return s
}

// checkPlaced prints the replicas that the nodes have found on their disks.
// Later, the placement policy is free to move them.
func checkPlaced(e *env, stores []*cluster.Store) {
	withSnapshot, copies := map[bool]int{}, map[int]int{}
	for i, store := range stores {
		for _, r := range store.Shards().Replicas()[1:] {
			e.printf("node %d has shard %d", i+1, r.Shard)
			withSnapshot[must(r.Node.Status()).Snapshot > 0]++
			copies[r.Shard]++
		}
	}
	require.Positive(e, withSnapshot[true], "replicas with a snapshot")
	require.Positive(e, withSnapshot[false], "replicas with their handoff in the log")
	for shard, n := range copies {
		require.Equal(e, 2, n, "the replicas of shard %d", shard)
	}
}

// openStoreBackup restores the backup of the placed store, and returns the
// transcript without what a restore replaces: revisions and session tokens.
func (e *env) openStoreBackup() string {
	backup := e.read("store.backup")
	info, err := cluster.CheckBackup(strings.NewReader(backup))
	require.NoError(e, err)
	e.printf("backup of %s, application %s, origin %s, time %v", info.Cluster, info.Application, info.Origin, info.Time.UTC())
	e.printf("limits %d %d, keys %v, leased %d", info.Limits.Total, info.Limits.History, info.Keys, info.Leased)
	for _, id := range peers.IDs() {
		require.Equal(e, info, must(cluster.Restore(e.storeConfig(id), strings.NewReader(backup))))
	}
	e.token = new(kv.Session).Token()
	e.start = func(e *env) service { return storeService(e, startStores(e)) }
	e.transcript(nil)
	e.erase(` revision \d+|session .*\n`)
	return e.out.String()
}

// erase removes each match from the transcript, except for its first group.
func (e *env) erase(pattern string) {
	text := regexp.MustCompile(pattern).ReplaceAllString(e.out.String(), "$1")
	e.out.Reset()
	e.out.WriteString(text)
}

// startBFT starts four nodes, and a client whose key has number 0.
func startBFT(e *env) service {
	key := func(i int) ed25519.PrivateKey {
		return ed25519.NewKeyFromSeed(bytes.Repeat([]byte{byte(i)}, ed25519.SeedSize))
	}
	public := func(i int) ed25519.PublicKey { return key(i).Public().(ed25519.PublicKey) }
	members := bft.Membership{Clients: []ed25519.PublicKey{public(0)}, CheckpointBlocks: 14}
	for id := 1; id <= 4; id++ {
		members.Nodes = append(members.Nodes, bft.Member{Address: fmt.Sprintf("node%d:7000", id), Key: public(id)})
	}
	apps := map[*bft.Node]*journal{}
	for id := 1; id <= 4; id++ {
		c, app := e.config(machine.NodeID(id)), &journal{}
		n := must(bft.Start(app, bft.Config{Members: members, Key: key(id), Dir: c.Dir, Network: c.Network, SegmentBytes: c.SegmentBytes}))
		e.stops, apps[n] = append(e.stops, func() error { return n.Shutdown(e.ctx()) }), app
	}
	client := must(bft.NewClient(bft.ClientConfig{Members: members, Key: key(0), Network: e.network.Host("client")}))
	e.stops = append(e.stops, client.Close)
	state := func(n *bft.Node) (j journal) {
		require.NoError(e, n.ReadStale(func() { j = *apps[n] }))
		return j
	}
	pads := 0
	return service{
		write: func(p phase) { e.printf("result %s", must(client.Do(e.ctx(), p.String()))) },
		pad: func() {
			if pads++; pads%4 == 0 { // signatures do not compress
				must(client.Do(e.ctx(), "padding"))
			}
		},
		dump: func() {
			text := must(client.Query(e.ctx(), ""))
			e.printf("%s", text)
			for n := range apps {
				require.Equal(e, text, state(n).text, "node %d", n.Status().ID)
				require.Empty(e, n.Proofs(), "no node has voted twice")
			}
		},
		check: func() {
			for n := range apps {
				require.Equal(e, "snapshot;", state(n).restored, "the certified snapshot of node %d", n.Status().ID)
			}
		},
	}
}

// startBenOr starts a decision for each phase, and an open one. In the open one,
// only node 1 ran at the release, and voted yes.
func startBenOr(e *env) service {
	const open = 0
	proposals := [...]bool{open: true, inSnapshot: true, inTail: false, afterOpen: true}
	var decisions [len(proposals)][]*benor.Decision
	for _, id := range peers.IDs() {
		h := e.host(id)
		for i := range decisions {
			if i != open || id == 1 || e.writing == 0 {
				decisions[i] = append(decisions[i], must(benor.Start(h, benor.Config{ID: uint64(i + 1)})))
			}
		}
	}
	return service{
		write: func(p phase) {
			require.Equal(e, proposals[p], must(decisions[p][0].Propose(e.ctx(), proposals[p])))
			if p == inTail {
				_, err := decisions[open][0].Propose(e.ctx(), proposals[open])
				require.ErrorIs(e, err, machine.ErrUnknown)
			}
		},
		pad: func() {},
		dump: func() {
			for number, d := range decisions {
				if phase(number) == afterOpen && !e.restarted {
					continue
				}
				e.agree(func(i int) string { // nodes that have lost their votes decide the opposite
					return fmt.Sprintf("proposed %v, decided %v", proposals[number], must(d[i].Propose(e.ctx(), !proposals[number])))
				})
			}
		},
	}
}
