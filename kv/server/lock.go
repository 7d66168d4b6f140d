package server

import (
	"context"
	"fmt"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/tenet-go/tenet/kv"
)

// locks implements etcd's Lock service. Each contender puts the key NAME/LEASE,
// and the oldest such key holds the lock. etcd's concurrency package uses the
// same keys, so the two are mutually exclusive.
type locks struct {
	v3lockpb.UnimplementedLockServer
	*Server
}

// lockTTL is how many seconds a lock lives if the request has no lease.
const lockTTL = 60

var errPlaceLost = status.Error(codes.Aborted, "the lease ended or the key was deleted while waiting for the lock")

func (s locks) Lock(ctx context.Context, r *v3lockpb.LockRequest) (*v3lockpb.LockResponse, error) {
	place, revision, err := s.acquire(ctx, r.Name, r.Lease, nil)
	if err != nil {
		return nil, err
	}
	return &v3lockpb.LockResponse{Header: s.header(revision), Key: []byte(place.Key)}, nil
}

// contenders returns the keys of a lock or an election.
func contenders(name []byte) kv.Span { return kv.Prefix(string(name) + "/") }

// mayContend checks that the caller may read and write the keys of contenders.
func (s locks) mayContend(ctx context.Context, span kv.Span) error {
	if u := s.user(ctx); !u.write.cover(span) || !u.read.cover(span) {
		return rpctypes.ErrGRPCPermissionDenied
	}
	return nil
}

// acquire puts a contender's key, and returns it with a revision in which it is
// the oldest.
func (s locks) acquire(ctx context.Context, name []byte, lease int64, value []byte) (place kv.Pair, revision uint64, err error) {
	queue := kv.Op{Kind: kv.KindGet, Span: contenders(name), Without: kv.WithoutValues}
	if err := s.mayContend(ctx, queue.Span); err != nil {
		return place, 0, err
	}
	if lease == 0 {
		granted, err := leases{Server: s.Server}.LeaseGrant(ctx, &pb.LeaseGrantRequest{TTL: lockTTL})
		if err != nil {
			return place, 0, err
		}
		lease = granted.ID
	}
	put := kv.Put(fmt.Sprintf("%s%x", queue.Key, lease), string(value))
	put.Lease = uint64(lease)
	// The outcome is needed also if the client leaves, to take the key back.
	regardless := context.WithoutCancel(ctx)
	a, err := s.do(regardless, s.user(ctx), &kv.Txn{Then: []kv.Op{queue, put, kv.Get(put.Span)}})
	if err != nil {
		return place, 0, err
	}
	place, revision = a.Results[2].Pairs[0], a.Revision
	if err = ctx.Err(); a.Results[0].Count > 0 {
		revision, err = s.wait(ctx, queue, place)
	}
	// If another request has put the key too, such as a second attempt at another
	// server, that one may hold the lock.
	if err != nil && place.Version == 1 {
		// The caller needs the first error. If this fails, the key ends with its lease.
		_, _ = s.do(regardless, anybody, &kv.Txn{If: []kv.Condition{kv.Unchanged(place.Key, place.ModRevision)}, Then: []kv.Op{kv.Delete(put.Span)}})
	}
	return place, revision, err
}

// wait returns a revision in which place is the oldest key of the queue.
func (s locks) wait(ctx context.Context, queue kv.Op, place kv.Pair) (uint64, error) {
	ctx, cancel := s.lasting(ctx)
	defer cancel(nil)
	for ctx.Err() == nil {
		a, err := s.store.Get(ctx, queue, 0)
		if err != nil {
			return 0, blame(ctx, err)
		}
		if err := s.mayContend(ctx, queue.Span); err != nil {
			return 0, err
		}
		pairs := a.Results[0].Pairs
		slices.SortStableFunc(pairs, orders[pb.RangeRequest_CREATE])
		at := slices.IndexFunc(pairs, func(p kv.Pair) bool { return p.Key == place.Key && p.CreateRevision == place.CreateRevision })
		switch at {
		case -1:
			return 0, errPlaceLost
		case 0:
			return a.Revision, nil
		}
		s.awaitChange(ctx, a.Revision+1, place.Key, pairs[at-1].Key)
	}
	return 0, context.Cause(ctx)
}

// awaitChange waits until one of two keys may have changed, or ctx ends.
func (s locks) awaitChange(ctx context.Context, from uint64, a, b string) {
	ctx, wake := context.WithCancel(ctx)
	defer wake()
	defer s.service.Notify(kv.Span{Key: a}, from, func(uint64) { wake() })()
	defer s.service.Notify(kv.Span{Key: b}, from, func(uint64) { wake() })()
	<-ctx.Done()
}

func (s locks) Unlock(ctx context.Context, r *v3lockpb.UnlockRequest) (*v3lockpb.UnlockResponse, error) {
	deleted, err := keys{Server: s.Server}.DeleteRange(ctx, &pb.DeleteRangeRequest{Key: r.Key})
	return &v3lockpb.UnlockResponse{Header: deleted.GetHeader()}, err
}
