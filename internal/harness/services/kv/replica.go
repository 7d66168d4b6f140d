package kv

import (
	"cmp"
	"context"
	"reflect"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
)

// content is all that a replica stores.
type content struct {
	Tick, Revision, Compacted uint64
	Limits, Usage             kv.Limits
	Leases                    []kv.LeaseState
	Attached                  []attachment
	// Oldest has the pairs of the compacted revision, and Previous the pair that
	// each of the Changes has replaced.
	Pairs, Oldest, Changes, Previous []kv.Pair
}

type attachment struct {
	Lease uint64
	Key   string
}

var inspect = service.NewOp("kv.inspect", func(ctx context.Context, n Node, _ service.None) (c content, err error) {
	if err := n.Log.Read(ctx, func() {}); err != nil {
		return c, err
	}
	n.Service.View(func(s *kv.State) {
		c = contentOf(s)
		err = s.Err()
	})
	return c, err
})

// contentOf is valid only if s.Err returns nil afterwards.
func contentOf(s *kv.State) content {
	c := content{Revision: s.Revision(), Compacted: s.Compacted(), Limits: s.Limits(), Usage: s.Usage()}
	c.Tick, _ = s.Time()
	for _, l := range s.Leases() {
		c.Leases = append(c.Leases, l)
		for _, key := range s.LeaseKeys(l.Lease) {
			c.Attached = append(c.Attached, attachment{l.Lease, key})
		}
	}
	for p := range s.Pairs(kv.Get(everything)) { //nolint:errcheck // an error comes with an empty pair, which fails the comparison
		c.Pairs = append(c.Pairs, p)
	}
	for p := range s.Pairs(kv.Op{Kind: kv.KindGet, Span: everything, Revision: max(c.Compacted, 1)}) { //nolint:errcheck // an error comes with an empty pair, which fails the comparison
		c.Oldest = append(c.Oldest, p)
	}
	for from := c.Compacted; from <= c.Revision; {
		a := s.Changes(kv.Changes{Span: everything, From: from, Previous: true})
		if a.Err() != nil || a.Revision < from {
			break
		}
		c.Changes, c.Previous = append(c.Changes, a.Results[0].Pairs...), append(c.Previous, a.Results[1].Pairs...)
		from = a.Revision + 1
	}
	return c
}

func (m *model) content() content {
	c := content{
		Tick: m.tick, Revision: m.latest().number, Compacted: m.compacted, Limits: m.limits, Usage: m.usage(),
		Pairs: within(everything, m.latest().pairs), Oldest: within(everything, m.history[0].pairs),
	}
	for _, l := range m.leases {
		c.Leases = append(c.Leases, kv.LeaseState{Lease: l.id, TTL: l.ttl, Left: l.renewed + l.ttl - m.tick, User: l.user})
		for _, key := range m.latest().attached(l.id) {
			c.Attached = append(c.Attached, attachment{l.id, key})
		}
	}
	before := &revision{}
	for _, v := range m.history {
		for _, p := range v.changes {
			c.Changes, c.Previous = append(c.Changes, *p), append(c.Previous, before.pair(p.Key))
		}
		before = v
	}
	return c
}

// compareReplica demands that the whole state of a node is one of the model.
func (w *workload) compareReplica(ctx context.Context, c *service.Client) error {
	floor := w.floor()
	got, err := inspect.Call(ctx, c, service.None{})
	if err != nil {
		return err
	}
	var closest *model
	if w.locate(floor, func(m *model) bool {
		if m.tick != got.Tick || m.latest().number != got.Revision {
			return false
		}
		closest = cmp.Or(closest, m)
		return reflect.DeepEqual(got, m.content())
	}) == nil {
		state, expected := showBoth(got, cmp.Or(closest, w.now()).content())
		w.Failf(replicasAgree, "%s has the state\n%s\nexpected\n%s", c.Name, state, expected)
	}
	return nil
}
