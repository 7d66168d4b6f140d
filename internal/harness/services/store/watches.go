package store

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
)

const noGaps = "watches have no gaps"

// mirror is what a follower of the busy keys has seen. pairs is nil between watches.
type mirror struct {
	c     *service.Client
	pairs map[string]kv.Pair
}

func (w *workload) keepFollowing(c *service.Client) {
	m := &mirror{c: c}
	w.mirrors = append(slices.DeleteFunc(w.mirrors, func(m *mirror) bool { return m.c.Killed() }), m)
	for ; c.Stopping.Err() == nil; c.Linger(c.Stopping, time.Second) {
		c.Block(func() { w.follow(m) })
		m.pairs = nil
	}
}

// follow runs one watch, within Block.
func (w *workload) follow(m *mirror) {
	c := m.c
	for change, err := range kv.Follow(c.Stopping, handleOf(c).api, busyKeys) {
		if err != nil || c.Killed() {
			return
		}
		c.Resume(func() {
			w.update(m, change)
			w.dawdle(c)
		})
	}
}

// dawdle is the time that a watcher takes for one change.
func (w *workload) dawdle(c *service.Client) {
	for w.stalled > w.Elapsed() {
		c.Sleep(20 * time.Millisecond)
	}
	if most := w.Duration("dawdle"); most > 0 && !w.Calm() && w.Rand().IntN(32) == 0 {
		c.Linger(c.Stopping, most)
	}
}

// behindWatchers runs a task between writes, while all watchers fall behind.
func (w *workload) behindWatchers(ctx context.Context, c *service.Client, task service.Call) error {
	w.stalled = w.Elapsed() + w.Duration("dawdle")
	key := pick(w.Run, w.lists.keys...)
	write := func() {
		ctx, cancel := c.WithTimeout(ctx, w.Election()/2)
		defer cancel()
		_ = w.lists.appendTo(ctx, c, key) // the history has its outcome
	}
	write()
	write()
	err := task(ctx, c)
	write()
	w.stalled = 0
	return err
}

// update checks that each version of each key comes once, and in order.
func (w *workload) update(m *mirror, change kv.Change) {
	first := m.pairs == nil
	if first {
		m.pairs = map[string]kv.Pair{}
	}
	for _, p := range change.Pairs {
		old := m.pairs[p.Key]
		follows := p.Version == old.Version+1 || p.Version == 0 && old.Version != 0
		if !first && (p.ModRevision <= old.ModRevision || !follows) {
			w.Failf(noGaps, "the watch at %s gets %+v after %+v", m.c.Name, p, old)
		}
		if m.pairs[p.Key] = p; p.Version == 0 {
			delete(m.pairs, p.Key)
		}
	}
}

// quiescent returns nil if the leases have expired, and all followers have the result.
func (w *workload) quiescent() error {
	var pairs []kv.Pair
	err := w.Everywhere(func(ctx context.Context, c *service.Client) (err error) { // a standby applies commands only for a read
		pairs, err = read(ctx, c, busyKeys)
		return err
	})
	if err != nil {
		return err
	}
	want := map[string]kv.Pair{}
	for _, p := range pairs {
		if want[p.Key] = p; strings.Contains(p.Key, leasedMark) {
			return fmt.Errorf("the lease of %q has not expired", p.Key)
		}
	}
	for _, m := range w.mirrors {
		if !m.c.Killed() && (m.c.ID == 0 || slices.Contains(w.Serving(), m.c.ID)) && !maps.Equal(m.pairs, want) {
			return fmt.Errorf("the watch at %s has %v, expected %v", m.c.Name, m.pairs, want)
		}
	}
	return nil
}
