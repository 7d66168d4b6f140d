package server

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/tenet-go/tenet/internal/sample"
)

// tight has room for 40 pairs of 25 KB in one sorted response, or in two that are in key order.
var tight = Config{ClientMemory: 4 << 20, MaxRequest: 64 << 10}

func fillRange(t *testing.T, conn *clientv3.Client, prefix string, n, size int) {
	for i := range n {
		must(conn.Put(t.Context(), fmt.Sprintf("%s%03d", prefix, i), strings.Repeat("x", size)))
	}
}

// used returns the bytes in use in each pool, once the server is idle.
func used(s *Server) (all [pools]int) {
	synctest.Wait()
	s.budget.mu.Lock()
	defer s.budget.mu.Unlock()
	for i := range all {
		all[i] = s.budget.pools[i].used
	}
	return all
}

// stall sends requests on a new connection, reads no response, and returns the
// last stream.
func (c *three) stall(s *Server, times int, method string, request any, options ...grpc.CallOption) (stream grpc.ClientStream) {
	conn := must(grpc.NewClient("passthrough:///"+s.config.Listen, grpc.WithContextDialer(c.net.Host("client").Dial),
		grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithStaticStreamWindowSize(64<<10)))
	c.t.Cleanup(func() { _ = conn.Close() })
	for range times {
		stream = must(conn.NewStream(c.t.Context(), &grpc.StreamDesc{ServerStreams: true}, method, options...))
		require.NoError(c.t, stream.SendMsg(request))
	}
	return stream
}

func TestScenarioH45_LargeRangesAreServedInTurnOrRefused(t *testing.T) {
	simulate(t, tight, func(t *testing.T, c *three) {
		ctx, conn := t.Context(), c.dial(c.leader)
		fillRange(t, conn, "a", 40, 25_000)
		var all sync.WaitGroup
		for range 10 {
			all.Go(func() { assert.Len(t, must(conn.Get(ctx, "a", clientv3.WithPrefix())).Kvs, 40) })
		}
		all.Wait()
		fillRange(t, conn, "ab", 20, 60_000)
		fillRange(t, conn, "b", 10, 60_000)
		require.ErrorContains(t, failure(conn.Get(ctx, "a", clientv3.WithFromKey())), "use a limit or RangeStream")
		require.ErrorContains(t, failure(conn.Get(ctx, "a", clientv3.WithPrefix(), clientv3.WithSort(clientv3.SortByModRevision, clientv3.SortAscend))), "--client-memory")
		last := must(conn.Get(ctx, "a", clientv3.WithLastRev()...))
		require.Equal(t, []any{"ab019", int64(60), true}, []any{string(last.Kvs[0].Key), last.Count, last.More})
		for limit, want := range map[int64]int{0: 60, 4: 4, 5: 5, 60: 60} {
			stream := must(pb.NewKVClient(conn.ActiveConnection()).RangeStream(ctx, &pb.RangeRequest{Key: []byte("a"), RangeEnd: []byte("b"), Limit: limit}))
			keys, part := map[string]bool{}, &pb.RangeResponse{}
			for part.Header == nil {
				part = must(stream.Recv()).RangeResponse
				for _, p := range part.Kvs {
					keys[string(p.Key)] = true
				}
			}
			require.Equal(t, []any{want, int64(60), want < 60}, []any{len(keys), part.Count, part.More})
			require.Equal(t, io.EOF, failure(stream.Recv()))
		}
		require.Zero(t, used(c.leader))
	})
}

func TestScenarioH45_AStalledClientIsCountedAndThenDisconnected(t *testing.T) {
	span := &pb.RangeRequest{Key: []byte("a"), RangeEnd: []byte("b")}
	watch := &pb.WatchCreateRequest{Key: span.Key, RangeEnd: span.RangeEnd, StartRevision: 1}
	for _, tc := range []struct {
		name, method string
		request      any
	}{
		{"range", pb.KV_Range_FullMethodName, span},
		{"stream", pb.KV_RangeStream_FullMethodName, span},
		{"txn", pb.KV_Txn_FullMethodName, &pb.TxnRequest{Success: []*pb.RequestOp{{Request: &pb.RequestOp_RequestRange{RequestRange: span}}}}},
		{"watch", pb.Watch_Watch_FullMethodName, &pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: watch}}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			simulate(t, tight, func(t *testing.T, c *three) {
				ctx, conn := t.Context(), c.dial(c.leader)
				fillRange(t, conn, "a", 40, 25_000)
				c.stall(c.leader, 30, tc.method, tc.request)
				time.Sleep(time.Second)
				require.Greater(t, used(c.leader)[largePool], 500_000)
				require.LessOrEqual(t, used(c.leader)[largePool], c.leader.budget.pools[largePool].limit)

				began := time.Now()
				must(conn.Get(ctx, "a000"))
				must(conn.Put(ctx, "b", ""))
				require.Zero(t, time.Since(began), "small requests do not wait")
				require.Len(t, must(conn.Get(ctx, "a", clientv3.WithPrefix())).Kvs, 40)
				require.Greater(t, time.Since(began), stallTimeout/2, "the large one has waited for the disconnection")
				require.Zero(t, used(c.leader))
			})
		})
	}
}

