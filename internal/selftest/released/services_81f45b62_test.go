//go:build extended

package released

// This file and transactions_test.go also run at the releases since 81f45b62.
// They must use only the API of that commit.

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet"
	counters "github.com/tenet-go/tenet/counter/named/group"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

var fixturesSince81f45b62 = []fixture{
	{"named-journal", startNamedJournal, replicated.Raft, true},
	{"named-store", startNamedStore, replicated.Raft, true},
	{"counters-by-name", startCountersByName, nil, true},
	{"coordinator-replicated", startReplicatedCoordinator, replicated.Raft, true},
}

// namedConfig is the configuration of a founder. slot selects its name, address
// and data directory. Its node ID is a random one, which it has stored.
func (e *env) namedConfig(slot machine.NodeID) replicated.Config {
	c := e.config(slot)
	c.ID = 0
	c.Peers = nil
	c.Naming = replicated.Naming{
		Name:      fmt.Sprint("node", slot),
		Advertise: peers[slot],
		Seeds:     []string{peers[1], peers[2], peers[3]},
		Founders:  []string{"node1", "node2", "node3"},
	}
	return c
}

// startFounders starts the nodes concurrently, because founders wait for each
// other.
func startFounders[N tenet.Service](e *env, start func(slot machine.NodeID) (N, error)) []N {
	nodes := make([]N, len(peers))
	errs := make([]error, len(peers))
	var starting sync.WaitGroup
	for i, slot := range peers.IDs() {
		starting.Go(func() { nodes[i], errs[i] = start(slot) })
	}
	starting.Wait()
	for i, n := range nodes {
		if errs[i] == nil {
			e.stops = append(e.stops, func() error { return n.Shutdown(e.ctx()) })
		}
	}
	require.NoError(e, errors.Join(errs...))
	return nodes
}

// describeMembers shows the node IDs. They would change if a node did not
// recognize its data, and joined anew.
func describeMembers(n *replicated.Node) (text string) {
	for _, m := range n.Members() {
		text += fmt.Sprintln("member", m.ID, m.Kind, m.Address)
	}
	return text
}

func startNamedJournal(e *env) service {
	journals := make([]journal, len(peers))
	nodes := startFounders(e, func(slot machine.NodeID) (*replicated.Node, error) {
		return replicated.Start(e.ctx(), &journals[slot-1], e.namedConfig(slot))
	})
	return service{
		nodes: nodes,
		write: func(p phase) { e.printf("result %s", must(nodes[0].Do(e.ctx(), p.String()))) },
		pad:   func() { must(nodes[2].Do(e.ctx(), "padding")) },
		dump: func() {
			e.agree(func(i int) (text string) {
				require.NoError(e, nodes[i].Read(e.ctx(), func() { text = journals[i].text }))
				return text + "\n" + describeMembers(nodes[i])
			})
		},
	}
}

// startNamedStore starts a kv/cluster, which has decided its members by
// consensus because it has names.
func startNamedStore(e *env) service {
	stores := startFounders(e, func(slot machine.NodeID) (*cluster.Store, error) {
		return cluster.Start(e.ctx(), cluster.Config{Config: e.namedConfig(slot), Splits: []string{"m"}})
	})
	if !e.restarted {
		// The release's saved token is about a store with other node IDs.
		e.token = new(kv.Session).Token()
	}
	s := storeService(e, stores)
	for _, store := range stores {
		s.nodes = append(s.nodes, store.Shards().Nodes()...)
	}
	dumpKeys := s.dump
	s.dump = func() {
		dumpKeys()
		e.agree(func(i int) string { return describeMembers(stores[i].Shards().Nodes()[0]) })
	}
	return s
}

// Virtual time begins in the year 2000, so the last counter does not expire.
var (
	views         = counters.Key{Name: "views"}
	stock         = counters.Key{Name: "stock", Bounded: true}
	expiringViews = counters.Key{Name: "views", Expires: time.Date(2001, 1, 1, 0, 0, 0, 0, time.UTC)}
)

func (e *env) startCounters(c tenet.Config) *counters.Counters {
	c.SnapshotBytes = 0 // the service refuses this setting
	node := must(tenet.StartCounters(e.ctx(), c, counters.Config{}))
	e.stops = append(e.stops, func() error { return node.Shutdown(e.ctx()) })
	return node
}

// startCountersByName starts three nodes. Each phase has its own decimal digits
// in the values, so a transcript shows which update is lost or doubled.
func startCountersByName(e *env) service {
	var nodes []*counters.Counters
	for _, id := range peers.IDs() {
		nodes = append(nodes, e.startCounters(e.config(id)))
	}
	return service{
		write: func(p phase) {
			node := nodes[p-1]
			unit := []int64{1, 100, 10_000}[p-1]
			must(node.Add(e.ctx(), views, -7*unit))
			must(node.Add(e.ctx(), expiringViews, 3*unit))
			must(node.Add(e.ctx(), stock, 50*unit))
			must(nodes[p%3].Add(e.ctx(), stock, -8*unit)) // fetches rights
			addAtTemporaryMember(e, node, 3+machine.NodeID(p), unit)
		},
		pad: func() {
			for _, node := range nodes {
				must(node.Add(e.ctx(), counters.Key{Name: "padding"}, 1))
			}
		},
		dump: func() {
			e.agree(func(i int) (text string) {
				node := nodes[i]
				text += fmt.Sprintln("views", must(node.Value(e.ctx(), views)))
				text += fmt.Sprintln("expiring views", must(node.Value(e.ctx(), expiringViews)))
				text += fmt.Sprintln("stock", must(node.Value(e.ctx(), stock)))
				text += fmt.Sprintln("counters", must(node.Len(e.ctx())))
				text += fmt.Sprintln("members", must(node.Members(e.ctx())))
				return text
			})
			requireRightsAddUp(e, nodes[0])
		},
	}
}

// addAtTemporaryMember leaves updates and rights of a node that was removed.
func addAtTemporaryMember(e *env, member *counters.Counters, id machine.NodeID, n int64) {
	address := fmt.Sprintf("node%d:7000", id)
	c := e.config(id)
	c.Dir = e.TempDir() // not part of the fixture
	c.Peers = replicated.Peers{1: peers[1], id: address}
	c.Join = true
	temporary := e.startCounters(c)
	require.NoError(e, member.AddMember(e.ctx(), id, address))
	must(temporary.Add(e.ctx(), stock, n))
	require.NoError(e, member.RemoveMember(e.ctx(), id))
}

// requireRightsAddUp sells exactly the whole stock, and puts it back.
func requireRightsAddUp(e *env, node *counters.Counters) {
	all := must(node.Value(e.ctx(), stock))
	must(node.Add(e.ctx(), stock, -all))
	_, err := node.Add(e.ctx(), stock, -1)
	require.ErrorIs(e, err, counters.ErrSoldOut)
	must(node.Add(e.ctx(), stock, all))
}
