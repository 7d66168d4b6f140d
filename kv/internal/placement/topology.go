package placement

import (
	"cmp"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// unlisted is the health of a node that holds a replica but is not among the
// caller's nodes.
const unlisted = Leaving + 1

// node is a Node with the state that it will have after the running and the
// planned handoffs.
type node struct {
	Node
	region, zone int // zone indexes topology.zones
	preferred    bool
	weight       weight
	shards       []*shard // before the handoffs
	handoffs     int
	full         bool // takes part in no further handoff
	awaited      bool // a handoff of this pass waits for it, so later passes must not use it
	unreported   bool // weight lacks the size of a shard
	unmeasured   bool // weight lacks the load of a shard
	leading      float64
	transfers    int
}

func (n *node) live() bool { return n.Health == Up || n.Health == Leaving }

func lighter(a, b *node) int {
	return cmp.Or(cmp.Compare(a.weight.sum(), b.weight.sum()), cmp.Compare(a.ID, b.ID))
}

// set is the nodes of a group.
type set []*node

func (s set) count(h Health) (count int) {
	for _, n := range s {
		if n.Health == h {
			count++
		}
	}
	return count
}

func (s set) has(h Health) bool { return s.count(h) > 0 }

func (s set) full() bool { return slices.ContainsFunc(s, func(n *node) bool { return n.full }) }

// spare returns how many more nodes the group can lose. It is negative if the
// group has no quorum.
func (s set) spare() int { return s.count(Up) + s.count(Leaving) - (len(s)/2 + 1) }

func (s set) ids() []machine.NodeID {
	ids := make([]machine.NodeID, len(s))
	for i, n := range s {
		ids[i] = n.ID
	}
	slices.Sort(ids)
	return ids
}

// padded adds dead nodes of old to s, up to size, where that costs no fault
// tolerance. A dead node that nothing replaces is worth keeping: it may return.
func (s set) padded(old set, size int) set {
	for _, n := range old {
		if more := append(slices.Clip(s), n); n.Health == Dead && !slices.Contains(s, n) && len(more) <= size && more.spare() >= s.spare() {
			s = more
		}
	}
	return s
}

// The terms of a set's cost, each of which outweighs all later ones.
const (
	sameRegion   int64 = 1 << 40 // for each pair of replicas in one region
	notPreferred int64 = 1 << 20 // for each replica outside the leader region
	sameZone     int64 = 1       // for each pair of replicas in one zone
)

// costOf returns what n adds to the cost of s.
func (s set) costOf(n *node) (cost int64) {
	if !n.preferred {
		cost = notPreferred
	}
	for _, m := range s {
		if m.region == n.region {
			cost += sameRegion
		}
		if m.zone == n.zone {
			cost += sameZone
		}
	}
	return cost
}

// cost measures how badly s is spread. It is convex in the number of replicas
// in each region and zone, so adding the cheapest node again and again finds
// its minimum, and that minimum has the fewest replicas in any one region.
func (s set) cost() (cost int64) {
	for i, n := range s {
		cost += s[:i].costOf(n)
	}
	return cost
}

// topology indexes the nodes.
type topology struct {
	byID     map[machine.NodeID]*node
	nodes    set   // ascending by ID
	zones    []set // the Up nodes of each zone, the lightest first
	suspects set
	dead     set
	usable   int // nodes that are Up or Suspect
	factor   int // at most usable
}

func newTopology(s Settings, nodes []Node) *topology {
	t := &topology{byID: make(map[machine.NodeID]*node, len(nodes))}
	for _, n := range nodes {
		if t.byID[n.ID] == nil {
			t.byID[n.ID] = &node{Node: n, preferred: s.LeaderRegion == "" || n.Region == s.LeaderRegion}
			t.nodes = append(t.nodes, t.byID[n.ID])
		}
	}
	slices.SortFunc(t.nodes, lighter)
	regions, zones := map[string]int{}, map[[2]string]int{}
	for _, n := range t.nodes {
		n.region, n.zone = intern(regions, n.Region), intern(zones, [2]string{n.Region, n.Zone})
		if n.zone == len(t.zones) {
			t.zones = append(t.zones, nil)
		}
		switch n.Health {
		case Up:
			t.zones[n.zone] = append(t.zones[n.zone], n)
			t.usable++
		case Suspect:
			t.suspects = append(t.suspects, n)
			t.usable++
		case Dead:
			t.dead = append(t.dead, n)
		}
	}
	t.factor = min(max(s.Factor, 1), t.usable)
	return t
}

func intern[K comparable](numbers map[K]int, k K) int {
	if _, ok := numbers[k]; !ok {
		numbers[k] = len(numbers)
	}
	return numbers[k]
}

func (t *topology) lookup(ids []machine.NodeID) set {
	s := make(set, len(ids))
	for i, id := range ids {
		if s[i] = t.byID[id]; s[i] == nil {
			s[i] = &node{Node: Node{ID: id, Health: unlisted}, region: -1, zone: -1}
		}
	}
	return s
}

// choose extends fixed to a set of t.factor nodes. It prefers, in this order,
// nodes that are Up, a good spread, nodes of keep, nodes that are not full, and
// light nodes.
func (t *topology) choose(fixed, keep set) set {
	chosen := append(make(set, 0, t.factor), fixed...)
	for len(chosen) < t.factor {
		var best *node
		var bestRank [4]int64
		consider := func(n *node, isNew int64) {
			if n.Health > Suspect || slices.Contains(chosen, n) {
				return
			}
			rank := [4]int64{int64(n.Health), chosen.costOf(n), isNew, 0}
			if n.full {
				rank[3] = 1
			}
			if c := slices.Compare(rank[:], bestRank[:]); best == nil || c < 0 || c == 0 && lighter(n, best) < 0 {
				best, bestRank = n, rank
			}
		}
		for _, n := range keep {
			consider(n, 0)
		}
		for _, zone := range t.zones {
			if n := lightest(zone, chosen); n != nil {
				consider(n, 1)
			}
		}
		if best == nil || best.Health == Suspect {
			for _, n := range t.suspects {
				consider(n, 1)
			}
		}
		chosen = append(chosen, best)
	}
	return chosen
}

// lightest returns the first node of zone that is not in except, if possible
// one that is not full, or nil.
func lightest(zone, except set) (found *node) {
	for _, n := range zone {
		switch {
		case slices.Contains(except, n):
		case !n.full:
			return n
		case found == nil:
			found = n
		}
	}
	return found
}

// add adds w to the weight of each node of s, and keeps the zones sorted.
func (t *topology) add(s set, w weight) {
	for _, n := range s {
		if n.Health != Up {
			continue
		}
		zone := t.zones[n.zone]
		i := slices.Index(zone, n)
		zone = slices.Delete(zone, i, i+1)
		n.weight = n.weight.plus(w)
		i, _ = slices.BinarySearchFunc(zone, n, lighter)
		t.zones[n.zone] = slices.Insert(zone, i, n)
	}
}
