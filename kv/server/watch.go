package server

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/encoding/protowire"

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
	noPuts, noDeletions, fragment bool
	// synced reports that the watcher had caught up with the store.
	synced bool
}

// watcher is one of the watches of a stream. Nothing is queued for it: its group
// takes changes from the history of the store.
type watcher struct {
	group *group
	at    int // its index in group.watchers
	id    int64
	// field is id, encoded as a field of a response.
	field    mem.Buffer
	start    uint64 // the requested revision, or the one at creation
	progress bool
	// busy reports that events were sent in this progress interval.
	busy bool
}

// group holds the watchers of a stream that have the same interest. Their events
// are read and encoded once.
type group struct {
	interest
	watchers []*watcher
	stop     func() // ends its Notify
}

func (g *group) add(w *watcher) {
	w.group, w.at = g, len(g.watchers)
	g.watchers = append(g.watchers, w)
}

func (g *group) remove(w *watcher) {
	last := len(g.watchers) - 1
	g.watchers[w.at], g.watchers[last].at = g.watchers[last], w.at
	g.watchers[last], g.watchers = nil, g.watchers[:last]
	if last == 0 {
		g.stop()
	}
}

// The memory of a stream, and of a watcher besides its key, in bytes.
const streamCost, watcherCost = 16 << 10, 1 << 10

func watchCost(span kv.Span) int { return watcherCost + len(span.Key) + len(span.End) }

// turn records that a group's next changes are at revision from or later.
type turn struct {
	*group
	from uint64
}

// watchStream serves the watchers of one stream from one goroutine, in rounds.
// Each round sends a watcher a bounded amount, so none starves another.
type watchStream struct {
	*Server
	ctx      context.Context
	stream   pb.Watch_WatchServer
	memory   *hold // of the stream and its watchers
	spare    *spare
	watchers map[int64]*watcher
	nextID   int64
	// asked reports that a progress request for all watchers is pending.
	asked bool
	// intervals ticks from the first watcher on that wants progress. Until then it is
	// nil, since each round would pay for waiting on a timer.
	intervals <-chan time.Time
	// copies counts the responses that repeated another one in this round.
	copies int

	mu    sync.Mutex
	turns []turn
	wake  chan struct{}
}

// A stream that has sent at least minCopies copies of responses in a round pauses
// for copyPause per copy, up to maxPause. The revisions that arrive meanwhile
// share a response, and responses cost both ends much more than events do.
const (
	minCopies           = 64
	copyPause, maxPause = 40 * time.Microsecond, 20 * time.Millisecond
)

