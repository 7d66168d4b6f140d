package kv

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/discovery"
)

// view has the address of each valid backend, by name.
type view map[string]string

func viewOf(v *revision, span kv.Span) view {
	all := view{}
	for _, p := range within(span, v.pairs) {
		if e, valid := entryOf(p); valid {
			all[e.Key] = e.Value.Address
		}
	}
	return all
}

// follower checks that the views of a span are those of ascending revisions.
type follower struct {
	w    *workload
	c    *service.Client
	span kv.Span
	// last is nil before the first view, and revision the least that it may be from.
	last     view
	revision uint64
}

func (w *workload) newFollower(c *service.Client, span kv.Span) *follower {
	f := &follower{w: w, c: c, span: span, revision: w.log[w.floor()].latest().number}
	w.subscribe(c, "the follower of "+span.Key, func() bool { return f.last != nil && maps.Equal(f.last, viewOf(w.now().latest(), span)) })
	return f
}

func (f *follower) see(got view) {
	for _, v := range f.w.from(f.revision) {
		if maps.Equal(got, viewOf(v, f.span)) {
			f.last, f.revision = got, v.number
			f.w.dawdle(f.c)
			return
		}
	}
	f.w.Failf("followers see revisions in order", "the follower of %s at %s gets %v after %v, which no revision from %d on has",
		f.span.Key, f.c.Name, got, f.last, f.revision)
}

func (w *workload) followPrefix(c *service.Client) {
	f := w.newFollower(c, kv.Prefix(backends))
	for all, err := range resumed(c, discovery.Follow[balance.Backend](c.Stopping, w.anyStore(c), backends)) {
		if err != nil {
			continue
		}
		got := view{}
		for name, b := range all {
			got[name] = b.Address
		}
		clear(all) // it belongs to the caller
		f.see(got)
	}
}

func (w *workload) followValue(c *service.Client) {
	name := pick(w, names...)
	f := w.newFollower(c, kv.Span{Key: backends + name})
	for b, err := range resumed(c, discovery.FollowValue[balance.Backend](c.Stopping, w.anyStore(c), f.span.Key)) {
		switch _, invalid := errors.AsType[*discovery.ValueError](err); {
		case err == nil:
			f.see(view{name: b.Address})
		case invalid || errors.Is(err, kv.ErrNotFound):
			f.see(view{})
		}
	}
}

func (w *workload) feed(c *service.Client) {
	pool := balance.New(nil, balance.RoundRobin)
	w.subscribe(c, "the pool", func() bool {
		want := slices.Sorted(maps.Values(viewOf(w.now().latest(), kv.Prefix(backends))))
		want = slices.DeleteFunc(want, func(address string) bool { return address == "" })
		return slices.EqualFunc(pool.Status(), want, func(s balance.Status, address string) bool { return s.Address == address })
	})
	store := w.anyStore(c)
	c.Block(func() {
		starting, cancel := context.WithCancel(c.Stopping)
		stop, err := discovery.Feed(starting, store, backends, pool, func(error) {})
		cancel() // which must not end the feed

		if err == nil { // or else the pool stays empty, which is right only if the process stops
			<-sched.Wait(c.Scheduler, c.Stopping.Done())
			stop()
		}
	})
}
