package coordinator

import (
	"context"
	"fmt"
)

// A note is a fact about a transaction that is not its decision.
//
// The log stores a note as the abort record of a transaction that never runs:
// its number is that of the note's subject, with high bits set. So the log has
// one format, and a node that does not know notes ignores them.
// Such a node reports no loss, and may expire the note.
type note uint64

const (
	// noteDeputy means that the first branch has no changes, so its resource may
	// forget it. The record names the resource of the deputy: the branch that is
	// prepared and committed next, and that serves as the evidence instead. It
	// names no resource if no branch has changes.
	noteDeputy note = 1 << 63
	// noteLost means that a branch of a committed transaction did not commit.
	// The record names its resource.
	noteLost note = 1 << 62
	// noteReceipts has the receipt of each branch in place of a resource's name,
	// in the order of the commit record.
	noteReceipts note = 1 << 61

	// Several branches can be lost, so the ID of noteLost has the index of the
	// resource, above the bits of the transaction's number.
	numberBits = 48
)

// id returns the ID under which the log has this note about a transaction.
func (n note) id(txn string) string {
	return transactionID(parentOf(txn), numberOf(txn)|uint64(n))
}

// marks reports whether a record's ID is that of such a note.
func (n note) marks(id string) bool { return numberOf(id)&uint64(n) != 0 }

// subjectOf returns the transaction that a decision or a note is about.
func subjectOf(id string) string {
	return transactionID(parentOf(id), numberOf(id)&(1<<numberBits-1))
}

// firstChanged returns the index of the first branch that may have changes, or -1.
func (tx *Tx) firstChanged(ctx context.Context) (int, error) {
	for i, b := range tx.branches {
		if isUnchanged, err := b.isUnchanged(ctx, b.id); !isUnchanged {
			return i, err
		}
	}
	return -1, nil
}

// appointDeputy makes sure that the transaction has a branch whose presence
// outlasts a restart of its resource. A deputy becomes the second branch.
//
// Run must not return nil before the deputy has committed. Recovery from a copy
// of the log with only the note would find the deputy prepared, and abort an
// acknowledged transaction.
func (tx *Tx) appointDeputy(ctx context.Context) error {
	if len(tx.branches) == 1 {
		return nil
	}
	i, err := tx.firstChanged(ctx)
	if err != nil || i == 0 {
		return err
	}
	r := record{kind: kindAbort, id: noteDeputy.id(tx.id)}
	if i > 0 {
		tx.branches[1], tx.branches[i] = tx.branches[i], tx.branches[1]
		tx.mu.Lock()
		tx.owner.AppointDeputy()
		tx.c.observer.owner(tx.id, tx.owner)
		tx.mu.Unlock()
		r.resources = []string{tx.branches[1].name}
	}
	tx.noted = true
	if err := tx.c.log.write(ctx, r); err != nil {
		return fmt.Errorf("log that the first branch has no changes: %w", err)
	}
	return nil
}

// recordLoss writes the note of a lost branch.
func (c *Coordinator) recordLoss(resource, branch string, loss error) error {
	c.config.Logger.Error("coordinator: a committed transaction has lost a branch", "resource", resource, "branch", branch, "error", loss)
	return c.log.write(c.life, record{kind: kindAbort, id: lossID(branch), resources: []string{resource}})
}

// lossID returns the ID of the note that a branch is lost.
func lossID(branch string) string {
	_, index := indexesOf(branch)
	n := noteLost | note(index)<<numberBits
	return n.id(parentOf(branch))
}

// losses returns the notes of lost branches, by transaction.
func (s *survey) losses() map[string][]entry {
	losses := map[string][]entry{}
	for _, id := range sortedKeys(s.ledger.decisions) {
		if noteLost.marks(id) {
			txn := subjectOf(id)
			losses[txn] = append(losses[txn], s.ledger.decisions[id])
		}
	}
	return losses
}

func describeLoss(notes []entry) string {
	var resources []string
	for _, n := range notes {
		resources = append(resources, n.resources...)
	}
	return fmt.Sprintf("it is committed, but its branches at %q were lost or finished by someone else: "+
		"check and repair their data, and then resolve it with commit", resources)
}

// dismiss removes the notes of lost branches, which an operator has seen.
func (c *Coordinator) dismiss(ctx context.Context, notes []entry) error {
	for _, n := range notes {
		if err := c.log.write(ctx, record{kind: kindExpire, id: n.id}); err != nil {
			return err
		}
	}
	return nil
}
