package kv

import (
	"slices"

	"github.com/tenet-go/tenet/kv"
)

// execution is a copy of a model that executes one command.
type execution struct {
	model
	// created has the new revisions, even if the command compacts them.
	created []*revision
	// user is that of the command. It is empty while leases expire.
	user string
	// rules has no EtcdSizes.
	rules kv.Rules
}

func (e *execution) execute(c kv.Command) kv.Answer {
	if c.Seen == e.tick {
		e.endTick()
	}
	e.user = c.User
	outcome := kv.Done
	switch do := c.Do.(type) {
	case *kv.Txn:
		a := e.transact(do)
		if a.Err() == nil {
			e.trim()
		}
		return a
	case kv.Grant:
		outcome = e.grant(do)
	case kv.Renew:
		outcome = e.renew(do.Lease)
	case kv.Revoke:
		outcome = e.revoke(do.Lease)
	case kv.Compact:
		outcome = e.compact(do.Revision)
	case kv.Resize:
		e.limits = do.Limits
		e.trim()
	}
	return e.answer(outcome)
}

func (e *execution) commit(v *revision) {
	if len(v.changes) > 0 {
		e.history, e.created = append(e.history, v), append(e.created, v)
	}
}

func (e *execution) endTick() {
	const batch = 1000
	removed := 0
	for _, l := range e.leases {
		if l.renewed+l.ttl <= e.tick {
			removed += 1 + len(e.latest().attached(l.id))
			e.revoke(l.id)
		}
		if e.rules.PacedExpiry && removed >= batch {
			return
		}
	}
	e.tick++
}

func (e *execution) grant(g kv.Grant) kv.Outcome {
	at, found := e.findLease(g.Lease)
	if found {
		return kv.LeaseExists
	}
	outcome := e.makeRoom(leaseOverhead + uint64(len(e.user)))
	if outcome == kv.Done {
		e.leases = slices.Insert(slices.Clone(e.leases), at, lease{g.Lease, g.TTL, e.tick, e.user})
	}
	return outcome
}

// access returns the place of a lease, or why the user cannot use it.
func (e *execution) access(id uint64) (int, kv.Outcome) {
	at, found := e.findLease(id)
	switch {
	case !found:
		return 0, kv.NoLease
	case e.user != "" && e.user != e.leases[at].user:
		return 0, kv.NotOwner
	}
	return at, kv.Done
}

func (e *execution) renew(id uint64) kv.Outcome {
	at, outcome := e.access(id)
	if outcome != kv.Done {
		return outcome
	}
	e.leases = slices.Clone(e.leases)
	e.leases[at].renewed = e.tick
	return kv.Done
}

func (e *execution) revoke(id uint64) kv.Outcome {
	at, outcome := e.access(id)
	if outcome != kv.Done {
		return outcome
	}
	e.leases = slices.Delete(slices.Clone(e.leases), at, at+1)
	next := e.latest().draft()
	for _, key := range next.attached(id) {
		next.delete(key)
	}
	e.commit(next)
	return kv.Done
}

func (e *execution) compact(number uint64) kv.Outcome {
	switch {
	case number <= e.compacted:
		return kv.Compacted
	case number > e.latest().number:
		return kv.Future
	}
	e.compacted, e.history = number, e.since(number)
	return kv.Done
}

// shrink compacts the older half of the changes until the usage is within limits,
// or nothing is left to compact.
func (e *execution) shrink(fits func(usage kv.Limits) bool) {
	for len(e.history) > 1 && !fits(e.usage()) {
		changes := e.changes()
		if middle := changes[len(changes)/2].ModRevision; middle > e.compacted {
			e.compact(middle)
		} else {
			e.compact(e.latest().number)
		}
	}
}

func (e *execution) trim() {
	e.shrink(func(u kv.Limits) bool { return u.History <= e.limits.History })
}

func (e *execution) makeRoom(room uint64) kv.Outcome {
	fits := func(u kv.Limits) bool { return room == 0 || u.Total+room <= e.limits.Total }
	before := e.model
	if e.shrink(fits); !fits(e.usage()) {
		if e.rules.CleanRejections {
			e.model = before
		}
		return kv.Full
	}
	return kv.Done
}

// admit makes room for operations, or returns why they are refused.
func (e *execution) admit(ops []kv.Op) kv.Outcome {
	var room uint64
	for _, o := range ops {
		_, access := e.access(o.Lease)
		switch old := e.latest().pair(o.Key); {
		case o.Lease != 0 && access != kv.Done:
			return access
		case o.Keep != kv.KeepNothing && old.Version == 0:
			return kv.NoKey
		case o.Keep&kv.KeepValue != 0:
			room += size(&old)
		case o.Kind == kv.KindPut:
			room += size(&kv.Pair{Key: o.Key, Value: o.Value})
		}
	}
	readsHistory := slices.ContainsFunc(ops, func(o kv.Op) bool { return o.Revision != 0 })
	if e.rules.CleanRejections && readsHistory && room > 0 && e.usage().Total+room > e.limits.Total {
		return kv.Full
	}
	outcome := e.makeRoom(room)
	for i := 0; i < len(ops) && outcome == kv.Done; i++ {
		outcome = e.readable(ops[i].Revision)
	}
	return outcome
}

func (e *execution) transact(t *kv.Txn) kv.Answer {
	before := e.latest()
	ops := before.path(t)
	if outcome := e.admit(ops); outcome != kv.Done {
		return e.answer(outcome)
	}
	next, results := before.draft(), make([]kv.Result, len(ops))
	for i, o := range ops {
		results[i] = e.operate(next, o)
	}
	if e.commit(next); before.satisfies(t) {
		return e.answer(kv.Done, results...)
	}
	return e.answer(kv.Otherwise, results...)
}

// operate executes an operation in the draft of its transaction.
func (e *execution) operate(next *revision, o kv.Op) (r kv.Result) {
	if o.Previous {
		r.Pairs = within(o.Span, next.pairs)
	}
	switch o.Kind {
	case kv.KindGet:
		if o.Revision != 0 {
			return e.since(o.Revision)[0].get(o)
		}
		return next.get(o)
	case kv.KindPut:
		next.put(o)
	case kv.KindDelete:
		for _, p := range within(o.Span, next.pairs) {
			next.delete(p.Key)
			r.Count++
		}
	case kv.KindTxn:
		if e.latest().satisfies(o.Txn) {
			r.Count = 1
		}
	}
	return r
}
