package server

import (
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/tenet-go/tenet/kv"
)

// natural converts n to uint64, treating negative values as 0, as etcd does.
func natural(n int64) uint64 { return uint64(max(n, 0)) }

func parseSpan(key, end []byte) (kv.Span, error) {
	if len(key) == 0 {
		return kv.Span{}, rpctypes.ErrGRPCEmptyKey
	}
	return kv.Span{Key: string(key), End: string(end)}, nil
}

// plain reports whether a range request is unfiltered and in key order. Other
// ranges are read in full, then filtered and sorted.
func plain(r *pb.RangeRequest) bool {
	return r.SortTarget == pb.RangeRequest_KEY && r.SortOrder != pb.RangeRequest_DESCEND &&
		r.MinModRevision|r.MaxModRevision|r.MinCreateRevision|r.MaxCreateRevision == 0
}

func parseRange(r *pb.RangeRequest) (kv.Op, error) {
	span, err := parseSpan(r.Key, r.RangeEnd)
	if err == nil && (orders[r.SortTarget] == nil || r.SortOrder < 0 || r.SortOrder > pb.RangeRequest_DESCEND) {
		err = rpctypes.ErrGRPCInvalidSortOption
	}
	o := kv.Get(span)
	o.Revision = natural(r.Revision)
	if plain(r) {
		o.Limit = natural(r.Limit)
	}
	if r.CountOnly {
		o.Without = kv.WithoutPairs
	} else if r.KeysOnly && r.SortTarget != pb.RangeRequest_VALUE {
		o.Without = kv.WithoutValues
	}
	return o, err
}

func parsePut(r *pb.PutRequest) (kv.Op, error) {
	o := kv.Put(immutable(r.Key), immutable(r.Value))
	o.Lease, o.Previous = uint64(r.Lease), r.PrevKv
	if r.IgnoreValue {
		o.Keep |= kv.KeepValue
	}
	if r.IgnoreLease {
		o.Keep |= kv.KeepLease
	}
	switch {
	case o.Key == "":
		return o, rpctypes.ErrGRPCEmptyKey
	case r.IgnoreValue && o.Value != "":
		return o, rpctypes.ErrGRPCValueProvided
	case r.IgnoreLease && o.Lease != 0:
		return o, rpctypes.ErrGRPCLeaseProvided
	}
	return o, nil
}

func parseDelete(r *pb.DeleteRangeRequest) (kv.Op, error) {
	span, err := parseSpan(r.Key, r.RangeEnd)
	return kv.Op{Kind: kv.KindDelete, Span: span, Previous: r.PrevKv}, err
}

var relations = map[pb.Compare_CompareResult]kv.Relation{
	pb.Compare_EQUAL: kv.Equal, pb.Compare_GREATER: kv.Greater, pb.Compare_LESS: kv.Less, pb.Compare_NOT_EQUAL: kv.NotEqual,
}

// parseCompare leaves a target or relation that it does not know zero, which kv
// refuses.
func parseCompare(r *pb.Compare) (kv.Condition, error) {
	span, err := parseSpan(r.Key, r.RangeEnd)
	c := kv.Condition{Span: span, Relation: relations[r.Result]}
	var number int64
	switch r.Target {
	case pb.Compare_VALUE:
		c.Target, c.Text = kv.Value, string(r.GetValue())
	case pb.Compare_VERSION:
		c.Target, number = kv.Version, r.GetVersion()
	case pb.Compare_CREATE:
		c.Target, number = kv.CreateRevision, r.GetCreateRevision()
	case pb.Compare_MOD:
		c.Target, number = kv.ModRevision, r.GetModRevision()
	case pb.Compare_LEASE:
		c.Target, number = kv.Lease, r.GetLease()
	}
	// A negative number is below all that the store has. As a uint64, it is above.
	switch c.Number = uint64(number); {
	case number < 0 && c.Relation == kv.Greater:
		c.Relation = kv.Less
	case number < 0 && c.Relation == kv.Less:
		c.Relation = kv.Greater
	}
	return c, err
}

// parseTxn reads a transaction whose longest list may have room elements. What it
// leaves of that is the room of each nested one.
func parseTxn(r *pb.TxnRequest, room int) (_ *kv.Txn, err error) {
	if room -= max(len(r.Compare), len(r.Success), len(r.Failure)); room < 0 {
		return nil, rpctypes.ErrGRPCTooManyOps
	}
	t := &kv.Txn{If: make([]kv.Condition, len(r.Compare))}
	for i, c := range r.Compare {
		if t.If[i], err = parseCompare(c); err != nil {
			return nil, err
		}
	}
	if t.Then, err = parseOps(r.Success, room); err == nil {
		t.Else, err = parseOps(r.Failure, room)
	}
	return t, err
}

func parseOps(requests []*pb.RequestOp, room int) (_ []kv.Op, err error) {
	ops := make([]kv.Op, len(requests))
	for i := 0; i < len(ops) && err == nil; i++ {
		switch r := requests[i].Request.(type) {
		case *pb.RequestOp_RequestRange:
			ops[i], err = parseRange(r.RequestRange)
		case *pb.RequestOp_RequestPut:
			ops[i], err = parsePut(r.RequestPut)
		case *pb.RequestOp_RequestDeleteRange:
			ops[i], err = parseDelete(r.RequestDeleteRange)
		case *pb.RequestOp_RequestTxn:
			ops[i].Kind = kv.KindTxn
			ops[i].Txn, err = parseTxn(r.RequestTxn, room)
		default:
			err = rpctypes.ErrGRPCKeyNotFound // etcd's error for an empty operation
		}
	}
	return ops, err
}
