package coordinator

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/sched"
)

// This file has what the coordinator does about a branch that has a commit
// record, and that its resource no longer lists.

const (
	// maxReceipt keeps a note of receipts within the size of a commit record.
	maxReceipt = maxResourceName
	// busySweep is the number of deleted markers after which a sweep continues
	// without a pause.
	busySweep = 1024
)

// receiptKeeper, markerKeeper and markerUser are the optional methods of a [Resource].
type (
	receiptKeeper interface {
		Receipt(branch string) string
		CommitWithReceipt(ctx context.Context, branch, receipt string) error
	}
	markerKeeper interface {
		Markers(ctx context.Context, prefix string) (branches []string, err error)
		DeleteMarkers(ctx context.Context, branches []string) error
	}
	markerUser interface{ UsesMarkers() bool }
)

// queueReceipts queues the note with the receipts of the prepared branches. The
// commit record follows it, so the two share a sync.
func (tx *Tx) queueReceipts() {
	receipts := make([]string, len(tx.branches))
	for i, b := range tx.branches {
		receipts[i] = b.receiptOf(b.id)
		tx.hasReceipts = tx.hasReceipts || receipts[i] != ""
	}
	if tx.hasReceipts {
		tx.c.log.add(record{kind: kindAbort, id: noteReceipts.id(tx.id), resources: receipts})
	}
}

// receipt returns the receipt for a position in a commit record, or "".
func (s *survey) receipt(txn string, i int) string {
	if receipts := s.ledger.decisions[noteReceipts.id(txn)].resources; i < len(receipts) {
		return receipts[i]
	}
	return ""
}

// isDoubt reports whether a result of Commit lets the other branches commit,
// but is no reason to forget the decision.
func isDoubt(err error) bool {
	return errors.Is(err, ErrCommitAssumed) || errors.Is(err, ErrCommitUnconfirmed)
}

// setDoubt keeps such a result for a branch. nil removes it.
func (c *Coordinator) setDoubt(resource, branch string, doubt error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if doubt == nil {
		delete(c.doubts, branch)
		return
	}
	c.doubts[branch] = fmt.Errorf("resource %q: %w", resource, doubt)
}

// doubtOf returns the gravest doubt about the calls of a plan, or nil.
func (c *Coordinator) doubtOf(p plan) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return p.gravest(c.doubts)
}

func (p plan) gravest(doubts map[string]error) (gravest error) {
	for _, call := range p.calls {
		if doubt := doubts[call.branch]; gravest == nil || errors.Is(doubt, ErrCommitUnconfirmed) {
			gravest = doubt
		}
	}
	return gravest
}

// dropDoubts forgets the doubts about the transactions that have ended.
func (c *Coordinator) dropDoubts(s *survey) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, branch := range sortedKeys(s.doubts) {
		if txn := parentOf(branch); !s.live[txn] && s.ledger.decisions[txn].kind != kindCommit {
			delete(c.doubts, branch)
		}
	}
}

func describeUnconfirmed(doubt error) string {
	return doubt.Error() + "; wait, or check the data there and resolve it with commit"
}

// closingRecord returns the record that replaces a commit record.
func (c *Coordinator) closingRecord(s *survey, f finding) record {
	if f.doubt == nil {
		return record{kind: kindEnd, id: f.ID}
	}
	// A force record still commits a branch that returns, as after a failover.
	c.config.Logger.Warn("coordinator: keeping the decision of a transaction whose commit is only assumed", "transaction", f.ID, "reason", f.doubt)
	return s.resolution(kindForce, f.ID)
}

// needsMarkers reports whether Commit can still be called for a transaction's
// unlisted branches.
func (l *ledger) needsMarkers(txn string) bool {
	k := l.decisions[txn].kind
	return k == kindCommit || k == kindForce
}

// isExplainedBySweep reports whether an ErrBranchLost means no loss, because
// another node has ended the transaction and may have deleted its markers. That
// node has had the same evidence, so it has logged any real loss.
func (c *Coordinator) isExplainedBySweep(resource, branch string) (bool, error) {
	keeper := c.markerKeeper(resource)
	if keeper == nil {
		return false, nil
	}
	if user, ok := keeper.(markerUser); ok && !user.UsesMarkers() {
		return false, nil
	}
	l, err := c.store.read(c.life)
	if err != nil {
		return false, err
	}
	_, isReported := l.decisions[lossID(branch)]
	return !isReported && !l.needsMarkers(parentOf(branch)), nil
}

// markerKeeper returns nil for a resource without those methods.
func (c *Coordinator) markerKeeper(resource string) markerKeeper {
	keeper, _ := c.config.Resources[resource].(*guardedResource).inner.(markerKeeper)
	return keeper
}

// startSweeps gives each resource with markers a goroutine, so that one that
// hangs delays neither the others nor recovery. The first sweep begins as soon as
// an incarnation is open, since the process may end before a second one.
func (c *Coordinator) startSweeps(opened chan struct{}) {
	for i, name := range c.names {
		if c.markerKeeper(name) != nil {
			c.loops.Go(c.rt, func() {
				<-sched.Wait(c.rt, opened)
				c.sweepForever(i)
			})
		}
	}
}

func (c *Coordinator) sweepForever(index int) {
	name := c.names[index]
	for c.life.Err() == nil {
		var deleted int
		err := c.guard.try(fmt.Sprintf("Markers or DeleteMarkers of resource %q", name), func() (err error) {
			deleted, err = c.sweep(c.markerKeeper(name))
			return err
		})
		c.mu.Lock()
		c.sweepErrors[index] = err
		c.mu.Unlock()
		if err != nil || deleted < busySweep {
			sleep(c.life, c.rt, scanInterval)
		}
	}
}

// sweep deletes the markers of this log's transactions that have ended.
//
// It lists them before it reads the log. A listed marker is committed, so the
// log has had its commit record, and the lack of that record shows its end.
func (c *Coordinator) sweep(keeper markerKeeper) (deleted int, _ error) {
	c.mu.Lock()
	in := c.current
	c.mu.Unlock()
	if in == nil {
		return 0, nil
	}
	ctx, cancel := c.rt.WithTimeout(c.life, c.config.attemptTimeout())
	defer cancel()
	branches, err := keeper.Markers(ctx, parentOf(in.id)+"-")
	if err != nil || len(branches) == 0 {
		return 0, err
	}
	l, err := c.store.read(ctx)
	if err != nil {
		return 0, err
	}
	branches = slices.DeleteFunc(branches, func(id string) bool {
		return !validBranch.MatchString(id) || logOf(id) != l.id || l.needsMarkers(parentOf(id))
	})
	if len(branches) == 0 {
		return 0, nil
	}
	return len(branches), keeper.DeleteMarkers(ctx, branches)
}
