package hashicorp

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/replicated"
)

// maxHoldUp is how long a change may run if others wait. The one that it waits for
// may be among them, such as the removal of a dead voter. It exceeds inviteTimeout.
const maxHoldUp = 30 * time.Second

var errHoldUp = fmt.Errorf("it has run for %v and holds up other changes, but may still complete", maxHoldUp)

// changeQueue orders the membership changes and leadership transfers of a server.
type changeQueue struct {
	mu sync.Mutex
	// last is closed when all changes so far have left. It is nil before the first.
	last   chan struct{}
	length int
}

// enter takes the next place. turn is closed when all earlier changes have left.
// The caller must call leave once, which it may do before its turn.
func (q *changeQueue) enter() (turn <-chan struct{}, leave func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	previous, own := q.last, make(chan struct{})
	if previous == nil {
		previous = make(chan struct{})
		close(previous)
	}
	q.last = own
	q.length++
	return previous, func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		q.length--
		go func() {
			<-previous
			close(own)
		}()
	}
}

// size counts the running change and those that wait.
func (q *changeQueue) size() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.length
}

// change runs a call that concerns a server, after all earlier ones. A positive
// timeout limits the wait and the call together.
func (r *Raft) change(id raft.ServerID, prevIndex uint64, timeout time.Duration, f func(context.Context, *term) error) *future {
	if _, err := r.leading(); err != nil {
		return failed(err)
	}
	if prevIndex != 0 {
		return failed(fmt.Errorf("hashicorp: prevIndex is %d, expected 0: %w", prevIndex, errors.ErrUnsupported))
	}
	// The place is taken in the caller's goroutine, which gives the order of the calls.
	turn, leave := r.changeQueue.enter()
	return start(func() error {
		defer leave()
		ctx := r.running
		if timeout > 0 {
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, timeout)
			defer cancel()
		}
		select {
		case <-turn:
			return r.runChange(ctx, id, f)
		case <-ctx.Done():
		}
		if r.running.Err() != nil {
			return raft.ErrRaftShutdown
		}
		return raft.ErrEnqueueTimeout
	})
}

// runChange runs a change whose turn has come. It must begin on the leader, but can
// outlast the term.
func (r *Raft) runChange(ctx context.Context, id raft.ServerID, f func(context.Context, *term) error) error {
	t, err := r.leading()
	if err != nil {
		return err
	}
	supervised, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() { cancel(r.supervise(supervised, t.node)) }()

	err = r.machine.state.Load().Names.check(id)
	if err == nil {
		err = f(supervised, t)
		r.awaitTerm(ctx, t.node)
		r.observe()
	}
	cause := context.Cause(supervised)
	switch {
	case err == nil:
		return nil
	case errors.Is(err, replicated.ErrNotLeader), errors.Is(cause, raft.ErrLeadershipLost), r.State() == raft.Shutdown:
		return r.lost()
	case errors.Is(cause, errHoldUp):
		err = fmt.Errorf("%w: %w", cause, err)
	}
	return fmt.Errorf("hashicorp: server %q (node %d): %w", id, r.nodeOf(t.node, id), err)
}

// supervise returns why the running change must end, or nil when ctx has ended.
func (r *Raft) supervise(ctx context.Context, n *incarnation) error {
	begun := time.Now()
	led := begun
	for pause(ctx, r.electionTimeout()/10) {
		// The node forwards the change if another one leads.
		if leader, _ := n.Leader(); leader != 0 {
			led = time.Now()
		}
		// A change may itself end the term, and then needs time to learn its outcome.
		if time.Since(led) > r.transferTimeout() {
			return raft.ErrLeadershipLost
		}
		if time.Since(begun) > maxHoldUp && r.changeQueue.size() > 1 {
			return errHoldUp
		}
	}
	return nil
}

// awaitTerm waits until a server that still leads accepts calls again. With
// Multi-Paxos, each membership change begins a term.
func (r *Raft) awaitTerm(ctx context.Context, n *incarnation) {
	ctx, cancel := context.WithTimeout(ctx, n.config.ElectionTimeout)
	defer cancel()
	for r.State() == raft.Follower && !r.leaving.Load() {
		if leader, _ := n.Leader(); leader != 0 && leader != n.config.ID || !pause(ctx, time.Millisecond) {
			return
		}
	}
}
