//go:build proof

package machine

// Counts returns the numbers of the last batch that was issued and of the last
// one that was acknowledged. It exists only in proofs.
func (j *Journal) Counts() (issued, durable Seq) { return j.issued, j.durable }

// The proof of Queue is in internal/queueproof, because package proof imports this
// one. The rest of this file lets it look inside.

// PrivateFields returns the state of a queue. It exists only in proofs.
func (q *Queue) PrivateFields() (durable Seq, waiting, ready []Effect, taken int) {
	return q.durable, q.waiting, q.ready, q.taken
}

// adding is a variable of the theorem, which updates its ghost state.
//
//proof:around (*Queue).add
func announcesEffect(q *Queue, e Effect, adding func(Effect)) {
	adding(e)
	q.add(e)
}
