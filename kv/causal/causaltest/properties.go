package causaltest

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/kv/causal"
)

// The names of the properties.
const (
	Durable      = "what is shown or answered is durable"
	Closed       = "no write is shown without those that it depends on"
	ValuesFollow = "the values are those that no write has replaced, in one order"
	Consistent   = "the history of the sessions is causally consistent"
	Bounded      = "logs and messages have their sizes"
	Converges    = "all living nodes show the same"
)

func safety() []explore.Property {
	return []explore.Property{
		{Name: Durable, Kind: explore.Always, Holds: durable},
		{Name: Closed, Kind: explore.Always, Holds: eachNode(closed)},
		{Name: ValuesFollow, Kind: explore.Always, Holds: eachNode(valuesFollow)},
		{Name: Consistent, Kind: explore.Always, Holds: func(w *explore.World) error { return ghostOf(w).verdict() }},
		{Name: Bounded, Kind: explore.Always, Holds: bounded},
	}
}

func eachNode(holds func(*Ghost, *causal.Replica) error) func(*explore.World) error {
	return func(w *explore.World) error {
		for _, n := range w.Nodes {
			if err := holds(ghostOf(w), diskOf(n)); err != nil {
				return fmt.Errorf("node %d %w", n.ID, err)
			}
		}
		return nil
	}
}

func durable(w *explore.World) error {
	for _, n := range w.Nodes {
		if n.Up() && !bytes.Equal(nodeOf(n).Shown().AppendTo(nil), diskOf(n).AppendTo(nil)) {
			return fmt.Errorf("node %d shows %v, but its storage has %v", n.ID, nodeOf(n).Shown(), diskOf(n))
		}
		if n.Up() && nodeOf(n).Err() != nil {
			return nodeOf(n).Err()
		}
		for node, count := range diskOf(n).Seen().All() {
			if has := diskOf(w.Nodes[node-1]).Seen().Count(node); has < count {
				return fmt.Errorf("node %d exposes %d writes of node %d, but only %d are durable there", n.ID, count, node, has)
			}
		}
	}
	for k, f := range ghostOf(w).fates {
		if f.status == wrong {
			return fmt.Errorf("the response to request %d does not match the request", k+1)
		}
		if f.status == told && f.dot.Count > 0 && !diskOf(w.Nodes[f.dot.Node-1]).Seen().Has(f.dot) {
			return fmt.Errorf("write %d is acknowledged, but is not durable at node %d", k+1, f.dot.Node)
		}
	}
	return nil
}

// in reports whether the operation is a write that a vector has.
func (f *fate) in(v clock.Vector) bool { return f.dot.Count > 0 && v.Has(f.dot) }

func closed(g *Ghost, r *causal.Replica) error {
	for k, f := range g.fates {
		if f.in(r.Seen()) && !causal.Covers(r.Seen(), f.past) {
			return fmt.Errorf("shows %v with write %d, which depends on %v", r.Seen(), k+1, f.past)
		}
	}
	return nil
}

// valuesFollow computes the values from what the sessions have asked for.
func valuesFollow(g *Ghost, r *causal.Replica) error {
	ops := g.config.Ops
	var want []int
	overwritten := make([]clock.Vector, mostKeys+1)
	replaced := make([]bool, len(ops)+1)
	for k, f := range g.fates {
		if !f.in(r.Seen()) {
			continue
		}
		if ops[k].Kind != Delete {
			want = append(want, k+1)
		}
		if ops[k].Kind == Put {
			overwritten[ops[k].Key].Merge(f.past)
			continue
		}
		for _, v := range g.lastRead(k) {
			replaced[v] = true
		}
	}
	want = slices.DeleteFunc(want, func(v int) bool { return replaced[v] || g.fates[v-1].in(overwritten[ops[v-1].Key]) })
	slices.SortFunc(want, func(a, b int) int {
		f, o := g.fates[a-1], g.fates[b-1]
		return cmp.Or(ops[a-1].Key-ops[b-1].Key, cmp.Compare(total(f.past), total(o.past)), f.dot.Compare(o.dot))
	})
	if got := numbers(r.Values()); !slices.Equal(got, want) {
		return fmt.Errorf("shows %v with the values %v, expected %v", r.Seen(), got, want)
	}
	return nil
}

func total(v clock.Vector) (sum uint64) {
	for _, count := range v.All() {
		sum += count
	}
	return sum
}

func bounded(w *explore.World) error {
	c := ghostOf(w).config
	for i, n := range w.Nodes {
		if logged := len(diskOf(n).Log()); logged > c.LogSize {
			return fmt.Errorf("node %d has %d updates in its log, expected at most %d", n.ID, logged, c.LogSize)
		}
		if n.Up() && len(nodeOf(n).Held()) > c.HoldSize {
			return fmt.Errorf("node %d holds %d messages, expected at most %d", n.ID, len(nodeOf(n).Held()), c.HoldSize)
		}
		for at := range w.Inboxes[i].Len() {
			m := w.Inboxes[i].At(at).Message
			updates, _ := m.(causal.Updates)
			part, _ := m.(causal.Part)
			if len(updates.List)+len(part.Values) > c.PerMessage {
				return fmt.Errorf("node %d is sent %v, expected at most %d updates", n.ID, m, c.PerMessage)
			}
		}
	}
	return nil
}

// converges compares vectors. That the values follow from them is another property.
func converges(w *explore.World) error {
	var first *explore.Node
	for _, n := range w.Nodes {
		if slices.Contains(ghostOf(w).config.Dead, n.ID) {
			continue
		}
		first = cmp.Or(first, n)
		if !n.Up() || len(nodeOf(n).Queued()) > 0 {
			return fmt.Errorf("node %d is down, or has pending writes", n.ID)
		}
		if a, b := diskOf(first).Seen(), diskOf(n).Seen(); a.Compare(b) != clock.Equal {
			return fmt.Errorf("node %d shows %v, and node %d shows %v", first.ID, a, n.ID, b)
		}
	}
	return nil
}
