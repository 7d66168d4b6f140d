package server

import (
	"hash/maphash"
	"sync/atomic"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/mem"
)

// A change of a popular key wakes many streams, which all need the same responses.
// The first stream reads and encodes the events, and the others take its bytes.

// deliveryKey has all that decides the responses of a group in a round.
type deliveryKey struct {
	interest
	// now is the revision of the round, and separate the group's separateRevisions.
	now      uint64
	separate int
}

// delivery is what a group gets in a round. It is read-only.
type delivery struct {
	key deliveryKey
	// responses are encoded without a watcher's ID, and have the events up to the
	// revision through. size is their memory in bytes.
	responses [][]byte
	through   uint64
	size      int
}

func newDelivery(key deliveryKey, through uint64, responses []*pb.WatchResponse) (*delivery, error) {
	d := &delivery{key: key, through: through}
	for _, r := range responses {
		data, err := marshal(r)
		if err != nil {
			return nil, err
		}
		d.responses = append(d.responses, data)
		d.size += cap(data)
	}
	return d, nil
}

// deliveries is a cache, in which a delivery replaces the one in its slot. The
// budget does not count it, so it is limited to 1 MiB. The zero value is empty.
type deliveries [16]atomic.Pointer[delivery]

// maxCachedDelivery is the size of the largest delivery in the cache, with its span.
const maxCachedDelivery = 64 << 10

var deliverySeed = maphash.MakeSeed()

func (all *deliveries) slot(key deliveryKey) *atomic.Pointer[delivery] {
	return &all[maphash.Comparable(deliverySeed, key.Span)%uint64(len(all))]
}

// find returns the delivery with a key, or nil.
func (all *deliveries) find(key deliveryKey) *delivery {
	if d := all.slot(key).Load(); d != nil && d.key == key {
		return d
	}
	return nil
}

// offer caches a delivery if it suits other streams.
func (all *deliveries) offer(d *delivery) {
	if !d.key.synced {
		return // a later watcher from the same past revision must learn of a compaction
	}
	if d.through < d.key.now {
		return // the memory of its own stream may have cut it short
	}
	if d.size+len(d.key.Key)+len(d.key.End) <= maxCachedDelivery {
		all.slot(d.key).Store(d)
	}
}

// spare lets a stream have one short response in flight that the budget does not
// count, as a unary request has. That is all that a client needs while it keeps up,
// and counting the response would cost about as much as sending it.
//
// It is the mem.BufferPool of that response.
type spare struct{ inFlight atomic.Bool }

// fits reports whether send may be called for a delivery to a group.
func (s *spare) fits(g *group, d *delivery) bool {
	return len(g.watchers) == 1 && len(d.responses) == 1 && d.size <= uncounted && !s.inFlight.Load()
}

func (s *spare) send(stream grpc.ServerStream, w *watcher, response []byte) error {
	s.inFlight.Store(true)
	buffer := mem.NewBuffer(&response, s)
	defer buffer.Free()
	return stream.SendMsg(encoded{w.field, buffer})
}

func (*spare) Get(length int) *[]byte { return new(make([]byte, length)) }

// Put is called when gRPC has written the response.
func (s *spare) Put(*[]byte) { s.inFlight.Store(false) }
