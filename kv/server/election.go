package server

import (
	"cmp"
	"context"
	"maps"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/tenet-go/tenet/kv"
)

// elections implements etcd's Election service. An election is a lock whose
// keys have values, and the holder of the lock is the leader.
type elections struct {
	v3electionpb.UnimplementedElectionServer
	*Server
}

// These errors have etcd's codes and texts.
var (
	errNotElected   = status.Error(codes.Unknown, "election: not leader")
	errNoneElected  = status.Error(codes.Unknown, "election: no leader")
	errNoLeaderName = status.Error(codes.Unknown, `"leader" field must be provided`)
)

func (s elections) Campaign(ctx context.Context, r *v3electionpb.CampaignRequest) (*v3electionpb.CampaignResponse, error) {
	place, revision, err := locks{Server: s.Server}.acquire(ctx, r.Name, r.Lease, r.Value)
	if err != nil {
		return nil, err
	}
	leader := &v3electionpb.LeaderKey{Name: r.Name, Key: []byte(place.Key), Rev: int64(place.CreateRevision), Lease: int64(place.Lease)}
	return &v3electionpb.CampaignResponse{Header: s.header(revision), Leader: leader}, nil
}

// asLeader executes an operation if the leader's key is the one that it created.
func (s elections) asLeader(ctx context.Context, leader *v3electionpb.LeaderKey, op kv.Op) (kv.Answer, error) {
	if leader == nil {
		return kv.Answer{}, errNoLeaderName
	}
	created := kv.Condition{Span: op.Span, Target: kv.CreateRevision, Relation: kv.Equal, Number: uint64(leader.Rev)}
	return s.do(ctx, s.user(ctx), &kv.Txn{If: []kv.Condition{created}, Then: []kv.Op{op}})
}

func (s elections) Proclaim(ctx context.Context, r *v3electionpb.ProclaimRequest) (*v3electionpb.ProclaimResponse, error) {
	if r.Leader != nil && r.Leader.Rev == 0 { // that would match a missing key
		return nil, errNotElected
	}
	put := kv.Put(string(r.Leader.GetKey()), string(r.Value))
	put.Keep = kv.KeepLease
	a, err := s.asLeader(ctx, r.Leader, put)
	if err == nil && a.Outcome != kv.Done {
		err = errNotElected
	}
	return &v3electionpb.ProclaimResponse{Header: s.header(a.Revision)}, err
}

func (s elections) Resign(ctx context.Context, r *v3electionpb.ResignRequest) (*v3electionpb.ResignResponse, error) {
	a, err := s.asLeader(ctx, r.Leader, kv.Delete(kv.Span{Key: string(r.Leader.GetKey())}))
	return &v3electionpb.ResignResponse{Header: s.header(a.Revision)}, err
}

// candidates are the pairs of an election, by key.
type candidates map[string]kv.Pair

func (c candidates) apply(changes []kv.Pair) {
	for _, p := range changes {
		if c[p.Key] = p; p.Version == 0 {
			delete(c, p.Key)
		}
	}
}

// leader returns the oldest pair, or the zero pair if there is none.
func (c candidates) leader() kv.Pair {
	if len(c) == 0 {
		return kv.Pair{}
	}
	return slices.MinFunc(slices.Collect(maps.Values(c)), func(a, b kv.Pair) int {
		return cmp.Or(orders[pb.RangeRequest_CREATE](a, b), orders[pb.RangeRequest_KEY](a, b))
	})
}

func (s elections) candidates(ctx context.Context, name []byte) (c candidates, revision uint64, err error) {
	if !s.user(ctx).read.cover(contenders(name)) {
		return nil, 0, rpctypes.ErrGRPCPermissionDenied
	}
	ctx, cancel := s.limited(ctx)
	defer cancel()
	a, err := s.store.Get(ctx, kv.Get(contenders(name)), 0)
	if err != nil {
		return nil, 0, blame(ctx, err)
	}
	c = candidates{}
	c.apply(a.Results[0].Pairs)
	return c, a.Revision, nil
}

func (s elections) Leader(ctx context.Context, r *v3electionpb.LeaderRequest) (*v3electionpb.LeaderResponse, error) {
	c, revision, err := s.candidates(ctx, r.Name)
	if leader := c.leader(); leader.Version > 0 {
		return &v3electionpb.LeaderResponse{Header: s.header(revision), Kv: keyValue(&leader)}, nil
	}
	return nil, cmp.Or(err, errNoneElected)
}

// Observe sends the current leader, and then every new leader and value.
func (s elections) Observe(r *v3electionpb.LeaderRequest, stream v3electionpb.Election_ObserveServer) error {
	ctx, cancel := s.lasting(stream.Context())
	defer cancel(nil)
	c, revision, err := s.candidates(ctx, r.Name)
	if err != nil {
		return err
	}
	var sent kv.Pair
	send := func(revision uint64) error {
		leader := c.leader()
		if leader.Version == 0 || leader == sent {
			return nil
		}
		sent = leader
		return stream.Send(&v3electionpb.LeaderResponse{Header: s.header(revision), Kv: keyValue(&leader)})
	}
	if err := send(revision); err != nil {
		return err
	}
	for change, err := range s.store.Watch(ctx, contenders(r.Name), revision+1) {
		if err != nil {
			return blame(ctx, err)
		}
		c.apply(change.Pairs)
		if err := send(change.Revision); err != nil {
			return err
		}
	}
	return context.Cause(ctx)
}
