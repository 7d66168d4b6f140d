package server

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/protobuf/proto"

	"github.com/tenet-go/tenet/kv"
)

// watches implements etcd's Watch service.
type watches struct {
	pb.UnimplementedWatchServer
	*Server
}

// noWatcher is the ID in responses that are not for one watcher.
const noWatcher = -1

// interest describes the events that a watcher needs next.
type interest struct {
	kv.Changes
	noPuts, noDeletions bool
	// synced reports that the watcher had caught up with the store.
	synced bool
}

// watcher is one of the watches of a stream. Nothing is queued for it: it takes
// changes from the history of the store.
type watcher struct {
	interest
	id                 int64
	start              uint64 // the requested revision, or the one at creation
	fragment, progress bool
	// busy reports that events were sent in this progress interval.
	busy bool
	stop func() // ends its Notify
}

// turn records that a watcher's next changes are at revision from or later.
type turn struct {
	*watcher
	from uint64
}

// watchStream serves the watchers of one stream from one goroutine, in rounds.
// Each round sends a watcher a bounded amount, so none starves another.
type watchStream struct {
	*Server
	stream   pb.Watch_WatchServer
	watchers map[int64]*watcher
	nextID   int64
	// asked reports that a progress request for all watchers is pending.
	asked bool

	mu    sync.Mutex
	turns []turn
	wake  chan struct{}
}

func (s watches) Watch(stream pb.Watch_WatchServer) error {
	ctx, cancel := s.lasting(stream.Context())
	defer cancel(nil)
	ws := &watchStream{Server: s.Server, stream: stream, watchers: map[int64]*watcher{}, wake: make(chan struct{}, 1)}
	defer func() {
		for _, w := range ws.watchers {
			w.stop()
		}
		s.metrics.watchers.Add(-int64(len(ws.watchers)))
	}()
	requests := receive(ctx, cancel, stream.Recv)
	ticker := time.NewTicker(s.config.Progress)
	defer ticker.Stop()
	var err error
	for err == nil {
		select {
		case r, open := <-requests:
			if !open {
				requests = nil // the client still listens
			}
			err = ws.handle(ctx, r)
		case <-ws.wake:
			err = ws.round(false)
		case <-ticker.C:
			err = ws.round(true)
		case <-ctx.Done():
			err = context.Cause(ctx)
		}
	}
	return err
}

func (s *watchStream) handle(ctx context.Context, r *pb.WatchRequest) error {
	// The present, from which watchers begin, includes what this server has
	// acknowledged.
	if err := s.read(ctx, true, func(*kv.State) {}); err != nil {
		return err
	}
	switch r := r.GetRequestUnion().(type) {
	case *pb.WatchRequest_CreateRequest:
		return s.create(r.CreateRequest)
	case *pb.WatchRequest_CancelRequest:
		if w := s.watchers[r.CancelRequest.WatchId]; w != nil {
			return s.cancel(w, 0)
		}
	case *pb.WatchRequest_ProgressRequest:
		s.asked = len(s.watchers) > 0
		return s.round(false)
	}
	return nil
}

func (s *watchStream) create(r *pb.WatchCreateRequest) error {
	span := kv.Span{Key: cmp.Or(string(r.Key), "\x00"), End: string(r.RangeEnd)}
	now := s.revision()
	if why := s.refusal(r, span); why != "" {
		return s.stream.Send(&pb.WatchResponse{Header: s.header(now), WatchId: noWatcher, Created: true, Canceled: true, CancelReason: why})
	}
	w := &watcher{id: r.WatchId, start: cmp.Or(uint64(r.StartRevision), now), fragment: r.Fragment, progress: r.ProgressNotify}
	w.interest = interest{
		kv.Changes{Span: span, From: cmp.Or(uint64(r.StartRevision), now+1), Previous: r.PrevKv},
		slices.Contains(r.Filters, pb.WatchCreateRequest_NOPUT), slices.Contains(r.Filters, pb.WatchCreateRequest_NODELETE),
		r.StartRevision == 0 || uint64(r.StartRevision) > now,
	}
	for taken := w.id == 0; taken; s.nextID++ {
		w.id, taken = s.nextID, s.watchers[s.nextID] != nil
	}
	s.watchers[w.id] = w
	s.metrics.watchers.Add(1)
	s.await(w)
	return s.stream.Send(&pb.WatchResponse{Header: s.header(now), WatchId: w.id, Created: true})
}

// refusal returns the reason a watcher cannot be created, in etcd's wording.
func (s *watchStream) refusal(r *pb.WatchCreateRequest, span kv.Span) string {
	switch {
	case r.StartRevision < 0:
		return rpctypes.ErrCompacted.Error()
	case !s.user(s.stream.Context()).read.cover(span):
		return rpctypes.ErrGRPCPermissionDenied.Error()
	case !span.Contains(span.Key):
		return "mvcc: watcher range is empty"
	case r.WatchId != 0 && s.watchers[r.WatchId] != nil || r.WatchId == noWatcher:
		return "mvcc: duplicate watch ID provided on the WatchStream"
	}
	return ""
}

func (s *watchStream) cancel(w *watcher, compacted uint64) error {
	w.stop()
	delete(s.watchers, w.id)
	s.metrics.watchers.Add(-1)
	return s.stream.Send(&pb.WatchResponse{Header: s.header(s.revision()), WatchId: w.id, Canceled: true, CompactRevision: int64(compacted)})
}

// await gives a watcher a turn as soon as it may have changes.
func (s *watchStream) await(w *watcher) {
	w.stop = s.service.Notify(w.Span, w.From, func(from uint64) {
		s.mu.Lock()
		s.turns = append(s.turns, turn{w, from})
		s.mu.Unlock()
		select {
		case s.wake <- struct{}{}:
		default:
		}
	})
}

