package server

import (
	"cmp"
	"slices"
	"unsafe"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/tenet-go/tenet/kv"
)

// keyValue returns a message that shares the bytes of p, and must not be modified.
func keyValue(p *kv.Pair) *mvccpb.KeyValue {
	return &mvccpb.KeyValue{
		Key: readOnly(p.Key), Value: readOnly(p.Value), Lease: int64(p.Lease),
		CreateRevision: int64(p.CreateRevision), ModRevision: int64(p.ModRevision), Version: int64(p.Version),
	}
}

func readOnly(s string) []byte { return unsafe.Slice(unsafe.StringData(s), len(s)) }

// immutable returns b as a string, without a copy. b must not be modified again.
func immutable(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

// cost returns the memory that a pair takes in a response: as it was read, as a
// message, and encoded.
func cost(p *kv.Pair) int { return 2*(len(p.Key)+len(p.Value)) + 320 }

func keyValues(pairs []kv.Pair) []*mvccpb.KeyValue {
	all := make([]*mvccpb.KeyValue, len(pairs))
	for i := range pairs {
		all[i] = keyValue(&pairs[i])
	}
	return all
}

var orders = map[pb.RangeRequest_SortTarget]func(a, b kv.Pair) int{
	pb.RangeRequest_KEY:     func(a, b kv.Pair) int { return cmp.Compare(a.Key, b.Key) },
	pb.RangeRequest_VALUE:   func(a, b kv.Pair) int { return cmp.Compare(a.Value, b.Value) },
	pb.RangeRequest_VERSION: func(a, b kv.Pair) int { return cmp.Compare(a.Version, b.Version) },
	pb.RangeRequest_CREATE:  func(a, b kv.Pair) int { return cmp.Compare(a.CreateRevision, b.CreateRevision) },
	pb.RangeRequest_MOD:     func(a, b kv.Pair) int { return cmp.Compare(a.ModRevision, b.ModRevision) },
}

// filtered reports whether the revision filters of a range exclude p.
func filtered(r *pb.RangeRequest, p kv.Pair) bool {
	outside := func(n uint64, least, most int64) bool { return int64(n) < least || most != 0 && int64(n) > most }
	return outside(p.ModRevision, r.MinModRevision, r.MaxModRevision) || outside(p.CreateRevision, r.MinCreateRevision, r.MaxCreateRevision)
}

func sortPairs(r *pb.RangeRequest, pairs []kv.Pair) {
	order := orders[r.SortTarget]
	slices.SortStableFunc(pairs, func(a, b kv.Pair) int {
		if r.SortOrder == pb.RangeRequest_DESCEND {
			return order(b, a)
		}
		return order(a, b)
	})
}

// selected filters, sorts and cuts what was read for a range. more says whether
// the limit has left some out.
func selected(r *pb.RangeRequest, read kv.Result) (pairs []kv.Pair, more bool) {
	pairs, more = read.Pairs, !r.CountOnly && uint64(len(read.Pairs)) < read.Count
	if !plain(r) {
		pairs = slices.DeleteFunc(pairs, func(p kv.Pair) bool { return filtered(r, p) })
		sortPairs(r, pairs)
		if more = r.Limit > 0 && int64(len(pairs)) > r.Limit; more {
			pairs = pairs[:r.Limit]
		}
	}
	for i := 0; r.KeysOnly && i < len(pairs); i++ {
		if pairs[i].Value = ""; r.SortTarget != pb.RangeRequest_VALUE {
			pairs[i].Lease = 0 // as etcd does since 3.7
		}
	}
	return pairs, more
}

func rangeResponse(h *pb.ResponseHeader, r *pb.RangeRequest, read kv.Result) *pb.RangeResponse {
	pairs, more := selected(r, read)
	return &pb.RangeResponse{Header: h, Kvs: keyValues(pairs), More: more, Count: int64(read.Count)}
}

func putResponse(h *pb.ResponseHeader, r kv.Result) *pb.PutResponse {
	if len(r.Pairs) == 0 {
		return &pb.PutResponse{Header: h}
	}
	return &pb.PutResponse{Header: h, PrevKv: keyValue(&r.Pairs[0])}
}

func deleteResponse(h *pb.ResponseHeader, r kv.Result) *pb.DeleteRangeResponse {
	return &pb.DeleteRangeResponse{Header: h, Deleted: int64(r.Count), PrevKvs: keyValues(r.Pairs)}
}

func txnResponse(h *pb.ResponseHeader, r *pb.TxnRequest, a kv.Answer) *pb.TxnResponse {
	all := results{left: a.Results, header: &pb.ResponseHeader{Revision: h.Revision}}
	return all.txn(h, r, a.Outcome == kv.Done)
}

// results gives the results of a transaction to its operations, in their order.
type results struct {
	left []kv.Result
	// header is shared by the operations before the first change, and then by the
	// others.
	header  *pb.ResponseHeader
	changed bool
}

// change notes a change: who came before the first one saw the revision before.
func (all *results) change() {
	if !all.changed {
		all.header.Revision--
		all.header, all.changed = &pb.ResponseHeader{Revision: all.header.Revision + 1}, true
	}
}

func (all *results) txn(h *pb.ResponseHeader, r *pb.TxnRequest, held bool) *pb.TxnResponse {
	response, ops := &pb.TxnResponse{Header: h, Succeeded: held}, r.Failure
	if held {
		ops = r.Success
	}
	for _, op := range ops {
		one, result := &pb.ResponseOp{}, all.left[0]
		all.left = all.left[1:]
		switch op := op.Request.(type) {
		case *pb.RequestOp_RequestRange:
			one.Response = &pb.ResponseOp_ResponseRange{ResponseRange: rangeResponse(all.header, op.RequestRange, result)}
		case *pb.RequestOp_RequestPut:
			all.change()
			one.Response = &pb.ResponseOp_ResponsePut{ResponsePut: putResponse(all.header, result)}
		case *pb.RequestOp_RequestDeleteRange:
			if result.Count > 0 {
				all.change()
			}
			one.Response = &pb.ResponseOp_ResponseDeleteRange{ResponseDeleteRange: deleteResponse(all.header, result)}
		case *pb.RequestOp_RequestTxn:
			one.Response = &pb.ResponseOp_ResponseTxn{ResponseTxn: all.txn(&pb.ResponseHeader{}, op.RequestTxn, result.Count == 1)}
		}
		response.Responses = append(response.Responses, one)
	}
	return response
}
