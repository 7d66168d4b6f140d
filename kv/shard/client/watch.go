package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
)

// Watch implements kv.Store.
func (s strong) Watch(ctx context.Context, span kv.Span, from uint64) iter.Seq2[kv.Change, error] {
	return s.store.changes(ctx, watch{span: span, from: from})
}

// Follow implements kv.Follower.
func (s strong) Follow(ctx context.Context, span kv.Span) iter.Seq2[kv.Change, error] {
	return s.store.changes(ctx, watch{span: span, content: true})
}

// watch is one run of Watch or Follow. Each shard that it reads has one cursor,
// and each key is under one cursor at a time, so its changes stay in order.
type watch struct {
	store *Store
	span  kv.Span
	// from is the first revision of interest, or 0. content asks for the pairs
	// before the changes.
	from    uint64
	content bool
	yield   func(kv.Change, error) bool
	// arrived has the parts of the span whose cursors have reached the beginning
	// of a merged shard, and wait for those of its other sources.
	arrived map[int][]kv.Span
}

// cursor is a watch's position in one shard.
type cursor struct {
	shard int
	shard.Changes
}

func (s *Store) changes(ctx context.Context, w watch) iter.Seq2[kv.Change, error] {
	return func(yield func(kv.Change, error) bool) {
		w := w
		w.store, w.yield, w.arrived = s, yield, map[int][]kv.Span{}
		cursors, first, err := w.start(ctx)
		if err == nil && (!w.content || yield(first, nil)) {
			err = w.tail(ctx, cursors)
		}
		if err != nil {
			yield(kv.Change{}, fmt.Errorf("shard: watch: %w", err))
		}
	}
}

// cursors returns a cursor for each serving shard that has keys of the span.
func (w *watch) cursors(t *table) (all []cursor) {
	for _, sh := range t.Serving {
		if part, ok := sh.Overlap(w.span); ok {
			all = append(all, cursor{sh.Number, shard.Changes{Span: part, From: w.from}})
		}
	}
	if len(all) == 0 { // the span is empty
		return []cursor{{t.numbers[t.splits.Of(w.span.Key)], shard.Changes{Span: w.span, From: w.from}}}
	}
	return all
}

// start returns the first cursors, and the content before them.
func (w *watch) start(ctx context.Context) (cursors []cursor, content kv.Change, err error) {
	s := w.store
	if err := kv.Get(w.span).CheckGet(); err != nil {
		return nil, content, err
	}
	if err := s.ready(ctx); err != nil {
		return nil, content, err
	}
	if w.from != 0 {
		if cursors = w.cursors(s.table.Load()); len(cursors) > 1 {
			err = fmt.Errorf("%w: watch from revision 0, or use kv.Follow", ErrSeveralShards)
		}
		return cursors, content, err
	}
	read := map[int]kv.Answer{}
	for {
		cursors = w.cursors(s.table.Load())
		unread := slices.DeleteFunc(slices.Clone(cursors), func(c cursor) bool { return read[c.shard].Outcome == kv.Done })
		if len(unread) == 0 {
			break
		}
		// A read that has gone to the successors of its shard is not used: that shard
		// is in no later table.
		answers, errs := make([]kv.Answer, len(unread)), make([]error, len(unread))
		s.together(len(unread), func(i int) {
			get := kv.Get(unread[i].Span)
			if !w.content {
				get.Without = kv.WithoutPairs
			}
			answers[i], errs[i] = strong{s}.Get(ctx, get, 0)
		})
		if err := cmp.Or(errs...); err != nil {
			return nil, content, err
		}
		for i, c := range unread {
			read[c.shard] = answers[i]
		}
	}
	for i, c := range cursors {
		a := read[c.shard]
		cursors[i].From, content.Pairs = a.Revision+1, append(content.Pairs, a.Results[0].Pairs...)
		if len(cursors) == 1 {
			content.Revision = a.Revision
		}
	}
	return cursors, content, nil
}

// polled has the changes at a cursor, and the cursors that come after them.
type polled struct {
	pairs []kv.Pair
	next  []cursor
	// owned has, for each cursor that begins a successor, all keys of the watch
	// that the successor owns.
	owned []kv.Span
	err   error
}

