package eventualtest

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/kv/eventual"
)

// The properties that always hold.
const (
	NothingIsLost  = "an acknowledged value is on W disks until a client that has seen it replaces it"
	NothingReturns = "W disks know for ever what an acknowledged write has replaced"
	ReadsSeeWrites = "with R + W > N, a read reflects each write that was acknowledged before it"
	ReadsSeeReads  = "with 2R > N too, a read does not go back behind the values of an earlier one"
)

// The properties that hold eventually.
const (
	Converges   = "all owners have the same siblings, and no tombstones"
	HintsGo     = "nodes keep only what they own"
	RequestsEnd = "each request ends"
)

func safety() []explore.Property {
	return []explore.Property{
		{Name: NothingIsLost, Kind: explore.Always, Holds: nothingIsLost},
		{Name: NothingReturns, Kind: explore.Always, Holds: nothingReturns},
		{Name: ReadsSeeWrites, Kind: explore.Always, Holds: func(w *explore.World) error { return props.Failure(ghostOf(w).missedWrite) }},
		{Name: ReadsSeeReads, Kind: explore.Always, Holds: func(w *explore.World) error { return props.Failure(ghostOf(w).missedRead) }},
	}
}

func liveness() []explore.Property {
	return []explore.Property{
		{Name: Converges, Kind: explore.Eventually, Holds: converged},
		{Name: HintsGo, Kind: explore.Eventually, Holds: noHints},
		{Name: RequestsEnd, Kind: explore.Eventually, Holds: noRequests},
	}
}

func ghostOf(w *explore.World) *Ghost             { return w.Ghost.(*Ghost) }
func storageOf(n *explore.Node) *eventual.Storage { return n.Durable.(*eventual.Storage) }
func nodeOf(n *explore.Node) *eventual.Node       { return n.Innermost().(*eventual.Node) }

// copies are what the disks know of a key, in the order of the nodes.
type copies []eventual.Entry

// disks returns the copies of each key.
func disks(w *explore.World) []copies {
	all := make([]copies, ghostOf(w).config.keys())
	for key := range all {
		all[key] = make(copies, len(w.Nodes))
		for i, n := range w.Nodes {
			all[key][i] = storageOf(n).Get(keyNames[key])
		}
	}
	return all
}

// count returns how many copies have a sibling, and how many know that it was
// replaced.
func (c copies) count(s eventual.Sibling) (having, burying int) {
	for _, e := range c {
		if slices.Contains(e.Siblings, s) {
			having++
		} else if e.Seen.Has(s.Dot) {
			burying++
		}
	}
	return having, burying
}

// truth returns the Puts whose values some copies have and none takes for
// replaced, if at least so many copies have them.
func (c copies) truth(least int) (puts opSet) {
	for _, e := range c {
		for _, s := range e.Siblings {
			if having, burying := c.count(s); having >= least && burying == 0 {
				puts.add(writer(s))
			}
		}
	}
	return puts
}

func nothingIsLost(w *explore.World) error {
	g := ghostOf(w)
	replaceable := g.replaceable()
	for key, c := range disks(w) {
		kept := c.truth(g.config.W)
		for i, op := range g.config.Ops {
			if op.Kind == Put && op.Key == key+1 && g.clients[i].status == done && !replaceable.has(i+1) && !kept.has(i+1) {
				return fmt.Errorf("the value %d was acknowledged, but the disks have %v", i+1, c)
			}
		}
	}
	return nil
}

func nothingReturns(w *explore.World) error {
	g, all := ghostOf(w), disks(w)
	for i, op := range g.config.Ops {
		for _, s := range g.context(op).Siblings {
			if _, burying := all[op.Key-1].count(s); g.clients[i].status == done && burying < g.config.W {
				return fmt.Errorf("write %d replaced %v, but fewer than W disks record that: %v", i+1, s, all[op.Key-1])
			}
		}
	}
	return nil
}

// latest returns the storage of a node that has the latest ring.
func latest(w *explore.World) *eventual.Storage {
	return storageOf(slices.MaxFunc(w.Nodes, func(a, b *explore.Node) int {
		return int(storageOf(a).Ring().Version) - int(storageOf(b).Ring().Version)
	}))
}

func converged(w *explore.World) error {
	last := latest(w)
	for p := range last.Ring().Partitions {
		for _, id := range last.Placement().Owners(p) {
			s := storageOf(w.Nodes[id-1])
			if s.Epoch() != last.Epoch() || s.Waiting(p) {
				return fmt.Errorf("node %d does not serve partition %d in %v", id, p, last.Epoch())
			}
			for _, e := range s.Entries(p) {
				if !e.Seen.Empty() {
					return fmt.Errorf("node %d keeps %v", id, e)
				}
			}
		}
	}
	for key, c := range disks(w) {
		owners := last.Placement().Owners(last.Placement().Partition(keyNames[key]))
		for _, id := range owners {
			if writers(c[id-1]) != c.truth(1) || !slices.Equal(c[id-1].Siblings, c[owners[0]-1].Siblings) {
				return fmt.Errorf("the owners are %v, but the disks have %v", owners, c)
			}
		}
	}
	return nil
}

func noHints(w *explore.World) error {
	for _, n := range w.Nodes {
		s := storageOf(n)
		for p := range s.Ring().Partitions {
			if s.Len(p) > 0 && !slices.Contains(s.Placement().Owners(p), n.ID) {
				return fmt.Errorf("node %d stores %v of partition %d, which it does not own", n.ID, s.Entries(p), p)
			}
		}
	}
	return nil
}

func noRequests(w *explore.World) error {
	if i := slices.IndexFunc(ghostOf(w).clients, func(c client) bool { return c.status == asked }); i >= 0 {
		return fmt.Errorf("operation %d has no response", i+1)
	}
	return nil
}
