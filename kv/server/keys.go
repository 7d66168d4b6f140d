package server

import (
	"context"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/tenet-go/tenet/kv"
)

// keys implements etcd's KV service.
type keys struct {
	pb.UnimplementedKVServer
	*Server
}

// get reads the pairs from which a range is selected.
func (s keys) get(ctx context.Context, r *pb.RangeRequest) (a kv.Answer, err error) {
	get, err := parseRange(r)
	if err != nil {
		return a, err
	}
	if !s.user(ctx).read.cover(get.Span) {
		return a, rpctypes.ErrGRPCPermissionDenied
	}
	if err := s.read(ctx, r.Serializable, func(state *kv.State) { a = state.Get(get) }); err != nil {
		return a, err
	}
	return a, a.Err()
}

func (s keys) Range(ctx context.Context, r *pb.RangeRequest) (*pb.RangeResponse, error) {
	a, err := s.get(ctx, r)
	if err != nil {
		return nil, err
	}
	return rangeResponse(s.header(a.Revision), r, a.Results[0]), nil
}

// RangeStream sends a range as a stream of responses, copying the values for
// only one response at a time. The last response carries the header.
func (s keys) RangeStream(r *pb.RangeRequest, stream pb.KV_RangeStreamServer) error {
	a, err := s.get(stream.Context(), r)
	if err != nil {
		return err
	}
	pairs, more := selected(r, a.Results[0])
	for {
		n := fitting(pairs, s.config.MaxRequest, func(p kv.Pair) int { return len(p.Key) + len(p.Value) + 64 })
		part := &pb.RangeResponse{Kvs: keyValues(pairs[:n])}
		if pairs = pairs[n:]; len(pairs) == 0 {
			part.Header, part.More, part.Count = s.header(a.Revision), more, int64(a.Results[0].Count)
		}
		if err := stream.Send(&pb.RangeStreamResponse{RangeResponse: part}); err != nil || len(pairs) == 0 {
			return err
		}
	}
}

// fitting returns how many of the first elements fit into room: at least one, if
// there is one.
func fitting[E any](all []E, room int, size func(E) int) int {
	for i, e := range all {
		if room -= size(e); room < 0 {
			return max(i, 1)
		}
	}
	return len(all)
}

func (s keys) Put(ctx context.Context, r *pb.PutRequest) (*pb.PutResponse, error) {
	put, err := parsePut(r)
	if err != nil {
		return nil, err
	}
	a, err := s.do(ctx, s.user(ctx), &kv.Txn{Then: []kv.Op{put}})
	if err != nil {
		return nil, err
	}
	return putResponse(s.header(a.Revision), a.Results[0]), nil
}

func (s keys) DeleteRange(ctx context.Context, r *pb.DeleteRangeRequest) (*pb.DeleteRangeResponse, error) {
	deletion, err := parseDelete(r)
	if err != nil {
		return nil, err
	}
	a, err := s.do(ctx, s.user(ctx), &kv.Txn{Then: []kv.Op{deletion}})
	if err != nil {
		return nil, err
	}
	return deleteResponse(s.header(a.Revision), a.Results[0]), nil
}

func (s keys) Txn(ctx context.Context, r *pb.TxnRequest) (*pb.TxnResponse, error) {
	t, err := parseTxn(r, s.config.MaxOps)
	if err != nil {
		return nil, err
	}
	var a kv.Answer
	if u := s.user(ctx); !t.ReadOnly() || (kv.Command{Do: t}).Check() != nil || !u.may(t) {
		a, err = s.do(ctx, u, t) // do also reports why it is rejected
	} else if err = s.read(ctx, serializable(r), func(state *kv.State) { a = state.Look(t) }); err == nil {
		err = a.Err()
	}
	if err != nil {
		return nil, err
	}
	return txnResponse(s.header(a.Revision), r, a), nil
}

// serializable reports whether a transaction consists of one or more
// serializable reads.
func serializable(r *pb.TxnRequest) bool {
	ops := slices.Concat(r.Success, r.Failure)
	return len(ops) > 0 && !slices.ContainsFunc(ops, func(o *pb.RequestOp) bool { return !o.GetRequestRange().GetSerializable() })
}

func (s keys) Compact(ctx context.Context, r *pb.CompactionRequest) (*pb.CompactionResponse, error) {
	a, err := s.do(ctx, s.user(ctx), kv.Compact{Revision: natural(r.Revision)})
	if err == nil {
		err = s.read(ctx, false, func(*kv.State) {}) // so that watches here see it
	}
	if err != nil {
		return nil, err
	}
	return &pb.CompactionResponse{Header: s.header(a.Revision)}, nil
}
