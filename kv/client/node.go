package client

import (
	"context"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
)

// Log submits commands and queries to a replicated [Service].
// *replicated.Client implements it. For a node in the same process, use
// [Service.At].
type Log interface {
	// Do applies a command, exactly once.
	Do(ctx context.Context, command string) (string, error)
	// Query runs a linearizable read-only query.
	Query(ctx context.Context, question string) (string, error)
}

// Node is a node that replicates a [Service]. *replicated.Node implements it.
type Node interface {
	Do(ctx context.Context, command string) (string, error)
	Read(ctx context.Context, f func()) error
	// Done is closed when the node has stopped, and Err returns the reason.
	Done() <-chan struct{}
	Err() error
}

// At returns a [Log] for clients in the same process as n, the node that
// replicates s.
//
// If s is embedded in a larger state machine, call At on every node, even one
// without clients, because At starts the tick commands that expire leases.
func (s *Service) At(n Node) Log {
	s.clock.Start(n)
	return &local{Node: n, service: s, rt: sched.Of(n)}
}

// local is a node in this process.
type local struct {
	Node
	service *Service
	rt      *sched.Scheduler

	mu sync.Mutex
	// fresh is the start time of the latest completed linearizable read, or zero.
	fresh time.Time
}

// Scheduler returns the node's scheduler. sched.Of calls it.
func (l *local) Scheduler() *sched.Scheduler { return l.rt }

// Query implements Log.
func (l *local) Query(ctx context.Context, question string) (answer string, err error) {
	err = l.Read(ctx, func() { answer = l.service.Query(question) })
	return answer, err
}

// get reads the local state: immediately if it is known to be fresh enough, and
// otherwise after catching up with the leader.
func (l *local) get(ctx context.Context, o kv.Op, age time.Duration) (a kv.Answer, err error) {
	view := func() { l.service.read(o.End == "", func(s *kv.State) { a = s.Get(o) }) }
	now := l.rt.Now()
	l.mu.Lock()
	fresh := l.fresh
	l.mu.Unlock()
	if age > 0 && !fresh.IsZero() && now.Sub(fresh) <= age {
		view()
		return a, nil
	}
	if err = l.Read(ctx, view); err == nil {
		l.mu.Lock()
		if now.After(l.fresh) {
			l.fresh = now
		}
		l.mu.Unlock()
	}
	return a, err
}

// changes waits until this node has changes to deliver.
func (l *local) changes(ctx context.Context, ask kv.Changes) (kv.Answer, error) {
	for {
		var a kv.Answer
		l.service.read(false, func(state *kv.State) { a = state.Changes(ask) })
		if a.Err() != nil || len(a.Results[0].Pairs) > 0 {
			return a, nil
		}
		next := make(chan uint64, 1)
		stop := l.service.Notify(ask.Span, max(ask.From, a.Revision+1), func(from uint64) { next <- from })
		select {
		case ask.From = <-sched.Case(l.rt, next):
			continue
		case <-sched.Case(l.rt, ctx.Done()):
		case <-sched.Wait(l.rt, l.Done()):
		}
		stop()
		if err := ctx.Err(); err != nil {
			return kv.Answer{}, err
		}
		return kv.Answer{}, l.Err()
	}
}
