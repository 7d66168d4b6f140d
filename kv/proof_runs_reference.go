//go:build proof

package kv

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/wire"
)

// This file defines the functions that the verifier takes as arbitrary. None of
// them calls a State, a storage or a tree. So a run that passes shows that the
// assumed functions exist, and that its storage computes them.

func (f *reference) define() {
	f.precedes = func(t texts) bool { return t.first < t.second }
	f.defineDecoding()
	f.defineEncoding()
	f.defineKeyReads()
	f.defineLeaseReads()
	f.again = recursion{
		expire: f.expire, deleteAttached: f.deleteAttached, tally: f.tally, forgetUntilFit: f.forgetUntilFit, trim: f.trim,
		hold: f.hold, allMeet: f.allMeet, admit: f.admit, anyChanges: f.anyChanges, answerFits: f.answerFits,
		measure: f.measure, checkReads: f.checkReads, runAll: f.runAll, countUpTo: f.countUpTo, deleteAll: f.deleteAll,
		endLease: f.endLease, count: f.count, fits: f.fits, leastUsage: f.leastUsage, compact: f.compact, makeRoom: f.makeRoom,
		transact: f.transact, prepare: f.prepare, keep: f.keep, estimate: f.estimate, run: f.run,
	}
}

// memoized returns a function that calls f once for each argument.
func memoized[X comparable, Y any](f func(X) Y) func(X) Y {
	results := map[X]Y{}
	return func(x X) Y {
		y, found := results[x]
		if !found {
			y = f(x)
			results[x] = y
		}
		return y
	}
}

// elementAt returns the zero value beyond the end.
func elementAt[T any](all []T, i int) (element T) {
	if i < len(all) {
		element = all[i]
	}
	return element
}

func (f *reference) defineDecoding() {
	decoded := memoized(func(command string) Command {
		c, err := DecodeCommand(command)
		if err != nil {
			return Command{}
		}
		return c
	})
	f.requests = func(command string) request {
		c := decoded(command)
		if c.Do == nil {
			return request{}
		}
		if t, isTxn := c.Do.(*Txn); isTxn {
			return requestOf(c, len(t.If))
		}
		return requestOf(c, 0)
	}
	f.conditions = func(at clause) Condition { return decoded(at.command).Do.(*Txn).If[at.index] }

	listed := memoized(func(l list) []Op {
		ops := branchOfTxn(decoded(l.command).Do.(*Txn), l.isThen)
		if l.isFlat {
			return f.flatten(ops, l.changes)
		}
		return ops
	})
	f.lists = func(l list) outline {
		ops := listed(l)
		return outline{length: len(ops), isNested: hasNested(ops), readsHistory: hasPastRead(ops)}
	}
	f.operations = func(at item) operation { return operationOf(listed(at.list)[at.index]) }
}

func branchOfTxn(t *Txn, isThen bool) []Op {
	if isThen {
		return t.Then
	}
	return t.Else
}

func (f *reference) flatten(ops []Op, changes handle) (flat []Op) {
	for _, o := range ops {
		if o.Kind != KindTxn {
			flat = append(flat, o)
			continue
		}
		isThen := !slices.ContainsFunc(o.Txn.If, func(c Condition) bool { return !f.holds(c, changes) })
		mark := Op{Kind: kindElse}
		if isThen {
			mark.Kind = kindThen
		}
		flat = append(flat, mark)
		flat = append(flat, f.flatten(branchOfTxn(o.Txn, isThen), changes)...)
	}
	return flat
}

func (f *reference) defineEncoding() {
	answer := func(s status) Answer {
		return Answer{Outcome: s.outcome, Tick: s.tick, Revision: s.revision, Compacted: s.compacted}
	}
	f.responses = func(s status) string { return answer(s).Encode() }
	f.heads = func(s status) string { return string(appendHead(nil, answer(s))) }
	f.withNumber = func(x numberAfter) string { return x.text + string(wire.AppendUint(nil, x.number)) }
	f.withPairs = func(x pairsAfter) string {
		var pairs []*Pair
		for i := range x.n {
			pairs = append(pairs, new(f.pairs(position{x.from, i})))
		}
		return x.text + string(appendPairs(nil, pairs, x.without))
	}
}

// pastChange is a sequence of changes, which ends with pair. The empty sequence
// has the zero Pair.
type pastChange struct {
	previous *pastChange
	pair     Pair
	// size is that of the pair, and replaced that of the put that it has replaced.
	size, replaced uint64
	// existing has the keys that exist after the change, in their order.
	existing []Pair
}

