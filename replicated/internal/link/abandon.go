package link

import (
	"context"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/rsm"
)

// Abandon ends the pending requests with the outcome Unknown, so that they are retried
// at another node, and closes the connection.
//
// The exception is a query that the node has reported as running: it may have stalled
// this node, and would stall the next. It keeps the connection open until it has a
// result, its caller leaves, or the node no longer reports it.
func (l *Link) Abandon() {
	if !l.keepOnlyRunning() {
		l.Close()
		return
	}
	l.batches.Abandon(l.batches.IDs()...)

	l.mu.Lock()
	defer l.mu.Unlock()
	l.closeIfLeft() // the query may have ended before the batches
}

// AbandonIfLeaving calls Abandon if Leave or Abandon was called before, and reports
// whether it did.
func (l *Link) AbandonIfLeaving() bool {
	l.mu.Lock()
	leaving := l.leaving
	l.mu.Unlock()
	if leaving {
		l.Abandon()
	}
	return leaving
}

// keepOnlyRunning ends all calls but the running queries. If there are none of those, it
// does nothing and returns false.
func (l *Link) keepOnlyRunning() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	isPending := func(id machine.RequestID) bool { return l.calls[id] != nil }
	if !slices.ContainsFunc(l.running, isPending) {
		return false
	}
	if !l.abandoned {
		// The write may block, until the connection is closed.
		l.rt.Go(func() { l.frames.Post(context.Background(), message.Abandoned{}) })
	}
	l.abandoned = true
	l.leaving = true

	// The order is fixed, so that a simulation is deterministic.
	for _, id := range slices.Sorted(maps.Keys(l.calls)) {
		if !slices.Contains(l.running, id) {
			l.calls[id] <- rsm.Outcome{Kind: rsm.Unknown}
			delete(l.calls, id)
		}
	}
	return true
}

func (l *Link) setRunning(running message.Running) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.running = running
}
