package group

import (
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/running"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// Manager is a resource manager: it applies the work of transactions on one
// node. Its methods are called one at a time, so they must not wait for another
// transaction or call the Node. If Restore, Commit or Abort fails, the host
// stops, and the call is repeated after the next start. A manager whose locks
// outlive the process must implement [DurableManager], which has other rules for errors.
//
// A panic in Enlist aborts the transaction, is logged to slog.Default(), and is
// followed by Abort. A panic in any other method stops the host.
// The error has the method and the stack. For Restore and Branches, Start
// fails.
//
// A call that never returns makes the node not ready, or for those two blocks
// Start. After 5 s, Health names the call, and so does the error of a Shutdown
// whose context has ended.
type Manager interface {
	// Enlist validates the work and acquires its locks. It must change nothing
	// else, and need not write to disk. Its result is returned to the client. An
	// error, such as a lock conflict, aborts the transaction, and the manager
	// gets no further calls for that transaction.
	Enlist(t twopc.Txn, work string) (answer string, err error)
	// Restore reacquires the locks of a prepared branch, after a restart and
	// before any Enlist. Branches that are not restored are aborted. After a
	// crash they get no call of Abort, except at a DurableManager.
	Restore(t twopc.Txn, work string) error
	// Commit applies the work durably and releases the locks. After a restart
	// it may be called without Restore, and for a branch that is already
	// committed. A repeated call must have no effect.
	Commit(t twopc.Txn, work string) error
	// Abort releases the branch's locks, if it has any.
	Abort(t twopc.Txn) error
	// Forget reports that neither Commit nor Abort will be called for t again.
	// A crash may lose this call.
	Forget(t twopc.Txn)
}

// serve calls the manager until the group stops. Commands go first, because they
// free locks.
func (n *Node) serve() {
	defer n.stopResolving()
	for {
		select {
		case <-sched.Case(n.rt, n.group.Stopped()):
			return
		case <-sched.Case(n.rt, n.retryTimer()):
		case <-sched.Wait(n.rt, n.wake):
		}
		if n.obey(n.durable) != nil {
			return
		}
		n.retry()
		if m, ok := n.nextRequest(); ok {
			n.grant(m)
			n.notify()
		}
	}
}

// notify wakes serve.
func (n *Node) notify() {
	select {
	case n.wake <- struct{}{}:
	default:
	}
}

func (n *Node) nextRequest() (note, bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.requests.take(n.rt.Now())
}

// obey executes the pending commands. One that fails is retried, or stops the host.
func (n *Node) obey(retry bool) error {
	n.mu.Lock()
	commands := n.commands
	n.commands = nil
	n.mu.Unlock()
	for _, command := range commands {
		switch err := n.execute(command); {
		case err == nil:
		case retry:
			n.mu.Lock()
			n.retries.add(n.rt.Now(), failure{command, err})
			n.mu.Unlock()
		default:
			n.group.Fail(err)
			return err
		}
	}
	return nil
}

// execute passes a command to the manager.
func (n *Node) execute(command machine.Data) (err error) {
	switch c := command.(type) {
	case twopc.RestoreBranch:
		err = n.manager.Restore(c.Txn, c.Work)
	case twopc.CommitBranch:
		delete(n.open, c.Txn)
		if err = n.manager.Commit(c.Txn, c.Work); err == nil {
			n.runner.Post(twopc.Forget{Txn: c.Txn})
		}
	case twopc.AbortBranch:
		if err = n.abortBranch(c.Txn); err == nil {
			n.runner.Post(twopc.Forget(c))
		}
	case abortOrphan:
		if err = n.abortBranch(c.Txn); err == nil {
			n.manager.Forget(c.Txn)
		}
	case twopc.Forgotten:
		n.manager.Forget(c.Txn)
	}
	if err != nil {
		return fmt.Errorf("paxoscommit: the manager of node %d cannot execute %v: %w", n.id, command, err)
	}
	return nil
}

// abortBranch keeps a branch open if its Abort may be retried, for Shutdown.
func (n *Node) abortBranch(t twopc.Txn) error {
	err := n.manager.Abort(t)
	if err == nil || !n.durable {
		delete(n.open, t)
	}
	return err
}

// grant executes a request from a client on the coordinator's node.
func (n *Node) grant(m note) {
	if m.kind == abort {
		n.runner.Post(twopc.Abort{Txn: m.txn}) // refused unless the branch is enlisted
		return
	}
	answer, err := n.enlist(m.txn, m.text)
	if err != nil {
		text := err.Error()
		n.tell(m.txn.Coordinator, note{failed, m.txn, text[:min(len(text), MaxWork)]})
		return
	}
	n.tell(m.txn.Coordinator, note{enlisted, m.txn, answer})
}

func (n *Node) enlist(t twopc.Txn, work string) (answer string, err error) {
	if n.manager == nil {
		return "", errors.New("the node has no resource manager")
	}
	if failures := n.retries.failures; len(failures) >= maxRetries {
		return "", failures[0].err
	}
	if answer, err = n.manager.Enlist(t, work); err != nil {
		if n.durable || running.IsPanic(err) { // it may have taken locks
			n.open[t] = true
			(*application)(n).Apply(abortOrphan{twopc.AbortBranch{Txn: t}})
		}
		return "", err
	}
	n.open[t] = true
	if _, err := n.runner.Do(context.Background(), host.Request{Op: twopc.Enlist{Txn: t, Work: work}}); err != nil {
		return "", outcome.Cause(err) // the node has stopped: hear and Txn.Enlist leave no other reason
	}
	if len(answer) > MaxWork {
		return "", fmt.Errorf("the result has %d bytes, expected at most %d", len(answer), MaxWork)
	}
	return answer, nil
}
