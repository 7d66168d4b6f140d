package kv

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
)

// subscriber is a watcher, a follower or a registration, which must catch up once
// faults and writes have ended.
type subscriber struct {
	c    *service.Client
	what string
	// current reports whether it has.
	current func() bool
}

func (w *workload) subscribe(c *service.Client, what string, current func() bool) {
	w.subscribers = slices.DeleteFunc(w.subscribers, (*subscriber).gone)
	w.subscribers = append(w.subscribers, &subscriber{c, what, current})
}

func (s *subscriber) gone() bool { return s.c.Killed() || s.c.Stopping.Err() != nil }

func (w *workload) subscribersAreCurrent() error {
	for _, s := range w.subscribers {
		if !s.gone() && (s.c.ID == 0 || slices.Contains(w.Serving(), s.c.ID)) && !s.current() {
			return fmt.Errorf("%s at %s does not catch up", s.what, s.c.Name)
		}
	}
	return nil
}

// watchesDeliver writes a key, and demands that a watch from that revision delivers it
// at each serving node. The other watchers may all wait for keys that no one writes.
func (w *workload) watchesDeliver() error {
	var written kv.Answer
	if err := w.At(pick(w, w.Serving()...), func(ctx context.Context, c *service.Client) (err error) {
		written, err = w.at(c).Txn(ctx, kv.Txn{Then: []kv.Op{kv.Put(probed, w.unique())}})
		return err
	}); err != nil {
		return err
	}
	return w.Everywhere(func(ctx context.Context, c *service.Client) error {
		k := &watcher{checked: w.at(c), span: kv.Span{Key: probed}, next: written.Revision}
		if w.Setting("log") == "replay" { // a standby applies commands only for a read
			if err := w.compareReplica(ctx, c); err != nil {
				return err
			}
		}
		n, err := firstChange.Call(ctx, c, kv.Changes{Span: k.span, From: k.next})
		if err != nil {
			return fmt.Errorf("a watch does not deliver revision %d: %w", k.next, err)
		}
		k.receive(n.Change)
		return nil
	})
}

func (w *workload) attend(c *service.Client) {
	if c.ID != 0 && c.Local != nil { // before writes hide what a restart has got wrong
		c.Go(func() { _ = w.compareReplica(c.Stopping, c) }) // the node may stop first
	}
	if c.Local != nil && w.oneIn(2) {
		c.Go(func() { pick(w, w.followPrefix, w.followValue, w.feed)(c) })
	}
	k := &watcher{checked: w.at(c)}
	w.subscribe(c, "the watcher", k.current)
	for k.choose(); c.Stopping.Err() == nil; c.Linger(c.Stopping, w.Duration("think")) {
		if k.watch(c.Stopping); !w.Calm() && w.oneIn(3) {
			k.choose()
		}
	}
}

// watchBriefly cancels a watch while it waits, often beside another one of the same span.
func (w *workload) watchBriefly(c *service.Client) {
	ctx, cancel := c.WithTimeout(c.Stopping, w.Jitter(time.Second))
	defer cancel()
	k := &watcher{checked: w.at(c)}
	k.choose()
	k.watch(ctx)
}

// watcher has seen all changes of its span before next. 0 stands for the start of
// its watch, which is unknown until the first change.
type watcher struct {
	*checked
	span kv.Span
	next uint64
}

func (k *watcher) current() bool { return k.next == 0 || k.expected().Revision == 0 }

// choose picks what to watch, from now, from the past or from the future.
func (k *watcher) choose() {
	w := k.w
	k.span = pick(w, usualKeys, usualKeys, kv.Span{Key: pick(w, keys...)}, kv.Span{Key: "b", End: "d"})
	k.next = pick(w, 0, 1, pick(w, w.revisions...).number, w.drawRevision(), w.now().latest().number+3)
}

// from returns all revisions from a number on.
func (w *workload) from(number uint64) []*revision {
	at, _ := slices.BinarySearchFunc(w.revisions, number, func(v *revision, n uint64) int { return cmp.Compare(v.number, n) })
	return w.revisions[at:]
}

// expected returns the next change. It has no pairs at the gap of a restore, and no
// revision either at the end of the history.
func (k *watcher) expected() kv.Change {
	for _, v := range k.w.from(k.next) {
		if pairs := within(k.span, v.changes); len(pairs) > 0 || v.restored && v.number > k.next {
			return kv.Change{Revision: v.number, Pairs: pairs}
		}
	}
	return kv.Change{}
}

// watch continues the watch, and ends it early at times.
func (k *watcher) watch(ctx context.Context) {
	w := k.w
	known := w.log[w.floor()].latest().number
	for change, err := range k.Watch(ctx, k.span, k.next) {
		if compacted, ok := errors.AsType[*kv.CompactedError](err); ok {
			if compacted.Revision <= k.next || compacted.Revision > w.compacted {
				w.Failf(service.APIContract, "a watch at %s from revision %d fails, after compactions up to %d: %v", k.c.Name, k.next, w.compacted, err)
			}
			k.next = compacted.Revision
		}
		if err != nil {
			return
		}
		k.next = cmp.Or(k.next, max(change.Revision, known+1))
		k.receive(change)
		if w.dawdle(k.c); !w.Calm() && w.oneIn(32) {
			return
		}
	}
	w.Failf(service.APIContract, "a watch at %s ends without an error", k.c.Name)
}

// receive checks the next change.
func (k *watcher) receive(change kv.Change) {
	if want := k.expected(); change.Revision != want.Revision || !slices.Equal(change.Pairs, want.Pairs) {
		got, expected := showBoth(change, want)
		k.w.Failf("watches have no gaps", "the watch of %q at %s from revision %d gets %s, expected %s", k.span, k.c.Name, k.next, got, expected)
	}
	k.next = change.Revision + 1
	k.w.watched++
}

// dawdle makes a reader slow at times.
func (w *workload) dawdle(c *service.Client) {
	if !w.Calm() && w.oneIn(16) {
		c.Linger(c.Stopping, 4*w.Duration("think"))
	}
}

// resumed runs a sequence of the service, and the loop over it as workload code.
func resumed[T any](c *service.Client, all iter.Seq2[T, error]) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		c.Block(func() {
			all(func(v T, err error) (more bool) {
				c.Resume(func() { more = !c.Killed() && yield(v, err) })
				return more
			})
		})
	}
}

// Watch leaves the checks to its caller. At a real process, it opens a watch for
// each change.
func (s *checked) Watch(ctx context.Context, span kv.Span, from uint64) iter.Seq2[kv.Change, error] {
	if s.c.Local != nil {
		return resumed(s.c, s.c.Local.(Store).Watch(ctx, span, from))
	}
	return func(yield func(kv.Change, error) bool) {
		for {
			soon, cancel := s.c.WithTimeout(ctx, time.Second)
			n, err := firstChange.Call(soon, s.c, kv.Changes{Span: span, From: from})
			if cancel(); n.Compacted != nil {
				err = n.Compacted
			}
			if !yield(n.Change, err) || err != nil {
				return
			}
			from = n.Change.Revision + 1
		}
	}
}

// notice carries the error as data, since only sentinels leave a real process.
type notice struct {
	Change    kv.Change
	Compacted *kv.CompactedError
}

var firstChange = service.NewOp("kv.Watch", func(ctx context.Context, s Store, ask kv.Changes) (notice, error) {
	for change, err := range s.Watch(ctx, ask.Span, ask.From) {
		compacted, _ := errors.AsType[*kv.CompactedError](err)
		return notice{change, compacted}, err
	}
	return notice{}, nil
})
