package server

import (
	"errors"
	"fmt"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/proto"

	"github.com/tenet-go/tenet/kv"
)

const (
	// A batch ends with the revision in which its keys and values exceed
	// batchBytes, which keeps responses below the 4 MiB that gRPC's clients accept
	// by default. For watchers that accept fragments, the limit is fragmentedBytes.
	batchBytes, fragmentedBytes = 1 << 20, 16 << 20
	// syncedRevisions is how many revisions a synced watcher may lag and still get
	// a response for each, as from etcd: some clients read only the first event of
	// a response. Beyond that, or beyond syncedResponses for a whole group, the
	// revisions are sent together.
	syncedRevisions, syncedResponses = 16, 128
)

// batch holds one round's events for a group.
type batch struct {
	// events are those of whole revisions, up to through.
	events  []*mvccpb.Event
	through uint64
	// compacted, if not 0, is the first revision that can be watched instead.
	compacted uint64
}

// serve sends a group its events up to the revision now at most, and lets it
// wait for what follows.
func (s *watchStream) serve(g *group, now uint64) error {
	key := deliveryKey{g.interest, now, g.separateRevisions()}
	cached := s.deliveries.find(key)
	if cached != nil && s.spare.fits(g, cached) {
		s.advance(g, cached)
		return s.spare.send(s.stream, g.watchers[0], cached.responses[0])
	}
	h := s.memory.sibling()
	defer h.release()
	if cached != nil && h.add(cached.size) {
		s.advance(g, cached)
		return s.sendAll(h, g, cached.responses)
	}
	return s.serveFromStore(h, g, key)
}

// serveFromStore is serve for events that no other stream has encoded.
func (s *watchStream) serveFromStore(h *hold, g *group, key deliveryKey) error {
	var b batch
	err := patiently(func() error {
		return h.fit(func() (err error) {
			b, err = s.look(h, key.interest, key.now)
			return err
		})
	})
	why := ""
	if errors.Is(err, errResponseTooLarge) { // clients recover from a compaction by reading the keys again
		b.compacted = b.through + 2
		why = fmt.Sprintf("the events of revision %d exceed the server's memory budget: watch fewer keys, omit prev_kv, or raise --client-memory", b.through+1)
	} else if err != nil {
		return err
	}
	if b.compacted != 0 {
		h.release()
		for len(g.watchers) > 0 {
			if err := s.cancel(g.watchers[0], b.compacted, why); err != nil {
				return err
			}
		}
		return nil
	}
	d, err := newDelivery(key, b.through, s.respond(key, b.events))
	if err != nil {
		return err
	}
	s.deliveries.offer(d)
	s.advance(g, d)
	return s.sendAll(h, g, d.responses)
}

// separateRevisions returns up to how many revisions of a round get a response each.
func (g *group) separateRevisions() int {
	if !g.synced {
		return 0
	}
	return min(syncedRevisions, syncedResponses/len(g.watchers))
}

// advance lets a group wait for the changes after a delivery.
func (s *watchStream) advance(g *group, d *delivery) {
	g.From = max(g.From, d.through+1)
	g.synced = d.through >= d.key.now
	s.await(g)
	for _, w := range g.watchers {
		w.busy = w.busy || len(d.responses) > 0 || !g.synced
	}
}

// look reads a batch, which ends before the first revision that does not fit into
// h. h stays short only if no events come before that revision.
func (s *watchStream) look(h *hold, in interest, now uint64) (b batch, err error) {
	room, last := batchBytes, uint64(0)
	if in.fragment {
		room = min(fragmentedBytes, s.config.ClientMemory/16)
	}
	var a kv.Answer
	s.viewFrozen(func(state *kv.State) {
		a = state.EachChange(in.Changes, func(p, previous *kv.Pair) bool {
			if p.ModRevision > now || room < 0 && p.ModRevision > last {
				return false
			}
			if last = p.ModRevision; p.Version == 0 && in.noDeletions || p.Version > 0 && in.noPuts {
				return true
			}
			e, size := &mvccpb.Event{Kv: keyValue(p)}, cost(p)
			if p.Version == 0 {
				e.Type = mvccpb.Event_DELETE
			}
			if previous != nil {
				e.PrevKv, size = keyValue(previous), size+cost(previous)
			}
			b.events, room = append(b.events, e), room-size/2
			return h.add(size)
		})
	})
	switch {
	case a.Outcome == kv.Compacted:
		return batch{compacted: a.Compacted}, nil
	case h.short && a.Err() == nil:
		whole := slices.IndexFunc(b.events, func(e *mvccpb.Event) bool { return uint64(e.Kv.ModRevision) > a.Revision })
		b.events, h.short = append([]*mvccpb.Event(nil), b.events[:whole]...), whole == 0
	}
	b.through = a.Revision
	return b, a.Err()
}

// respond divides events into responses, which lack the ID of the watcher.
func (s *watchStream) respond(key deliveryKey, events []*mvccpb.Event) (all []*pb.WatchResponse) {
	add := func(revision uint64, events []*mvccpb.Event) {
		for len(events) > 0 {
			n := len(events)
			if key.fragment {
				n = fitting(events, s.config.MaxRequest, func(e *mvccpb.Event) int { return proto.Size(e) + 64 })
			}
			all, events = append(all, &pb.WatchResponse{Header: s.header(revision), Events: events[:n], Fragment: n < len(events)}), events[n:]
		}
	}
	for rest, revisions := events, 1; len(rest) > 0; revisions++ {
		if revisions > key.separate {
			all = nil
			add(key.now, events)
			break
		}
		revision := rest[0].Kv.ModRevision
		n := slices.IndexFunc(rest, func(e *mvccpb.Event) bool { return e.Kv.ModRevision != revision })
		if n < 0 {
			add(key.now, rest)
			break
		}
		add(uint64(revision), rest[:n])
		rest = rest[n:]
	}
	return all
}

// sendAll sends responses to each watcher of a group, and releases h. It counts
// all of them first, so that a client that blocks holds only memory that
// budget.stalled sees.
func (s *watchStream) sendAll(h *hold, g *group, responses [][]byte) error {
	var buffers mem.BufferSlice
	defer func() { buffers.Free() }()
	for _, r := range responses {
		buffers = append(buffers, h.buffer(r, len(g.watchers)))
	}
	h.release()
	s.copies += len(buffers) * (len(g.watchers) - 1)
	for _, w := range g.watchers {
		for _, buffer := range buffers {
			if err := s.stream.SendMsg(encoded{w.field, buffer}); err != nil {
				return err
			}
		}
	}
	return nil
}
