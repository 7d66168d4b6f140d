package group

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// MaxWork is the maximum size in bytes of a branch's work, and of its result.
const MaxWork = 1 << 20

// Txn is a transaction. It is safe for concurrent use, so branches can be
// enlisted in parallel.
type Txn struct {
	node *Node
	id   twopc.Txn

	mu           sync.Mutex
	participants twopc.NodeSet
	unanswered   int   // calls of Enlist
	asked        bool  // to commit
	aborted      error // why, if it was aborted before it was asked to commit
}

// Begin starts a transaction with this node as its coordinator. The transaction
// aborts unless Commit is called within Config.TransactionTimeout.
func (n *Node) Begin(ctx context.Context) (*Txn, error) {
	if err := n.confirm(ctx); err != nil {
		return nil, fmt.Errorf("paxoscommit: begin: %w: %w", twopc.ErrNotApplied, err)
	}
	// A transaction whose ID no client knows has no effect.
	result, err := n.runner.Do(ctx, host.Request{Op: twopc.Begin{}, ReadOnly: true})
	if err != nil {
		return nil, fmt.Errorf("paxoscommit: begin: %w", outcome.NotApplied(ownErr(ctx, err)))
	}
	return &Txn{node: n, id: result.(twopc.Began).Txn}, nil
}

// ID returns the transaction ID, for [Node.Resolve].
func (t *Txn) ID() twopc.Txn { return t.id }

// Enlist sends work to the manager of a node, and returns the manager's result.
// Call it at most once for each node. If Enlist fails before Commit is called,
// the transaction aborts, and the error matches twopc.ErrAborted. A manager's
// error is passed on as text only.
func (t *Txn) Enlist(ctx context.Context, at machine.NodeID, work string) (answer string, err error) {
	if err = t.admit(at, work); err == nil {
		answer, err = t.node.ask(ctx, at, note{enlist, t.id, work})
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.unanswered--
	if err != nil {
		return "", t.abort(fmt.Errorf("enlist at node %d: %w", at, err))
	}
	return answer, t.aborted
}

// admit makes a node a participant, or says why not.
func (t *Txn) admit(at machine.NodeID, work string) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.unanswered++
	switch {
	case t.asked || t.aborted != nil:
		return errors.New("the transaction takes no more branches")
	case !t.node.nodes.Has(at):
		return fmt.Errorf("expected one of the nodes %v", t.node.nodes)
	case t.participants.Has(at):
		return errors.New("the transaction already has a branch on that node; send a node all of its work at once")
	case len(work) > MaxWork:
		return fmt.Errorf("the work has %d bytes, expected at most %d", len(work), MaxWork)
	}
	t.participants = t.participants.With(at)
	return nil
}

// ask sends a note to a manager, and waits for the answer.
func (n *Node) ask(ctx context.Context, at machine.NodeID, m note) (string, error) {
	timeout := n.rt.NewTimer(n.patience)
	defer timeout.Stop()
	key, answers := branch{m.txn, at}, make(chan note, 1)
	n.mu.Lock()
	n.enlisting[key] = answers
	n.mu.Unlock()
	defer func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		delete(n.enlisting, key)
	}()
	n.tell(at, m)
	select {
	case answer := <-sched.Case(n.rt, answers):
		if answer.kind == failed {
			return "", errors.New(answer.text)
		}
		return answer.text, nil
	case <-sched.Case(n.rt, timeout.C):
		return "", errors.New("no response within TransactionTimeout")
	case <-sched.Case(n.rt, ctx.Done()):
		return "", ownErr(ctx, outcome.ContextErr(ctx))
	case <-sched.Wait(n.rt, n.group.Stopped()):
		return "", n.group.Err()
	}
}

// Commit commits the transaction on all enlisted nodes. It returns nil once the
// commit is decided. The managers may learn of the decision slightly later, and
// hold their locks until then. Calling Commit again is safe.
func (t *Txn) Commit(ctx context.Context) error {
	participants, err := t.seal()
	if err != nil {
		return err
	}
	err = t.node.decide(ctx, t.id, twopc.Commit{Txn: t.id, Participants: participants})
	if errors.Is(err, twopc.ErrAborted) {
		t.release(participants) // the coordinator may have given up before it knew them
	}
	return err
}

// seal ends the time in which branches are enlisted.
func (t *Txn) seal() (twopc.NodeSet, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case t.asked:
	case t.aborted != nil:
		return nil, t.aborted
	case t.unanswered > 0:
		return nil, t.abort(errors.New("Commit was called before Enlist returned"))
	case len(t.participants) == 0:
		return nil, t.abort(errors.New("Commit was called without any branch"))
	}
	t.asked = true
	return t.participants, nil
}

// Abort aborts the transaction, without waiting for the managers. It does
// nothing after Commit has been called.
func (t *Txn) Abort() {
	t.mu.Lock()
	defer t.mu.Unlock()
	_ = t.abort(errors.New("the client called Abort"))
}

// abort aborts the transaction if it still can, and returns the error for the
// client. The caller holds the lock.
func (t *Txn) abort(why error) error {
	if t.asked {
		return fmt.Errorf("paxoscommit: %v: %w; Commit reports the outcome of the transaction: %w", t.id, why, twopc.ErrUnknown)
	}
	if t.aborted == nil {
		t.aborted = fmt.Errorf("paxoscommit: %v is %w and %w: %w", t.id, twopc.ErrAborted, twopc.ErrNotApplied, why)
		t.node.runner.Post(twopc.Abort{Txn: t.id})
		t.release(t.participants)
	}
	return t.aborted
}

// release frees locks sooner than timeouts would.
func (t *Txn) release(participants twopc.NodeSet) {
	for _, id := range participants {
		t.node.tell(id, note{kind: abort, txn: t.id})
	}
}
