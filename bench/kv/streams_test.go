package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
)

// These tests compare the form in which the streaming calls fail: whether the stream
// ends or a response reports the error, and with which code and text. Clients choose
// between a retry, a new login and giving up by that form.

// streamCall is one of the streaming methods, with a request for a key.
type streamCall struct {
	method, route string
	request       func(key string) proto.Message
	response      proto.Message
}

// leaseOf has a lease that is attached to each key.
var leaseOf = map[string]int64{"a/x": 1, "z/x": 2}

var (
	watchCall = streamCall{pb.Watch_Watch_FullMethodName, "watch", func(key string) proto.Message {
		return creation(&pb.WatchCreateRequest{Key: []byte(key)})
	}, &pb.WatchResponse{}}
	renewCall = streamCall{pb.Lease_LeaseKeepAlive_FullMethodName, "lease/keepalive", func(key string) proto.Message {
		return &pb.LeaseKeepAliveRequest{ID: leaseOf[key]}
	}, &pb.LeaseKeepAliveResponse{}}
	rangeCall = streamCall{pb.KV_RangeStream_FullMethodName, "", func(key string) proto.Message {
		return &pb.RangeRequest{Key: []byte(key)}
	}, &pb.RangeStreamResponse{}}
	observeCall = streamCall{v3electionpb.Election_Observe_FullMethodName, "election/observe", func(key string) proto.Message {
		return &v3electionpb.LeaderRequest{Name: []byte(strings.TrimSuffix(key, "/x"))}
	}, &v3electionpb.LeaderResponse{}}
	snapshotCall = streamCall{pb.Maintenance_Snapshot_FullMethodName, "maintenance/snapshot", func(string) proto.Message {
		return &pb.SnapshotRequest{}
	}, &pb.SnapshotResponse{}}

	streamCalls = []streamCall{watchCall, renewCall, rangeCall, observeCall, snapshotCall}
)

func creation(r *pb.WatchCreateRequest) proto.Message {
	return &pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: r}}
}

// openStream is a stream on which requests have been sent.
type openStream struct {
	grpc.ClientStream
	call streamCall
}

func (r *rival) open(ctx context.Context, call streamCall, requests ...proto.Message) openStream {
	bidirectional := call.method == watchCall.method || call.method == renewCall.method
	stream := must(r.ActiveConnection().NewStream(ctx, &grpc.StreamDesc{ServerStreams: true, ClientStreams: bidirectional}, call.method))
	for _, request := range requests {
		_ = stream.SendMsg(request) // RecvMsg reports the error
	}
	return openStream{stream, call}
}

// next describes the next response, or the end of the stream.
func (s openStream) next() string {
	response := proto.Clone(s.call.response)
	if err := s.RecvMsg(response); errors.Is(err, io.EOF) {
		return "ends without an error"
	} else if err != nil {
		return fmt.Sprintf("fails with %v: %s", status.Code(err), status.Convert(err).Message())
	}
	return describe(response)
}

// describe has the fields in which a response reports an error.
func describe(response proto.Message) string {
	switch r := response.(type) {
	case *pb.WatchResponse:
		return fmt.Sprintf("watcher %d, created %t, canceled %t, compacted %d, reason %q, header %t",
			r.WatchId, r.Created, r.Canceled, r.CompactRevision, r.CancelReason, r.Header != nil)
	case *pb.LeaseKeepAliveResponse:
		return fmt.Sprintf("lease %d, TTL %d", r.ID, r.TTL)
	default:
		return "responds"
	}
}

// post describes the first response of the JSON gateway.
func (r *rival) post(ctx context.Context, call streamCall, token string, request proto.Message) string {
	body := bytes.NewReader(must(protojson.Marshal(request)))
	post := must(http.NewRequestWithContext(ctx, http.MethodPost, "http://"+r.address+"/v3/"+call.route, body))
	post.Close = true
	if token != "" {
		post.Header.Set("Authorization", token)
	}
	response := must(http.DefaultClient.Do(post))
	defer func() { _ = response.Body.Close() }() // it was only read
	var first struct {
		Result json.RawMessage
		Error  map[string]any
	}
	if err := json.NewDecoder(response.Body).Decode(&first); errors.Is(err, io.EOF) {
		return "ends without an error"
	} else if err != nil || first.Result == nil {
		return fmt.Sprintf("fails with %s: %v %v", response.Status, first.Error, err)
	}
	result := proto.Clone(call.response)
	must(0, protojson.Unmarshal(first.Result, result))
	return describe(result)
}