func TestRequestsWithShortDeadlinesDisconnectAStalledClient(t *testing.T) {
	simulate(t, tight, func(t *testing.T, c *three) {
		conn := c.dial(c.leader)
		fillRange(t, conn, "a", 40, 25_000)
		c.stall(c.leader, 2, pb.KV_Range_FullMethodName, &pb.RangeRequest{Key: []byte("a"), RangeEnd: []byte("b")})
		time.Sleep(2 * stallTimeout)
		require.Error(t, failure(conn.Get(within(t, 100*time.Millisecond), "a", clientv3.WithPrefix())))
		require.NoError(t, failure(conn.Get(within(t, 100*time.Millisecond), "a", clientv3.WithPrefix())))
	})
}

func TestASlowReaderOfASortedStreamIsDisconnected(t *testing.T) {
	simulate(t, tight, func(t *testing.T, c *three) {
		conn := c.dial(c.leader)
		fillRange(t, conn, "a", 40, 25_000)
		slow := c.stall(c.leader, 1, pb.KV_RangeStream_FullMethodName, &pb.RangeRequest{Key: []byte("a"), RangeEnd: []byte("b"), SortOrder: pb.RangeRequest_DESCEND})
		var reading sync.WaitGroup
		defer reading.Wait()
		reading.Go(func() {
			for slow.RecvMsg(&pb.RangeStreamResponse{}) == nil {
				time.Sleep(stallTimeout / 4)
			}
		})
		time.Sleep(time.Second)
		require.NoError(t, failure(conn.Get(within(t, 2*stallTimeout), "a", clientv3.WithPrefix())))
	})
}

func TestTheSmallestBudgetServesRangesAndLaggingWatchers(t *testing.T) {
	simulate(t, Config{ClientMemory: 1 << 20, MaxRequest: 64 << 10}, func(t *testing.T, c *three) {
		conn := c.dial(c.leader)
		fillRange(t, conn, "a", 20, 25_000)
		require.Len(t, must(conn.Get(t.Context(), "a", clientv3.WithPrefix(), clientv3.WithLimit(4))).Kvs, 4)
		stream := watching(t.Context(), conn, &pb.WatchCreateRequest{Key: []byte("a"), RangeEnd: []byte("b"), StartRevision: 2})
		for next := int64(2); next < 22; {
			r := must(stream.Recv())
			require.Empty(t, r.CancelReason)
			for _, e := range r.Events {
				require.Equal(t, next, e.Kv.ModRevision)
				next++
			}
		}
	})
}

func TestABufferThatIsNeverFreedIsReleased(t *testing.T) {
	b := newBudget(DefaultClientMemory, slog.Default())
	h := &hold{budget: b, conn: b.track(nil)}
	must(h.encode(&pb.WatchResponse{}))
	require.Eventually(t, func() bool {
		runtime.GC()
		h.lock()
		defer h.unlock()
		return b.pools[smallPool].used == 0 && len(b.sending[h.conn]) == 0
	}, time.Minute, time.Millisecond)
}

func TestScenarioH45_WatchersLeaveRoomForOtherClients(t *testing.T) {
	simulate(t, tight, func(t *testing.T, c *three) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		greedy, created := watching(ctx, c.dial(c.leader)), 0
		for ; ; created++ {
			require.NoError(t, greedy.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: &pb.WatchCreateRequest{Key: []byte("a")}}}))
			if r := must(greedy.Recv()); r.Canceled {
				require.Contains(t, r.CancelReason, "too many watchers")
				break
			}
			require.Less(t, created, 1000)
		}
		conn := c.dial(c.leader)
		other := watchKey(ctx, conn, "a")
		require.NoError(t, greedy.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CancelRequest{CancelRequest: &pb.WatchCancelRequest{WatchId: 7}}}))
		require.True(t, must(greedy.Recv()).Canceled)
		for range 3 {
			must(conn.Put(ctx, "a", ""))
			require.Len(t, must(other.Recv()).Events, 1)
		}
		// The watchers share their events, and each gets all of them in order.
		got := map[int64][]int64{}
		for events := 0; events < 3*(created-1); {
			r := must(greedy.Recv())
			for _, e := range r.Events {
				got[r.WatchId], events = append(got[r.WatchId], e.Kv.ModRevision), events+1
			}
		}
		require.NotContains(t, got, int64(7))
		for _, revisions := range got {
			require.Equal(t, []int64{2, 3, 4}, revisions)
		}
		cancel()
		require.Zero(t, used(c.leader))
	})
}

