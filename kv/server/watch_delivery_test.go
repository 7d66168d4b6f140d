package server

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/tenet-go/tenet/kv"
)

// keyFor returns the key of a lone watcher of "a" that is told one revision.
func keyFor(revision int64) deliveryKey {
	changes := kv.Changes{Span: kv.Span{Key: "a"}, From: uint64(revision)}
	return deliveryKey{interest{Changes: changes, synced: true}, uint64(revision), syncedRevisions}
}

func TestStreamsShareTheirResponses(t *testing.T) {
	for name, size := range map[string]int{"short": 10, "counted": 2 * uncounted} {
		t.Run(name, func(t *testing.T) {
			simulate(t, Config{}, func(t *testing.T, c *three) {
				ctx, conn := t.Context(), c.dial(c.leader)
				stream := watchKey(ctx, conn, "a")
				revision := must(conn.Put(ctx, "a", "first")).Header.Revision
				must(stream.Recv())
				require.NotNil(t, c.leader.deliveries.find(keyFor(revision)), "the stream offers what it has encoded")

				// The value differs from that in the store, and so shows where it is from.
				value := strings.Repeat("x", size)
				response := &pb.WatchResponse{Events: []*mvccpb.Event{{Kv: &mvccpb.KeyValue{Value: []byte(value)}}}}
				c.leader.deliveries.offer(must(newDelivery(keyFor(revision+1), uint64(revision+1), []*pb.WatchResponse{response})))
				must(conn.Put(ctx, "a", "second"))
				require.Equal(t, value, string(must(stream.Recv()).Events[0].Kv.Value))

				must(conn.Put(ctx, "a", "third"))
				require.Equal(t, "third", string(must(stream.Recv()).Events[0].Kv.Value))
				require.Zero(t, used(c.leader)[smallPool])
			})
		})
	}
}

func TestStreamsOfOneKeyKeepTheirOwnOptions(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		ctx, conn := t.Context(), c.dial(c.leader)
		must(conn.Put(ctx, "a", "old"))
		var requests []*pb.WatchCreateRequest
		var streams []pb.Watch_WatchClient
		for i := range 30 {
			r := &pb.WatchCreateRequest{Key: []byte("a"), WatchId: int64(1 + i), PrevKv: i%2 == 0}
			if i%3 == 0 {
				r.Filters = []pb.WatchCreateRequest_FilterType{pb.WatchCreateRequest_NOPUT}
			}
			stream := watching(ctx, conn, r)
			must(stream.Recv())
			requests = append(requests, r)
			streams = append(streams, stream)
		}
		must(conn.Put(ctx, "a", "new"))
		must(conn.Delete(ctx, "a"))
		for i, r := range requests {
			types := []mvccpb.Event_EventType{mvccpb.Event_PUT, mvccpb.Event_DELETE}
			if r.Filters != nil {
				types = types[1:]
			}
			for _, want := range types {
				got := must(streams[i].Recv())
				require.Equal(t, r.WatchId, got.WatchId)
				require.Equal(t, want, got.Events[0].Type)
				require.Equal(t, r.PrevKv, got.Events[0].PrevKv != nil)
			}
		}
	})
}

// A compaction creates no revision, so both watchers have the same deliveryKey.
func TestAWatcherOfThePastGetsNoEventsFromBeforeACompaction(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		ctx, conn := t.Context(), c.dial(c.leader)
		first := must(conn.Put(ctx, "a", "")).Header.Revision
		last := must(conn.Put(ctx, "a", "")).Header.Revision
		watchPast := func() *pb.WatchResponse {
			stream := watching(ctx, conn, &pb.WatchCreateRequest{Key: []byte("a"), StartRevision: first})
			must(stream.Recv())
			return must(stream.Recv())
		}
		require.Len(t, watchPast().Events, 2)
		must(conn.Compact(ctx, last))
		require.Equal(t, last, watchPast().CompactRevision)
	})
}

func TestSharedResponsesOfAStalledClientAreCounted(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		const streams = 20
		create := &pb.WatchRequest_CreateRequest{CreateRequest: &pb.WatchCreateRequest{Key: []byte("a")}}
		c.stall(c.leader, streams, pb.Watch_Watch_FullMethodName, &pb.WatchRequest{RequestUnion: create})
		time.Sleep(time.Second)
		conn := c.dial(c.leader)
		for range 60 {
			must(conn.Put(t.Context(), "a", strings.Repeat("x", 3000)))
			time.Sleep(time.Millisecond) // so that each revision has a round
		}
		// Beyond the client's window, gRPC queues 64 KiB for each stream.
		require.Greater(t, used(c.leader)[smallPool], streams*50_000)
	})
}
