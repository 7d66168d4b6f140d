package kv_test

import (
	"slices"
	"strings"

	"github.com/tenet-go/tenet/kv"
)

// reference is a State as a list of all changes that there ever were, and scans.
// It forgets nothing. It shares the types of commands and answers, and nothing
// else.
type reference struct {
	tick, revision, compacted uint64
	changes                   []kv.Pair
	leases                    []refLease
}

type refLease struct {
	id, ttl, renewed uint64
	user             string
}

// at returns the pairs of a revision in the order of their keys.
func (m *reference) at(revision uint64) (pairs []kv.Pair) {
	for _, c := range m.changes {
		if c.ModRevision > revision {
			break
		}
		pairs = slices.DeleteFunc(pairs, func(p kv.Pair) bool { return p.Key == c.Key })
		if c.Version > 0 {
			pairs = append(pairs, c)
		}
	}
	slices.SortFunc(pairs, func(a, b kv.Pair) int { return strings.Compare(a.Key, b.Key) })
	return pairs
}

func includes(s kv.Span, key string) bool {
	switch s.End {
	case "":
		return key == s.Key
	case kv.Last:
		return key >= s.Key
	}
	return key >= s.Key && key < s.End
}

func (m *reference) in(s kv.Span, revision uint64) (pairs []kv.Pair) {
	for _, p := range m.at(revision) {
		if includes(s, p.Key) {
			pairs = append(pairs, p)
		}
	}
	return pairs
}

func (m *reference) get(o kv.Op, now uint64) kv.Result {
	if o.Revision != 0 {
		now = o.Revision
	}
	pairs := m.in(o.Span, now)
	r := kv.Result{Count: uint64(len(pairs))}
	for i, p := range pairs {
		if o.Without == kv.WithoutPairs || o.Limit > 0 && i >= int(o.Limit) {
			break
		}
		if o.Without == kv.WithoutValues {
			p.Value = ""
		}
		r.Pairs = append(r.Pairs, p)
	}
	return r
}

func (m *reference) apply(c kv.Command) kv.Answer {
	if c.Seen == m.tick {
		m.tick++
		for _, l := range slices.Clone(m.leases) {
			if l.renewed+l.ttl < m.tick {
				m.revoke(l.id)
			}
		}
	}
	a := kv.Answer{Outcome: kv.Done}
	switch do := c.Do.(type) {
	case *kv.Txn:
		a = m.transact(do, c.User)
	case kv.Grant:
		if m.lease(do.Lease) >= 0 {
			a.Outcome = kv.LeaseExists
			break
		}
		m.leases = append(m.leases, refLease{do.Lease, do.TTL, m.tick, c.User})
		slices.SortFunc(m.leases, func(a, b refLease) int { return int(a.id) - int(b.id) })
	case kv.Renew:
		if m.foreign(do.Lease, c.User) {
			a.Outcome = kv.NotOwner
		} else if i := m.lease(do.Lease); i >= 0 {
			m.leases[i].renewed = m.tick
		} else {
			a.Outcome = kv.NoLease
		}
	case kv.Revoke:
		if a.Outcome = kv.NotOwner; !m.foreign(do.Lease, c.User) {
			a.Outcome = m.revoke(do.Lease)
		}
	case kv.Compact:
		switch {
		case do.Revision <= m.compacted:
			a.Outcome = kv.Compacted
		case do.Revision > m.revision:
			a.Outcome = kv.Future
		default:
			m.compacted = do.Revision
		}
	}
	a.Tick, a.Revision, a.Compacted = m.tick, m.revision, m.compacted
	return a
}

func (m *reference) lease(id uint64) int {
	return slices.IndexFunc(m.leases, func(l refLease) bool { return l.id == id })
}

func (m *reference) revoke(id uint64) kv.Outcome {
	i := m.lease(id)
	if i < 0 {
		return kv.NoLease
	}
	m.leases = slices.Delete(m.leases, i, i+1)
	pairs := m.at(m.revision)
	for _, p := range pairs {
		if p.Lease == id {
			m.changes = append(m.changes, kv.Pair{Key: p.Key, ModRevision: m.revision + 1})
		}
	}
	m.settle()
	return kv.Done
}

// settle begins the next revision if there are changes of it.
func (m *reference) settle() {
	if n := len(m.changes); n > 0 {
		m.revision = max(m.revision, m.changes[n-1].ModRevision)
	}
}

