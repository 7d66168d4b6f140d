package client

import (
	"context"
	"errors"

	"github.com/tenet-go/tenet/lock"
)

// A cluster that has lost all its disks, or was restored, knows nothing of a
// holder, and grants its lock again. With a long TTL, the next renewal would find
// that out much later. So a remote holder asks for its session in between.

// probeInterval is the time between two such queries.
const probeInterval = 2 * lock.Tick

// clusterOf returns a context that ends with a cause when log meets a cluster
// other than the current one. See replicated.Client.SameCluster.
// It returns nil for a log that cannot tell.
func clusterOf(log Log) context.Context {
	if c, ok := log.(interface{ SameCluster() context.Context }); ok {
		return c.SameCluster()
	}
	return nil
}

// replaced reports whether another cluster has taken the place of the session's.
func (s *session) replaced() bool {
	if s.cluster == nil || s.cluster.Err() == nil {
		return false
	}
	// A connection that was only closed says nothing about the session.
	return !errors.Is(context.Cause(s.cluster), context.Canceled)
}

// scheduleProbe sets the timer of a holder, unless a probe is pending. mu is held.
func (s *session) scheduleProbe() {
	if s.probing || s.holding == 0 || s.ctx.Err() != nil {
		return
	}
	if _, is := s.log.(local); is {
		return // a node stays in one cluster for as long as it runs
	}
	s.probing = true
	s.prober = s.clock.after(probeInterval, s.probe)
}

// probe is called by the timer. It ends the session if the service does not have it.
func (s *session) probe() {
	s.mu.Lock()
	due := s.holding > 0 && s.ctx.Err() == nil && s.clock.now()-s.contact >= probeInterval/2
	if due {
		s.renewing.Add(s.rt, 1)
	}
	s.mu.Unlock()
	if due {
		defer s.renewing.Done(s.rt)
		ctx, cancel := s.rt.WithTimeout(s.ctx, s.lease.Span)
		defer cancel()
		// Without a response, the lease decides.
		_, _ = s.learn(s.log.Query(ctx, lock.Standing{Session: s.id}.Encode()))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.probing = false
	s.scheduleProbe()
}
