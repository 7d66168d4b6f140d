package paxoscommit

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

const atomicity = "atomicity"

type outcome string

const (
	committed outcome = "committed"
	aborted   outcome = "aborted"
)

// transaction is what the clients and the managers have seen of a transaction.
type transaction struct {
	id       twopc.Txn
	branches []*branch
	// commitCalled says that the client has called Commit.
	commitCalled bool
	// outcome is the first that was observed, or "", and witness names the observer.
	outcome outcome
	witness string
	// reported says that a client has learned the outcome.
	reported bool
}

func (t *transaction) branchAt(id machine.NodeID) *branch {
	for _, b := range t.branches {
		if b.at == id {
			return b
		}
	}
	return nil
}

// learn records an outcome that a client or a manager has observed.
func (w *workload) learn(t *transaction, o outcome, witness string) {
	w.Logf("%v is %s for %s", t.id, o, witness)
	switch {
	case o == committed && !t.commitCalled:
		w.Failf(atomicity, "%v is committed for %s, but its client has not called Commit", t.id, witness)
	case t.outcome == "":
		t.outcome, t.witness = o, witness
	case t.outcome != o:
		w.Failf(atomicity, "%v is %s for %s, but %s for %s", t.id, o, witness, t.outcome, t.witness)
	}
}

// lost reports whether err is the driver's, and so says nothing about a transaction.
func lost(err error) bool {
	return errors.Is(err, service.ErrNoResponse) || errors.Is(err, errRestarted)
}

// record checks the result of a call that ends a transaction, and returns err.
func (w *workload) record(c *service.Client, t *transaction, call string, err error) error {
	if lost(err) {
		return err
	}
	if o := w.outcomeOf(call, err); o != "" {
		w.learn(t, o, fmt.Sprintf("%s at %s (%v)", call, c.Name, err))
		t.reported = true
	}
	return err
}

// outcomeOf returns what a result says to a program, or else to a person, or "".
func (w *workload) outcomeOf(call string, err error) outcome {
	switch {
	case err == nil:
		return committed
	case errors.Is(err, twopc.ErrCommitted):
		if errors.Is(err, twopc.ErrNotApplied) || errors.Is(err, twopc.ErrUnknown) {
			w.Failf(service.APIContract, "the error of %s has two outcomes: %v", call, err)
		}
		return committed
	case w.NotApplied(call, err) || errors.Is(err, twopc.ErrAborted):
		return aborted
	}
	for _, o := range []outcome{committed, aborted} {
		if strings.Contains(err.Error(), "is "+string(o)) || strings.Contains(err.Error(), "was "+string(o)) {
			return o
		}
	}
	return ""
}

func (w *workload) begin(ctx context.Context, c *service.Client) (*transaction, error) {
	id, err := begin.Call(ctx, c, service.None{})
	if err != nil {
		return nil, w.ReadOnly("Begin", err)
	}
	if w.txns[id] != nil {
		w.Failf("transaction IDs are unique", "%v has begun twice", id)
	}
	t := &transaction{id: id}
	w.txns[id], w.begun, w.confirmed[c.ID] = t, append(w.begun, t), true
	return t, nil
}

// enlist opens the first branch of a transaction at a node.
func (w *workload) enlist(ctx context.Context, c *service.Client, t *transaction, at machine.NodeID, work string) error {
	b := &branch{txn: t, at: at, lock: lockOf(work), checksum: checksum(work), state: requested}
	t.branches, w.branches = append(t.branches, b), append(w.branches, b)
	result, err := enlist.Call(ctx, c, step{t.id, at, work})
	if err != nil {
		b.failed = !lost(err)
		if b.failed && !t.commitCalled && !errors.Is(err, twopc.ErrAborted) {
			w.Failf(service.APIContract, "the error of Enlist before Commit must be ErrAborted: %v", err)
		}
		return w.record(c, t, "Enlist", err)
	}
	if result != work || b.state == requested {
		w.Failf(service.APIContract, "%v is %s, and Enlist returns %.40q for %.40q", b, b.state, result, work)
	}
	b.acknowledged = true
	return nil
}

func (w *workload) commit(ctx context.Context, c *service.Client, t *transaction) error {
	t.commitCalled = true
	_, err := commit.Call(ctx, c, step{Txn: t.id})
	return w.record(c, t, "Commit", err)
}

func (w *workload) abort(ctx context.Context, c *service.Client, t *transaction) error {
	_, err := abort.Call(ctx, c, step{Txn: t.id})
	if err == nil && !t.commitCalled {
		w.learn(t, aborted, "Abort at "+c.Name)
	}
	return err
}

func (w *workload) resolve(ctx context.Context, c *service.Client, t *transaction) error {
	_, err := resolve.Call(ctx, c, t.id)
	return w.record(c, t, "Resolve", err)
}
