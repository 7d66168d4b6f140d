package decision

// Record is the kind of a record about a transaction. It is also the log's entry for
// that transaction: the last decision that was accepted, or NoRecord.
type Record uint8

// The kinds of records. The first three are decisions.
const (
	NoRecord     Record = iota
	CommitRecord        // the owner's decision
	AbortRecord
	ForceRecord  // an operator's decision to commit
	EndRecord    // drops a commit record
	ExpireRecord // drops an abort or force record
)

// Incarnation is the log's entry for the process that owns a transaction.
type Incarnation uint8

// The states of an incarnation.
const (
	// Missing means that the log does not have it yet, or not any more.
	Missing Incarnation = iota
	Open
	Fenced
)

// Apply returns the log's entry for a transaction after a record, and whether the
// record is accepted. Any record may be repeated.
func Apply(entry, r Record, owner Incarnation) (after Record, accepted bool) {
	switch {
	case r == EndRecord && entry != CommitRecord:
		return entry, true
	case r == EndRecord || r == ExpireRecord:
		return NoRecord, true
	case r == CommitRecord && owner != Open:
		// Recovery may have found no decision, and aborted the transaction.
		return entry, false
	case entry != NoRecord && (entry == AbortRecord) != (r == AbortRecord):
		return entry, false
	}
	return r, true
}
