package kvtest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/kv"
)

// The names of the properties.
const (
	// Atomicity says that a transaction takes the branch that its conditions choose,
	// and carries it out in one revision, or is refused and changes nothing.
	Atomicity = "transactions are atomic"
	// ReplicasAgree says that a replica has the revision of its index, reads each
	// revision since its compaction as it was made, and refuses all others.
	ReplicasAgree = "replicas agree"
	// KeysEndWithTheirLease says that no key outlives its lease.
	KeysEndWithTheirLease = "keys end with their lease"
	// ReadsAreFresh says that a read sees a revision that is at least the one at its
	// beginning.
	ReadsAreFresh = "reads are fresh"
	// WatchHasNoGap says that the watcher is told each change once, in the order of
	// the revisions.
	WatchHasNoGap = "a watch has no gap"
	// ReplicasCatchUp says that in the end all replicas have the last revision.
	ReplicasCatchUp = "replicas catch up"
)

func properties(c *Config) []explore.Property {
	property := func(name string, kind explore.Kind, holds func(*ghost, *explore.World) error) explore.Property {
		return explore.Property{Name: name, Kind: kind, Holds: func(w *explore.World) error { return holds(w.Ghost.(*ghost), w) }}
	}
	all := []explore.Property{
		property(Atomicity, explore.Always, (*ghost).atomicity),
		property(ReplicasAgree, explore.Always, (*ghost).replicasAgree),
		property(KeysEndWithTheirLease, explore.Always, (*ghost).keysEndWithTheirLease),
		property(ReadsAreFresh, explore.Always, (*ghost).readsAreFresh),
		property(WatchHasNoGap, explore.Always, (*ghost).watchHasNoGap),
		property(ReplicasCatchUp, explore.Eventually, (*ghost).replicasCatchUp),
	}
	for _, name := range c.Situations {
		all = append(all, props.Goal(name, func(w *explore.World) bool {
			g := w.Ghost.(*ghost)
			return len(g.log) > 0 && situations[name](g, w)
		}))
	}
	return all
}

func nodeOf(n *explore.Node) *node { return n.Innermost().(*node) }

// find returns the pair of a key, or the zero pair.
func find(pairs []kv.Pair, key string) kv.Pair {
	if at := slices.IndexFunc(pairs, func(p kv.Pair) bool { return p.Key == key }); at >= 0 {
		return pairs[at]
	}
	return kv.Pair{}
}

func sorted(pairs []kv.Pair) []kv.Pair {
	return slices.SortedFunc(slices.Values(pairs), func(p, q kv.Pair) int { return strings.Compare(p.Key, q.Key) })
}

// shows reports whether the pairs are those of a revision.
func (g *ghost) shows(revision uint64, pairs []kv.Pair) bool {
	return revision-1 < uint64(len(g.history)) && slices.Equal(g.history[revision-1], pairs)
}

// last returns the last command, and the answers before and after it.
func (g *ghost) last() (do kv.Action, before, after told) {
	n := len(g.log)
	if n == 0 {
		return nil, before, after
	}
	return must(kv.DecodeCommand(g.log[n-1].command)).Do, g.at(n - 1), g.at(n)
}

func (g *ghost) atomicity(w *explore.World) error {
	do, before, after := g.last()
	t, is := do.(*kv.Txn)
	if !is {
		return nil
	}
	want, ops := told{outcome: kv.Done, revision: before.revision, pairs: slices.Clone(before.pairs)}, t.Then
	if slices.ContainsFunc(t.If, func(c kv.Condition) bool { return find(before.pairs, c.Key).ModRevision != c.Number }) {
		want.outcome, ops = kv.Otherwise, t.Else
	}
	if nodeOf(w.Nodes[0]).renewed() == 0 && slices.ContainsFunc(ops, func(o kv.Op) bool { return o.Lease != 0 }) {
		want.outcome, ops = kv.NoLease, nil
	}
	for _, o := range ops {
		want.pairs = slices.DeleteFunc(want.pairs, func(p kv.Pair) bool { return o.Contains(p.Key) })
		if o.Kind == kv.KindPut {
			p := find(before.pairs, o.Key)
			p.Key, p.Value, p.Lease, p.ModRevision, p.Version = o.Key, o.Value, o.Lease, before.revision+1, p.Version+1
			if p.Version == 1 {
				p.CreateRevision = p.ModRevision
			}
			want.pairs = sorted(append(want.pairs, p))
		}
	}
	if !slices.Equal(want.pairs, before.pairs) {
		want.revision++
	}
	if after.outcome != want.outcome || after.revision != want.revision || !slices.Equal(after.pairs, want.pairs) {
		return fmt.Errorf("the last transaction is %v, expected %v", after, want)
	}
	return nil
}

