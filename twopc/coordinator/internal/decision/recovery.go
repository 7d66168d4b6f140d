package decision

// Evidence is what a round of recovery knows about an unfinished transaction. The
// parts must be collected in the order of the fields: this process, the log, and then
// the resources.
type Evidence struct {
	// IsOwn means that the transaction is of this process's open incarnation. Only then
	// HasBegun says whether it has got its ID yet, and Remembered how it has ended.
	IsOwn, HasBegun bool
	Remembered      Result
	// IsLive means that a goroutine of this process drives it.
	IsLive bool

	Incarnation Incarnation
	Entry       Record
	Note        Note

	// IsListed means that a resource has listed some branch as prepared.
	IsListed      bool
	First, Deputy Sighting
}

// Note is what the log says about the changes of a transaction's branches.
type Note uint8

// The notes.
const (
	NoNote    Note = iota
	HasDeputy      // the first branch has no changes
	Unchanged      // no branch has changes
)

// Sighting is what the scans have shown of a branch.
type Sighting struct {
	// IsListed means that some resource has listed it as prepared.
	IsListed bool
	// IsScanned means that its own resource has responded.
	IsScanned bool
}

// Verdict is a conclusion of recovery.
type Verdict uint8

// The verdicts, in the order in which they are tried.
const (
	AbortIsRecorded Verdict = iota
	CommitIsForced
	CommitAwaitsFirst
	CommitAwaitsDeputy
	CommitIsRecorded
	InProgress
	IncarnationIsMissing
	AbortIsRemembered
	CommitIsRemembered
	// The others are for a transaction that has no record, and cannot get a commit
	// record any more.
	NoBranchHasCommitted
	NoChangeHasCommitted
	OutcomeAwaitsLeader
	DecisionIsMissing
)

// Action is what recovery does about a transaction.
type Action uint8

// The actions.
const (
	Wait Action = iota
	LogAbort
	AbortBranches
	CommitBranches
)

// IsDriven reports whether a transaction is the job of its own goroutine, or of
// another node.
func (e Evidence) IsDriven() bool {
	if e.IsOwn {
		// A transaction that had not begun may have done so before the scans.
		return e.IsLive || !e.HasBegun
	}
	return e.IsLive || e.Incarnation == Open
}

// Verdict returns what the evidence shows.
func (e Evidence) Verdict() Verdict {
	switch {
	case e.Entry == AbortRecord:
		return AbortIsRecorded
	case e.Entry == ForceRecord:
		return CommitIsForced
	case e.Entry == CommitRecord && !e.First.IsListed && !e.First.IsScanned:
		return CommitAwaitsFirst
	case e.Entry == CommitRecord && e.Note == HasDeputy && !e.Deputy.IsScanned:
		return CommitAwaitsDeputy
	case e.Entry == CommitRecord:
		return CommitIsRecorded
	case e.IsDriven():
		return InProgress
	case e.Incarnation == Missing:
		return IncarnationIsMissing
	case e.IsOwn && e.Remembered == Aborted:
		return AbortIsRemembered
	case e.IsOwn && e.Remembered == Committed:
		return CommitIsRemembered
	}
	return e.verdictOnOrphan()
}

// verdictOnOrphan does not presume an abort. The log may be an old copy that lacks the
// commit record, so only a prepared leader can tell that no change has committed.
func (e Evidence) verdictOnOrphan() Verdict {
	switch {
	case e.First.IsListed:
		return NoBranchHasCommitted
	case e.Note == HasDeputy && e.Deputy.IsListed, e.Note == Unchanged && e.IsListed:
		return NoChangeHasCommitted
	case !e.First.IsScanned, e.Note == HasDeputy && !e.Deputy.IsScanned:
		return OutcomeAwaitsLeader
	}
	return DecisionIsMissing
}

// Action returns what recovery does.
func (e Evidence) Action() Action {
	if e.IsDriven() {
		return Wait
	}
	switch e.Verdict() {
	case AbortIsRecorded, AbortIsRemembered:
		return AbortBranches
	case CommitIsRecorded, CommitIsForced, CommitIsRemembered:
		return CommitBranches
	case NoBranchHasCommitted, NoChangeHasCommitted:
		// The record replaces the evidence, which the aborts destroy.
		return LogAbort
	default:
		return Wait
	}
}

// Order returns the order in which recovery commits the branches of a commit record.
// The end record may be written when that order is complete.
func (e Evidence) Order(branches int) Order {
	if e.Note == HasDeputy {
		return NewOrder(branches, 2)
	}
	return NewOrder(branches, 1)
}
