package kv

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
)

// finish tries what would disturb the other calls, or make them slow to check.
func (w *workload) finish() {
	switch choice := w.Rand().IntN(32); {
	case choice < 8:
		w.exhaust()
	case choice < 12:
		w.writeLargeRevisions(1)
	case choice == 12:
		w.writeLargeRevisions(8) // more changes than one query returns or scans
	case choice < 17:
		w.growAndShrink()
	}
}

// insist repeats a call at random nodes until it succeeds.
func (w *workload) insist(f service.Call) {
	w.Eventually(func() error { return w.At(pick(w, w.Serving()...), f) })
}

// perform repeats an action until the state has responded.
func (w *workload) perform(action kv.Action) {
	w.insist(func(ctx context.Context, c *service.Client) error {
		_, err := w.at(c).Do(ctx, action)
		return unserved(err)
	})
}

// exhaust writes to a store that is nearly full.
func (w *workload) exhaust() {
	w.perform(kv.Resize{Limits: kv.Limits{Total: w.Rand().Uint64N(w.now().usage().Total + 1000), History: kv.DefaultLimits.History}})
	for range 12 {
		w.insist(w.transact)
		if w.oneIn(4) {
			w.perform(kv.Grant{Lease: 1 + w.Rand().Uint64N(sharedLeases), TTL: 4})
		}
	}
	w.checkState() // the store may have no room for the write of watchesDeliver
}

const bulkKeys = 1100

func bulkKey(i int) string { return fmt.Sprintf("1/%03x", i) }

// writeLargeRevisions changes the watched keys among very many others.
func (w *workload) writeLargeRevisions(rounds int) {
	if rounds > 1 {
		w.perform(kv.Resize{Limits: kv.DefaultLimits})
	}
	first := w.now().latest().number + 1
	for range rounds {
		var puts []kv.Op
		for i := range bulkKeys {
			puts = append(puts, kv.Put(bulkKey(i), ""))
		}
		for _, key := range keys {
			puts = slices.Insert(puts, pick(w, 0, len(puts)), kv.Put(key, w.unique()))
		}
		w.perform(&kv.Txn{Then: puts})
		w.perform(&kv.Txn{Then: []kv.Op{kv.Delete(everything)}})
	}
	w.insist(func(ctx context.Context, c *service.Client) error {
		if err := w.compareReplica(ctx, c); err != nil { // a standby applies commands only for a read
			return err
		}
		ctx, cancel := c.WithTimeout(ctx, time.Second)
		defer cancel()
		k := &watcher{checked: w.at(c), span: usualKeys, next: first}
		k.watch(ctx)
		if !k.current() {
			first = k.next
			return fmt.Errorf("a watch does not get beyond revision %d", k.next)
		}
		return nil
	})
	w.check()
}

// growAndShrink adds keys in random order and compacts deleted ranges, so that the
// index is split and merged.
func (w *workload) growAndShrink() {
	span := func() kv.Span {
		from := w.Rand().IntN(bulkKeys)
		return kv.Span{Key: bulkKey(from), End: bulkKey(from + w.Rand().IntN(bulkKeys))}
	}
	for range 6 {
		var puts []kv.Op
		for _, i := range w.Rand().Perm(bulkKeys)[:200] {
			puts = append(puts, kv.Put(bulkKey(i), ""))
		}
		w.perform(&kv.Txn{Then: puts})
		w.perform(&kv.Txn{Then: []kv.Op{kv.Delete(span()), {Kind: kv.KindGet, Span: span(), Limit: 3}}})
		w.perform(&kv.Txn{Then: puts[:1]}) // a compaction keeps the deletions of its own revision
		w.perform(kv.Compact{Revision: w.now().latest().number})
	}
	w.check()
}
