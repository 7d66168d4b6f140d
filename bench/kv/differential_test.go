package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/url"
	"slices"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/kv/server"
	"github.com/tenet-go/tenet/replicated"
)

var (
	requests = flag.Int("requests", 4000, "how many requests TestDifferential draws")
	seed     = flag.Uint64("seed", 1, "what requests and faults are drawn from")
)

// must returns a value. An error ends the test, with a trace that says where.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// startBoth starts one etcd and one server of ours. Neither waits for a disk.
func startBoth(t *testing.T) (toEtcd, toOurs *grpc.ClientConn) {
	connect := func(address fmt.Stringer) *grpc.ClientConn {
		conn := must(grpc.NewClient("passthrough:///"+address.String(), grpc.WithTransportCredentials(insecure.NewCredentials())))
		t.Cleanup(func() { _ = conn.Close() })
		return conn
	}
	config, anyPort := embed.NewConfig(), []url.URL{{Scheme: "http", Host: "127.0.0.1:0"}}
	config.Dir, config.UnsafeNoFsync, config.ZapLoggerBuilder = t.TempDir(), true, embed.NewZapLoggerBuilder(zap.NewNop())
	config.ListenPeerUrls, config.ListenClientUrls, config.EnableGRPCGateway = anyPort, anyPort, false
	e := must(embed.StartEtcd(config))
	t.Cleanup(e.Close)
	s := must(server.Start(t.Context(), server.Config{Listen: "127.0.0.1:0", Node: replicated.Config{
		ID: 1, Peers: replicated.Peers{1: "127.0.0.1:0"}, Folder: disktest.New(1).Folder(), SegmentBytes: 1 << 18, ElectionTimeout: 200 * time.Millisecond,
	}}))
	t.Cleanup(func() { require.NoError(t, s.Wait(t.Context())) })
	<-e.Server.ReadyNotify()
	return connect(e.Clients[0].Addr()), connect(s.Addr())
}

// TestDifferential sends the same random requests to etcd and to our server.
// Responses, errors and what watchers are told must be the same, except for the
// server's identity, remaining lease times and the order of sets. The requests
// include invalid ones, and the watchers begin at past revisions.
func TestDifferential(t *testing.T) {
	toEtcd, toOurs := startBoth(t)
	d, seen := &dice{rand.New(rand.NewPCG(*seed, 0)), 1}, map[string]int{}
	for i := 1; i <= *requests; i++ {
		if i%500 == 0 {
			seen["events told to watchers"] += compareWatchers(t, d, toEtcd, toOurs)
		}
		method, request, got := d.request()
		want := proto.Clone(got)
		err := toOurs.Invoke(t.Context(), "/etcdserverpb."+method, request, got)
		if errors.Is(err, rpctypes.ErrGRPCDuplicateKey) && hidesDeletion(request.(*pb.TxnRequest), false) {
			seen["NOT COMPARED: a second change of a key that etcd may overlook"]++
			continue
		}
		wantErr := toEtcd.Invoke(t.Context(), "/etcdserverpb."+method, request, want)
		if method == "KV/Txn" && among(err, rpctypes.ErrGRPCLeaseNotFound, rpctypes.ErrGRPCKeyNotFound) && among(wantErr, rpctypes.ErrGRPCCompacted, rpctypes.ErrGRPCFutureRev) {
			seen["DIFFERENT: both refuse a transaction, for another of its faults"]++
			continue
		}
		require.Equal(t, fmt.Sprint(wantErr), fmt.Sprint(err), "request %d: %s %v", i, method, request)
		same(t, want, got, "request %d: %s %v", i, method, request)
		d.now = max(d.now, got.(headed).GetHeader().GetRevision())
		seen[cmp.Or(status.Convert(err).Message(), method)]++
	}
	for _, what := range slices.Sorted(maps.Keys(seen)) {
		t.Logf("%7d %s", seen[what], what)
	}
	require.Greater(t, seen["KV/Txn"], *requests/8, "too many requests are bad")
	require.GreaterOrEqual(t, seen["events told to watchers"], *requests/500)
}

func among(err, a, b error) bool { return errors.Is(err, a) || errors.Is(err, b) }

