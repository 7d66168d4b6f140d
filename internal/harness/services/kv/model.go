package kv

import (
	"cmp"
	"slices"

	"github.com/tenet-go/tenet/kv"
)

// model is the state of the store after some command. It shares no logic with
// kv.State. A copy is not affected by the commands that follow: slices are replaced
// or appended to, and pairs never change.
type model struct {
	tick, compacted uint64
	limits          kv.Limits
	origin          string
	leases          []lease // by ID
	// history has the revisions that can be read, and is never empty.
	history []*revision
}

type lease struct {
	id, ttl, renewed uint64
	user             string
}

type revision struct {
	number uint64
	// pairs are in key order, and changes in the order of their operations.
	pairs, changes []*kv.Pair
	// restored says that a restore has skipped the numbers before it.
	restored bool
}

func contains(s kv.Span, key string) bool {
	if s.End == "" {
		return key == s.Key
	}
	return key >= s.Key && (s.End == kv.Last || key < s.End)
}

func within(s kv.Span, pairs []*kv.Pair) (found []kv.Pair) {
	for _, p := range pairs {
		if contains(s, p.Key) {
			found = append(found, *p)
		}
	}
	return found
}

func (v *revision) find(key string) (at int, found bool) {
	return slices.BinarySearchFunc(v.pairs, key, func(p *kv.Pair, key string) int { return cmp.Compare(p.Key, key) })
}

// pair returns the zero pair for a missing key.
func (v *revision) pair(key string) kv.Pair {
	if at, found := v.find(key); found {
		return *v.pairs[at]
	}
	return kv.Pair{}
}

// draft returns the next revision, without changes so far.
func (v *revision) draft() *revision {
	return &revision{number: v.number + 1, pairs: slices.Clone(v.pairs)}
}

func (v *revision) put(o kv.Op) {
	old := v.pair(o.Key)
	p := &kv.Pair{
		Key: o.Key, Value: o.Value, Lease: o.Lease,
		Version: old.Version + 1, CreateRevision: cmp.Or(old.CreateRevision, v.number), ModRevision: v.number,
	}
	if o.Keep&kv.KeepValue != 0 {
		p.Value = old.Value
	}
	if o.Keep&kv.KeepLease != 0 {
		p.Lease = old.Lease
	}
	if at, found := v.find(o.Key); found {
		v.pairs[at] = p
	} else {
		v.pairs = slices.Insert(v.pairs, at, p)
	}
	v.changes = append(v.changes, p)
}

func (v *revision) delete(key string) {
	at, _ := v.find(key)
	v.pairs = slices.Delete(v.pairs, at, at+1)
	v.changes = append(v.changes, &kv.Pair{Key: key, ModRevision: v.number})
}

func (v *revision) get(o kv.Op) kv.Result {
	pairs := within(o.Span, v.pairs)
	r := kv.Result{Count: uint64(len(pairs))}
	if o.Without == kv.WithoutPairs {
		return r
	}
	r.Pairs = pairs[:min(cmp.Or(o.Limit, r.Count), r.Count)]
	if o.Without == kv.WithoutValues {
		for i := range r.Pairs {
			r.Pairs[i].Value = ""
		}
	}
	return r
}

// attached returns the keys of a lease.
func (v *revision) attached(id uint64) (keys []string) {
	for _, p := range v.pairs {
		if p.Lease == id {
			keys = append(keys, p.Key)
		}
	}
	return keys
}

// field returns what a condition with a numeric target compares.
func field(p kv.Pair, t kv.Target) uint64 {
	return [...]uint64{kv.Version: p.Version, kv.CreateRevision: p.CreateRevision, kv.ModRevision: p.ModRevision, kv.Lease: p.Lease}[t]
}

func (v *revision) violates(c kv.Condition) bool {
	pairs := within(c.Span, v.pairs)
	if len(pairs) == 0 {
		if c.Target == kv.Value {
			return true
		}
		pairs = []kv.Pair{{}}
	}
	return slices.ContainsFunc(pairs, func(p kv.Pair) bool {
		order := cmp.Compare(field(p, c.Target), c.Number)
		if c.Target == kv.Value {
			order = cmp.Compare(p.Value, c.Text)
		}
		return ![...]bool{kv.Equal: order == 0, kv.Greater: order > 0, kv.Less: order < 0, kv.NotEqual: order != 0}[c.Relation]
	})
}

func (v *revision) satisfies(t *kv.Txn) bool { return !slices.ContainsFunc(t.If, v.violates) }

// path returns the operations that t executes. Those of a nested transaction follow it.
func (v *revision) path(t *kv.Txn) (ops []kv.Op) {
	branch := t.Else
	if v.satisfies(t) {
		branch = t.Then
	}
	for _, o := range branch {
		if ops = append(ops, o); o.Kind == kv.KindTxn {
			ops = append(ops, v.path(o.Txn)...)
		}
	}
	return ops
}

func (m *model) latest() *revision { return m.history[len(m.history)-1] }

// since returns the history from a revision on.
func (m *model) since(number uint64) []*revision { return m.history[number-m.history[0].number:] }

func (m *model) findLease(id uint64) (at int, found bool) {
	return slices.BinarySearchFunc(m.leases, id, func(l lease, id uint64) int { return cmp.Compare(l.id, id) })
}

func (m *model) hasLease(id uint64) bool {
	_, found := m.findLease(id)
	return found
}

func (m *model) answer(o kv.Outcome, results ...kv.Result) kv.Answer {
	return kv.Answer{Outcome: o, Tick: m.tick, Revision: m.latest().number, Compacted: m.compacted, Results: results}
}

func (m *model) readable(number uint64) kv.Outcome {
	switch {
	case number > m.latest().number:
		return kv.Future
	case number != 0 && number < m.compacted:
		return kv.Compacted
	}
	return kv.Done
}

func (m *model) get(o kv.Op) kv.Answer {
	if outcome := m.readable(o.Revision); outcome != kv.Done {
		return m.answer(outcome)
	}
	return m.answer(kv.Done, m.since(cmp.Or(o.Revision, m.latest().number))[0].get(o))
}

// What a pair and a lease count for, besides key and value.
const pairOverhead, leaseOverhead = 200, 256

func size(p *kv.Pair) uint64 { return pairOverhead + uint64(len(p.Key)+len(p.Value)) }

func (m *model) changes() (all []*kv.Pair) {
	for _, v := range m.history {
		all = append(all, v.changes...)
	}
	return all
}

func (m *model) usage() (u kv.Limits) {
	for _, v := range m.history {
		for _, p := range v.changes {
			u.History += size(p)
		}
	}
	u.Total = u.History
	for _, l := range m.leases {
		u.Total += leaseOverhead + uint64(len(l.user))
	}
	for _, p := range m.history[0].pairs {
		if p.ModRevision < m.compacted {
			u.Total += size(p)
		}
	}
	return u
}
