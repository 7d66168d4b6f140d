package main

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"time"
	"unsafe"

	"github.com/buraksezer/consistent"
	"github.com/cespare/xxhash/v2"
	"github.com/dgryski/go-jump"
	"github.com/dgryski/go-rendezvous"
	"github.com/golang/groupcache/consistenthash"

	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
)

// locate returns the name of the node that keeps a key.
type locate func(key string) string

// method is a way to place each key on one node. Nodes are named by numbers.
type method struct {
	name string
	new  func(nodes []string) (locate, error)
}

var methods = []method{
	{"`kv/ring`, 256 partitions", ours(256)},
	{"`kv/ring`, 8,192 partitions", ours(8192)},
	{"buraksezer/consistent, 271 partitions", bounded(271)},
	{"buraksezer/consistent, 8,191 partitions", bounded(8191)},
	{"groupcache's ring, 160 points a node", func(nodes []string) (locate, error) {
		m := consistenthash.New(160, func(b []byte) uint32 { return uint32(xxhash.Sum64(b)) })
		for _, n := range nodes {
			m.Add(n)
		}
		return m.Get, nil
	}},
	{"go-rendezvous", func(nodes []string) (locate, error) { return rendezvous.New(nodes, xxhash.Sum64String).Lookup, nil }},
	{"go-jump", func(nodes []string) (locate, error) {
		return func(key string) string { return nodes[jump.Hash(xxhash.Sum64String(key), len(nodes))] }, nil
	}},
	{"hash modulo nodes", func(nodes []string) (locate, error) {
		return func(key string) string { return nodes[xxhash.Sum64String(key)%uint64(len(nodes))] }, nil
	}},
}

func ours(partitions int) func([]string) (locate, error) {
	return func(nodes []string) (locate, error) {
		c := ring.Config{Replicas: 1, Partitions: partitions}
		var names []string // by ID
		for _, name := range nodes {
			id, err := strconv.Atoi(name)
			if err != nil {
				return nil, err
			}
			c.Nodes = append(c.Nodes, ring.Node{ID: machine.NodeID(id)})
			names = append(names, make([]string, max(id+1-len(names), 0))...)
			names[id] = name
		}
		r, err := ring.New(c)
		return func(key string) string { return names[r.Owners(r.Partition(key))[0]] }, err
	}
}

type member string

func (m member) String() string { return string(m) }

type hasher struct{}

func (hasher) Sum64(b []byte) uint64 { return xxhash.Sum64(b) }

// bounded has the bound on loads of kv/ring, and as many points as the other ring.
func bounded(partitions int) func([]string) (locate, error) {
	return func(nodes []string) (locate, error) {
		var members []consistent.Member
		for _, n := range nodes {
			members = append(members, member(n))
		}
		c := consistent.New(members, consistent.Config{Hasher: hasher{}, PartitionCount: partitions, ReplicationFactor: 160, Load: 1.125})
		// It takes bytes, and is not charged for a copy of the key.
		return func(key string) string { return c.LocateKey(unsafe.Slice(unsafe.StringData(key), len(key))).String() }, nil
	}
}

// spread is how well a method places keys. All is in shares of a node.
type spread struct{ fullest, emptiest, joined, left float64 }

// names returns the names of the nodes of a cluster. They are of one length:
// groupcache's ring gives point 1 of node 11 and point 11 of node 1 one place.
func names(cluster, nodes int) (all []string) {
	for i := range nodes {
		all = append(all, strconv.Itoa(10_000+1000*cluster+i))
	}
	return all
}

// spread places keys on a cluster, on the same with a further node, and on the
// same without the node in its middle.
func (m method) spread(cluster, nodes int, keys []string) (spread, error) {
	all := names(cluster, nodes+1)
	var at [3]locate
	for i, members := range [][]string{all[:nodes], all, slices.Concat(all[:nodes/2], all[nodes/2+1:nodes])} {
		var err error
		if at[i], err = m.new(members); err != nil {
			return spread{}, err
		}
	}
	load, joined, left := map[string]float64{}, 0.0, 0.0
	for _, key := range keys {
		node := at[0](key)
		load[node]++
		if at[1](key) != node {
			joined++
		}
		if at[2](key) != node {
			left++
		}
	}
	share := float64(len(keys)) / float64(nodes)
	s := spread{emptiest: 1, joined: joined / float64(len(keys)) * float64(nodes+1), left: left / share}
	for _, node := range all[:nodes] {
		s.fullest, s.emptiest = max(s.fullest, load[node]/share), min(s.emptiest, load[node]/share)
	}
	return s, nil
}

// lookup returns the nanoseconds of a lookup, with keys that are in the cache.
func (b *bench) lookup(at locate, keys []string) float64 {
	var turns []sample
	for range b.turns {
		s, began, node := sample{}, time.Now(), ""
		for ; s.took < b.turn/10; s.took = time.Since(began) {
			for _, key := range keys {
				node = at(key)
			}
			s.calls += len(keys)
		}
		runtime.KeepAlive(node)
		turns = append(turns, s)
	}
	return 1e9 / middle(turns).rate()
}

func keyNames(count int) []string {
	keys := make([]string, count)
	for i := range keys {
		keys[i] = fmt.Sprintf("carts/%010d", i)
	}
	return keys
}

func (b *bench) ring(ctx context.Context) error {
	const clusters = 5
	keys := keyNames(500_000)
	b.heading(2, "nodes", "method", "lookup, ns", "fullest node", "emptiest node", "moved by a join", "moved by a departure")
	for _, nodes := range []int{9, 99} {
		for _, m := range methods {
			if !b.wants(m.name) {
				continue
			}
			var mean spread
			for cluster := range clusters {
				s, err := m.spread(cluster, nodes, keys)
				if err := cmp.Or(err, ctx.Err()); err != nil {
					return err
				}
				mean = spread{mean.fullest + s.fullest/clusters, mean.emptiest + s.emptiest/clusters, mean.joined + s.joined/clusters, mean.left + s.left/clusters}
			}
			at, err := m.new(names(0, nodes))
			if err != nil {
				return err
			}
			fmt.Fprintf(b.out, "| %d | %s | %s | %.2f | %.2f | %.2f | %.2f |\n", nodes, m.name, short(b.lookup(at, keys[:1<<14])), mean.fullest, mean.emptiest, mean.joined, mean.left)
		}
	}
	return nil
}
