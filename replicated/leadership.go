package replicated

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"sync"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/session"
)

// Leadership is a node's knowledge of the leader, as [Node.Leader] returns it.
type Leadership struct {
	// Leader is 0 if no leader is known.
	Leader machine.NodeID
	Term   uint64
}

// maxLeadershipLag is how many changes a node keeps for slow consumers.
const maxLeadershipLag = 1024

// ErrLagged ends a loop over [Node.Leadership] that has fallen more than 1,024
// changes behind.
var ErrLagged = errors.New("replicated: the consumer has fallen too far behind the leadership changes; call Leadership again")

// leaders holds the recent leadership changes, and this node's own term.
type leaders struct {
	mu sync.Mutex
	// count is the number of changes so far, and recent has the last of them.
	count   uint64
	recent  []Leadership
	changed sched.Notifier
	// term is nil unless this node is the leader.
	term *Term
}

// current returns the state after the last change. mu is held.
func (l *leaders) current() Leadership {
	if l.count == 0 {
		return Leadership{}
	}
	return l.recent[len(l.recent)-1]
}

// noteLeader records a change of the leader or term in a new view. It is called
// by the group's goroutine.
func (n *Node) noteLeader(v *view) {
	var now Leadership
	now.Leader, now.Term = n.Leader()
	l := &n.leaders
	l.mu.Lock()
	before := l.current()
	if now != before {
		l.count++
		l.recent = append(l.recent[max(0, len(l.recent)+1-maxLeadershipLag):], now)
		if l.term != nil {
			l.term.end(ErrNotLeader)
			l.term = nil
		}
		if now.Leader == n.config.ID && !v.witness {
			l.term = newTerm(n, now.Term)
		}
		l.changed.Notify()
	}
	l.mu.Unlock()
	switch {
	case now != before && now.Leader != 0:
		n.config.Logger.Info("leader elected", "group", n.number, "leader", now.Leader, "term", now.Term)
	case now != before && before.Leader != 0:
		n.config.Logger.Info("leader lost", "group", n.number, "leader", before.Leader, "term", before.Term)
	}
}

// Leadership yields the current leader and term, and then every change of
// either that this node observes, in order. A node that is partitioned or down
// does not observe every term. A slow consumer never blocks the node.
//
// The sequence ends with an error: that of ctx, that of [Node.Err], or
// ErrLagged if the consumer has fallen more than 1,024 changes behind. No
// change is skipped before that.
func (n *Node) Leadership(ctx context.Context) iter.Seq2[Leadership, error] {
	return func(yield func(Leadership, error) bool) {
		l := &n.leaders
		l.mu.Lock()
		change, seen := l.current(), l.count
		l.mu.Unlock()
		var err error
		for yield(change, err) && err == nil {
			seen++
			change, err = n.awaitChange(ctx, seen)
		}
	}
}

// awaitChange returns the leadership change with the given number.
func (n *Node) awaitChange(ctx context.Context, number uint64) (change Leadership, err error) {
	l := &n.leaders
	lagged := false
	err = n.awaitLeaders(ctx, func() bool {
		if number > l.count {
			return false
		}
		later := l.count - number
		if lagged = later >= uint64(len(l.recent)); !lagged {
			change = l.recent[len(l.recent)-1-int(later)]
		}
		return true
	})
	if lagged {
		return change, ErrLagged
	}
	return change, err
}

// awaitLeaders waits until ready, which it calls with leaders.mu held, returns
// true. It fails if ctx ends or the node stops.
func (n *Node) awaitLeaders(ctx context.Context, ready func() bool) error {
	for l := &n.leaders; ctx.Err() == nil; {
		stopped := n.Err() // first, so that ready sees the node's last change
		l.mu.Lock()
		if ok := ready(); ok || stopped != nil {
			l.mu.Unlock()
			if ok {
				return nil
			}
			return stopped
		}
		changed := l.changed.Next(n.rt)
		l.mu.Unlock()
		select {
		case <-sched.Case(n.rt, changed):
		case <-sched.Case(n.rt, ctx.Done()):
		case <-sched.Wait(n.rt, n.Done()):
		}
	}
	return ctx.Err()
}

// Lead calls f once for each term in which this node is the leader. f starts
// after the node has applied all entries of earlier terms, and after the
// previous call of f has returned. Its context ends when the node learns that
// it has lost leadership, when Close is called, or when ctx ends.
//
// A partitioned leader learns of its successor late, so f can briefly run on
// two nodes at once. [Term.Do] is safe in that case. Other effects of f need
// [Term.Index] as a fencing token.
//
// Lead blocks until ctx ends or the node stops, and returns the reason after f
// has returned. It also returns an error that f returns before its context
// ends; the node then remains the leader. Later errors are only logged. Call
// Lead on every node. Concurrent calls on one node share each Term.
func (n *Node) Lead(ctx context.Context, f func(ctx context.Context, term *Term) error) error {
	if limit := n.config.Limits.Outstanding; limit > session.MaxOutstanding {
		return fmt.Errorf("replicated: Limits.Outstanding is %d, and Lead needs at most 2^47; use Restore to change the limits", limit)
	}
	t, err := n.nextTerm(ctx, nil)
	for err == nil {
		if err = t.run(ctx, f); err == nil {
			t, err = n.nextTerm(ctx, t)
		}
	}
	return err
}

// nextTerm waits until this node leads in a term other than last.
func (n *Node) nextTerm(ctx context.Context, last *Term) (t *Term, err error) {
	err = n.awaitLeaders(ctx, func() bool {
		t = n.leaders.term
		return t != nil && t != last
	})
	return t, err
}