// tryAll makes each streaming call for a key, over gRPC and through the gateway.
func (r *rival) tryAll(t *testing.T, seen map[string]string, who, token, key string) {
	for _, call := range streamCalls {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		seen[call.method+" "+who] = r.open(withToken(ctx, token), call, call.request(key)).next()
		if call.route != "" {
			seen[call.method+" "+who+", as JSON"] = r.post(ctx, call, token, call.request(key))
		}
		cancel()
	}
}

func (r *rival) putLeasedKeys(ctx context.Context) {
	for _, key := range slices.Sorted(maps.Keys(leaseOf)) {
		must(pb.NewLeaseClient(r.ActiveConnection()).LeaseGrant(ctx, &pb.LeaseGrantRequest{ID: leaseOf[key], TTL: 600}))
		must(r.Put(ctx, key, "", clientv3.WithLease(clientv3.LeaseID(leaseOf[key]))))
	}
}

// sameForms allows one difference. Whatever fails in Observe, etcd ends the stream
// without an error, so that its client never learns the cause.
func sameForms(t *testing.T, fromEtcd, fromOurs map[string]string) {
	require.Len(t, fromOurs, len(fromEtcd))
	for _, step := range slices.Sorted(maps.Keys(fromEtcd)) {
		t.Logf("%s: %s", step, fromEtcd[step])
		if strings.HasPrefix(step, observeCall.method) && fromEtcd[step] == "ends without an error" {
			assert.Contains(t, fromOurs[step], "fails with", step)
		} else {
			assert.Equal(t, fromEtcd[step], fromOurs[step], step)
		}
	}
}

func TestStreamsRefuseCallersAsEtcdDoes(t *testing.T) {
	secret := filepath.Join(t.TempDir(), "secret")
	require.NoError(t, os.WriteFile(secret, []byte("the key of the tokens"), 0o600))
	for name, jwt := range map[string]string{"simple": "", "JWT": "sign-method=HS256,ttl=1h,priv-key=" + secret} {
		t.Run(name, func(t *testing.T) {
			fromEtcd, fromOurs := compare(t, settings{members: 1, tokenTTL: time.Hour, jwt: jwt}, refusedCallers)
			sameForms(t, fromEtcd, fromOurs)
		})
	}
}

func refusedCallers(t *testing.T, r *rival) map[string]string {
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	seen := map[string]string{}
	r.putLeasedKeys(ctx)
	r.tryAll(t, seen, "with a token while Auth is disabled", "unknown.1", "a/x")
	r.enableAuth(ctx)
	ann := r.login(ctx, "ann")
	r.tryAll(t, seen, "without a token", "", "a/x")
	r.tryAll(t, seen, "with an unknown token", "unknown.1", "a/x")
	r.tryAll(t, seen, "with permission for the key", ann, "a/x")
	r.tryAll(t, seen, "without permission for the key", ann, "z/x")

	idle := r.open(ctx, renewCall)
	require.NoError(t, idle.CloseSend())
	seen["no token, and no renewal"] = idle.next()
	progress := &pb.WatchRequest{RequestUnion: &pb.WatchRequest_ProgressRequest{ProgressRequest: &pb.WatchProgressRequest{}}}
	watch := r.open(ctx, watchCall, progress, watchCall.request("a/x"), creation(&pb.WatchCreateRequest{StartRevision: -1}))
	seen["no token, first watcher"] = watch.next()
	seen["no token, second watcher, at a negative revision"] = watch.next()

	must(r.RoleAdd(withToken(ctx, r.login(ctx, "root")), "another"))
	r.tryAll(t, seen, "after a change to the roles", ann, "a/x")
	must(r.AuthDisable(withToken(ctx, r.login(ctx, "root"))))
	require.NoError(t, watch.SendMsg(watchCall.request("a/x")))
	seen["no token, third watcher, after Auth is disabled"] = watch.next()
	return seen
}

func TestStreamsRefuseAnExpiredTokenAsEtcdDoes(t *testing.T) {
	fromEtcd, fromOurs := compare(t, settings{members: 1, tokenTTL: time.Second}, func(t *testing.T, r *rival) map[string]string {
		ctx, seen := t.Context(), map[string]string{}
		r.putLeasedKeys(ctx)
		r.enableAuth(ctx)
		token := r.login(ctx, "root")
		// Each use extends the token, so the pauses grow.
		for pause := 2 * time.Second; ; pause *= 2 {
			time.Sleep(pause)
			_, err := pb.NewKVClient(r.ActiveConnection()).Range(withToken(ctx, token), &pb.RangeRequest{Key: []byte("a")})
			if err != nil || pause > time.Minute {
				require.ErrorIs(t, err, rpctypes.ErrGRPCInvalidAuthToken)
				break
			}
		}
		r.tryAll(t, seen, "with an expired token", token, "a/x")
		return seen
	})
	sameForms(t, fromEtcd, fromOurs)
}

