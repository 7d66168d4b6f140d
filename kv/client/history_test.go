package client

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// TestHistoriesAreThoseOfEtcd lets remote clients read and write a few keys while
// nodes crash and are partitioned. Unlike the simulator, it does not look at the log:
// it checks the responses against the etcd model, revisions included.
func TestHistoriesAreThoseOfEtcd(t *testing.T) {
	recorder, random := history.NewRecorder(), rand.New(rand.NewPCG(sample.Seed(t), 0))
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) { underFaults(t, c, recorder, random) })
	m, err := model.New("etcd", model.Options{})
	require.NoError(t, err)
	// All engines may run. Porcupine alone can exceed the timeout under the race detector.
	v, err := linearizability.Check(t.Context(), m, recorder.History(), linearizability.Options{Timeout: time.Minute})
	require.NoError(t, err)
	require.Equal(t, engine.Valid, v.Outcome, "the outcome is %v: %v", v.Outcome, v.Explanation)
	require.Greater(t, v.Known, 100, "operations with a known outcome")
}

func underFaults(t *testing.T, c *replicatedtest.Cluster, recorder *history.Recorder, random *rand.Rand) {
	ctx, stop := context.WithCancel(t.Context())
	var working sync.WaitGroup
	for i := range 4 {
		conn, err := replicated.Dial(ctx, []string{"node1:7000", "node2:7000", "node3:7000"}, replicated.ClientConfig{Network: c.Network.Host(fmt.Sprint("client", i))})
		require.NoError(t, err)
		one := &client{New(conn), recorder.Client(), rand.New(rand.NewPCG(random.Uint64(), 0))}
		working.Go(func() {
			for ctx.Err() == nil {
				one.work(ctx)
				time.Sleep(time.Duration(one.random.IntN(100)) * time.Millisecond)
			}
			assert.NoError(t, conn.Close())
		})
	}
	for range 8 {
		id := machine.NodeID(1 + random.IntN(3))
		pause := time.Duration(random.IntN(3000)) * time.Millisecond
		if random.IntN(2) == 0 {
			c.Crash(id)
			time.Sleep(pause)
			c.Start(id)
		} else {
			c.Isolate(id)
			time.Sleep(pause)
			c.Rejoin(id)
		}
		time.Sleep(time.Duration(random.IntN(2000)) * time.Millisecond)
	}
	stop()
	working.Wait()
}

// client records its random calls.
type client struct {
	store   *Store
	history *history.Client
	random  *rand.Rand
}

func object(fields ...any) history.Value {
	var entries []history.Entry
	for i := 0; i < len(fields); i += 2 {
		entries = append(entries, history.Entry{Key: history.String(fields[i].(string)), Value: fields[i+1].(history.Value)})
	}
	return history.Map(entries...)
}

func number(n uint64) history.Value { return history.Int(int64(n)) }

// work makes one operation: a read of a range, or a transaction that puts or deletes
// keys, mostly under a condition.
func (c *client) work(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	key, other := string(rune('a'+c.random.IntN(3))), string(rune('d'+c.random.IntN(2)))
	if c.random.IntN(3) == 0 {
		c.history.Invoke("range", history.Nil, object("key", history.String("a"), "end", history.String("z")))
		a, err := c.store.Get(ctx, kv.Get(kv.Span{Key: "a", End: "z"}), 0)
		c.done(a, err)
		return
	}
	value := strconv.Itoa(c.random.IntN(1000))
	t := kv.Txn{Then: []kv.Op{kv.Put(key, value), kv.Delete(kv.Span{Key: other})}, Else: []kv.Op{kv.Get(kv.Span{Key: key}), kv.Put(other, value)}}
	var conditions []history.Value
	if c.random.IntN(3) > 0 {
		before, err := c.store.Get(ctx, kv.Get(kv.Span{Key: key}), time.Minute) // its age does not matter
		if err != nil {
			return
		}
		revision := uint64(0)
		if pairs := before.Results[0].Pairs; len(pairs) > 0 {
			revision = pairs[0].ModRevision
		}
		t.If = []kv.Condition{kv.Unchanged(key, revision)}
		conditions = []history.Value{history.List(history.String(key), history.String("mod"), number(revision))}
	}
	text := func(words ...string) history.Value {
		values := make([]history.Value, len(words))
		for i, w := range words {
			values[i] = history.String(w)
		}
		return history.List(values...)
	}
	read := history.List(history.String("range"), object("key", history.String(key)))
	c.history.Invoke("txn", history.Nil, object(
		"if", history.List(conditions...),
		"then", history.List(text("put", key, value), text("delete", other)),
		"else", history.List(read, text("put", other, value)),
	))
	a, err := c.store.Txn(ctx, t)
	c.done(a, err)
}

// done records a response. The second result of Then counts deleted keys.
func (c *client) done(a kv.Answer, err error) {
	switch {
	case errors.Is(err, replicated.ErrNotApplied):
		c.history.Fail(history.Nil)
		return
	case err != nil:
		c.history.Info()
		return
	}
	var results []history.Value
	for i, r := range a.Results {
		count := "count"
		if i == 1 && a.Outcome == kv.Done {
			count = "deleted"
		}
		var pairs []history.Value
		for _, p := range r.Pairs {
			pairs = append(pairs, history.List(history.String(p.Key), history.String(p.Value), number(p.ModRevision), number(p.Version)))
		}
		results = append(results, object("kvs", history.List(pairs...), count, number(r.Count)))
	}
	c.history.OK(object("revision", number(a.Revision), "failed", history.Bool(a.Outcome == kv.Otherwise), "results", history.List(results...)))
}