func TestARevisionBeyondTheBudgetCancelsItsWatchers(t *testing.T) {
	simulate(t, tight, func(t *testing.T, c *three) {
		conn := c.dial(c.leader)
		fillRange(t, conn, "a", 60, 25_000)
		deleted := must(conn.Delete(t.Context(), "a", clientv3.WithPrefix()))
		stream := watching(t.Context(), conn, &pb.WatchCreateRequest{Key: []byte("a"), RangeEnd: []byte("b"), PrevKv: true, StartRevision: deleted.Header.Revision - 2})
		must(stream.Recv())
		require.Len(t, must(stream.Recv()).Events, 2, "the revisions before it are delivered")
		r := must(stream.Recv())
		require.Contains(t, r.CancelReason, "--client-memory")
		require.Equal(t, deleted.Header.Revision+1, r.CompactRevision)
	})
}

func TestALeaseListingBeyondTheBudgetIsRefused(t *testing.T) {
	simulate(t, tight, func(t *testing.T, c *three) {
		ctx, conn := t.Context(), c.dial(c.leader)
		lease := must(conn.Grant(ctx, 100)).ID
		for i := range 30 {
			if i == 10 {
				require.Len(t, must(conn.TimeToLive(ctx, lease, clientv3.WithAttachedKeys())).Keys, 10)
			}
			must(conn.Put(ctx, fmt.Sprintf("%60000d", i), "", clientv3.WithLease(lease)))
		}
		require.ErrorContains(t, failure(conn.TimeToLive(ctx, lease, clientv3.WithAttachedKeys())), "--client-memory")
		require.Zero(t, used(c.leader))
	})
}

func TestALargeDeleteReturnsThePreviousPairs(t *testing.T) {
	sample.Deep(t)
	simulate(t, Config{ClientMemory: 128 << 20}, func(t *testing.T, c *three) {
		ctx, conn := t.Context(), c.dial(c.follower)
		fillRange(t, conn, "a", 34, 1<<20)
		fillRange(t, conn, "b", 6, 1<<20)
		require.ErrorContains(t, failure(conn.Delete(ctx, "", clientv3.WithPrefix(), clientv3.WithPrevKV())), "--client-memory")
		require.EqualValues(t, 40, must(conn.Get(ctx, "", clientv3.WithPrefix(), clientv3.WithCountOnly())).Count, "a refusal deletes nothing")

		// The follower reads the pairs, but its delete reaches the leader after a put.
		c.net.Delay(hostOf(c.follower), hostOf(c.leader), 100*time.Millisecond, 100*time.Millisecond)
		writer, done := c.dial(c.leader), make(chan struct{})
		var writing sync.WaitGroup
		writing.Go(func() {
			for {
				select {
				case <-done:
					return
				case <-time.After(30 * time.Millisecond):
					must(writer.Put(ctx, "a000", ""))
				}
			}
		})
		deleted := must(conn.Delete(ctx, "a", clientv3.WithPrefix(), clientv3.WithPrevKV()))
		close(done)
		writing.Wait()
		require.Len(t, deleted.PrevKvs, 34)
		require.Equal(t, deleted.Header.Revision-1, deleted.PrevKvs[0].ModRevision)

		fillRange(t, conn, "c", 28, 1<<20)
		deleted = must(conn.Delete(ctx, "b", clientv3.WithFromKey(), clientv3.WithPrevKV()))
		require.Equal(t, []int{34, 34}, []int{int(deleted.Deleted), len(deleted.PrevKvs)})
	})
}

// etcd's client ends a watch for good if it gets ErrNoLeader when it reconnects.
func TestAWatchThatRequiresALeaderWaitsForAStartingServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, config := unstarted(t, Config{})
		conn := c.dial(c.add(1, config))
		ctx := clientv3.WithRequireLeader(t.Context())
		require.ErrorIs(t, failure(watching(ctx, conn).Recv()), rpctypes.ErrGRPCTimeout, "which the client retries")
		stream := watching(ctx, conn, &pb.WatchCreateRequest{Key: []byte("a")})
		c.add(2, config)
		c.add(3, config)
		require.True(t, must(stream.Recv()).Created)
	})
}