// hidesDeletion reports whether a transaction has a deletion that is nested or has
// no end. etcd does not always see that such a one meets a put.
func hidesDeletion(t *pb.TxnRequest, nested bool) bool {
	return slices.ContainsFunc(slices.Concat(t.GetSuccess(), t.GetFailure()), func(op *pb.RequestOp) bool {
		deletion := op.GetRequestDeleteRange()
		return deletion != nil && (nested || string(deletion.RangeEnd) == "\x00") || hidesDeletion(op.GetRequestTxn(), true)
	})
}

type headed interface{ GetHeader() *pb.ResponseHeader }

// same compares all of two responses except who has sent them, how long leases
// have left, and the order of sets.
func same(t *testing.T, want, got proto.Message, about ...any) {
	t.Helper()
	for _, m := range []proto.Message{want, got} {
		if h := m.(headed).GetHeader(); h != nil {
			h.ClusterId, h.MemberId, h.RaftTerm = 0, 0, 0
		}
		switch m := m.(type) {
		case *pb.LeaseTimeToLiveResponse:
			m.TTL = min(m.TTL, 1)
			slices.SortFunc(m.Keys, bytes.Compare)
		case *pb.LeaseLeasesResponse:
			slices.SortFunc(m.Leases, func(a, b *pb.LeaseStatus) int { return cmp.Compare(a.ID, b.ID) })
		}
	}
	if !proto.Equal(want, got) {
		require.Fail(t, "-etcd +ours\n"+gocmp.Diff(want, got, protocmp.Transform()), about...)
	}
}

func compareWatchers(t *testing.T, d *dice, toEtcd, toOurs *grpc.ClientConn) (events int) {
	all, previous := make([]*pb.WatchCreateRequest, 40), rarely(d, 2, true)
	for i := range all {
		all[i] = d.watch()
		all[i].PrevKv = previous // in etcd, one watcher's wish changes the events of others
	}
	want, got := told(t, toEtcd, all), told(t, toOurs, all)
	require.Len(t, got, len(want))
	for i := range want {
		same(t, want[i], got[i], "watch %v", all[i])
		events += len(got[i].Events)
	}
	return events
}

// told makes watchers on one stream, and returns all that each is told until the
// server reports progress, merged into one response.
func told(t *testing.T, conn *grpc.ClientConn, all []*pb.WatchCreateRequest) (merged []*pb.WatchResponse) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	stream, byID := must(pb.NewWatchClient(conn).Watch(ctx)), map[int64]*pb.WatchResponse{}
	for _, r := range all {
		require.NoError(t, stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: r}}))
	}
	compacted := make(chan int64, len(all))
	go func() { // etcd answers only when no watcher is behind, or compacted
		for err := error(nil); err == nil; {
			select {
			case id := <-compacted:
				err = stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CancelRequest{CancelRequest: &pb.WatchCancelRequest{WatchId: id}}})
			case <-time.After(10 * time.Millisecond):
				err = stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_ProgressRequest{ProgressRequest: &pb.WatchProgressRequest{}}})
			}
		}
	}()
	for {
		switch r := must(stream.Recv()); {
		case r.Created:
			merged, byID[r.WatchId] = append(merged, r), r
		case r.WatchId != -1:
			if r.Header = nil; r.CompactRevision != 0 {
				compacted <- r.WatchId
			}
			proto.Merge(byID[r.WatchId], r)
		case len(merged) == len(all):
			return merged
		}
	}
}

func TestEtcdRefusesADataDirectoryOfOurs(t *testing.T) {
	dir := t.TempDir()
	s := must(server.Start(t.Context(), server.Config{Listen: "127.0.0.1:0", Node: replicated.Config{
		ID: 1, Peers: replicated.Peers{1: "127.0.0.1:0"}, Dir: dir, SegmentBytes: 1 << 18,
	}}))
	require.NoError(t, s.Ready(t.Context()))
	require.NoError(t, s.Shutdown(t.Context()))

	config, anyPort := embed.NewConfig(), []url.URL{{Scheme: "http", Host: "127.0.0.1:0"}}
	config.Dir, config.ZapLoggerBuilder = dir, embed.NewZapLoggerBuilder(zap.NewNop())
	config.ListenPeerUrls, config.ListenClientUrls = anyPort, anyPort
	_, err := embed.StartEtcd(config)
	require.ErrorContains(t, err, "member")
}
