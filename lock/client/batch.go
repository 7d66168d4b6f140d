package client

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/lock"
)

const (
	// maxBatchDelay is how long a renewal may wait for others.
	maxBatchDelay = time.Second
	// maxBatch is the number of sessions at which another batch begins.
	maxBatch = 4096
	// batchVersion is the application version that has lock.RenewAll.
	batchVersion = 1
	// submitTimeout is how long a node retries a command on behalf of clients.
	submitTimeout = 5 * time.Second
)

var (
	errEmbedded = errors.New("the lock service is part of another state machine")
	markBatched = sched.NewMark("lock: one command renews several sessions")
)

// batch is the sessions that one command renews. err is set before done is closed.
type batch struct {
	sessions []uint64
	sealed   bool
	done     chan struct{}
	err      error
}

// batcher collects the renewals at one node. See spec/lock/Renewal.tla.
type batcher struct {
	mu   sync.Mutex
	open *batch
}

// join adds a session to a batch that has not been proposed. So the renewal is
// applied after the client has sent it, which the client's lease relies on.
func (b *batcher) join(session uint64) *batch {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.open == nil || len(b.open.sessions) == maxBatch {
		b.open = &batch{done: make(chan struct{})}
	}
	b.open.sessions = append(b.open.sessions, session)
	return b.open
}

// seal closes a batch. It returns true to one caller, which must propose it.
func (b *batcher) seal(joined *batch) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.open == joined {
		b.open = nil
	}
	first := !joined.sealed
	joined.sealed = true
	return first
}

// renewInBatch returns when a command that lists the session has been applied.
func (s *Service) renewInBatch(ctx context.Context, session uint64, delay time.Duration) error {
	if s.node == nil {
		return errEmbedded
	}
	rt, b := s.node.Scheduler(), s.batcher.join(session)
	// The timer outlives ctx. A batch that stayed open would renew dead sessions later.
	rt.AfterFunc(delay, func() {
		if !s.batcher.seal(b) {
			return
		}
		if len(b.sessions) > 1 {
			rt.Reach(markBatched)
		}
		b.err = s.submit(context.Background(), batchVersion, lock.Command{Op: lock.RenewAll{Sessions: b.sessions}}.Encode())
		close(b.done)
	})
	select {
	case <-sched.Case(rt, b.done):
		return b.err
	case <-sched.Wait(rt, ctx.Done()):
		return ctx.Err()
	}
}

// submit applies a command that renews the sessions of clients, if all members have
// a version.
func (s *Service) submit(ctx context.Context, version uint64, command string) error {
	if s.node == nil {
		return errEmbedded
	}
	ctx, cancel := s.node.Scheduler().WithTimeout(ctx, submitTimeout)
	defer cancel()
	return s.node.Submit(deadline.Renewal(ctx), version, command)
}
