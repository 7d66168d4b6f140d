package client

import (
	"context"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
)

// Log brings commands and questions to a Service that is replicated. A
// *replicated.Client is one. For a node in the same process, use Service.At.
type Log interface {
	// Do applies a command, exactly once.
	Do(ctx context.Context, command string) (string, error)
	// Query answers a question with everything that was acknowledged before.
	Query(ctx context.Context, question string) (string, error)
}

// Node is a node that replicates a Service: a *replicated.Node.
type Node interface {
	Do(ctx context.Context, command string) (string, error)
	Read(ctx context.Context, f func()) error
	// Done is closed when the node has stopped, and Err says why.
	Done() <-chan struct{}
	Err() error
}

// At returns a log for clients in the process of a node that replicates s.
//
// If s is only a part of the node's application, call At at each node, also if no
// client is there: leases expire by the commands that s then sends through n.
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
	// fresh is when the last read began whose state the node has reached. It is zero
	// if there was none.
	fresh time.Time
}

// Scheduler returns that of the node, for sched.Of.
func (l *local) Scheduler() *sched.Scheduler { return l.rt }

// Query implements Log.
func (l *local) Query(ctx context.Context, question string) (answer string, err error) {
	err = l.Read(ctx, func() { answer = l.service.Query(question) })
	return answer, err
}

// get reads the state of this node: at once if it is known to be new enough, and
// otherwise when it has caught up with the leader.
func (l *local) get(ctx context.Context, o kv.Op, age time.Duration) (a kv.Answer, err error) {
	view := func() { l.service.View(func(s *kv.State) { a = s.Get(o) }) }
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

// changes waits until this node has changes to tell.
func (l *local) changes(ctx context.Context, ask kv.Changes) (kv.Answer, error) {
	for {
		var a kv.Answer
		l.service.View(func(state *kv.State) { a = state.Changes(ask) })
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
