package server

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/encoding"
	"google.golang.org/protobuf/proto"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/kv"
)

func (c *three) slowDown(bytesPerSecond int) {
	for _, s := range c.servers {
		c.net.Slow(hostOf(c.leader), hostOf(s), bytesPerSecond)
	}
}

func TestALargeWriteCrossesASlowLink(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		c.slowDown(70_000)
		began := time.Now()
		require.NoError(t, failure(c.dial(c.leader).Put(t.Context(), "a", strings.Repeat("x", 1<<20))))
		require.Greater(t, time.Since(began), c.leader.timeout())
	})
}

func TestABurstOfLargeWritesIsServed(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		c.slowDown(1 << 20)
		conn := c.dial(c.leader)
		var all sync.WaitGroup
		for range 250 {
			time.Sleep(4 * time.Millisecond) // five times what the link carries
			all.Go(func() { assert.NoError(t, failure(conn.Put(t.Context(), "a", strings.Repeat("x", 20<<10)))) })
		}
		all.Wait()
	})
}

func TestOversizeResponsesAreServedOneAtATime(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		c.leader.budget.pools[largePool].limit = 500_000
		ctx, conn := t.Context(), c.dial(c.leader)
		fillRange(t, conn, "a", 40, 25_000)
		c.stall(c.leader, 5, pb.KV_Range_FullMethodName, &pb.RangeRequest{Key: []byte("a"), RangeEnd: []byte("b")})
		time.Sleep(time.Second)
		require.InDelta(t, 1_000_000, used(c.leader)[oversizePool], 50_000)

		began := time.Now()
		require.Len(t, must(conn.Get(ctx, "a", clientv3.WithPrefix(), clientv3.WithLimit(15))).Kvs, 15)
		require.Zero(t, time.Since(began), "other responses do not wait")
		for _, order := range []clientv3.SortOrder{clientv3.SortAscend, clientv3.SortDescend} {
			require.Len(t, must(conn.Get(ctx, "a", clientv3.WithPrefix(), clientv3.WithSort(clientv3.SortByKey, order))).Kvs, 40)
		}
		deleted := must(conn.Delete(ctx, "a", clientv3.WithPrefix()))
		require.Zero(t, used(c.leader))
		stream := watching(ctx, conn, &pb.WatchCreateRequest{Key: []byte("a"), RangeEnd: []byte("b"), PrevKv: true, StartRevision: deleted.Header.Revision})
		must(stream.Recv())
		require.Len(t, must(stream.Recv()).Events, 40)
	})
}

func TestOnlyAnIdleClientLosesTheOversizePool(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBudget(DefaultClientMemory, slog.New(slog.DiscardHandler))
		near, far := net.Pipe()
		conn, served := b.track(near), make(chan error, 1)
		defer func() { _ = conn.Close() }()
		go func() { _, _ = io.Copy(io.Discard, far) }()
		conn.charge(1 << 28)
		began := time.Now()
		go func() { served <- b.hold(t.Context()).wait(maxOversize) }()
		time.Sleep(maxIdle / 2)
		must(conn.Write(make([]byte, minProgress)))
		require.NoError(t, <-served)
		require.Greater(t, time.Since(began), maxIdle/2+maxIdle)
	})
}

func TestARangeKeepsItsPairsAfterItsDeadline(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		fillRange(t, c.dial(c.leader), "a", 3, 10)
		ctx, cancel := context.WithCancel(t.Context())
		response := must(keys{Server: c.leader}.Range(ctx, &pb.RangeRequest{Key: []byte("a"), RangeEnd: []byte("b")}))
		cancel()
		synctest.Wait()
		sent := must(codec{encoding.GetCodecV2("proto"), c.leader.budget}.Marshal(response))
		require.NoError(t, proto.Unmarshal(sent.Materialize(), response))
		require.Len(t, response.Kvs, 3)
		require.Zero(t, used(c.leader))
	})
}

func TestTheDefaultBudgetHasRoomForManyWatchStreams(t *testing.T) {
	h := newBudget(DefaultClientMemory, slog.Default()).hold(t.Context())
	require.True(t, h.keep(50_000*(streamCost+watcherCost)))
}

