//go:build extended

package main

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// storeStarter returns a function that starts nodes of a static store, and adds them
// to peers and stores.
func storeStarter(t *testing.T, founders machine.NodeID, peers replicated.Peers, stores map[machine.NodeID]*cluster.Store) func(...machine.NodeID) {
	dir, listeners := t.TempDir(), map[machine.NodeID]net.Listener{}
	return func(ids ...machine.NodeID) {
		for _, id := range ids {
			l, err := net.Listen("tcp", "127.0.0.1:0")
			require.NoError(t, err)
			peers[id], listeners[id] = l.Addr().String(), l
		}
		for _, id := range ids {
			c := cluster.Config{Config: replicated.Config{
				ID: id, Dir: filepath.Join(dir, fmt.Sprint(id)), Peers: maps.Clone(peers), Join: id > founders, SegmentBytes: 1 << 16, Network: given{transport.TCP, listeners[id]},
			}}
			c.Eventual.Partitions = 1
			s, err := cluster.Start(t.Context(), c)
			require.NoError(t, err)
			t.Cleanup(func() { _ = s.Close(t.Context()) }) // the context has ended
			stores[id] = s
		}
	}
}

func TestNodeOnAStoreWithOneShard(t *testing.T) {
	sample.Deep(t)
	peers, stores := replicated.Peers{}, map[machine.NodeID]*cluster.Store{}
	start := storeStarter(t, 3, peers, stores)
	start(1, 2, 3)
	start(4)
	start(5)
	refused := func(want string, args ...string) {
		t.Helper()
		code, _, errs := tenet(t, "", append(append([]string{"node"}, args...), peers[1])...)
		require.NotEqual(t, exitHolds, code, args)
		require.Contains(t, errs, want, args)
	}
	const whole = "changes its members as a whole"
	refused(whole, "add", "--learner", "4="+peers[4])
	refused(whole, "add", "--witness", "4="+peers[4])
	refused(whole, "add", "--group", "1", "4="+peers[4])
	refused(whole, "remove", "--group", "1", "3")
	refused("add --replace", "remove", "3") // there would be fewer nodes than copies of an eventual key

	client, err := replicated.Dial(t.Context(), []string{peers[1]}, replicated.ClientConfig{})
	require.NoError(t, err)
	require.ErrorContains(t, client.Add(t.Context(), replicated.Member{ID: 4, Address: peers[4]}), whole)
	require.ErrorContains(t, client.Remove(t.Context(), 3), whole)
	require.ErrorContains(t, client.Demote(t.Context(), 3), whole)
	require.NoError(t, client.Transfer(t.Context(), 2))
	require.NoError(t, client.Close())

	for _, id := range []machine.NodeID{4, 5} {
		learner := replicated.Member{ID: id, Address: peers[id], Kind: replicated.Learner}
		require.NoError(t, firstShard(stores[1]).Add(t.Context(), learner))
	}
	refused(whole, "promote", "4")
	refused("would make voters", "add", "4="+peers[4])
	require.NotContains(t, do(t, "node", "remove", "5", peers[1]), peers[5])
	require.Regexp(t, `\n4 +voter`, do(t, "node", "add", "4="+peers[4], peers[1]))
	require.NotContains(t, do(t, "node", "remove", "3", peers[1]), peers[3])
}

// firstShard can change the members of only that shard, as the commands of release 7 could.
func firstShard(s *cluster.Store) *replicated.Node { return s.Shards().Nodes()[0] }

func TestNodeReplacesAndRemovesTwoDeadNodes(t *testing.T) {
	sample.Deep(t) // it waits for the dead nodes in real time
	peers, stores := replicated.Peers{}, map[machine.NodeID]*cluster.Store{}
	start := storeStarter(t, 5, peers, stores)
	start(1, 2, 3, 4, 5)
	_, err := kv.In[int](stores[1], "").Put(t.Context(), "x", 7)
	require.NoError(t, err)
	require.NoError(t, errors.Join(stores[4].Close(t.Context()), stores[5].Close(t.Context())))
	code, _, errs := tenet(t, "", "node", "remove", "--timeout", "3s", "4", peers[1])
	require.NotEqual(t, exitHolds, code, errs)

	start(6, 7)
	members := do(t, "node", "add", "--timeout", "3m", "--replace", "4,5", "6="+peers[6]+",7="+peers[7], peers[1])
	require.Regexp(t, `\n3 +voter.*\n6 +voter.*\n7 +voter.*\n$`, members)
	require.NoError(t, errors.Join(stores[6].Close(t.Context()), stores[7].Close(t.Context())))
	require.Regexp(t, `\n1 .*\n2 .*\n3 .*\n$`, do(t, "node", "remove", "--timeout", "3m", "6,7", peers[1]))
}

