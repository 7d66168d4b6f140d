package server

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server/remote"
	"github.com/tenet-go/tenet/replicated"
)

// requireNoResponse requires that a call waits for its deadline, and then fails.
func requireNoResponse(t *testing.T, call func(context.Context) error) {
	t.Helper()
	const timeout = time.Second
	begin := time.Now()
	err := call(within(t, timeout))
	require.Equal(t, timeout, time.Since(begin), "the virtual time until %v", err)

	// The deadline passes at the client and the server at once. Either may notice it
	// first, so the error is that of gRPC or that of the context.
	if status.Code(err) != codes.DeadlineExceeded {
		require.ErrorIs(t, err, context.DeadlineExceeded)
	}
}

func TestAServerThatIsCutOffAnswersOnlySerializableReads(t *testing.T) {
	for _, log := range []replicated.Log{replicated.Raft, replicated.MultiPaxos} {
		simulate(t, Config{Node: replicated.Config{Log: log}}, func(t *testing.T, c *three) {
			ctx, old := t.Context(), c.dial(c.leader)
			lease := must(old.Grant(ctx, 600)).ID
			must(old.Put(ctx, "a", "old"))
			watch := watchKey(clientv3.WithRequireLeader(ctx), old, "a")
			c.isolate(c.leader)
			must(c.dial(c.follower).Put(ctx, "a", "new"))

			require.Equal(t, "old", string(must(old.Get(ctx, "a", clientv3.WithSerializable())).Kvs[0].Value))
			requireNoResponse(t, func(ctx context.Context) error { return failure(old.Get(ctx, "a")) })
			requireNoResponse(t, func(ctx context.Context) error { return failure(old.KeepAliveOnce(ctx, lease)) })
			require.ErrorIs(t, failure(old.Txn(ctx).Then(clientv3.OpGet("a")).Commit()), rpctypes.ErrTimeout)
			require.ErrorIs(t, failure(remote.New(old).Txn(ctx, kv.Txn{Then: []kv.Op{kv.Put("a", "")}})), replicated.ErrUnknown)
			require.ErrorIs(t, failure(old.Put(clientv3.WithRequireLeader(ctx), "a", "")), rpctypes.ErrNoLeader)
			require.ErrorIs(t, failure(watch.Recv()), rpctypes.ErrGRPCNoLeader)
		})
	}
}

// A follower acknowledges a put before it has applied it. etcd does not.
func TestAFollowerShowsWhatItHasAcknowledged(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		ctx, conn := t.Context(), c.dial(c.follower)
		require.EqualValues(t, must(conn.Put(ctx, "a", "1")).Header.Revision, c.follower.written.Load())
		c.net.Delay(hostOf(c.leader), hostOf(c.follower), 100*time.Millisecond, 100*time.Millisecond)
		c.follower.written.Store(uint64(must(c.dial(c.leader).Put(ctx, "a", "2")).Header.Revision))
		watch := watchKey(ctx, conn, "a")
		require.Equal(t, "2", string(must(conn.Get(ctx, "a", clientv3.WithSerializable())).Kvs[0].Value))
		must(conn.Put(ctx, "a", "3"))
		require.Equal(t, "3", string(must(watch.Recv()).Events[0].Kv.Value))
	})
}

func TestANewServerShowsNothingUntilItHasCaughtUp(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		ctx := t.Context()
		must(c.dial(c.leader).Put(ctx, "a", "old"))
		conn := c.dial(c.add(4, Config{Node: replicated.Config{Join: true, Peers: replicated.Peers{1: "node1:2380", 4: "node4:2380"}}, Endpoints: replicated.Peers{4: "node4:2379"}}))
		watch := watching(ctx, conn, &pb.WatchCreateRequest{Key: []byte("a")})
		require.Error(t, failure(conn.Get(within(t, time.Second), "a", clientv3.WithSerializable())))
		require.NoError(t, c.leader.Node().Add(ctx, replicated.Member{ID: 4, Kind: replicated.Learner, Address: "node4:2380"}))
		require.EqualValues(t, 2, must(watch.Recv()).Header.Revision)
		require.True(t, must(conn.MemberList(ctx)).Members[3].IsLearner)
	})
}

func TestALeaseLivesItsTimeAndLittleMore(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		ctx, conn := t.Context(), c.dial(c.follower)
		lease := must(conn.Grant(ctx, 60)).ID
		must(conn.Put(ctx, "a", "", clientv3.WithLease(lease)))
		time.Sleep(50 * time.Second)
		renewed := time.Now()
		require.EqualValues(t, 60, must(conn.KeepAliveOnce(ctx, lease)).TTL)
		time.Sleep(30 * time.Second)
		require.NoError(t, c.leader.Close(ctx))
		require.Equal(t, clientv3.EventTypeDelete, must(watchKey(ctx, conn, "a").Recv()).Events[0].Type)
		require.WithinRange(t, time.Now(), renewed.Add(60*time.Second), renewed.Add(64*time.Second), "in virtual time")
		require.ErrorIs(t, failure(conn.KeepAliveOnce(ctx, lease)), rpctypes.ErrLeaseNotFound)
	})
}

