package store

import (
	"context"
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/internal/check/difference"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
)

var bulkKeys = kv.Prefix("0/")

// bulk is data that is written once, in key order.
type bulk struct {
	// stored counts the keys that were acknowledged, and sent those that may exist.
	stored, sent int
	size         int
}

func bulkKey(i int) string { return fmt.Sprintf("0/%06d", i) }

func (b *bulk) value(i int) string { return strings.Repeat(bulkKey(i), b.size/len(bulkKey(i))) }

// maxBulkShards bounds the cost of a run with small shards, which gets larger values.
const maxBulkShards = 4

// fill continues where its last call has failed.
func (w *workload) fill(ctx context.Context, c *service.Client, bytes, size int) error {
	if w.factor > 0 && w.shardBytes(w.Settings) > 0 {
		size = max(size, bytes/maxBulkShards)
		if w.Bool("tight") {
			w.total = uint64(2*max(size, w.shardBytes(w.Settings)) + 8<<10)
			if _, err := resize.Call(ctx, c, kv.Limits{Total: w.total, History: w.total / 4}); err != nil {
				return err
			}
		}
	}
	b := &w.bulk
	for b.size = size; b.stored < bytes/size; b.stored++ {
		b.sent = b.stored + 1
		if _, err := conditional.Call(ctx, c, kv.Txn{Then: []kv.Op{kv.Put(bulkKey(b.stored), b.value(b.stored))}}); err != nil {
			return fmt.Errorf("%w (a value has %d bytes)", err, size)
		}
	}
	return nil
}

// checkBulk checks all bulk data, of which least keys were stored before it was read.
func (w *workload) checkBulk(where string, pairs []kv.Pair, least int) {
	if len(pairs) < least || len(pairs) > w.bulk.sent {
		w.Failf(service.Linearizability, "%s has %d keys of the bulk data, expected %d to %d", where, len(pairs), least, w.bulk.sent)
	}
	for i, p := range pairs {
		if p.Key != bulkKey(i) || p.Value != w.bulk.value(i) {
			w.Failf(service.Linearizability, "%s has %q with %d bytes, %.20q, as key %d of the bulk data", where, p.Key, len(p.Value), p.Value, i)
		}
	}
}

func (w *workload) readBulk(ctx context.Context, c *service.Client) error {
	least := w.bulk.stored
	pairs, err := read(ctx, c, bulkKeys)
	if err == nil {
		w.checkBulk(c.Name, pairs, least)
	}
	return err
}

// readPage lists the first keys of the bulk data.
func (w *workload) readPage(ctx context.Context, c *service.Client) error {
	page, least := kv.Get(bulkKeys), w.bulk.stored
	page.Limit, page.Without = 3, kv.WithoutValues
	a, err := get.Call(ctx, c, query{Get: page})
	if err != nil {
		return err
	}
	want := kv.Result{Count: min(max(a.Results[0].Count, uint64(least)), uint64(w.bulk.sent))}
	for i := range int(min(want.Count, page.Limit)) {
		want.Pairs = append(want.Pairs, kv.Pair{Key: bulkKey(i)})
	}
	if got := show(a.Results[0]); got != show(want) {
		page, expected := difference.Texts(got, show(want))
		w.Failf(service.Linearizability, "%s reads the page %s, expected %s", c.Name, page, expected)
	}
	return nil
}