func TestTheStepsThatRepairPrintsReplaceANodeThatIsDown(t *testing.T) {
	sample.Deep(t) // it waits for the dead node in real time
	dir, peers, listeners := t.TempDir(), replicated.Peers{}, map[machine.NodeID]net.Listener{}
	listen := func(id machine.NodeID, address string) {
		l, err := net.Listen("tcp", address)
		require.NoError(t, err)
		peers[id], listeners[id] = l.Addr().String(), l
	}
	start := func(args ...string) *cluster.Store {
		set := flag.NewFlagSet("", flag.ContinueOnError)
		config := cluster.Flags(set)
		require.NoError(t, set.Parse(append(args, "-cluster", "shop", "-replication-factor", "3")))
		c := config()
		c.Network, c.SegmentBytes, c.ElectionTimeout, c.Eventual.Partitions = given{transport.TCP, listeners[c.ID]}, 1<<16, 200*time.Millisecond, 1
		s, err := cluster.Start(t.Context(), c)
		require.NoError(t, err)
		t.Cleanup(func() { _ = s.Close(t.Context()) }) // the context has ended
		return s
	}
	var s *cluster.Store
	for id := range machine.NodeID(3) {
		listen(id+1, "127.0.0.1:0")
	}
	for _, id := range []string{"1", "2", "3"} {
		s = start("-id", id, "-dir", filepath.Join(dir, id), "-peers", peers.String())
	}
	levels := []kv.Consistency{kv.Strong, kv.Eventual}
	for _, level := range levels {
		_, err := kv.In[int](s, "", level).Put(t.Context(), "x", 7)
		require.NoError(t, err)
	}
	require.NoError(t, s.Shards().Split(t.Context(), "m")) // so that the store is no longer static
	require.NoError(t, s.Close(t.Context()))
	listen(4, peers[3])

	code, _, errs := tenet(t, "", "node", "repair", "--log", "raft", "--dir", filepath.Join(dir, "3"))
	require.NotEqual(t, exitHolds, code)
	steps := strings.Split(strings.NewReplacer("NEW_ID", "4", "NEW_ADDRESS", peers[4], "PEER_ID", "1", "PEER_ADDRESS", peers[1], "'", "").Replace(errs), "\n")[2:5]
	arguments := func(step int, program string) []string {
		words := strings.Fields(steps[step])
		require.Equal(t, program, words[0])
		return words[1:]
	}
	require.NoError(t, os.Rename(arguments(0, "mv")[0], arguments(0, "mv")[1]))
	s = start(arguments(1, "PROGRAM")...)
	require.Regexp(t, `\n1 .*\n2 .*\n4 .*\n$`, do(t, arguments(2, "tenet")...))
	for _, level := range levels {
		e, err := kv.In[int](s, "", level).Get(t.Context(), "x")
		require.NoError(t, err)
		require.Equal(t, 7, e.Value)
	}
}

func TestNodeOnAStore(t *testing.T) {
	sample.Deep(t)
	dir, peers := t.TempDir(), replicated.Peers{}
	start := func(id machine.NodeID, name string) *cluster.Store {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		peers[id] = l.Addr().String()
		c := cluster.Config{ReplicationFactor: 1, ShardBytes: -1, Config: replicated.Config{
			ID: id, Dir: filepath.Join(dir, name), Peers: replicated.Peers{1: peers[1], id: peers[id]}, Join: id > 1, SegmentBytes: 1 << 16, Network: given{transport.TCP, l},
		}}
		s, err := cluster.Start(t.Context(), c)
		require.NoError(t, err)
		t.Cleanup(func() { _ = s.Close(t.Context()) }) // the context has ended
		return s
	}
	s, file := start(1, "old"), filepath.Join(dir, "backup")
	_, err := kv.In[int](s, "").Put(t.Context(), "x", 7)
	require.NoError(t, err)
	require.Regexp(t, `\n\d+ +"m\\xff" +1 `, do(t, "node", "split", `"m\xff"`, peers[1]))
	require.Contains(t, do(t, "node", "status", peers[1]), "replication factor 1")
	require.Contains(t, do(t, "node", "status", "--json", peers[1]), `"replication_factor": 1`)
	code, verified, _ := tenet(t, "", "node", "verify", peers[1])
	require.Equal(t, exitUndecided, code)
	require.Contains(t, verified, "shard 0: 1 replicas have the digest")
	require.Contains(t, verified, "not compared: the causal and eventual keys")
	require.Contains(t, verified, "not compared: shard 0, because it has only one replica")
	require.Regexp(t, `^shard 0: 1 replicas are compacted\nshard \d+: 1 replicas`, do(t, "node", "compact", peers[1]))
	do(t, "node", "backup", peers[1], "-o", file)
	start(2, "joined")
	require.Contains(t, do(t, "node", "add", "--zone", "b", "2="+peers[2], peers[1]), peers[2])
	members, err := s.Members(t.Context())
	require.NoError(t, err)
	require.Equal(t, "b", members[1].Zone, "the ring of the eventual keys has the node")

	for args, says := range map[string]string{
		"remove 9 " + peers[1]:                                            "node 9 is not a member",
		"promote 2 " + peers[1]:                                           "repeat tenet node add",
		"add --witness 3=a:1 " + peers[1]:                                 "no witnesses",
		"move --to 1,x k " + peers[1]:                                     "expected a node ID",
		"move --to 9 k " + peers[1]:                                       "node 9 is not a member",
		"repair --yes --log raft --dir " + filepath.Join(dir, "old"):      "tenet node add --replace",
		"recover --yes --dir " + filepath.Join(dir, "old"):                "restore a backup",
		"restore --id 1 --peers 1=a:1 " + file + " --dir " + dir + "/old": "expected an empty directory",
	} {
		code, _, errs := tenet(t, "", append([]string{"node"}, strings.Fields(args)...)...)
		require.NotEqual(t, exitHolds, code, args)
		require.Contains(t, errs, says)
	}

	require.Contains(t, do(t, "node", "restore", "--id", "1", "--peers", "1="+peers[1], "--dir", filepath.Join(dir, "new"), file), "1 strong, 0 causal")
	e, err := kv.In[int](start(1, "new"), "").Get(t.Context(), "x")
	require.NoError(t, err)
	require.Equal(t, 7, e.Value)
}
