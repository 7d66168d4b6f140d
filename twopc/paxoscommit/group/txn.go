package group

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/deadline"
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
	contacted    twopc.NodeSet        // the participants whose work was sent
	interrupts   []context.CancelFunc // of the calls of Enlist
	unanswered   int                  // calls of Enlist
	commits      int                  // calls of Commit that may start the vote
	aborted      error                // why, if it was aborted before it was asked to commit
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
// error is passed on as text only. A call that would wait too long for its
// deadline or for Config.TransactionTimeout fails with tenet.ErrOverloaded.
func (t *Txn) Enlist(ctx context.Context, at machine.NodeID, work string) (answer string, err error) {
	expires := t.node.rt.Now().Add(t.node.patience)
	waiting, interrupt := t.node.rt.WithDeadline(ctx, expires)
	defer interrupt()
	first, err := t.admit(at, work, interrupt)
	if err == nil {
		answer, err = t.ask(waiting, at, work, first)
	}
	if err != nil && errors.Is(err, waiting.Err()) {
		err = ownErr(waiting, outcome.ContextErr(waiting))
		if ctx.Err() == nil && !t.node.rt.Now().Before(expires) {
			err = errors.New("no response within TransactionTimeout")
		}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.unanswered--
	if err != nil {
		return "", t.abort(fmt.Errorf("enlist at node %d: %w", at, err))
	}
	return answer, t.aborted
}

// admit makes a node a participant, and reports whether it is the first.
func (t *Txn) admit(at machine.NodeID, work string, interrupt context.CancelFunc) (first bool, _ error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.unanswered++
	switch {
	case t.commits > 0 || t.aborted != nil:
		return false, errors.New("the transaction takes no more branches")
	case !t.node.nodes.Has(at):
		return false, fmt.Errorf("expected one of the nodes %v", t.node.nodes)
	case t.participants.Has(at):
		return false, errors.New("the transaction already has a branch on that node; send a node all of its work at once")
	case len(work) > MaxWork:
		return false, fmt.Errorf("the work has %d bytes, expected at most %d", len(work), MaxWork)
	}
	t.participants, t.interrupts = t.participants.With(at), append(t.interrupts, interrupt)
	return len(t.participants) == 1, nil
}

// send sends work to a manager, unless ctx has ended, as it has after an abort.
// The lock keeps an abort from overtaking the work.
func (t *Txn) send(ctx context.Context, at machine.NodeID, work string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	// During Shutdown, the work would arrive after the abort and keep its locks.
	if ctx.Err() == nil && !t.node.graceful.Load() {
		t.contacted = t.contacted.With(at)
		t.node.tell(at, note{enlist, t.id, work})
	}
}

// ask sends work to a manager once it is admitted, and waits for the result.
func (t *Txn) ask(ctx context.Context, at machine.NodeID, work string, first bool) (_ string, err error) {
	held := slots{gates: t.node.enlists[at]}
	defer func() { held.finish(ctx, err) }()
	if err := held.acquire(ctx, first, len(work)); err != nil {
		return "", err
	}
	n, key, answers := t.node, branch{t.id, at}, make(chan note, 1)
	n.mu.Lock()
	n.enlisting[key] = answers
	n.mu.Unlock()
	defer func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		delete(n.enlisting, key)
	}()
	t.send(ctx, at, work)
	ticker := n.rt.NewTicker(maxSilence)
	defer ticker.Stop()
	for {
		select {
		case answer := <-sched.Case(n.rt, answers):
			held.gates.responded.Store(new(n.rt.Now()))
			if answer.kind == failed {
				return "", errors.New(answer.text)
			}
			return answer.text, nil
		case <-sched.Case(n.rt, ticker.C):
			held.releaseIfSilent()
		case <-sched.Case(n.rt, ctx.Done()):
			return "", ctx.Err()
		case <-sched.Wait(n.rt, n.group.Stopped()):
			return "", n.group.Err()
		}
	}
}

// Commit commits the transaction on all enlisted nodes. It returns nil once the
// commit is decided. The managers may learn of the decision slightly later, and
// hold their locks until then. Calling Commit again is safe. A first call that
// would wait too long for its deadline aborts with tenet.ErrOverloaded.
func (t *Txn) Commit(ctx context.Context) error {
	participants, first, err := t.seal()
	if err != nil {
		return err
	}
	op := twopc.Commit{Txn: t.id, Participants: participants}
	if first {
		t.node.setCommitting(t.id, true)
		err = t.commitAdmitted(ctx, op)
		t.node.setCommitting(t.id, false)
	} else {
		err = t.node.decide(ctx, t.id, op)
	}
	if errors.Is(err, twopc.ErrAborted) {
		t.release(participants) // the coordinator may have given up before it knew them
	}
	return err
}

// setCommitting keeps Shutdown from aborting a transaction whose Commit is queued.
func (n *Node) setCommitting(t twopc.Txn, committing bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if committing {
		n.committing[t] = true
	} else {
		delete(n.committing, t)
	}
}

// commitAdmitted starts the vote once admission control allows it.
func (t *Txn) commitAdmitted(ctx context.Context, op twopc.Commit) error {
	draining, err := t.node.runner.Enter(ctx) // so that Shutdown waits for the queue
	if err != nil {
		return t.node.decide(ctx, t.id, op) // which reports that the node is closed
	}
	defer t.node.runner.Leave()
	permit, err := t.node.commits.Enter(ctx, deadline.Of(ctx), 0)
	if err != nil {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.commits--
		return t.abort(outcome.Cause(err))
	}
	err = t.node.decide(draining, t.id, op)
	t.node.commits.Leave(permit, err)
	return err
}

// seal ends the time in which branches are enlisted, unless an earlier call has.
func (t *Txn) seal() (_ twopc.NodeSet, first bool, _ error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case t.commits > 0:
	case t.aborted != nil:
		return nil, false, t.aborted
	case t.unanswered > 0:
		return nil, false, t.abort(errors.New("Commit was called before Enlist returned"))
	case len(t.participants) == 0:
		return nil, false, t.abort(errors.New("Commit was called without any branch"))
	}
	t.commits++
	return t.participants, t.commits == 1, nil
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
	if t.commits > 0 {
		return fmt.Errorf("paxoscommit: %v: %w; Commit reports the outcome of the transaction: %w", t.id, why, twopc.ErrUnknown)
	}
	if t.aborted == nil {
		t.aborted = fmt.Errorf("paxoscommit: %v is %w and %w: %w", t.id, twopc.ErrAborted, twopc.ErrNotApplied, why)
		t.node.runner.Post(twopc.Abort{Txn: t.id})
		t.release(t.contacted)
		for _, interrupt := range t.interrupts {
			interrupt()
		}
	}
	return t.aborted
}

// release frees locks sooner than timeouts would.
func (t *Txn) release(participants twopc.NodeSet) {
	for _, id := range participants {
		t.node.tell(id, note{kind: abort, txn: t.id})
	}
}
