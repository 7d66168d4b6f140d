package server

import (
	"context"
	"errors"
	"iter"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/server/remote"
)

// etcdStore completes the store of package remote for the workload.
type etcdStore struct {
	*remote.Store
	conn *clientv3.Client
	// direct executes what etcd's API has no request for.
	direct *client.Store
}

func (s etcdStore) Lease(ctx context.Context, ttl time.Duration) (*client.Lease, error) {
	return client.NewLease(ctx, s, ttl)
}

// Do uses the plain gRPC clients, since etcd's own retries some writes.
func (s etcdStore) Do(ctx context.Context, action kv.Action) (_ kv.Answer, err error) {
	var response interface{ GetHeader() *pb.ResponseHeader }
	switch a := action.(type) {
	case kv.Grant:
		response, err = s.leases().LeaseGrant(ctx, &pb.LeaseGrantRequest{ID: int64(a.Lease), TTL: int64(a.TTL / ticksPerSecond)})
	case kv.Renew:
		response, err = s.renew(ctx, int64(a.Lease))
	case kv.Revoke:
		response, err = s.leases().LeaseRevoke(ctx, &pb.LeaseRevokeRequest{ID: int64(a.Lease)})
	case kv.Compact:
		response, err = pb.NewKVClient(s.conn.ActiveConnection()).Compact(ctx, &pb.CompactionRequest{Revision: int64(a.Revision)})
	default:
		return s.direct.Do(ctx, action)
	}
	if err == nil {
		return kv.Answer{Outcome: kv.Done, Revision: uint64(response.GetHeader().Revision)}, nil
	}
	for theirs, ours := range map[error]error{
		rpctypes.ErrGRPCCompacted: kv.ErrCompacted, rpctypes.ErrGRPCFutureRev: kv.ErrFuture, rpctypes.ErrGRPCNoSpace: kv.ErrFull,
		rpctypes.ErrGRPCLeaseNotFound: kv.ErrNoLease, rpctypes.ErrGRPCLeaseExist: kv.ErrLeaseExists,
		errFullDisk: errFullDisk,
	} {
		if errors.Is(err, theirs) {
			return kv.Answer{}, outcome.NotApplied(ours)
		}
	}
	return kv.Answer{}, outcome.Unknown(err)
}

func (s etcdStore) leases() pb.LeaseClient { return pb.NewLeaseClient(s.conn.ActiveConnection()) }

func (s etcdStore) renew(ctx context.Context, id int64) (*pb.LeaseKeepAliveResponse, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := s.leases().LeaseKeepAlive(ctx)
	if err != nil {
		return nil, err
	}
	if err := stream.Send(&pb.LeaseKeepAliveRequest{ID: id}); err != nil {
		return nil, err
	}
	response, err := stream.Recv()
	if err == nil && response.TTL == 0 { // the lease may have ended after the renewal, so that the outcome is unknown
		err = errors.New("the lease has ended")
	}
	return response, err
}

// Watch uses a plain stream, since the watches of etcd's client stop virtual time.
func (s etcdStore) Watch(ctx context.Context, span kv.Span, from uint64) iter.Seq2[kv.Change, error] {
	return func(yield func(kv.Change, error) bool) {
		if err := s.watch(ctx, span, from, yield); err != nil {
			yield(kv.Change{}, err)
		}
	}
}

func (s etcdStore) watch(ctx context.Context, span kv.Span, from uint64, yield func(kv.Change, error) bool) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if from == 0 { // for etcd, that is the server's own revision, which may be stale
		now, err := s.Get(ctx, kv.Get(kv.Span{Key: span.Key}), 0)
		if err != nil {
			return err
		}
		from = now.Revision + 1
	}
	stream, err := pb.NewWatchClient(s.conn.ActiveConnection()).Watch(ctx)
	if err != nil {
		return err
	}
	create := &pb.WatchCreateRequest{Key: []byte(span.Key), RangeEnd: []byte(span.End), StartRevision: int64(from)}
	if err := stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}}); err != nil {
		return err
	}
	for {
		r, err := stream.Recv()
		switch {
		case err != nil:
			return err
		case r.CompactRevision != 0:
			return &kv.CompactedError{Revision: uint64(r.CompactRevision)}
		case r.Canceled:
			return errors.New(r.CancelReason)
		}
		for _, change := range byRevision(r) {
			if !yield(change, nil) {
				return nil
			}
		}
	}
}

func byRevision(r *pb.WatchResponse) (all []kv.Change) {
	for _, e := range r.Events {
		p := kv.Pair{
			Key: string(e.Kv.Key), Value: string(e.Kv.Value), Lease: uint64(e.Kv.Lease),
			CreateRevision: uint64(e.Kv.CreateRevision), ModRevision: uint64(e.Kv.ModRevision), Version: uint64(e.Kv.Version),
		}
		if len(all) == 0 || all[len(all)-1].Revision != p.ModRevision {
			all = append(all, kv.Change{Revision: p.ModRevision})
		}
		all[len(all)-1].Pairs = append(all[len(all)-1].Pairs, p)
	}
	return all
}