func (g *ghost) replicasAgree(w *explore.World) error {
	for _, n := range w.Nodes {
		if !n.Up() {
			continue
		}
		r := nodeOf(n)
		now := r.get(0)
		if want := g.at(r.applied).revision; now.Revision != want {
			return fmt.Errorf("replica %d has revision %d at index %d, expected %d", n.ID, now.Revision, r.applied, want)
		}
		for revision := max(now.Compacted, 2) - 1; revision <= now.Revision+1; revision++ {
			got, want := r.get(revision), kv.Done
			if revision < now.Compacted {
				want = kv.Compacted
			} else if revision > now.Revision {
				want = kv.Future
			}
			if got.Outcome != want || want == kv.Done && !g.shows(revision, pairsOf(got)) {
				return fmt.Errorf("replica %d reads revision %d as %+v, but the history of revisions is %v", n.ID, revision, got, g.history)
			}
		}
	}
	return nil
}

func (g *ghost) keysEndWithTheirLease(w *explore.World) error {
	for _, n := range w.Nodes {
		if !n.Up() {
			continue
		}
		var keys []string
		for _, p := range g.at(nodeOf(n).applied).pairs {
			if p.Lease != 0 {
				keys = append(keys, p.Key)
			}
		}
		if known := nodeOf(n).state.LeaseKeys(lease); !slices.Equal(keys, known) {
			return fmt.Errorf("the keys %q are attached to the lease, but replica %d would delete %q when it expires", keys, n.ID, known)
		}
	}
	return nil
}

func (g *ghost) readsAreFresh(*explore.World) error {
	switch {
	case g.stale:
		return fmt.Errorf("stale read: it returned revision %d, but a later one existed when it began", g.read.revision)
	case g.read.outcome == kv.Done && !g.shows(g.read.revision, g.read.pairs):
		return fmt.Errorf("a read returned %v, but the history of revisions is %v", g.read, g.history)
	}
	return nil
}

func (g *ghost) watchHasNoGap(*explore.World) error {
	var want []kv.Change
	for r := max(g.from, 2); r < g.next && r <= uint64(len(g.history)); r++ {
		var pairs []kv.Pair
		for _, key := range [...]string{a, b} {
			if p := find(g.history[r-1], key); g.config.Watched.Contains(key) && p != find(g.history[r-2], key) {
				p.Key, p.ModRevision = key, r // of a deletion too
				pairs = append(pairs, p)
			}
		}
		if pairs != nil {
			want = append(want, kv.Change{Revision: r, Pairs: pairs})
		}
	}
	same := func(x, y kv.Change) bool { return x.Revision == y.Revision && slices.Equal(sorted(x.Pairs), y.Pairs) }
	if !slices.EqualFunc(g.changes, want, same) {
		return fmt.Errorf("from revision %d on, the watcher received %v, expected %v", g.from, g.changes, want)
	}
	return nil
}

func (g *ghost) replicasCatchUp(w *explore.World) error {
	for _, n := range w.Nodes {
		if !n.Up() || nodeOf(n).state.Revision() != uint64(len(g.history)) {
			return fmt.Errorf("replica %d does not have revision %d", n.ID, len(g.history))
		}
	}
	return nil
}

// The reachability goals that show that the properties are not vacuous.
const (
	Otherwise = "a condition fails, and the other branch changes a key"
	Expired   = "a lease expires with its keys"
	Lagging   = "a read waits for a replica that lags"
	Passed    = "a compaction passes the watcher, who is then told of a deletion in its revision"
	Ahead     = "the watcher is ahead of a replica that has a snapshot"
)

var situations = map[string]func(g *ghost, w *explore.World) bool{
	Otherwise: func(g *ghost, _ *explore.World) bool {
		_, before, after := g.last()
		return after.outcome == kv.Otherwise && after.revision > before.revision
	},
	Expired: func(g *ghost, _ *explore.World) bool {
		do, before, after := g.last()
		return do == kv.Pass{} && after.revision > before.revision
	},
	Lagging: func(g *ghost, w *explore.World) bool {
		return slices.ContainsFunc(w.Nodes, func(n *explore.Node) bool { return n.Up() && nodeOf(n).applied < g.index })
	},
	Passed: func(g *ghost, _ *explore.World) bool {
		return g.from > 2 && len(g.changes) > 0 && g.changes[0].Revision == g.from && g.changes[0].Pairs[0].Version == 0
	},
	Ahead: func(g *ghost, w *explore.World) bool {
		return slices.ContainsFunc(w.Nodes, func(n *explore.Node) bool {
			return n.Up() && nodeOf(n).saved > 0 && nodeOf(n).state.Revision()+1 < g.next
		})
	},
}
