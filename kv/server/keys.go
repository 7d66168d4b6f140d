package server

import (
	"cmp"
	"context"
	"errors"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/tenet-go/tenet/kv"
)

// keys implements etcd's KV service.
type keys struct {
	pb.UnimplementedKVServer
	*Server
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
	h := s.budget.hold(ctx)
	defer h.release()
	a, err := s.write(h, &kv.Txn{Then: []kv.Op{put}})
	if err != nil {
		return nil, err
	}
	return attach(h, putResponse(s.header(a.Revision), a.Results[0])), nil
}

func (s keys) DeleteRange(ctx context.Context, r *pb.DeleteRangeRequest) (*pb.DeleteRangeResponse, error) {
	deletion, err := parseDelete(r)
	if err != nil {
		return nil, err
	}
	h := s.budget.hold(ctx)
	defer h.release()
	a, err := s.write(h, &kv.Txn{Then: []kv.Op{deletion}})
	if errors.Is(err, kv.ErrTooLarge) {
		a, err = s.deleteLarge(h, r)
	}
	if err != nil {
		return nil, err
	}
	return attach(h, deleteResponse(s.header(a.Revision), a.Results[0])), nil
}

// deleteLarge deletes keys whose previous pairs exceed kv.MaxAnswer, so that the
// pairs cannot pass through the log's result. It reads them first: a response
// that is too large is then refused before the keys are gone, and a compaction
// that the deletion causes does no harm.
func (s keys) deleteLarge(h *hold, r *pb.DeleteRangeRequest) (kv.Answer, error) {
	previous := &pb.RangeRequest{Key: r.Key, RangeEnd: r.RangeEnd}
	get, err := s.prepareRange(h.ctx, previous)
	if err != nil {
		return kv.Answer{}, err
	}
	revision, read, err := s.gather(h, previous, get)
	if err != nil {
		return kv.Answer{}, err
	}
	noPuts := kv.Condition{Span: get.Span, Target: kv.ModRevision, Relation: kv.Less, Number: revision + 1}
	a, err := s.do(h.ctx, s.user(h.ctx), &kv.Txn{Then: []kv.Op{kv.Nested(kv.Txn{If: []kv.Condition{noPuts}}), kv.Delete(get.Span)}})
	if err != nil {
		return a, err
	}
	if deleted := a.Results[1].Count; deleted == 0 {
		read = kv.Result{}
	} else if a.Results[0].Count == 0 || deleted != read.Count { // the range changed in between
		read, get.Revision = kv.Result{}, a.Revision-1
		if err = s.read(h.ctx, true, func(*kv.State) {}); err == nil {
			_, read, err = s.gather(h, previous, get)
		}
		if err != nil {
			return a, status.Errorf(codes.Aborted, "%d keys were deleted at revision %d, but their previous values cannot be returned: %v", deleted, a.Revision, err)
		}
	}
	a.Results = []kv.Result{read}
	return a, nil
}

func (s keys) Txn(ctx context.Context, r *pb.TxnRequest) (*pb.TxnResponse, error) {
	t, err := parseTxn(r, s.config.MaxOps)
	if err != nil {
		return nil, err
	}
	h := s.budget.hold(ctx)
	defer h.release()
	var a kv.Answer
	if !t.ReadOnly() || (kv.Command{Do: t}).Check() != nil || !s.user(ctx).may(t) {
		a, err = s.write(h, t) // write also reports why it is rejected
		if errors.Is(err, kv.ErrTooLarge) && !s.budget.strict() {
			a, err = s.writeLarge(h, t)
		}
	} else {
		a, err = s.look(h, t, serializable(r))
	}
	if err != nil {
		return nil, err
	}
	return attach(h, txnResponse(s.header(a.Revision), r, a)), nil
}

// write executes a transaction through the log, once there is memory for its
// results.
func (s keys) write(h *hold, t *kv.Txn) (kv.Answer, error) {
	u := s.user(h.ctx)
	if u.may(t) {
		if err := h.reserve(s.estimate(t)); err != nil {
			return kv.Answer{}, err
		}
	}
	a, err := s.do(h.ctx, u, t)
	h.need = resultsCost(a)
	return a, err
}

// resultsCost returns what an estimate should have been.
func resultsCost(a kv.Answer) (sum int) {
	for _, r := range a.Results {
		for i := range r.Pairs {
			sum += cost(&r.Pairs[i])
		}
	}
	return sum
}

// look executes a read-only transaction, once there is memory for its results.
func (s keys) look(h *hold, t *kv.Txn, serializable bool) (a kv.Answer, err error) {
	if err := s.read(h.ctx, serializable, func(*kv.State) {}); err != nil {
		return a, err
	}
	if err := h.reserve(s.estimate(t)); err != nil {
		return a, err
	}
	s.view(hasRange(t), func(state reader) { a = state.Look(t) })
	if a.Outcome == kv.TooLarge {
		return s.lookLarge(h, t)
	}
	h.need = resultsCost(a)
	return a, cmp.Or(s.storeErr(), a.Err())
}

// hasRange reports whether a condition or an operation of t has a range.
func hasRange(t *kv.Txn) bool {
	ranged := func(o kv.Op) bool { return o.End != "" || o.Txn != nil && hasRange(o.Txn) }
	return slices.ContainsFunc(t.If, func(c kv.Condition) bool { return c.End != "" }) || slices.ContainsFunc(t.Then, ranged) || slices.ContainsFunc(t.Else, ranged)
}

// estimate returns the cost of the results that the larger branch of t has in
// the local state. The state may change before t runs, but kv.MaxAnswer bounds
// the error.
func (s keys) estimate(t *kv.Txn) int {
	return max(s.estimateOps(t.Then), s.estimateOps(t.Else))
}

func (s keys) estimateOps(ops []kv.Op) (sum int) {
	const most = 3 * kv.MaxAnswer // cost counts two copies, and overhead
	for _, o := range ops {
		switch {
		case sum >= most:
		case o.Txn != nil:
			sum += s.estimate(o.Txn)
		case o.Kind == kv.KindGet || o.Previous:
			s.view(o.End != "", func(state reader) {
				for p := range state.Pairs(o) { //nolint:errcheck // the transaction itself reports an error
					if sum += cost(&p); sum >= most {
						break
					}
				}
			})
		}
	}
	return min(sum, most)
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
	if err == nil && r.Physical && s.disk != nil {
		err = s.disk.db.Sweep(ctx)
	}
	if err != nil {
		return nil, err
	}
	return &pb.CompactionResponse{Header: s.header(a.Revision)}, nil
}