// round serves the watchers that have a turn. None is sent events past the
// current revision, and those without a turn have no changes up to it. That
// revision is therefore the progress of every watcher that is not lagging.
func (s *watchStream) round(intervalOver bool) error {
	now := s.revision() // before the turns are taken
	s.mu.Lock()
	turns := s.turns
	s.turns = nil
	s.mu.Unlock()
	var last *batch
	behind := false
	for _, t := range turns {
		w := t.watcher
		if s.watchers[w.id] != w {
			continue // it was canceled
		}
		if w.From = t.from; last == nil || last.interest != w.interest {
			last = s.look(w.interest, now)
		}
		if err := s.tell(w, last); err != nil {
			return err
		}
		if w.synced = last.through >= now; last.compacted == 0 && !w.synced {
			behind, w.busy = true, true
		}
	}
	if intervalOver {
		if err := s.tellIdle(now); err != nil {
			return err
		}
	}
	if !s.asked || behind {
		return nil
	}
	s.asked = false
	for _, w := range s.watchers {
		if w.ahead(now) {
			return nil
		}
	}
	return s.stream.Send(&pb.WatchResponse{Header: s.header(now), WatchId: noWatcher})
}

// ahead reports whether the watcher starts after revision. It must not get that
// revision as progress, because its client would resume from there.
func (w *watcher) ahead(revision uint64) bool { return w.start > revision }

// tellIdle ends an interval of progress.
func (s *watchStream) tellIdle(now uint64) error {
	for _, w := range s.watchers {
		if w.progress && !w.busy && !w.ahead(now) {
			if err := s.stream.Send(&pb.WatchResponse{Header: s.header(now), WatchId: w.id}); err != nil {
				return err
			}
		}
		w.busy = false
	}
	return nil
}

// batch holds one round's events for the watchers that share an interest.
type batch struct {
	interest
	// responses have the events of whole revisions, up to through.
	responses []watchResponse
	through   uint64
	// compacted is the oldest revision that is left if the changes are forgotten,
	// and otherwise 0.
	compacted uint64
}

// watchResponse is a response without the ID of its watcher.
type watchResponse struct {
	header *pb.ResponseHeader
	events []*mvccpb.Event
	// encoded are header and events as fields of a response.
	encoded []byte
}

// syncedRevisions is how many revisions a synced watcher may lag and still get a
// response for each, as from etcd: some clients read only the first event of a
// response. A watcher that lags further gets them together, to catch up.
const syncedRevisions = 16

// respond divides events into responses.
func (s *watchStream) respond(events []*mvccpb.Event, synced bool, now uint64) (all []watchResponse) {
	for rest := events; len(rest) > 0; {
		if !synced || len(all) == syncedRevisions {
			return []watchResponse{{header: s.header(now), events: events}}
		}
		revision := rest[0].Kv.ModRevision
		n := slices.IndexFunc(rest, func(e *mvccpb.Event) bool { return e.Kv.ModRevision != revision })
		if n < 0 {
			return append(all, watchResponse{header: s.header(now), events: rest})
		}
		all, rest = append(all, watchResponse{header: s.header(uint64(revision)), events: rest[:n]}), rest[n:]
	}
	return nil
}

// look reads changes, up to the revision now at most.
func (s *watchStream) look(in interest, now uint64) *batch {
	var a kv.Answer
	s.service.View(func(state *kv.State) { a = state.Changes(in.Changes) })
	if a.Outcome == kv.Compacted {
		return &batch{interest: in, compacted: a.Compacted}
	} else if a.Outcome != kv.Done { // the store has failed, and the server stops
		return &batch{interest: in, through: in.From - 1}
	}
	b := &batch{interest: in, through: a.Revision}
	var events []*mvccpb.Event
	for i, p := range a.Results[0].Pairs {
		if p.ModRevision > now {
			b.through = p.ModRevision - 1
			break
		}
		if p.Version == 0 && in.noDeletions || p.Version > 0 && in.noPuts {
			continue
		}
		e := &mvccpb.Event{Kv: keyValue(&p)}
		if p.Version == 0 {
			e.Type = mvccpb.Event_DELETE
		}
		if in.Previous && a.Results[1].Pairs[i].Version > 0 {
			e.PrevKv = keyValue(&a.Results[1].Pairs[i])
		}
		events = append(events, e)
	}
	b.responses = s.respond(events, in.synced, now)
	return b
}

// tell sends a batch, and lets the watcher wait for what follows.
func (s *watchStream) tell(w *watcher, b *batch) error {
	if b.compacted != 0 {
		return s.cancel(w, b.compacted)
	}
	w.From = max(w.From, b.through+1)
	s.await(w)
	for i := range b.responses {
		w.busy = true
		if err := s.send(w, &b.responses[i]); err != nil {
			return err
		}
	}
	return nil
}

func (s *watchStream) send(w *watcher, r *watchResponse) (err error) {
	if w.fragment {
		for left := r.events; len(left) > 0 && err == nil; {
			n := fitting(left, s.config.MaxRequest, func(e *mvccpb.Event) int { return proto.Size(e) + 64 })
			err = s.stream.Send(&pb.WatchResponse{Header: r.header, WatchId: w.id, Events: left[:n], Fragment: n < len(left)})
			left = left[n:]
		}
		return err
	}
	if r.encoded == nil {
		if r.encoded, err = proto.Marshal(&pb.WatchResponse{Header: r.header, Events: r.events}); err != nil {
			return err
		}
	}
	response := &pb.WatchResponse{WatchId: w.id}
	response.ProtoReflect().SetUnknown(r.encoded) // such fields are sent as they are
	return s.stream.Send(response)
}
