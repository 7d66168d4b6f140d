//go:build extended

package assumed

import (
	"slices"

	"github.com/tenet-go/tenet/internal/tap"
)

// The stages of a correct transaction t, with the branches a and b.
var (
	enlisted  = []any{Enlisted{Txn: "t", Branches: []string{"a", "b"}, Resources: []string{"A", "B"}}, ownerAt(tap.StepPrepare, 0)}
	prepared  = then(enlisted, Preparing{"a"}, Prepared{"a"}, Preparing{"b"}, Prepared{"b"}, ownerAt(tap.StepLogCommit, 0))
	recorded  = then(prepared, commitRecord("A", "B"))
	committed = then(recorded, ownerAt(tap.StepCommit, 0), Committed{"a"}, Committed{"b"}, ownerAt(tap.StepLogEnd, 0))
)

func then(history []any, events ...any) []any { return slices.Concat(history, events) }

func ownerAt(step tap.OwnerStep, done int) tap.Owner {
	return tap.Owner{Txn: "t", Step: step, Done: done, Leaders: 1}
}

func commitRecord(resources ...string) tap.Logged {
	return tap.Logged{Clock: 1, Txn: "t", Kind: tap.CommitRecord, Resources: resources, After: tap.CommitRecord, Decided: tap.CommitRecord}
}

// removal is a record that removes the commit record.
func removal(kind tap.RecordKind) tap.Logged {
	return tap.Logged{Clock: 2, Txn: "t", Kind: kind, Before: tap.CommitRecord}
}

// unchangedNote says that no branch has changes.
var unchangedNote = tap.Logged{Txn: "t", IsNote: true, Kind: tap.AbortRecord}

// after returns the play of a history, and of events that follow it.
func after(history []any, events ...any) func(*trial) {
	return func(tr *trial) { tr.note(then(history, events...)...) }
}

var coordinatorFlaws = []flaw{
	{FinalCommits, violates, "a committed branch is listed", after(committed, Scanned{[]string{"a"}})},
	{FinalCommits, violates, "the owner counts a failed commit", after(recorded, ownerAt(tap.StepCommit, 1))},
	{FinalCommits, violates, "an early end record", after(recorded, removal(tap.EndRecord))},
	{NoLostBranch, leaves, "a database loses a branch", after(recorded, Lost{"a"})},
	{TrueLogAnswers, violates, "a commit without a record", after(prepared, ownerAt(tap.StepCommit, 0))},
	{TrueLogAnswers, violates, "an abort despite a record", after(recorded, ownerAt(tap.StepAbort, 0))},
	{TrueLogAnswers, violates, "a record after its rejection", after(prepared, ownerAt(tap.StepAbort, 0), commitRecord("A", "B"))},
	{FullCommitRecord, violates, "a record lacks a branch", after(prepared, commitRecord("A"))},
	{FullCommitRecord, violates, "a record has another leader", after(prepared, commitRecord("B", "A"))},
	{TrueMemory, violates, "a false memory", after(prepared, tap.Evidence{Txn: "t", RemembersAbort: true})},
	{TrueEvidence, violates, "recovery misses the record", after(recorded, tap.Evidence{Txn: "t", Clock: 1})},
	{LateScans, violates, "a scan precedes the read", after(prepared,
		Scanned{[]string{"a"}}, commitRecord("A", "B"), tap.Evidence{Txn: "t", Clock: 1, Entry: tap.CommitRecord, Listed: []string{"a"}})},
	{OneOwner, violates, "a second owner", after(prepared, ownerAt(tap.StepPrepare, 0))},
	{OneOwner, violates, "the owner lacks a branch", after(enlisted, Preparing{"a"}, Prepared{"a"}, ownerAt(tap.StepLogCommit, 0))},
	{OneNote, violates, "a late note", after(prepared, Unchanged{"a"}, Unchanged{"b"}, unchangedNote)},
	{OwnerDecides, violates, "the owner leaves undecided", after(prepared, tap.Evidence{Txn: "t", IsLeft: true})},
	{NoResolve, leaves, "Resolve", after(prepared, tap.Resolving{Txn: "t"})},
	{AbortsExpire, violates, "a commit record expires", after(recorded, removal(tap.ExpireRecord))},
	{TruePrepares, violates, "the owner counts a failed Prepare", after(enlisted, Preparing{"a"}, ownerAt(tap.StepPrepare, 1))},
	{TrueNotes, violates, "a false note", after(enlisted, Unchanged{"a"}, unchangedNote)},
	{TrueNotes, violates, "recovery reads a note that was not written", after(prepared, tap.Evidence{Txn: "t", HasDeputy: true})},
	{StoredEntries, violates, "the log drops a result", after(prepared, tap.Logged{Txn: "t", Kind: tap.AbortRecord, Decided: tap.AbortRecord})},
	{StoredEntries, violates, "the log forgets an entry", after(recorded, tap.Logged{Clock: 2, Txn: "t", Kind: tap.EndRecord})},
}