func (c *pastChange) followedBy(p Pair, size uint64) *pastChange {
	next := &pastChange{previous: c, pair: p, size: size, existing: slices.Clone(c.existing)}
	at, found := slices.BinarySearchFunc(c.existing, p.Key, func(p Pair, key string) int { return strings.Compare(p.Key, key) })
	if found {
		next.replaced = sizeOfPair(p.Key, c.existing[at].Value)
		next.existing = slices.Delete(next.existing, at, at+1)
	}
	if p.Version != 0 {
		next.existing = slices.Insert(next.existing, at, p)
	}
	return next
}

func (c *pastChange) selected(span Span, revision uint64) []Pair {
	for c.pair.ModRevision > revision {
		c = c.previous
	}
	return slices.DeleteFunc(slices.Clone(c.existing), func(p Pair) bool { return !span.Contains(p.Key) })
}

// between returns the changes of the revisions from to to, in their order.
func (c *pastChange) between(from, to uint64) (all []*pastChange) {
	for ; c.previous != nil && c.pair.ModRevision >= from; c = c.previous {
		if c.pair.ModRevision <= to {
			all = append(all, c)
		}
	}
	slices.Reverse(all)
	return all
}

// freed is what a compaction at to frees after one at from. A compaction keeps the
// changes of its own revision, but not the puts that they have replaced.
func (c *pastChange) freed(from, to uint64) (freed Limits) {
	for _, change := range c.between(from, to) {
		if change.pair.ModRevision > from {
			freed.Total += change.replaced
		}
		if change.pair.ModRevision == to {
			continue
		}
		freed.History += change.size
		if change.pair.Version == 0 {
			freed.Total += change.size
		}
	}
	return freed
}

func (f *reference) defineKeyReads() {
	sequences := []*pastChange{{}} // by handle
	f.withChange = memoized(func(x addition) handle {
		sequences = append(sequences, sequences[x.changes].followedBy(x.pair, x.size))
		return handle(len(sequences) - 1)
	})

	selected := memoized(func(x selection) []Pair { return sequences[x.changes].selected(x.span, x.revision) })
	f.pairs = func(at position) Pair { return elementAt(selected(at.selection), at.index) }
	f.counts = func(x selection) uint64 { return uint64(len(selected(x))) }
	f.attached = func(at keyIndex) attachedKey {
		all := slices.Clone(sequences[at.changes].existing)
		own := slices.DeleteFunc(all, func(p Pair) bool { return p.Lease != at.lease })
		return attachedKey{elementAt(own, at.index).Key, at.index < len(own)}
	}

	f.changeAt = func(at changeIndex) Pair {
		if c := elementAt(sequences[at.changes].between(at.revision, latest), at.index); c != nil {
			return c.pair
		}
		return Pair{}
	}
	f.middle = func(x period) uint64 {
		n := len(sequences[x.changes].between(x.from, latest))
		return f.changeAt(changeIndex{x.changes, x.from, n / 2}).ModRevision
	}
	f.changesIn = func(x period) uint64 { return uint64(len(sequences[x.changes].between(x.from, x.to-1))) }
	f.freed = func(x period) Limits { return sequences[x.changes].freed(x.from, x.to) }
	f.garbage = func(x period) uint64 { return sequences[x.changes].freed(x.from, latest).Total }
}

func (f *reference) defineLeaseReads() {
	tables := [][]lease{nil} // by handle, each sorted by ID
	search := func(table []lease, id uint64) (int, bool) {
		return slices.BinarySearchFunc(table, id, func(l lease, id uint64) int { return cmp.Compare(l.id, id) })
	}
	f.withLease = memoized(func(x leaseWrite) handle {
		table := slices.Clone(tables[x.leases])
		at, found := search(table, x.record.ID)
		if found {
			table = slices.Delete(table, at, at+1)
		}
		if x.record.TTL != 0 {
			table = slices.Insert(table, at, leaseOf(x.record))
		}
		tables = append(tables, table)
		return handle(len(tables) - 1)
	})
	f.leaseCounts = func(leases handle) int { return len(tables[leases]) }
	f.leaseByID = func(x leaseQuery) lease {
		if at, found := search(tables[x.leases], x.number); found {
			return tables[x.leases][at]
		}
		return lease{}
	}
	f.firstDue = func(x leaseQuery) lease {
		for _, l := range tables[x.leases] {
			if l.renewed+l.ttl <= x.number {
				return l
			}
		}
		return lease{}
	}
}
