package client

import (
	"context"
	"io"
	"sync"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/tick"
	"github.com/tenet-go/tenet/lock"
)

// Log submits commands and queries to a replicated [lock.Table].
// *replicated.Client implements it. For a node in the same process, use
// [Service.At].
type Log interface {
	// Do applies a command exactly once. Its error matches rsm.ErrNotApplied if
	// the command has had no effect and never will.
	Do(ctx context.Context, command string) (string, error)
	// Query runs a linearizable read-only query.
	Query(ctx context.Context, question string) (string, error)
}

// Node is a node that replicates a [Service]. *replicated.Node implements it.
type Node interface {
	Do(ctx context.Context, command string) (string, error)
	Read(ctx context.Context, f func()) error
}

// Service is the rsm.StateMachine that a cluster replicates to provide locks.
// It wraps a [lock.Table] and wakes the waiting clients in the same process.
type Service struct {
	*lock.Table
	// clock ends ticks while a lock is held.
	clock *tick.Keeper
	hook

	mu      sync.Mutex
	waiting map[lock.Standing]chan lock.Grant
}

type hook = tick.Hook

// NewService returns an empty service.
func NewService() *Service {
	s := &Service{Table: lock.NewTable(), waiting: map[lock.Standing]chan lock.Grant{}}
	s.clock = tick.NewKeeper(s, lock.Tick, func(seen uint64) string {
		return lock.Command{Stamp: lock.Stamp{Seen: seen}, Op: lock.Renew{}}.Encode() // session 0 does not exist
	})
	s.hook = tick.NewHook(s.clock)
	return s
}

// Apply implements rsm.StateMachine.
func (s *Service) Apply(index uint64, command string) string {
	result := s.Table.Apply(index, command)
	if handed := s.Handed(); len(handed) > 0 {
		s.wake(handed)
	}
	s.see()
	return result
}

// Restore implements rsm.StateMachine.
func (s *Service) Restore(in io.Reader) error {
	err := s.Table.Restore(in)
	s.see()
	return err
}

// see reports the time of the table to the clock.
func (s *Service) see() {
	if s.clock != nil { // nil without NewService
		now, locks := s.Time()
		s.clock.See(now, locks > 0)
	}
}

func (s *Service) wake(handed []lock.Handover) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, h := range handed {
		key := lock.Standing{Session: h.Session, Request: h.Request}
		if c := s.waiting[key]; c != nil {
			c <- h.Grant // it has room for the only one
			delete(s.waiting, key)
		}
	}
}

// At returns a [Log] for clients in the same process as n, the node that
// replicates s.
//
// If s is embedded in a larger state machine, call At on every node, even one
// without clients, because At starts the tick commands that expire the locks of
// dead holders.
func (s *Service) At(n Node) Log {
	if s.clock != nil { // nil without NewService
		s.clock.Start(n)
	}
	return local{n, s}
}

// local is a node in this process.
type local struct {
	Node
	service *Service
}

// Scheduler returns the node's scheduler. sched.Of calls it.
func (l local) Scheduler() *sched.Scheduler { return sched.Of(l.Node) }

// Query implements Log.
func (l local) Query(ctx context.Context, question string) (answer string, err error) {
	err = l.Read(ctx, func() { answer = l.service.Query(question) })
	return answer, err
}

// watcher is a Log that notifies a waiting request of its grant. Notifications
// may be missed.
type watcher interface {
	watch(lock.Standing) (granted <-chan lock.Grant, stop func())
}

func (l local) watch(q lock.Standing) (granted <-chan lock.Grant, stop func()) {
	s, c := l.service, make(chan lock.Grant, 1)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.waiting[q] = c
	return c, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.waiting, q)
	}
}
