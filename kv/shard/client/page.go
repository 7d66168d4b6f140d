package client

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
)

// readPage executes a read across shards. Each shard sends only its pairs of the
// result, and counts the others.
func (t *transaction) readPage(ctx context.Context, get kv.Op) (page kv.Result, _ error) {
	for _, span := range t.Splits.Cut(get.Span) {
		part := kv.Get(span)
		if part.Without = get.Without; get.Limit > page.Count {
			part.Limit = get.Limit - page.Count
		} else if get.Limit != 0 {
			part.Without = kv.WithoutPairs
		}
		a, err := t.read(ctx, part)
		if err != nil {
			return kv.Result{}, err
		}
		page.Count += a.Results[0].Count
		if page.Pairs == nil {
			page.Pairs = a.Results[0].Pairs // most reads are of one shard, and need no copy
		} else {
			page.Pairs = append(page.Pairs, a.Results[0].Pairs...)
		}
	}
	return page, nil
}

// filter has the options of a read that shorten its result.
type filter struct {
	limit   uint64
	without kv.Without
}

func filterOf(get kv.Op) filter { return filter{get.Limit, get.Without} }

// apply returns what a read shows of some pairs. It does not modify them.
func (f filter) apply(pairs []kv.Pair) []kv.Pair {
	if f.without == kv.WithoutPairs {
		return nil
	}
	if f.limit != 0 && f.limit < uint64(len(pairs)) {
		pairs = pairs[:f.limit]
	}
	if f.without == kv.WithoutValues {
		pairs = slices.Clone(pairs)
		for i := range pairs {
			pairs[i].Value = ""
		}
	}
	return pairs
}

// recall is a read of a snapshot that its sender has confirmed.
type recall struct {
	shard.Recall
	filter
}

// filtered shortens the response to q.Recall.
func (q recall) filtered(a shard.Answer, err error) (shard.Answer, error) {
	for i := range a.Keys.Results {
		a.Keys.Results[i].Pairs = q.apply(a.Keys.Results[i].Pairs)
	}
	return a, err
}

func (q recall) request(number int) []byte {
	b := wire.AppendUints([]byte{callRecall}, uint64(number), q.Era, q.limit, uint64(q.without))
	return wire.AppendString(wire.AppendString(b, q.Span.Key), q.Span.End)
}

func readRecall(r *wire.Reader) (number int, q recall) {
	number, q.Era = int(r.AtMost("the shard", shard.MaxNumber)), r.Uvarint("era")
	q.filter = filter{r.Uvarint("limit"), kv.Without(r.AtMost("the omission", uint64(kv.WithoutPairs)))}
	q.Span = kv.Span{Key: r.String("key"), End: r.String("end")}
	return number, q
}
