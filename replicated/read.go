package replicated

import (
	"context"
	"sync"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// reads batches linearizable reads. One ReadIndex request, a question, serves
// all reads that began before it was sent.
type reads struct {
	mu sync.Mutex
	// next is the question that new reads join. busy means that a question is
	// in flight, or about to be.
	next *question
	busy bool
	// asked is the last question that the machine has received. Only the group's
	// goroutine uses it.
	asked *question
}

// hurry retries the question in flight, which a failed leader never answers.
func (r *reads) hurry() {
	if q := r.asked; q != nil && q.timeout.Stop() {
		q.timeout.Reset(0)
	}
}

// question is one ReadIndex request. When done is closed, index is the log
// index that its reads must wait for.
type question struct {
	done  chan struct{}
	index uint64
	// timeout retries the question if the machine does not answer.
	timeout sched.Timer
}

// Read performs a linearizable read. It calls f once the application has
// applied every command that any node acknowledged before Read was called. No
// command is applied while f runs, unless the application is an
// [rsm.ConcurrentReader], but other reads may run concurrently. f must not
// modify the application, and must not call Do or Read on this node, which
// would deadlock.
//
// Read confirms the current leader, which takes one round trip and no disk
// write. With Config.Leases, the leader skips the round trip. If ctx ends or
// the node stops first, or if the node is a witness, Read returns an error
// without calling f.
func (n *Node) Read(ctx context.Context, f func()) (err error) {
	begun := n.rt.Now()
	defer func() { n.host.Observe(begun, true, err) }()
	index, err := n.readIndex(ctx)
	if err == nil {
		err = n.applier.Await(ctx, index)
	}
	if err != nil {
		return err
	}
	return n.read(f)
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

// askForReads submits the next question. Reads can join it until the machine
// receives the request, so callers woken by the previous response share this
// round instead of waiting for the next.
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
		n.reads.asked = q
		return n.log.ReadIndex()
	})
}

// readAnswered handles the machine's response in the group's goroutine. Only a
// retry needs its own goroutine.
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

// releaseReads completes a question, and submits the next one.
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

// askIndex retries ReadIndex until it succeeds. A response can be lost when the
// leader fails.
func (n *Node) askIndex() (uint64, error) {
	for {
		v, err := n.awaitLeader(context.Background())
		if err != nil {
			return 0, err
		}
		if v.witness {
			return 0, nil // the applier rejects the reads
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
