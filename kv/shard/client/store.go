package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/replicated"
)

// Config configures the shards of a store.
type Config struct {
	// Splits are the shard boundaries, in ascending order. {"m"} creates one
	// shard for the keys before "m" and one for the rest. Splits must be the same
	// on all nodes and cannot be changed.
	Splits []string
	// FirstGroup is the group ID of the first shard; 0 means 1. The other shards
	// use the consecutive IDs after it. FirstGroup must be the same on all nodes.
	FirstGroup uint64
	// Timeout is how long an unresponsive transaction may hold locks or claims
	// (the key reservations of a retry) before this node resolves the transaction;
	// 0 means 2 s. Keep Timeout well above the latency of two log writes, or
	// transaction attempts fail needlessly. Safety does not depend on it.
	Timeout time.Duration
}

// Store runs one replica of every shard and is a client of them all. It is safe
// for concurrent use.
type Store struct {
	rt       *sched.Scheduler
	splits   shard.Splits
	timeout  time.Duration
	replicas []*replica

	// opened is closed when the shards have their splits or openErr is set.
	opened  chan struct{}
	openErr error
	// reached is an era that all shards have reached.
	reached atomic.Uint64

	// life is canceled when the store is closed.
	life context.Context
	end  context.CancelFunc
	// chores are what is left to do for transactions that have returned, and
	// loops the goroutines that end with life.
	chores, loops sched.WaitGroup
	mu            sync.Mutex
	closing       bool

	watching sync.Once // starts the goroutine that closes done
	done     chan struct{}
}

// Start starts a replica of every shard on server. It returns without waiting
// for peers, but transactions wait for them. ctx applies only to startup.
//
// The first node to contact a majority sets the splits permanently. On a node
// with different splits, every call fails with shard.ErrForeign.
func Start(ctx context.Context, server *replicated.Server, c Config) (*Store, error) {
	s := &Store{splits: slices.Clone(c.Splits), timeout: cmp.Or(c.Timeout, 2*time.Second), opened: make(chan struct{}), done: make(chan struct{})}
	wrong := []error{s.splits.Check()}
	if server == nil {
		wrong = append(wrong, errors.New("the server is nil, expected one from replicated.Open"))
	}
	if s.timeout < time.Millisecond {
		wrong = append(wrong, fmt.Errorf("the Timeout is %v, expected 0 or at least 1ms", c.Timeout))
	}
	if err := errors.Join(wrong...); err != nil {
		if server != nil {
			err = server.Host().Retract(err)
		}
		return nil, fmt.Errorf("shard: configuration: %w", err)
	}
	s.rt = sched.Of(server.Host())
	s.life, s.end = context.WithCancel(context.Background())
	for i := range s.splits.Shards() {
		r := newReplica()
		r.rt = s.rt
		var err error
		if r.node, err = server.Start(ctx, cmp.Or(c.FirstGroup, 1)+uint64(i), r); err != nil {
			over, cancel := context.WithCancel(ctx)
			cancel()
			_ = s.Close(over) // nothing was done, and nothing is handed over
			return nil, fmt.Errorf("shard: start shard %d: %w", i, err)
		}
		s.replicas = append(s.replicas, r)
	}
	s.loops.Go(s.rt, func() {
		s.openErr = s.open()
		if close(s.opened); s.openErr == nil {
			s.help()
		}
	})
	return s, nil
}

// open assigns each shard its key range, in order, so that the first shard
// arbitrates between nodes with different splits.
func (s *Store) open() error {
	for i, r := range s.replicas {
		place, opened := r.place()
		for !opened {
			_, err := r.do(s.life, shard.Open{Splits: s.splits, Shard: i})
			if err == nil {
				err = r.node.Read(s.life, func() {})
			}
			if err != nil && (s.life.Err() != nil || r.node.Err() != nil || errors.Is(err, replicated.ErrWitness) || errors.Is(err, replicated.ErrRemoved)) {
				return cmp.Or(r.node.Err(), s.closed(err))
			}
			place, opened = r.place()
		}
		if place.Shard != i || !slices.Equal(place.Splits, s.splits) {
			return fmt.Errorf("%w: expected shard %d of the splits %q, but the group holds shard %d of the splits %q: give all nodes the same Splits and FirstGroup",
				shard.ErrForeign, i, s.splits, place.Shard, place.Splits)
		}
	}
	return nil
}

// closed returns ErrClosed if the store is closed, and otherwise err.
func (s *Store) closed(err error) error {
	if s.life.Err() != nil {
		return replicated.ErrClosed
	}
	return err
}

// ready waits until the shards are opened.
func (s *Store) ready(ctx context.Context) error {
	select {
	case <-sched.Case(s.rt, s.opened):
	case <-sched.Wait(s.rt, ctx.Done()):
	}
	if err := s.closed(ctx.Err()); err != nil {
		return notApplied(err)
	}
	if s.openErr != nil {
		return notApplied(s.openErr)
	}
	return nil
}

// spawn runs f as a member of a group, unless the store is being closed.
func (s *Store) spawn(group *sched.WaitGroup, f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closing {
		group.Go(s.rt, f)
	}
}

// Close stops the replicas gracefully. It finishes the cleanup of completed
// transactions and transfers leadership. If ctx is done first, it stops
// immediately. In-flight transactions fail. The server stays open.
func (s *Store) Close(ctx context.Context) error {
	s.mu.Lock()
	s.closing = true
	s.mu.Unlock()
	stop := s.rt.OnDone(ctx, s.end)
	s.chores.Wait(s.rt)
	stop()
	s.end()
	s.loops.Wait(s.rt)
	errs := make([]error, len(s.replicas))
	s.together(len(errs), func(i int) { errs[i] = s.replicas[i].node.Close(ctx) })
	return errors.Join(errs...)
}

// Nodes returns the local replica of each shard, for status and membership
// changes.
func (s *Store) Nodes() []*replicated.Node {
	nodes := make([]*replicated.Node, len(s.replicas))
	for i, r := range s.replicas {
		nodes[i] = r.node
	}
	return nodes
}

// Resize sets the memory limits of every shard. After replicated.ErrUnknown,
// some shards may have the new limits and others the old ones.
func (s *Store) Resize(ctx context.Context, limits kv.Limits) error {
	if err := s.ready(ctx); err != nil {
		return err
	}
	for i, r := range s.replicas {
		if _, err := r.do(ctx, shard.Maintain{Action: kv.Resize{Limits: limits}}); err != nil {
			if i > 0 {
				err = outcome.Unknown(err) // earlier shards have the limits
			}
			return fmt.Errorf("shard: resize shard %d: %w", i, err)
		}
	}
	return nil
}

// together calls f for each number below n, all at once, and waits for them.
func (s *Store) together(n int, f func(i int)) {
	var all sched.WaitGroup
	for i := 1; i < n; i++ {
		all.Go(s.rt, func() { f(i) })
	}
	if n > 0 {
		f(0)
	}
	all.Wait(s.rt)
}
