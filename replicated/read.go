package replicated

import (
	"context"
	"sync"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// reads find out the index up to which a read has to see the log. One question
// serves all reads that began before it was asked.
type reads struct {
	mu sync.Mutex
	// next is the question that new reads wait for. busy says that a question is
	// being asked or is about to be.
	next *question
	busy bool
}

// question is answered when done is closed: then index says up to which index
// the log must be applied.
type question struct {
	done  chan struct{}
	index uint64
	// timeout retries the question if the machine does not answer.
	timeout sched.Timer
}

// Read calls f when the application has applied everything that was
// acknowledged at any node before Read was called. f may look at the
// application, but must not change it. No command is applied meanwhile; other
// reads may run at the same time. f must not call Do or Read of this node: they
// would wait for f, and f for them.
//
// Read asks the leader whether it still leads, which takes one round of
// messages and no write. With Config.Leases, the leader knows it without a
// message. If the context or the node ends before that, or the node is a witness,
// Read returns an error and does not call f.
func (n *Node) Read(ctx context.Context, f func()) error {
	index, err := n.readIndex(ctx)
	if err == nil {
		err = n.applier.await(ctx, index)
	}
	if err != nil {
		return err
	}
	return n.applier.look(f)
}

// readIndex returns the index up to which the log must be applied for a read
// that begins now.
func (n *Node) readIndex(ctx context.Context) (uint64, error) {
	if err := n.awaitRenumbering(ctx); err != nil {
		return 0, err
	}
	if index, ok := n.group.Lease(); ok {
		return index, nil
	}
	switch v := n.view.Load(); {
	case v.Removed:
		return 0, n.removed()
	case v.witness:
		return 0, ErrWitness
	}
	r := &n.reads
	r.mu.Lock()
	if r.next == nil {
		r.next = &question{done: make(chan struct{})}
	}
	q, idle := r.next, !r.busy
	r.busy = true
	r.mu.Unlock()
	if idle {
		n.askForReads(q)
	}
	select {
	case <-sched.Case(n.rt, q.done):
		return q.index, nil
	case <-sched.Case(n.rt, ctx.Done()):
		return 0, n.leaderless(ctx.Err())
	case <-sched.Wait(n.rt, n.group.Stopped()):
		return 0, n.Err()
	}
}

// askForReads asks the question that is next. Reads can join it until the moment
// at which the machine gets the request: so callers that the last answer has just
// woken share the next round, instead of waiting for the one after it.
func (n *Node) askForReads(q *question) {
	id := n.calls.add(call{question: q})
	n.group.Decide(id, func(machine.Machine) machine.Op {
		n.reads.mu.Lock()
		n.reads.next = nil
		n.reads.mu.Unlock()
		q.timeout = n.rt.AfterFunc(n.config.ElectionTimeout, func() {
			if _, waits := n.calls.take(id); waits {
				n.retryReads(q)
			}
		})
		return n.log.ReadIndex()
	})
}

// readAnswered handles the machine's answer, in the group's goroutine. Only a
// retry needs a goroutine of its own.
func (n *Node) readAnswered(q *question, a replog.Answer) {
	q.timeout.Stop()
	if a.Outcome == replog.Done {
		n.releaseReads(q, a.Index)
	} else {
		n.rt.Go(func() { n.retryReads(q) })
	}
}

func (n *Node) retryReads(q *question) {
	n.rt.Reach(markReadRetry)
	if index, err := n.askIndex(); err == nil { // otherwise the node stops, which waiting reads see
		n.releaseReads(q, index)
	}
}

// releaseReads answers a question, and asks the next one.
func (n *Node) releaseReads(q *question, index uint64) {
	q.index = index
	r := &n.reads
	r.mu.Lock()
	next := r.next
	r.busy = next != nil
	r.mu.Unlock()
	close(q.done)
	if next != nil {
		n.askForReads(next)
	}
}

// askIndex asks the machine until it answers. An answer may be lost together
// with the leader.
func (n *Node) askIndex() (uint64, error) {
	for {
		v, err := n.awaitLeader(context.Background())
		if err != nil {
			return 0, err
		}
		ctx, cancel := n.rt.WithTimeout(context.Background(), n.config.ElectionTimeout)
		answer, err := n.request(ctx, n.log.ReadIndex())
		cancel()
		if err == nil && answer.Outcome == replog.Done {
			return answer.Index, nil
		}
		if err := n.pause(context.Background(), v); err != nil {
			return 0, err
		}
	}
}