func TestOverloadDoesNotRejectRenewals(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		conn := c.dial(c.leader)
		lease := must(conn.Grant(t.Context(), 60)).ID
		for _, s := range c.servers {
			c.net.Slow(hostOf(c.leader), hostOf(s), 50_000)
		}
		load, stop := context.WithCancel(t.Context())
		defer stop()
		for range 300 {
			go func() {
				for load.Err() == nil {
					_, _ = c.leader.node.Do(load, strings.Repeat("?", 500))
				}
			}()
		}
		// The queue is an overload once calls have waited in vain, as some of these do.
		go func() {
			for load.Err() == nil {
				ctx := within(t, 7*time.Second)
				go func() { _, _ = c.leader.node.Do(ctx, strings.Repeat("?", 500)) }()
				time.Sleep(2 * time.Millisecond) // virtual
			}
		}()
		time.Sleep(12 * time.Second) // virtual
		// One call would not do: an overloaded node still admits those that find its queue short.
		const calls = 20
		var rejected atomic.Int64
		var callers sync.WaitGroup
		for range calls {
			ctx := within(t, 7*time.Second)
			callers.Go(func() {
				_, err := c.leader.node.Do(ctx, "?")
				if errors.Is(err, replicated.ErrOverloaded) {
					rejected.Add(1)
				}
			})
			time.Sleep(100 * time.Millisecond) // virtual
		}
		callers.Wait()
		require.Greater(t, rejected.Load(), int64(calls/2), "rejections in %d calls", calls)
		require.NoError(t, failure(leases{Server: c.leader}.renew(t.Context(), int64(lease))))
		require.NoError(t, failure(conn.Put(t.Context(), "a", "")), "nor a write without a deadline")
	})
}

func TestLimitsAreKept(t *testing.T) {
	simulate(t, Config{Memory: kv.Limits{Total: 3000}, MaxRequest: 1100, MaxOps: 1}, func(t *testing.T, c *three) {
		ctx, conn, value := t.Context(), c.dial(c.follower), strings.Repeat("x", 1000)
		require.ErrorIs(t, failure(conn.Put(ctx, "a", value+value)), rpctypes.ErrRequestTooLarge)
		require.ErrorIs(t, failure(conn.Txn(ctx).Then(clientv3.OpGet("a"), clientv3.OpGet("a")).Commit()), rpctypes.ErrTooManyOps)
		must(conn.Put(ctx, "a", value))
		must(conn.Put(ctx, "b", value))
		require.ErrorIs(t, failure(conn.Put(ctx, "c", value)), rpctypes.ErrNoSpace)
		must(conn.Delete(ctx, "a"))
		must(conn.Put(ctx, "c", value))

		parts := must(pb.NewKVClient(conn.ActiveConnection()).RangeStream(ctx, &pb.RangeRequest{Key: []byte("a"), RangeEnd: []byte("z")}))
		require.Len(t, must(parts.Recv()).RangeResponse.Kvs, 1)
		require.EqualValues(t, 2, must(parts.Recv()).RangeResponse.Count)
	})
}

func TestWhatIsMissingIsNamed(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		ctx, conn := t.Context(), c.dial(c.follower)
		for name, err := range map[string]error{
			"etcdutl":  failure(conn.Downgrade(ctx, clientv3.DowngradeValidate, "3.6")),
			"ACTIVATE": failure(pb.NewMaintenanceClient(conn.ActiveConnection()).Alarm(ctx, &pb.AlarmRequest{Action: 9})),
		} {
			require.Equal(t, codes.Unimplemented, status.Code(err))
			require.ErrorContains(t, err, name)
		}
		require.NoError(t, conn.Sync(ctx))
		require.Equal(t, []string{"http://node1:2379", "http://node2:2379", "http://node3:2379"}, conn.Endpoints())
	})
}

func TestARemoteStoreAnswersAsAStateDoes(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		store, state, all := remote.New(c.dial(c.servers...)), kv.NewState(), kv.Prefix("")
		inner := kv.Txn{If: []kv.Condition{{Span: all, Target: kv.Value, Relation: kv.Less, Text: "3"}}, Then: []kv.Op{kv.Put("c", "3")}, Else: []kv.Op{kv.Get(all)}}
		for _, ops := range [][]kv.Op{
			{kv.Put("a", "1"), kv.Put("b", "2")},
			{kv.Nested(inner), {Kind: kv.KindGet, Span: all, Limit: 2, Without: kv.WithoutValues}},
			{kv.Nested(inner), {Kind: kv.KindGet, Span: all, Revision: 2, Without: kv.WithoutPairs}},
			{{Kind: kv.KindPut, Span: kv.Span{Key: "a"}, Keep: kv.KeepBoth, Previous: true}},
			{{Kind: kv.KindPut, Span: kv.Span{Key: "x"}, Keep: kv.KeepValue}},
			{{Kind: kv.KindPut, Span: kv.Span{Key: "x"}, Lease: 1}},
			{{Kind: kv.KindGet, Span: all, Revision: 1 << 63}},
			{{Kind: kv.KindDelete, Span: all, Previous: true}},
		} {
			txn := kv.Txn{If: []kv.Condition{kv.Missing("a")}, Then: ops, Else: ops}
			want := must(kv.DecodeAnswer(state.Apply(0, kv.Command{Do: &txn}.Encode())))
			got, err := store.Txn(t.Context(), txn)
			require.ErrorIs(t, err, want.Err())
			if want.Tick = 0; err == nil {
				require.Equal(t, want, got)
			}
		}
	})
}