func (s watches) Watch(stream pb.Watch_WatchServer) error {
	ctx, cancel := s.lasting(stream.Context())
	defer cancel(nil)
	ws := &watchStream{Server: s.Server, ctx: ctx, stream: stream, memory: s.budget.hold(ctx), watchers: map[int64]*watcher{}, wake: make(chan struct{}, 1)}
	// It is an object of its own, or a queued response would keep the stream in memory.
	ws.spare = &spare{}
	if !ws.memory.keep(streamCost) {
		return errTooManyWatchers
	}
	defer func() {
		for _, w := range ws.watchers {
			w.group.remove(w)
		}
		s.metrics.watchers.Add(-int64(len(ws.watchers)))
		ws.memory.release()
	}()
	requests := receive(ctx, cancel, stream.Recv)
	var err error
	var paused <-chan time.Time
	for wake := ws.wake; err == nil; ws.copies = 0 {
		select {
		case r, open := <-requests:
			if !open {
				requests = nil // the client still listens
			}
			err = ws.handle(ctx, r)
		case <-wake:
			if err = ws.round(false); ws.copies >= minCopies {
				wake, paused = nil, time.After(min(time.Duration(ws.copies)*copyPause, maxPause))
			}
		case <-paused:
			wake = ws.wake
		case <-ws.intervals:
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
		s.extendToken(ctx)
		return s.create(r.CreateRequest)
	case *pb.WatchRequest_CancelRequest:
		if w := s.watchers[r.CancelRequest.WatchId]; w != nil {
			return s.cancel(w, 0, "")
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
	why := s.refusal(r, span)
	if why == "" && !s.memory.keep(watchCost(span)) {
		why = errTooManyWatchers.Error()
	}
	if why != "" {
		return s.report(s.refusedWatcher(why))
	}
	w := &watcher{id: r.WatchId, start: cmp.Or(uint64(r.StartRevision), now), progress: r.ProgressNotify}
	g := &group{interest: interest{
		kv.Changes{Span: span, From: cmp.Or(uint64(r.StartRevision), now+1), Previous: r.PrevKv},
		slices.Contains(r.Filters, pb.WatchCreateRequest_NOPUT), slices.Contains(r.Filters, pb.WatchCreateRequest_NODELETE), r.Fragment,
		r.StartRevision == 0 || uint64(r.StartRevision) > now,
	}}
	for taken := w.id == 0; taken; s.nextID++ {
		w.id, taken = s.nextID, s.watchers[s.nextID] != nil
	}
	const watchIDField = 2
	w.field = mem.SliceBuffer(protowire.AppendVarint(protowire.AppendTag(nil, watchIDField, protowire.VarintType), uint64(w.id)))
	if w.progress && s.intervals == nil {
		s.intervals = time.Tick(s.config.Progress)
	}
	s.watchers[w.id] = w
	s.metrics.watchers.Add(1)
	g.add(w)
	s.await(g)
	return s.report(&pb.WatchResponse{Header: s.header(now), WatchId: w.id, Created: true})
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

func (s *watchStream) cancel(w *watcher, compacted uint64, why string) error {
	w.group.remove(w)
	delete(s.watchers, w.id)
	s.metrics.watchers.Add(-1)
	s.memory.keep(-watchCost(w.group.Span))
	return s.report(&pb.WatchResponse{Header: s.header(s.revision()), WatchId: w.id, Canceled: true, CompactRevision: int64(compacted), CancelReason: why})
}

// report sends a response without events.
func (s *watchStream) report(r *pb.WatchResponse) error {
	h := s.memory.sibling()
	if err := patiently(func() error { return h.reserve(minBuffer + queuedCost) }); err != nil {
		return err
	}
	return h.send(s.stream, r)
}

// patiently repeats f while it gets no turn. An error would end all watchers of
// the stream.
func patiently(f func() error) error {
	for {
		if err := f(); !errors.Is(err, errNoTurn) {
			return err
		}
	}
}

// await gives a group a turn as soon as it may have changes.
func (s *watchStream) await(g *group) {
	g.stop = s.service.Notify(g.Span, g.From, func(from uint64) {
		s.mu.Lock()
		s.turns = append(s.turns, turn{g, from})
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
	behind := false
	for _, g := range s.takeTurns() {
		if err := s.serve(g, now); err != nil {
			return err
		}
		behind = behind || !g.synced && len(g.watchers) > 0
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
	return s.report(&pb.WatchResponse{Header: s.header(now), WatchId: noWatcher})
}

// takeTurns returns the groups that have a turn, and merges those whose interests
// have become equal.
func (s *watchStream) takeTurns() (groups []*group) {
	s.mu.Lock()
	turns := s.turns
	s.turns = nil
	s.mu.Unlock()
	first := map[interest]*group{}
	for _, t := range turns {
		if t.From = t.from; len(t.watchers) == 0 {
			continue // all were canceled
		}
		g := first[t.interest]
		if g == nil {
			first[t.interest], groups = t.group, append(groups, t.group)
			continue
		}
		for _, w := range t.watchers {
			g.add(w)
		}
	}
	return groups
}

// ahead reports whether the watcher starts after revision. It must not get that
// revision as progress, because its client would resume from there.
func (w *watcher) ahead(revision uint64) bool { return w.start > revision }

// tellIdle ends an interval of progress.
func (s *watchStream) tellIdle(now uint64) error {
	for _, w := range s.watchers {
		if w.progress && !w.busy && !w.ahead(now) {
			if err := s.report(&pb.WatchResponse{Header: s.header(now), WatchId: w.id}); err != nil {
				return err
			}
		}
		w.busy = false
	}
	return nil
}
