package server

import (
	"context"
	"iter"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server/remote"
	"github.com/tenet-go/tenet/replicated"
)

// watching opens a stream with watchers.
func watching(ctx context.Context, conn *clientv3.Client, all ...*pb.WatchCreateRequest) pb.Watch_WatchClient {
	stream := must(pb.NewWatchClient(conn.ActiveConnection()).Watch(ctx))
	for _, r := range all {
		must(0, stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: r}}))
	}
	return stream
}

// watchKey returns a stream when its one watcher is made.
func watchKey(ctx context.Context, conn *clientv3.Client, key string) pb.Watch_WatchClient {
	stream := watching(ctx, conn, &pb.WatchCreateRequest{Key: []byte(key)})
	must(stream.Recv())
	return stream
}

var askProgress = &pb.WatchRequest{RequestUnion: &pb.WatchRequest_ProgressRequest{ProgressRequest: &pb.WatchProgressRequest{}}}

// fill makes a history that takes a watcher of "a" a round for each revision, and
// returns the last one.
func fill(t *testing.T, conn *clientv3.Client) (revision int64) {
	must(conn.Put(t.Context(), "a", strings.Repeat("x", 1<<20)))
	for range 60 {
		revision = must(conn.Put(t.Context(), "a", "", clientv3.WithIgnoreValue())).Header.Revision
	}
	return revision
}

func TestScenarioK14_AWatcherThatIsBehindDelaysOnlyProgress(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		conn := c.dial(c.leader)
		last := fill(t, conn)
		stream := watching(t.Context(), conn, &pb.WatchCreateRequest{Key: []byte("b")}, &pb.WatchCreateRequest{Key: []byte("a"), StartRevision: 1})
		require.NoError(t, stream.Send(askProgress))
		time.Sleep(time.Second)
		must(conn.Put(t.Context(), "b", ""))
		var told []int64
		r := must(stream.Recv())
		for ; r.WatchId != noWatcher; r = must(stream.Recv()) {
			for _, e := range r.Events {
				told = append(told, e.Kv.ModRevision)
			}
		}
		require.Equal(t, last+1, r.Header.Revision)
		require.Len(t, told, int(last), "progress comes after all that it covers")
		require.Equal(t, last, told[len(told)-1], "b has not waited for a")
	})
}

func TestScenarioK10_CompactionEndsSlowWatchersButNotIdleOnes(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		ctx, conn := t.Context(), c.dial(c.leader)
		slow, idle := watching(t.Context(), conn, &pb.WatchCreateRequest{Key: []byte("a"), StartRevision: 2}), watchKey(ctx, conn, "b")
		last := fill(t, conn)
		must(conn.Compact(ctx, last))
		next, r := int64(2), must(slow.Recv())
		for ; !r.Canceled; r = must(slow.Recv()) {
			for _, e := range r.Events {
				require.Equal(t, next, e.Kv.ModRevision)
				next++
			}
		}
		require.Equal(t, last, r.CompactRevision)
		must(conn.Put(ctx, "b", ""))
		require.Len(t, must(idle.Recv()).Events, 1)
	})
}

func TestAWatcherIsToldNoProgressBeforeItsStart(t *testing.T) {
	simulate(t, Config{Progress: time.Second}, func(t *testing.T, c *three) {
		conn := c.dial(c.follower)
		stream := watching(t.Context(), conn, &pb.WatchCreateRequest{Key: []byte("a"), StartRevision: 3, ProgressNotify: true})
		require.True(t, must(stream.Recv()).Created)
		require.NoError(t, stream.Send(askProgress))
		time.Sleep(2500 * time.Millisecond)
		must(conn.Put(t.Context(), "a", ""))
		must(conn.Put(t.Context(), "b", ""))
		r := must(stream.Recv())
		require.Empty(t, r.Events)
		require.EqualValues(t, 3, r.Header.Revision)
	})
}

func TestARevisionIsDividedOnlyIntoFragments(t *testing.T) {
	simulate(t, Config{MaxRequest: 1000}, func(t *testing.T, c *three) {
		ctx, conn := t.Context(), c.dial(c.follower)
		must(conn.Put(ctx, "a", strings.Repeat("x", 600)))
		must(conn.Put(ctx, "b", strings.Repeat("x", 600)))
		must(conn.Delete(ctx, "", clientv3.WithPrefix()))
		for fragment, sizes := range map[bool][]int{false: {2}, true: {1, 1}} {
			stream := watching(t.Context(), conn, &pb.WatchCreateRequest{RangeEnd: []byte("z"), StartRevision: 4, PrevKv: true, Fragment: fragment})
			must(stream.Recv())
			for i, size := range sizes {
				r := must(stream.Recv())
				require.Len(t, r.Events, size)
				require.Equal(t, i < len(sizes)-1, r.Fragment)
			}
		}
	})
}

func TestARemoteWatchLeavesAServerThatIsCutOff(t *testing.T) {
	c := start(t, Config{Node: replicated.Config{ElectionTimeout: 200 * time.Millisecond}})
	conn, writer := c.dial(c.follower), kv.In[int](remote.New(c.dial(c.leader)), "n/")
	next, stop := iter.Pull2(kv.In[int](remote.New(conn), "n/").Watch(t.Context(), 2))
	defer stop()
	for i := range 2 {
		revision := must(writer.Put(t.Context(), "a", i))
		e, err, _ := next()
		require.NoError(t, err)
		require.Equal(t, kv.Entry[int]{Key: "a", Value: i, Revision: revision}, e)
		conn.SetEndpoints(c.follower.config.Listen, c.leader.config.Listen)
		c.isolate(c.follower)
	}
}

func TestARemoteWatchRefusesTheEmptyKey(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		next, stop := iter.Pull2(remote.New(c.dial(c.leader)).Watch(within(t, 0), kv.Span{}, 0))
		defer stop()
		_, err, _ := next()
		require.ErrorContains(t, err, "the key is empty")
	})
}

// Concurrent puts are applied together, so the stream finds several revisions.
func TestASyncedWatcherGetsAResponseForEachRevision(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		conn := c.dial(c.leader)
		stream := watchKey(t.Context(), conn, "a")
		for range 10 {
			var puts sync.WaitGroup
			for range syncedRevisions {
				puts.Go(func() { must(conn.Put(t.Context(), "a", "")) })
			}
			puts.Wait()
			for range syncedRevisions {
				r := must(stream.Recv())
				require.Len(t, r.Events, 1)
				require.Equal(t, r.Header.Revision, r.Events[0].Kv.ModRevision)
			}
		}
	})
}
