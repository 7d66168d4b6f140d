package replicated

import (
	"context"
	"sync"

	"github.com/tenet-go/tenet/rsm/replog"
)

// reads find out the index up to which a read has to see the log. One question
// serves all reads that began before it was asked.
type reads struct {
	mu sync.Mutex
	// running is the question that was asked, next the one that comes after it.
	running, next *question
}

// question is answered when done is closed: then index says up to which index
// the log must be applied.
type question struct {
	done  chan struct{}
	index uint64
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
	q := r.next
	if r.running == nil {
		r.running, r.next = q, nil
		go n.askForReads(q)
	}
	r.mu.Unlock()
	select {
	case <-q.done:
		return q.index, nil
	case <-ctx.Done():
		return 0, n.leaderless(ctx.Err())
	case <-n.group.Stopped():
		return 0, n.Err()
	}
}

// askForReads answers questions until there are no more.
func (n *Node) askForReads(q *question) {
	r := &n.reads
	for q != nil {
		index, err := n.askIndex()
		if err != nil {
			return // the node stops; waiting reads see that too
		}
		q.index = index
		close(q.done)
		r.mu.Lock()
		q, r.next = r.next, nil
		r.running = q
		r.mu.Unlock()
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
		ctx, cancel := context.WithTimeout(context.Background(), n.config.ElectionTimeout)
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
