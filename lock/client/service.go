package client

import (
	"context"
	"io"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/longpoll"
	"github.com/tenet-go/tenet/internal/private"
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
// It wraps a [lock.Table] and notifies waiting clients and observers.
type Service struct {
	*lock.Table
	// LongestTTL is Config.LongestTTL for a service that you start yourself. Set it before the
	// node starts.
	LongestTTL time.Duration
	// origin is that of the table, for other goroutines than the node's applier.
	origin atomic.Pointer[string]
	// delay replaces the wait after a restore, unless it is 0.
	delay time.Duration
	// clock ends ticks while a lock is held.
	clock *tick.Keeper
	hook
	pollHook
	ownVersion
	// node is nil if the service is embedded in a larger state machine.
	node longpoll.Node

	watchers watchers
	batcher  batcher
	meter    meter
}

type (
	hook       = tick.Hook
	pollHook   = longpoll.Hook
	ownVersion = private.Version
)

// NewService returns an empty service.
//
// If it is embedded in another state machine or wrapped, it has no renewals
// through other nodes, no batches, and no long polls for remote clients. Such a
// client polls every 100 ms, and a waiter also sends a command every tick.
// Renewals through other nodes also need a *replicated.Client or
// *replicated.Node that is not wrapped. A hot lock refuses requests only if the
// outer state machine passes commands and queries on unchanged.
//
// Batches are version 1 of the service's state machine, and a wrapper does not
// inherit that version. If you add a wrapper to a cluster that has committed a
// batch, it must implement rsm.Versioned with version 1 or higher.
func NewService() *Service {
	s := &Service{Table: lock.NewTable()}
	s.clock = tick.NewKeeper(s, lock.Tick, func(seen uint64) string {
		return lock.Command{Stamp: lock.Stamp{Seen: seen}, Op: lock.Renew{}}.Encode() // session 0 does not exist
	})
	s.hook = tick.NewHook(s.clock)
	s.ownVersion = private.NewVersion(s, batchVersion)
	s.pollHook = longpoll.NewHook(s, func(n longpoll.Node) longpoll.Handler {
		s.node = n
		s.meter.start(n.Scheduler())
		return s.longPolls(n)
	})
	return s
}

// Apply implements rsm.StateMachine.
func (s *Service) Apply(index uint64, command string) string {
	result := s.Table.Apply(index, command)
	s.watchers.applied(s.Table)
	s.meter.applied(s.Table, command, result)
	s.see()
	return result
}

// Query implements replicated.Querier. Besides the questions of [lock.Table.Query],
// it tells a client whether the queue of a lock is too long to join, and the longest TTL.
func (s *Service) Query(question string) string {
	if question == askLongestTTL {
		return s.answerLongestTTL()
	}
	check, is := decodeQueueCheck(question)
	if !is {
		return s.Table.Query(question)
	}
	if s.meter.refuses(s.Table, check) {
		return lock.Answer{Outcome: lock.Busy}.Encode()
	}
	return lock.Answer{Outcome: lock.Done}.Encode()
}

// Restore implements rsm.StateMachine.
func (s *Service) Restore(in io.Reader) error {
	err := s.Table.Restore(in)
	s.watchers.restored()
	s.meter.restored()
	s.origin.Store(new(s.Origin()))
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
	s.meter.start(sched.Of(n))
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
	// Without a clock, only the commands that accompany short polls advance time.
	if wait := l.service.longPolls(l.Node)(question); wait != nil && l.service.clock != nil {
		if question, err = wait(ctx); err != nil {
			return "", err
		}
	}
	err = l.Read(ctx, func() { answer = l.service.Query(question) })
	return answer, err
}
