package client

import (
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/shard"
)

var markHelping = sched.NewMark("shard: a helper takes over a request")

// help executes the recovery tasks (shard.Errand) that this node has seen for
// Config.Timeout, until the store is closed. Every node does so; the tasks are
// idempotent.
//
// Helpers are the last resort, so each task runs without a timeout and
// independently of the others.
func (s *Store) help() {
	type errand struct {
		request  string
		renewals uint64
	}
	var since map[errand]time.Time
	var underWay sync.Map // by request
	s.rt.Track("recovery tasks", s.life.Done(), func() (count int) {
		for range underWay.Range {
			count++
		}
		return count
	})
	for s.pause(nil) {
		now, seen := s.rt.Now(), map[errand]time.Time{}
		_, replicas := s.replicas()
		for _, r := range replicas {
			var errands []shard.Errand
			r.view(func(state *shard.State) { errands = state.Errands() })
			for _, e := range errands {
				key := errand{string(e.AppendTo(nil)), e.Renewals}
				first, known := since[key]
				if !known {
					first = now
				}
				if seen[key] = first; now.Sub(first) < s.timeout {
					continue
				}
				if _, busy := underWay.LoadOrStore(key.request, true); !busy {
					s.rt.Reach(markHelping)
					s.spawn(&s.loops, func() {
						defer underWay.Delete(key.request)
						s.relay(s.life, []shard.Request{e.Request})
					})
				}
			}
		}
		since = seen
	}
}

// pause waits for up to a quarter of Config.Timeout. It returns false if the store
// or over is closed before.
func (s *Store) pause(over <-chan struct{}) bool {
	timer := s.rt.NewTimer(s.timeout/8 + s.rt.Jitter(s.timeout/8))
	defer timer.Stop()
	select {
	case <-sched.Case(s.rt, timer.C):
		return true
	case <-sched.Case(s.rt, over):
	case <-sched.Wait(s.rt, s.life.Done()):
	}
	return false
}
