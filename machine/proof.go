//go:build proof

package machine

// Counts returns the numbers of the last batch that was issued and of the last
// one that was acknowledged. It exists only in proofs.
func (j *Journal) Counts() (issued, durable Seq) { return j.issued, j.durable }
