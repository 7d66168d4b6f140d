package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/replicated"
)

// table is one version of the directory, with a route to each shard in it.
type table struct {
	*directory.Directory
	// splits and numbers describe the serving shards to a shard.Driver.
	splits    shard.Splits
	numbers   []int
	routes    map[int]*route
	published time.Time
	// replaced is closed when there is a newer table.
	replaced chan struct{}
}

// publish makes a directory the current one. One goroutine calls it.
func (s *Store) publish(d *directory.Directory) {
	if s.tap != nil {
		s.tap.Publishing(s.life, d)
	}
	old := cmp.Or(s.table.Load(), &table{Directory: d, replaced: make(chan struct{})})
	t := &table{Directory: d, routes: map[int]*route{}, published: s.rt.Now(), replaced: make(chan struct{})}
	for i, sh := range d.Serving {
		if t.numbers = append(t.numbers, sh.Number); i > 0 {
			t.splits = append(t.splits, sh.Span.Key)
		}
	}
	for _, sh := range d.Shards() {
		if t.routes[sh.Number] = old.routes[sh.Number]; t.routes[sh.Number] == nil {
			t.routes[sh.Number] = s.newRoute(sh)
		}
	}
	s.table.Store(t)
	close(old.replaced)
	for _, sh := range old.Shards() {
		if t.routes[sh.Number] == nil {
			old.routes[sh.Number].close()
		}
	}
}

// tableWhen returns the current table as soon as ok accepts it.
func (s *Store) tableWhen(ctx context.Context, ok func(*table) bool) (*table, error) {
	for {
		t := s.table.Load()
		if ok(t) {
			return t, nil
		}
		if err := s.await(ctx, t, nil); err != nil {
			return t, err
		}
	}
}

// await waits until a table is replaced, or a timer fires.
func (s *Store) await(ctx context.Context, t *table, timer <-chan time.Time) error {
	select {
	case <-sched.Case(s.rt, t.replaced):
	case <-sched.Case(s.rt, timer):
	case <-sched.Case(s.rt, s.life.Done()):
	case <-sched.Wait(s.rt, ctx.Done()):
	}
	return s.closed(ctx.Err())
}

// backOff waits before a retry, but not beyond the life of a table. A newer
// table is not required: the shard may be about to thaw or resume, above
// all if the table is recent.
func (s *Store) backOff(ctx context.Context, t *table, retries int) error {
	pause := min(time.Millisecond<<min(retries, 10), max(s.timeout/32, time.Millisecond), s.rt.Since(t.published)+4*time.Millisecond)
	timer := s.rt.NewTimer(pause/2 + s.rt.Jitter(pause))
	defer timer.Stop()
	return s.await(ctx, t, timer.C)
}

var (
	markMoved = sched.NewMark("shard: a transaction starts again after a handoff")
	markGone  = sched.NewMark("shard: a request is for a shard that is gone")
)

// send executes a request at its shard, wherever that is.
func (s *Store) send(ctx context.Context, r shard.Request) (shard.Answer, error) {
	// Another node may have named a shard that this one does not know yet.
	t, err := s.tableWhen(ctx, func(t *table) bool { return t.routes[r.Shard] != nil || t.Gone(r.Shard) })
	if err != nil {
		return shard.Answer{}, notApplied(err)
	}
	if route := t.routes[r.Shard]; route != nil {
		a, err := route.carryOut(ctx, r.Command)
		if err == nil || s.table.Load().routes[r.Shard] != nil {
			return a, err
		}
		// The shard has gone meanwhile, and with it the only record of the outcome.
		// Only a Commit can have had an effect that lasts.
		if _, commits := r.Command.(shard.Commit); commits && !errors.Is(err, replicated.ErrNotApplied) {
			if s.closed(ctx.Err()) == nil { // err says ErrClosed, but only the route is closed
				err = fmt.Errorf("%w: shard %d was replaced and destroyed before its response arrived", replicated.ErrUnknown, r.Shard)
			}
			return a, err
		}
	}
	s.rt.Reach(markGone)
	return shard.Gone(r), nil
}

// sendAll executes requests concurrently.
func (s *Store) sendAll(ctx context.Context, requests []shard.Request) ([]shard.Answer, error) {
	if len(requests) == 1 {
		a, err := s.send(ctx, requests[0])
		return []shard.Answer{a}, err
	}
	answers, errs := make([]shard.Answer, len(requests)), make([]error, len(requests))
	s.together(len(requests), func(i int) { answers[i], errs[i] = s.send(ctx, requests[i]) })
	return answers, cmp.Or(errs...)
}

// everywhere executes an idempotent command until all serving shards of one table
// have accepted it, and returns the responses. Handoffs pass its effect on to later
// shards.
func (s *Store) everywhere(ctx context.Context, c shard.Command) (accepted []shard.Answer, _ error) {
	done := map[int]bool{}
	for retries := 0; ; retries++ {
		t := s.table.Load()
		var requests []shard.Request
		for _, number := range t.numbers {
			if !done[number] {
				requests = append(requests, shard.Request{Shard: number, Command: c})
			}
		}
		answers, err := s.sendAll(ctx, requests)
		if err != nil {
			return nil, err
		}
		for i, a := range answers {
			if a.Outcome == shard.Done {
				done[requests[i].Shard], accepted = true, append(accepted, a)
			}
		}
		if !slices.ContainsFunc(t.numbers, func(number int) bool { return !done[number] }) {
			return accepted, nil
		}
		if err := s.backOff(ctx, t, retries); err != nil {
			return nil, err
		}
	}
}