func (m *reference) foreign(id uint64, user string) bool {
	return user != "" && slices.ContainsFunc(m.leases, func(l refLease) bool { return l.id == id && l.user != user })
}

// path returns the operations that a transaction comes to.
func (m *reference) path(t *kv.Txn) (ops []kv.Op) {
	for _, o := range map[bool][]kv.Op{true: t.Then, false: t.Else}[m.hold(t.If)] {
		if ops = append(ops, o); o.Txn != nil {
			ops = append(ops, m.path(o.Txn)...)
		}
	}
	return ops
}

func (m *reference) transact(t *kv.Txn, user string) kv.Answer {
	a, ops := kv.Answer{Outcome: kv.Done}, m.path(t)
	if !m.hold(t.If) {
		a.Outcome = kv.Otherwise
	}
	for _, o := range ops {
		if o.Kind == kv.KindPut && o.Lease != 0 && m.lease(o.Lease) < 0 {
			return kv.Answer{Outcome: kv.NoLease}
		}
		if m.foreign(o.Lease, user) {
			return kv.Answer{Outcome: kv.NotOwner}
		}
		if o.Keep != kv.KeepNothing && len(m.in(o.Span, m.revision)) == 0 {
			return kv.Answer{Outcome: kv.NoKey}
		}
	}
	for _, o := range ops {
		switch {
		case o.Kind != kv.KindGet || o.Revision == 0:
		case o.Revision < m.compacted:
			return kv.Answer{Outcome: kv.Compacted}
		case o.Revision > m.revision:
			return kv.Answer{Outcome: kv.Future}
		}
	}
	now := m.revision + 1
	for _, o := range ops {
		var r kv.Result
		before := m.in(o.Span, now)
		switch o.Kind {
		case kv.KindTxn:
			if m.hold(o.Txn.If) {
				r.Count = 1
			}
		case kv.KindGet:
			r = m.get(o, now)
		case kv.KindPut:
			p := kv.Pair{o.Key, o.Value, now, now, 1, o.Lease}
			if len(before) > 0 {
				p.CreateRevision, p.Version = before[0].CreateRevision, before[0].Version+1
				if o.Keep == kv.KeepValue || o.Keep == kv.KeepBoth {
					p.Value = before[0].Value
				}
				if o.Keep == kv.KeepLease || o.Keep == kv.KeepBoth {
					p.Lease = before[0].Lease
				}
			}
			m.changes = append(m.changes, p)
		case kv.KindDelete:
			r.Count = uint64(len(before))
			for _, p := range before {
				m.changes = append(m.changes, kv.Pair{Key: p.Key, ModRevision: now})
			}
		}
		if o.Previous {
			r.Pairs = before
		}
		a.Results = append(a.Results, r)
	}
	m.settle()
	return a
}

func (m *reference) hold(all []kv.Condition) bool {
	for _, c := range all {
		pairs := m.in(c.Span, m.revision)
		if len(pairs) == 0 {
			if c.Target == kv.Value {
				return false
			}
			pairs = []kv.Pair{{}}
		}
		for _, p := range pairs {
			number := map[kv.Target]uint64{kv.Version: p.Version, kv.CreateRevision: p.CreateRevision, kv.ModRevision: p.ModRevision, kv.Lease: p.Lease}[c.Target]
			less, equal := number < c.Number, number == c.Number
			if c.Target == kv.Value {
				less, equal = p.Value < c.Text, p.Value == c.Text
			}
			if !map[kv.Relation]bool{kv.Equal: equal, kv.NotEqual: !equal, kv.Less: less, kv.Greater: !less && !equal}[c.Relation] {
				return false
			}
		}
	}
	return true
}

// told returns the changes of a span from a revision on.
func (m *reference) told(c kv.Changes) (changes, before []kv.Pair) {
	for _, p := range m.changes {
		if p.ModRevision < c.From || !includes(c.Span, p.Key) {
			continue
		}
		changes = append(changes, p)
		one := kv.Pair{}
		if old := m.in(kv.Span{Key: p.Key}, p.ModRevision-1); len(old) > 0 && p.ModRevision > m.compacted {
			one = old[0]
		}
		before = append(before, one)
	}
	return changes, before
}