func TestStreamsRefuseRequestsAsEtcdDoes(t *testing.T) {
	fromEtcd, fromOurs := compare(t, settings{members: 1}, func(t *testing.T, r *rival) map[string]string {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
		defer cancel()
		seen, key := map[string]string{}, []byte("a/x")
		r.putLeasedKeys(ctx)
		must(r.Compact(ctx, 3))
		huge := bytes.Repeat(key, 1<<20)
		for step, request := range map[string]*pb.RangeRequest{
			"no key": {}, "compacted": {Key: key, Revision: 2}, "future": {Key: key, Revision: 9},
			"unknown order": {Key: key, SortOrder: 9}, "unknown target": {Key: key, SortTarget: 9}, "too large": {Key: huge},
		} {
			seen["range: "+step] = r.open(ctx, rangeCall, request).next()
		}
		for step, request := range map[string]*pb.WatchCreateRequest{
			"negative revision": {Key: key, StartRevision: -1}, "empty range": {Key: key, RangeEnd: key},
			"reversed range": {Key: key, RangeEnd: []byte("a")}, "no key": {}, "too large": {Key: huge},
		} {
			seen["watch: "+step] = r.open(ctx, watchCall, creation(request)).next()
		}
		seventh := creation(&pb.WatchCreateRequest{Key: key, WatchId: 7})
		cancellation := func(id int64) proto.Message {
			return &pb.WatchRequest{RequestUnion: &pb.WatchRequest_CancelRequest{CancelRequest: &pb.WatchCancelRequest{WatchId: id}}}
		}
		for step, requests := range map[string][]proto.Message{
			"compacted":       {creation(&pb.WatchCreateRequest{Key: key, StartRevision: 2})},
			"duplicate ID":    {seventh, seventh},
			"canceled":        {seventh, cancellation(7)},
			"unknown watcher": {seventh, cancellation(8), &pb.WatchRequest{}, cancellation(7)},
		} {
			watch := r.open(ctx, watchCall, requests...)
			seen["watch: "+step] = watch.next() + "; " + watch.next()
		}
		renewals := r.open(ctx, renewCall, &pb.LeaseKeepAliveRequest{ID: 9}, &pb.LeaseKeepAliveRequest{ID: -1}, &pb.LeaseKeepAliveRequest{})
		require.NoError(t, renewals.CloseSend())
		for _, step := range []string{"unknown", "negative", "zero", "end"} {
			seen["renewal: "+step] = renewals.next()
		}
		return seen
	})
	sameForms(t, fromEtcd, fromOurs)
}

// lastingCalls are those that stay open after their first response.
var lastingCalls = []streamCall{watchCall, renewCall, observeCall}

func (r *rival) openLasting(ctx context.Context) (streams []openStream) {
	for _, call := range lastingCalls {
		stream := r.open(ctx, call, call.request("a/x"))
		must(0, stream.RecvMsg(proto.Clone(call.response)))
		streams = append(streams, stream)
	}
	return streams
}

func TestStreamsEndWithoutALeaderAsInEtcd(t *testing.T) {
	fromEtcd, fromOurs := compare(t, settings{members: 2}, func(t *testing.T, r *rival) map[string]string {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
		defer cancel()
		seen := map[string]string{}
		r.putLeasedKeys(ctx)
		ctx = clientv3.WithRequireLeader(ctx)
		streams := r.openLasting(ctx)
		r.stop[1]()
		for _, stream := range streams {
			seen[stream.call.method+" that is open"] = stream.next()
		}
		for _, call := range streamCalls {
			seen[call.method+" that is new"] = r.open(ctx, call, call.request("a/x")).next()
		}
		return seen
	})
	sameForms(t, fromEtcd, fromOurs)
}

// etcd closes the connection, so only the code is its own.
func TestStreamsEndWithTheServerAsInEtcd(t *testing.T) {
	fromEtcd, fromOurs := compare(t, settings{members: 1}, func(t *testing.T, r *rival) map[string]string {
		seen := map[string]string{}
		r.putLeasedKeys(t.Context())
		streams := r.openLasting(t.Context())
		r.stop[0]()
		for _, stream := range streams {
			seen[stream.call.method], _, _ = strings.Cut(stream.next(), ":")
		}
		return seen
	})
	sameForms(t, fromEtcd, fromOurs)
}