func TestCompressedRequestsAreServedAndTheirResponsesCounted(t *testing.T) {
	simulate(t, tight, func(t *testing.T, c *three) {
		ctx, conn, gzip := t.Context(), c.dial(c.leader), grpc.UseCompressor("gzip")
		store := pb.NewKVClient(conn.ActiveConnection())
		must(store.Put(ctx, &pb.PutRequest{Key: []byte("b"), Value: []byte("value")}, gzip))
		require.EqualValues(t, "value", must(store.Range(ctx, &pb.RangeRequest{Key: []byte("b")}, gzip)).Kvs[0].Value)
		require.ErrorContains(t, failure(store.Put(ctx, &pb.PutRequest{Key: []byte("b"), Value: make([]byte, 1<<20)}, gzip)), "after decompression")
		fillRange(t, conn, "a", 20, 25_000)
		for _, method := range []string{pb.KV_Range_FullMethodName, pb.KV_RangeStream_FullMethodName} {
			before := used(c.leader)
			c.stall(c.leader, 1, method, &pb.RangeRequest{Key: []byte("a"), RangeEnd: []byte("b")}, gzip)
			time.Sleep(time.Second)
			require.NotEqual(t, before, used(c.leader))
		}
	})
}

func TestPairsAreEncodedAsProtobufDoes(t *testing.T) {
	pairs := []kv.Pair{{Key: "a", Version: 1}}
	for i := range 64 {
		pairs = append(pairs, kv.Pair{Key: strings.Repeat("k", 1+5*i), Value: strings.Repeat("v", 10*i*i), CreateRevision: 1 << i, ModRevision: 3 << i, Version: 5 << i, Lease: 7 << i})
	}
	var out chunks
	for _, p := range pairs {
		out.writePair(&p)
	}
	var got pb.RangeResponse
	require.NoError(t, proto.Unmarshal(out.finish().Materialize(), &got))
	require.True(t, proto.Equal(&pb.RangeResponse{Kvs: keyValues(pairs)}, &got))
}

func drawTxn(r *rand.Rand, revision uint64, depth int) *kv.Txn {
	key := func() string { return string(rune('a' + r.IntN(8))) }
	t := &kv.Txn{If: []kv.Condition{{Span: kv.Span{Key: key()}, Target: kv.Version, Relation: kv.Greater}}}
	for range 8 {
		span := kv.Span{Key: key(), End: []string{"", key(), kv.Last}[r.IntN(3)]}
		o := kv.Get(span)
		switch n := r.IntN(10); {
		case n < 3:
			o = kv.Put(key(), fmt.Sprint(r.Int()))
			o.Previous = n > 0
		case n == 3:
			o = kv.Op{Kind: kv.KindDelete, Span: span, Previous: true}
		case n == 4 && depth > 0:
			o = kv.Nested(*drawTxn(r, revision, depth-1))
		case n == 5:
			o.Revision = revision - r.Uint64N(min(revision, 3))
		case n == 6:
			o.Without = kv.WithoutValues
		default:
			o.Limit = r.Uint64N(4)
		}
		branch := []*[]kv.Op{&t.Then, &t.Else}[r.IntN(2)]
		*branch = append(*branch, o)
	}
	return t
}

func TestPairsFromTheHistoryEqualThoseOfTheTransaction(t *testing.T) {
	r, whole, stripped := rand.New(rand.NewPCG(1, 2)), kv.NewState(), kv.NewState()
	h := newBudget(DefaultClientMemory, slog.Default()).hold(t.Context())
	for whole.Revision() < 1000 {
		txn := drawTxn(r, whole.Revision(), 2)
		if (kv.Command{Do: txn}).Check() != nil {
			continue
		}
		got := must(kv.DecodeAnswer(stripped.Apply(0, kv.Command{Do: withoutPairs(txn)}.Encode())))
		require.Zero(t, resultsCost(got))
		require.NoError(t, addPairs(h, stripped, txn, got))
		require.Equal(t, whole.Apply(0, kv.Command{Do: txn}.Encode()), got.Encode(), "%+v", txn)
	}
}

func TestTransactionsReturnMoreThanTheLogDoes(t *testing.T) {
	sample.Deep(t)
	simulate(t, Config{}, func(t *testing.T, c *three) {
		ctx, conn, all := t.Context(), c.dial(c.follower), clientv3.WithPrefix()
		fillRange(t, conn, "a", 34, 1<<20)
		read := must(conn.Txn(ctx).Then(clientv3.OpGet("a", all)).Commit())
		require.Len(t, read.Responses[0].GetResponseRange().Kvs, 34)
		written := must(conn.Txn(ctx).Then(clientv3.OpPut("b", ""), clientv3.OpDelete("a", all, clientv3.WithPrevKV())).Commit())
		require.Len(t, written.Responses[1].GetResponseDeleteRange().PrevKvs, 34)
		require.Equal(t, read.Header.Revision+1, written.Header.Revision)
		require.Zero(t, used(c.follower))
	})
}
