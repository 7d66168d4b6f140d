package client

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
)

// Watch implements kv.Store.
func (s strong) Watch(ctx context.Context, span kv.Span, from uint64) iter.Seq2[kv.Change, error] {
	return func(yield func(kv.Change, error) bool) {
		if err := s.watch(ctx, span, from, func(c kv.Change) bool { return yield(c, nil) }); err != nil {
			yield(kv.Change{}, fmt.Errorf("shard: watch: %w", err))
		}
	}
}

// watch calls tell for each revision with changes, until it returns false.
func (s strong) watch(ctx context.Context, span kv.Span, from uint64, tell func(kv.Change) bool) error {
	if err := kv.Get(span).CheckGet(); err != nil {
		return err
	}
	t := s.store.table.Load()
	i, whole := t.splits.Within(span)
	if !whole {
		return ErrSeveralShards
	}
	if err := s.store.ready(ctx); err != nil {
		return err
	}
	if from == 0 {
		// The revision is one of this shard, or of a later owner of the keys.
		now, err := s.Get(ctx, kv.Op{Kind: kv.KindGet, Span: span, Without: kv.WithoutPairs}, 0)
		if err != nil {
			return err
		} else if now.Revision == 0 {
			return ErrSeveralShards
		}
		from = now.Revision + 1
	}
	return s.store.tail(ctx, []cursor{{t.numbers[i], shard.Changes{Span: span, From: from}, from}}, tell)
}

// cursor is a watch's position in one shard. Revisions below floor are skipped.
type cursor struct {
	shard int
	shard.Changes
	floor uint64
}

// polled has the changes at a cursor, and the cursors that come after them.
type polled struct {
	pairs []kv.Pair
	floor uint64
	next  []cursor
	err   error
}

// tail passes on the changes from the cursors on. A key has one cursor at a time,
// so its changes stay in order.
func (s *Store) tail(ctx context.Context, cursors []cursor, tell func(kv.Change) bool) error {
	var polls sched.WaitGroup
	defer polls.Wait(s.rt)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var mu sync.Mutex
	var ready []polled
	var arrived sched.Notifier
	for running := 0; ; {
		var p polled
		if running == 0 && len(cursors) == 1 {
			p = s.poll(ctx, cursors[0])
		} else {
			for _, c := range cursors {
				polls.Go(s.rt, func() {
					p := s.poll(ctx, c)
					mu.Lock()
					defer mu.Unlock()
					ready = append(ready, p)
					arrived.Notify()
				})
			}
			mu.Lock()
			for len(ready) == 0 {
				arrived.Wait(s.rt, &mu, time.Time{})
			}
			p, ready, running = ready[0], ready[1:], running+len(cursors)-1
			mu.Unlock()
		}
		if cursors = p.next; p.err != nil {
			return p.err
		}
		for pairs := p.pairs; len(pairs) > 0; {
			n, revision := 1, pairs[0].ModRevision
			for n < len(pairs) && pairs[n].ModRevision == revision {
				n++
			}
			if revision >= p.floor && !tell(kv.Change{Revision: revision, Pairs: pairs[:n:n]}) {
				return nil
			}
			pairs = pairs[n:]
		}
	}
}

// poll waits for changes at a cursor. After the last ones of a retired shard, it
// returns cursors at the beginning of the successors.
func (s *Store) poll(ctx context.Context, c cursor) polled {
	a, err := s.send(ctx, shard.Request{Shard: c.shard, Command: c.Changes})
	switch {
	case err != nil:
		return polled{err: err}
	case a.Outcome == shard.Moved:
		return s.succeed(ctx, c)
	case a.Outcome == shard.Blocked:
		return polled{next: []cursor{c}}
	case a.Outcome != shard.Done:
		return polled{err: fmt.Errorf("shard %d: %v: %w", c.shard, a.Outcome, shard.ErrForeign)}
	case a.Keys.Err() != nil:
		return polled{err: a.Keys.Err()}
	case len(a.Keys.Results) == 0:
		return polled{err: errors.New("the response has no changes")}
	}
	c.From = max(c.From, a.Keys.Revision+1)
	return polled{pairs: a.Keys.Results[0].Pairs, floor: c.floor, next: []cursor{c}}
}

func (s *Store) succeed(ctx context.Context, c cursor) (p polled) {
	t, err := s.tableWhen(ctx, func(t *table) bool { return !t.Serves(c.shard) })
	if err != nil {
		return polled{err: err}
	}
	rest := c.Span
	for _, next := range t.Successors(c.shard) {
		if part, ok := next.Overlap(rest); ok && part.Key == rest.Key {
			p.next = append(p.next, cursor{next.Number, shard.Changes{Span: part}, c.floor})
			if rest.Key = part.End; part.End == rest.End {
				return p
			}
		}
	}
	return polled{err: &kv.CompactedError{Revision: c.From + 1}} // a successor is gone, with its changes
}
