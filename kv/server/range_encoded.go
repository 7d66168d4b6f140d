package server

import (
	"math"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/tenet-go/tenet/kv"
)

// rangeInOrder serves a range that needs no sorting. It encodes each pair as it is
// read, so that the response is in memory only once. The codec adds the pairs to
// the message that it returns.
func (s keys) rangeInOrder(h *hold, r *pb.RangeRequest, get kv.Op) (response *pb.RangeResponse, err error) {
	err = h.fit(func() (err error) {
		s.view(true, func(state reader) { response, err = s.encodeRange(h, state, r, get) })
		return err
	})
	if err != nil {
		return nil, err
	}
	return attach(h, response), nil
}

// encodeRange is one attempt of rangeInOrder.
func (s keys) encodeRange(h *hold, state reader, r *pb.RangeRequest, get kv.Op) (_ *pb.RangeResponse, err error) {
	var out chunks
	sent := uint64(0)
	for p, err := range state.Pairs(get) {
		if err != nil {
			return nil, err
		}
		if r.KeysOnly {
			p.Lease = 0 // see selected
		}
		out.writePair(&p)
		sent++
		if out.capacity > math.MaxInt32-laterChunks {
			return nil, errResponseTooLarge // for a gRPC message
		}
		if !h.add(out.capacity - h.need) {
			return nil, nil
		}
	}
	total := sent
	if get.Limit > 0 && sent == get.Limit {
		total, err = count(state, get)
	}
	h.fields = out.finish()
	return &pb.RangeResponse{Header: s.header(state.Revision()), More: total > sent, Count: int64(total)}, err
}

// chunks collects bytes in buffers of gRPC's pool. It may be abandoned.
type chunks struct {
	full     mem.BufferSlice
	last     *[]byte
	capacity int
}

const firstChunk, laterChunks = 4 << 10, 16 << 10

func (c *chunks) write(b []byte) {
	for len(b) > 0 {
		if c.last == nil {
			c.grow(firstChunk)
		} else if len(*c.last) == cap(*c.last) {
			c.grow(laterChunks)
		}
		n := min(len(b), cap(*c.last)-len(*c.last))
		*c.last, b = append(*c.last, b[:n]...), b[n:]
	}
}

func (c *chunks) grow(size int) {
	c.full, c.last = c.finish(), mem.DefaultBufferPool().Get(size)
	*c.last = (*c.last)[:0]
	c.capacity += cap(*c.last)
}

func (c *chunks) finish() mem.BufferSlice {
	if c.last == nil {
		return nil
	}
	return append(c.full, mem.NewBuffer(c.last, mem.DefaultBufferPool()))
}

// The field numbers of RangeResponse.Kvs, and of mvccpb.KeyValue.
const (
	fieldKvs = 2

	fieldKey, fieldCreateRevision, fieldModRevision, fieldVersion, fieldValue, fieldLease = 1, 2, 3, 4, 5, 6
)

// writePair writes an element of RangeResponse.Kvs.
func (c *chunks) writePair(p *kv.Pair) {
	beforeKey := appendField(make([]byte, 0, 16), fieldKey, protowire.BytesType, uint64(len(p.Key)))
	between := appendField(make([]byte, 0, 64), fieldCreateRevision, protowire.VarintType, p.CreateRevision)
	between = appendField(between, fieldModRevision, protowire.VarintType, p.ModRevision)
	between = appendField(between, fieldVersion, protowire.VarintType, p.Version)
	between = appendField(between, fieldLease, protowire.VarintType, p.Lease)
	between = appendField(between, fieldValue, protowire.BytesType, uint64(len(p.Value)))
	size := len(beforeKey) + len(p.Key) + len(between) + len(p.Value)
	c.write(append(appendField(make([]byte, 0, 32), fieldKvs, protowire.BytesType, uint64(size)), beforeKey...))
	c.write(readOnly(p.Key))
	c.write(between)
	c.write(readOnly(p.Value))
}

// appendField appends a tag and a number or length, unless that is 0.
func appendField(b []byte, field protowire.Number, kind protowire.Type, n uint64) []byte {
	if n == 0 {
		return b
	}
	return protowire.AppendVarint(protowire.AppendTag(b, field, kind), n)
}
