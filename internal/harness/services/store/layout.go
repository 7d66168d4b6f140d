package store

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// layout returns the latest map that a serving node has had.
func (w *workload) layout() client.Layout {
	for _, id := range w.Serving() {
		c := w.Client(id)
		if c == nil {
			continue
		}
		// The members change without a new version, and the leader knows them best.
		l := handleOf(c).shards.Layout()
		if w.newest.Shards == nil || l.Version > w.newest.Version || l.Version == w.newest.Version && leader(c) == id {
			w.newest = l
		}
	}
	return w.newest
}

func votersOf(l client.Layout) (ids []machine.NodeID) {
	for _, m := range l.Members {
		if m.Kind == replicated.Voter {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// ownerOf returns the shard of a key. It is zero if a client has no map yet.
func ownerOf(l client.Layout, key string) (owner client.Shard) {
	for _, sh := range l.Shards {
		if sh.Span.Key <= key {
			owner = sh
		}
	}
	return owner
}

// shardsOver returns the shards that have keys of a span.
func shardsOver(l client.Layout, span kv.Span) []client.Shard {
	return slices.DeleteFunc(slices.Clone(l.Shards), func(sh client.Shard) bool {
		return !sh.Span.Contains(span.Key) && !span.Contains(sh.Span.Key)
	})
}

// redundant demands the full number of replicas of each shard and of the map.
func (w *workload) redundant(context.Context, *service.Client) error {
	l := w.layout()
	check := func(what string, nodes []machine.NodeID) error {
		if faulty := w.notServing(nodes); len(nodes)-len(faulty) < w.factor {
			return fmt.Errorf("%s is on the nodes %v, of which %v do not serve", what, nodes, faulty)
		}
		return nil
	}
	for _, sh := range l.Shards {
		if err := check(fmt.Sprint("shard ", sh.Number), sh.Nodes); err != nil {
			return err
		}
	}
	return check("the map", votersOf(l))
}

// running returns the serving members that are not down.
func (w *workload) running() []machine.NodeID {
	return slices.DeleteFunc(w.Serving(), func(id machine.NodeID) bool { return w.Client(id) == nil })
}

// copying reports whether a handoff is in progress, or a replica still awaits its keys.
func (w *workload) copying() bool {
	filling := func(r client.Replica) bool { return r.Phase == shard.Filling }
	return w.layout().Handoffs > 0 || slices.ContainsFunc(w.running(), func(id machine.NodeID) bool {
		return slices.ContainsFunc(handleOf(w.Client(id)).shards.Replicas(), filling)
	})
}

// shardsOn returns the numbers of the shards that a node must have, in order.
func shardsOn(l client.Layout, id machine.NodeID) []int {
	numbers := []int{0}
	for _, sh := range l.Shards {
		if slices.Contains(sh.Nodes, id) {
			numbers = append(numbers, sh.Number)
		}
	}
	slices.Sort(numbers)
	return numbers
}

// settled returns an error unless all running members have the same map, without
// handoffs, in which each shard has the right number of replicas among them, and
// unless each holds its shards and nothing else.
func (w *workload) settled() error {
	l, live := w.layout(), w.running()
	if l.Version == 0 || l.ReplicationFactor != w.factor || l.Handoffs+l.Retired > 0 {
		return fmt.Errorf("the map is %+v, expected the factor %d and no handoffs", l, w.factor)
	}
	for _, sh := range l.Shards {
		if len(sh.Nodes) != min(w.factor, len(live)) || slices.ContainsFunc(sh.Nodes, func(id machine.NodeID) bool { return !slices.Contains(live, id) }) {
			return fmt.Errorf("shard %d is on the nodes %v, expected %d of %v", sh.Number, sh.Nodes, w.factor, live)
		}
	}
	sizes, largest := map[int]uint64{}, uint64(cmp.Or(w.shardBytes(w.Settings), client.DefaultShardBytes))
	for _, id := range live {
		shards := handleOf(w.Client(id)).shards
		var have []int
		for _, p := range shards.Replicas() {
			size, known := sizes[p.Shard]
			if p.Shard == 0 && p.Keys > 0 || p.Shard > 0 && p.Phase != shard.Serving || known && size != p.Bytes || p.Keys > 1 && p.Bytes > largest {
				return fmt.Errorf("node %d has shard %d, %v, with %d keys in %d bytes; others have %d bytes", id, p.Shard, p.Phase, p.Keys, p.Bytes, size)
			}
			have, sizes[p.Shard] = append(have, p.Shard), p.Bytes
		}
		if want := shardsOn(l, id); !slices.Equal(have, want) || shards.Layout().Version != l.Version {
			return fmt.Errorf("node %d has the shards %v in version %d, expected %v in version %d", id, have, shards.Layout().Version, want, l.Version)
		}
	}
	return nil
}

// wellPlaced returns an error unless each shard and the map's voters are in as many
// regions as possible, and each shard is led from the preferred region if it can be.
func (w *workload) wellPlaced() error {
	regions := func(nodes ...machine.NodeID) map[string]bool {
		all := map[string]bool{}
		for _, id := range nodes {
			all[regionOf(w.Settings, id)] = true
		}
		return all
	}
	l, live, preferred := w.layout(), w.running(), regionOf(w.Settings, 1)
	spread := func(nodes []machine.NodeID) bool {
		return len(regions(nodes...)) == min(len(nodes), len(regions(live...)))
	}
	if voters := votersOf(l); len(voters) != min(max(w.factor, 3), len(live)) || !spread(voters) {
		return fmt.Errorf("the voters of the map are %v of the nodes %v in %d regions", voters, live, w.Int("regions"))
	}
	for _, sh := range l.Shards {
		if id := w.leaderOf(sh); id == 0 || !spread(sh.Nodes) || regions(sh.Nodes...)[preferred] && !regions(id)[preferred] {
			return fmt.Errorf("shard %d is on %v of the nodes %v in %d regions, with the leader %d", sh.Number, sh.Nodes, live, w.Int("regions"), id)
		}
	}
	return w.settled()
}

// leaderOf returns the node that takes itself for the leader of a shard, or 0.
func (w *workload) leaderOf(sh client.Shard) machine.NodeID {
	for _, id := range w.running() {
		for _, r := range handleOf(w.Client(id)).shards.Replicas() {
			if leader, _ := r.Node.Leader(); r.Shard == sh.Number && leader == id {
				return id
			}
		}
	}
	return 0
}