// tail yields the changes from the cursors on. It holds at most one response for
// each of them.
func (w *watch) tail(ctx context.Context, cursors []cursor) error {
	rt := w.store.rt
	var polls sched.WaitGroup
	defer polls.Wait(rt)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var mu sync.Mutex
	var ready []polled
	var arrived sched.Notifier
	for running := 0; ; {
		var p polled
		alone := running == 0 && len(cursors) == 1
		if alone {
			p = w.poll(ctx, cursors[0])
		} else {
			for _, c := range cursors {
				polls.Go(rt, func() {
					p := w.poll(ctx, c)
					mu.Lock()
					defer mu.Unlock()
					ready = append(ready, p)
					arrived.Notify()
				})
			}
			mu.Lock()
			for len(ready) == 0 {
				arrived.Wait(rt, &mu, time.Time{})
			}
			p, ready, running = ready[0], ready[1:], running+len(cursors)-1
			mu.Unlock()
		}
		if p.err != nil {
			return p.err
		}
		if !w.deliver(p.pairs, alone && len(w.arrived) == 0) {
			return nil
		}
		if cursors = p.next; p.owned != nil {
			cursors = w.join(p)
		}
	}
}

// deliver yields pairs by revision, and reports whether the caller wants more. A
// watch can resume after a revision only if it is of the whole span.
func (w *watch) deliver(pairs []kv.Pair, whole bool) bool {
	for len(pairs) > 0 {
		n, revision := 1, pairs[0].ModRevision
		for n < len(pairs) && pairs[n].ModRevision == revision {
			n++
		}
		change := kv.Change{Pairs: pairs[:n:n]}
		if whole {
			change.Revision = revision
		}
		if revision >= w.from && !w.yield(change, nil) {
			return false
		}
		pairs = pairs[n:]
	}
	return true
}

// join returns a cursor for each successor whose sources have all been read.
func (w *watch) join(p polled) (cursors []cursor) {
	for i, c := range p.next {
		parts := slices.Concat(w.arrived[c.shard], []kv.Span{c.Span})
		slices.SortFunc(parts, func(a, b kv.Span) int { return cmp.Compare(a.Key, b.Key) })
		c.Span = parts[0]
		for _, part := range parts[1:] {
			if part.Key == c.Span.End {
				c.Span.End = part.End
			}
		}
		if w.arrived[c.shard] = parts; c.Span == p.owned[i] {
			delete(w.arrived, c.shard)
			cursors = append(cursors, c)
		}
	}
	return cursors
}

// poll waits for changes at a cursor. After the last ones of a retired shard, it
// returns cursors at the beginning of the successors.
func (w *watch) poll(ctx context.Context, c cursor) polled {
	a, err := w.store.send(ctx, shard.Request{Shard: c.shard, Command: c.Changes})
	switch {
	case err != nil:
		return polled{err: err}
	case a.Outcome == shard.Moved:
		return w.succeed(ctx, c)
	case a.Outcome == shard.Blocked:
		return polled{next: []cursor{c}}
	case a.Outcome != shard.Done:
		return polled{err: fmt.Errorf("shard %d: %v: %w", c.shard, a.Outcome, shard.ErrForeign)}
	case a.Keys.Outcome == kv.TooLarge:
		return polled{err: responseTooLargeError{}}
	case a.Keys.Err() != nil:
		return polled{err: a.Keys.Err()}
	case len(a.Keys.Results) == 0:
		return polled{err: errors.New("the response has no changes")}
	}
	c.From = max(c.From, a.Keys.Revision+1)
	return polled{pairs: a.Keys.Results[0].Pairs, next: []cursor{c}}
}

func (w *watch) succeed(ctx context.Context, c cursor) (p polled) {
	t, err := w.store.tableWhen(ctx, func(t *table) bool { return !t.Serves(c.shard) })
	if err != nil {
		return polled{err: err}
	}
	rest := c.Span
	for _, next := range t.Successors(c.shard) {
		if part, ok := next.Overlap(rest); ok && part.Key == rest.Key {
			owned, _ := next.Overlap(w.span)
			p.next, p.owned = append(p.next, cursor{next.Number, shard.Changes{Span: part}}), append(p.owned, owned)
			if rest.Key = part.End; part.End == rest.End {
				return p
			}
		}
	}
	return polled{err: &kv.CompactedError{Revision: c.From + 1}} // a successor is gone, with its changes
}
