package tap

import "github.com/tenet-go/tenet/machine"

// The events of an rsm.Replica. A field Replica is an *rsm.Replica: the host imports
// this package, and must not depend on that one.
type (
	// Started is the first event. App is the rsm.StateMachine.
	Started struct{ App any }
	// Applying precedes a call of ApplyBatch or Pass.
	Applying struct{ Entries []Entry }
	// Applied follows that call, unless it has panicked.
	Applied struct{ Err error }
	// Committing precedes a call of Commit.
	Committing struct{ Replica any }
	// Snapshotting precedes a call of Snapshot.
	Snapshotting struct{ Replica any }
	// Restored follows a call of Restore.
	Restored struct {
		Replica any
		Err     error
	}
	// Resumed follows a call of Resume.
	Resumed Restored
	// Reset follows a call of Reset.
	Reset struct{}
)

// Entry is an entry of the log. An internal one has no data.
type Entry struct {
	Index      uint64
	Data       string
	IsInternal bool
}

// The events of a machine of package twopc that a service steps without a host.
type (
	// Recovering precedes a recovery from these records.
	Recovering struct{ Records []machine.Record }
	// Stepping precedes a step.
	Stepping struct {
		Machine machine.Machine
		Input   machine.Input
		Output  *machine.Output
	}
	// Stepped follows it.
	Stepped Stepping
	// Adopting precedes a call of Adopt.
	Adopting struct{}
)

// The events of package twopc/coordinator.
type (
	// Owner is the state of a transaction's owner, whenever it may have changed.
	Owner struct {
		Txn  string
		Step OwnerStep
		// Done is how many branches have completed a step Prepare or Commit.
		Done, Leaders int
	}
	// Logged follows a record that the log has processed.
	Logged struct {
		// Clock counts the records of the log.
		Clock uint64
		// Txn is "" unless the record is about a decision or a deputy.
		Txn       string
		IsNote    bool
		Kind      RecordKind
		Resources []string
		// Before and After are the log's entries for the record's ID. Decided is the
		// entry that decision.Apply returns for Before.
		Before, After, Decided RecordKind
	}
	// Evidence is what a round of recovery knows about an unfinished transaction.
	Evidence struct {
		Txn string
		// Clock is that of the log which the round has read.
		Clock uint64
		Entry RecordKind
		// A note says either that the transaction HasDeputy, or that it IsUnchanged.
		HasDeputy, IsUnchanged bool
		// The process remembers at most one outcome.
		RemembersAbort, RemembersCommit bool
		// IsLeft means that the owner has ended, and that its incarnation is open.
		IsLeft bool
		// Listed are the IDs of the prepared branches.
		Listed []string
	}
	// Resolving precedes an operator's call of Resolve.
	Resolving struct{ Txn string }
)

// OwnerStep is a decision.Step.
type OwnerStep string

// The steps of an owner.
const (
	StepPrepare   OwnerStep = "Prepare"
	StepLogCommit OwnerStep = "LogCommit"
	StepCommit    OwnerStep = "Commit"
	StepLogEnd    OwnerStep = "LogEnd"
	StepAbort     OwnerStep = "Abort"
	StepLeave     OwnerStep = "Leave"
)

// RecordKind is a decision.Record.
type RecordKind string

// The kinds of records about a transaction.
const (
	NoRecord     RecordKind = ""
	CommitRecord RecordKind = "commit"
	AbortRecord  RecordKind = "abort"
	ForceRecord  RecordKind = "force"
	EndRecord    RecordKind = "end"
	ExpireRecord RecordKind = "expire"
)

// Merger is the machine of the counters by name.
type Merger interface {
	// Merges returns the states in a message, and the node's own states of those
	// counters. It changes nothing.
	Merges(machine.Message) []Counter
}

// Counter is a state of a counter.
type Counter struct {
	// Key is comparable.
	Key any
	// Folded is the first epoch that is not in the base cells, whose epoch is 0.
	Folded uint64
	Cells  []Cell
}

// Cell is a part of a Counter.
type Cell struct {
	// Slot has the epoch, the writer, and the holder's node and incarnation.
	Slot    [4]uint64
	Version uint64
	Amount  int64
}
