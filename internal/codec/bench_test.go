package codec_test

import (
	"context"
	"iter"
	"testing"
	"time"
	"uuid"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated"
)

// These benchmarks call the typed interfaces without a cluster, so they show the most that
// the codec can add to a call. They use only the API of release 7.

type (
	small struct {
		Account string
		Amount  int
	}
	line struct {
		Item  string
		Count int
		Price float64
	}
	purchase struct {
		ID       uuid.UUID
		Customer string
		At       time.Time
		Tags     map[string]string
		Lines    []line
	}
)

func newPurchase(lines int) purchase {
	p := purchase{ID: uuid.UUID{1}, Customer: "Ada Lovelace", At: time.Unix(1_800_000_000, 0).UTC(), Tags: map[string]string{"shop": "web"}}
	for i := range lines {
		p.Lines = append(p.Lines, line{Item: "a lamp", Count: i, Price: 19.99})
	}
	return p
}

// echo applies a command at once, and returns it.
type echo[T any] struct {
	replicated.Doer
	typed replicated.Typed[T, T]
}

func (e echo[T]) Do(_ context.Context, command string) (string, error) {
	return e.typed.Apply(command, func(value T) (T, error) { return value, nil }), nil
}

// oneKey is a store with one value.
type oneKey struct{ value string }

func (s *oneKey) Txn(_ context.Context, t kv.Txn) (kv.Answer, error) {
	s.value = t.Then[0].Value
	return kv.Answer{Outcome: kv.Done}, nil
}

func (s *oneKey) Get(_ context.Context, get kv.Op, _ time.Duration) (kv.Answer, error) {
	return kv.Answer{Results: []kv.Result{{Pairs: []kv.Pair{{Key: get.Key, Value: s.value, Version: 1}}}}}, nil
}

func (*oneKey) Watch(context.Context, kv.Span, uint64) iter.Seq2[kv.Change, error] { return nil }

func benchmarkValue[T any](b *testing.B, name string, value T) {
	ctx := b.Context()
	measure := func(call string, f func() error) {
		b.Run(name+"/"+call, func(b *testing.B) {
			var err error
			for b.Loop() {
				err = f()
			}
			require.NoError(b, err)
		})
	}
	var to echo[T]
	measure("Do", func() error {
		_, err := to.typed.Do(ctx, to, value)
		return err
	})
	keys := kv.In[T](&oneKey{}, "")
	measure("Put", func() error {
		_, err := keys.Put(ctx, "key", value)
		return err
	})
	measure("Get", func() error {
		_, err := keys.Get(ctx, "key")
		return err
	})
}

func BenchmarkTyped(b *testing.B) {
	benchmarkValue(b, "small", small{"savings", 500})
	benchmarkValue(b, "ordinary", newPurchase(3))
	benchmarkValue(b, "large", newPurchase(1000))
	benchmarkValue(b, "interfaces", map[string]any{"customer": "Ada Lovelace", "count": 3, "tags": []any{"a", "b"}})
}
