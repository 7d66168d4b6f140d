package server

import (
	"context"
	"iter"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/tenet-go/tenet/kv"
)

// reader is a kv.State or a kv.Frozen.
type reader interface {
	Revision() uint64
	Get(kv.Op) kv.Answer
	Look(*kv.Txn) kv.Answer
	Pairs(kv.Op) iter.Seq2[kv.Pair, error]
}

// view calls f with the local state. If f reads ranges, it gets a frozen copy, so
// that it does not block writes.
func (s *Server) view(ranges bool, f func(reader)) {
	if !ranges {
		s.service.View(func(state *kv.State) { f(state) })
		return
	}
	s.viewFrozen(func(state *kv.State) { f(state) })
}

// viewFrozen calls f with a frozen copy of the local state.
func (s *Server) viewFrozen(f func(*kv.State)) {
	frozen := s.service.Freeze()
	defer frozen.Close()
	frozen.Read(f)
}

// readFrozen is a linearizable read that does not block writes.
func (s *Server) readFrozen(ctx context.Context, f func(*kv.State)) error {
	if err := s.read(ctx, false, func(*kv.State) {}); err != nil {
		return err
	}
	s.viewFrozen(f)
	return s.storeErr()
}

// prepareRange checks a request, and waits until the local state can serve it.
func (s keys) prepareRange(ctx context.Context, r *pb.RangeRequest) (kv.Op, error) {
	get, err := parseRange(r)
	if err != nil {
		return get, err
	}
	if !s.user(ctx).read.cover(get.Span) {
		return get, rpctypes.ErrGRPCPermissionDenied
	}
	return get, s.read(ctx, r.Serializable, func(*kv.State) {})
}

func (s keys) Range(ctx context.Context, r *pb.RangeRequest) (*pb.RangeResponse, error) {
	get, err := s.prepareRange(ctx, r)
	if err != nil {
		return nil, err
	}
	h := s.budget.hold(ctx)
	defer h.release()
	if get.End != "" && plain(r) && !r.CountOnly {
		return s.rangeInOrder(h, r, get)
	}
	revision, read, err := s.gather(h, r, get)
	if err != nil {
		return nil, err
	}
	return attach(h, rangeResponse(s.header(revision), r, read)), nil
}

// gather reads the pairs from which a range is selected, within the budget.
func (s keys) gather(h *hold, r *pb.RangeRequest, get kv.Op) (revision uint64, read kv.Result, err error) {
	err = h.fit(func() (err error) {
		s.view(get.End != "", func(state reader) {
			revision = state.Revision()
			read, err = scan(h, state, r, get)
		})
		return err
	})
	return revision, read, err
}

// scan is one attempt of gather. Of a sorted range it keeps only the pairs that
// may be within the limit, and one more.
func scan(h *hold, state reader, r *pb.RangeRequest, get kv.Op) (read kv.Result, err error) {
	for p, err := range state.Pairs(get) {
		if err != nil {
			return kv.Result{}, err
		}
		if read.Count++; filtered(r, p) {
			continue
		}
		if !h.add(cost(&p)) {
			return kv.Result{}, nil
		}
		if read.Pairs = append(read.Pairs, p); r.Limit > 0 && int64(len(read.Pairs)/2) > r.Limit {
			sortPairs(r, read.Pairs)
			for _, p := range read.Pairs[r.Limit+1:] {
				h.add(-cost(&p))
			}
			read.Pairs = slices.Delete(read.Pairs, int(r.Limit+1), len(read.Pairs))
		}
	}
	if r.CountOnly || get.Limit > 0 && read.Count == get.Limit && get.End != "" {
		read.Count, err = count(state, get)
	}
	return read, err
}

func count(state reader, get kv.Op) (uint64, error) {
	get.Without = kv.WithoutPairs
	a := state.Get(get)
	if err := a.Err(); err != nil {
		return 0, err
	}
	return a.Results[0].Count, nil
}

// RangeStream sends a range as a stream of responses. The last response carries
// the header. A range in key order is read one response at a time, so it may be
// of any size.
func (s keys) RangeStream(r *pb.RangeRequest, stream pb.KV_RangeStreamServer) error {
	get, err := s.prepareRange(stream.Context(), r)
	if err != nil {
		return err
	}
	if !plain(r) || r.CountOnly {
		return s.streamSorted(r, get, stream)
	}
	frozen := s.service.Freeze()
	defer frozen.Close()
	for rest, sent, more := get, uint64(0), true; more; {
		var pairs []kv.Pair
		h := s.budget.streamHold(stream.Context())
		err := h.fit(func() (err error) {
			pairs, more, err = page(h, frozen, rest, s.config.MaxRequest)
			return err
		})
		sent += uint64(len(pairs))
		total := sent
		if more {
			rest.Key, rest.Limit = pairs[len(pairs)-1].Key+"\x00", get.Limit-min(sent, get.Limit)
		} else if err == nil && get.Limit > 0 && sent == get.Limit {
			total, err = count(frozen, get)
		}
		if err != nil {
			h.release()
			return err
		}
		pairs, _ = selected(r, kv.Result{Pairs: pairs})
		part := &pb.RangeResponse{Kvs: keyValues(pairs)}
		if !more {
			part.Header, part.More, part.Count = s.header(frozen.Revision()), total > sent, int64(total)
		}
		if err := h.send(stream, &pb.RangeStreamResponse{RangeResponse: part}); err != nil {
			return err
		}
	}
	return nil
}

func streamedSize(p kv.Pair) int { return len(p.Key) + len(p.Value) + 64 }

// page returns the first pairs that fit into room, or at least one, and reports
// whether others follow.
func page(h *hold, state reader, get kv.Op, room int) (pairs []kv.Pair, more bool, err error) {
	for p, err := range state.Pairs(get) {
		if room -= streamedSize(p); err == nil && room < 0 && len(pairs) > 0 {
			return pairs, true, nil
		}
		if err != nil || !h.add(cost(&p)) {
			return nil, false, err
		}
		pairs = append(pairs, p)
	}
	return pairs, false, nil
}

// streamSorted streams a range that must be read in full before its first pair
// is known.
func (s keys) streamSorted(r *pb.RangeRequest, get kv.Op, stream pb.KV_RangeStreamServer) error {
	h := s.budget.streamHold(stream.Context())
	defer h.release()
	revision, read, err := s.gather(h, r, get)
	if err != nil {
		return err
	}
	h.awaitClient() // or a client that takes one part now and then would keep the rest
	for pairs, more := selected(r, read); ; {
		n := fitting(pairs, s.config.MaxRequest, streamedSize)
		part := &pb.RangeResponse{Kvs: keyValues(pairs[:n])}
		if pairs = pairs[n:]; len(pairs) == 0 {
			part.Header, part.More, part.Count = s.header(revision), more, int64(read.Count)
		}
		buffer, err := h.encode(&pb.RangeStreamResponse{RangeResponse: part})
		if err != nil {
			return err
		}
		err = stream.SendMsg(encoded{buffer})
		if buffer.Free(); err != nil || len(pairs) == 0 {
			return err
		}
	}
}
