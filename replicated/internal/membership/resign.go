package membership

import (
	"context"
	"sync"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/rsm"
)

// An edit that ends this node's leadership waits until the functions of Node.Lead have
// returned. Otherwise the next leader's would start while they clean up.

// workRuns is the outcome of an attempt meanwhile.
var workRuns = rsm.Outcome{Kind: rsm.Unknown, Result: "the leader waits for its function of Lead to return"}

// maxWorkAttempts is after how many of those a caller gives up, which takes as many election
// timeouts. The caller may be the very function that the leader waits for.
const maxWorkAttempts = 10

// resignation holds such an edit, until a later one replaces it. The leader completes it
// without its caller. It is safe for concurrent use.
type resignation struct {
	mu   sync.Mutex
	edit *request // nil if there is none
	term uint64
	// done is nil unless a goroutine waits for the work. It is closed after the edit's attempt.
	done chan struct{}
}

func (s *resignation) cancel() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.edit = nil
}

func (s *resignation) holds(edit *request) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.edit == edit
}

// resignWhen attempts an edit once idle is closed, unless the term has ended or a later
// edit has replaced it. It does not block.
func (x *Executor) resignWhen(idle <-chan struct{}, r request, term uint64) {
	s := &x.resigning
	s.mu.Lock()
	defer s.mu.Unlock()
	s.edit = &r
	s.term = term
	if s.done != nil || !x.config.Life.BeginTask() {
		return
	}
	s.done = make(chan struct{})
	x.rt.Go(func() {
		defer x.config.Life.EndTask()
		x.resign(idle)
	})
}

func (x *Executor) resign(idle <-chan struct{}) {
	life := x.config.Life
	select {
	case <-sched.Case(x.rt, idle):
	case <-sched.Case(x.rt, life.Open().Done()):
	case <-sched.Wait(x.rt, life.Stopped()):
	}

	s := &x.resigning
	s.mu.Lock()
	edit, term, done := s.edit, s.term, s.done
	s.done = nil
	s.mu.Unlock()
	defer close(done)

	// A node that closes hands over by itself.
	if edit == nil || life.Open().Err() != nil || x.config.Views.Current().Term != term {
		return
	}
	r := *edit
	r.resigns = edit
	x.takeTurn(life.Open(), r)
}

// awaitResignation paces the attempts of a caller. It waits for up to RunTimeout.
func (x *Executor) awaitResignation(ctx context.Context) {
	x.resigning.mu.Lock()
	done := x.resigning.done
	x.resigning.mu.Unlock()
	if done == nil {
		return
	}
	ctx, cancel := x.rt.WithTimeout(ctx, x.config.RunTimeout)
	defer cancel()
	select {
	case <-sched.Case(x.rt, done):
	case <-sched.Wait(x.rt, ctx.Done()):
	}
}
