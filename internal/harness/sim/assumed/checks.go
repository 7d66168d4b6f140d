package assumed

// Check is a fact that a run evaluates. Its text is for reports.
type Check string

// The checks of a host.
const (
	EmptyOutputs    Check = "a step gets an empty output"
	OrderedAcks     Check = "batches are acknowledged in order, once they are durable"
	HeldOutputs     Check = "only outputs leave a node, once their batch is durable"
	OrderedCommands Check = "commands that wait for the same batch keep their order"
	TrueMessages    Check = "each message is the output of its sender"
	TrueRecovery    Check = "a restart recovers a prefix of the records, with all durable ones"
	FewBatches      Check = "batches are numbered below 2^63"
	SmallCounters   Check = "counters are within their bounds"
	SameFirstNodes  Check = "nodes agree on the first nodes"
)

// The checks of Raft and Multi-Paxos.
const (
	NewProposalIDs Check = "the ID of a proposal is not in use"
	NoIDWrapping   Check = "the IDs of proposals do not wrap around"
	EmptyStart     Check = "a node begins with empty storage"
	NoLostDisk     Check = "no node returns with an empty, old or foreign disk"
	NoRepair       Check = "no node is repaired"
	NoRestore      Check = "no backup is restored"
	NoSurvive      Check = "no cluster is recovered from a survivor"
	NoLeases       Check = "no node has leases"
)

// The checks of Raft alone.
const (
	NewReadIDs   Check = "the ID of a read is new"
	NoWitnesses  Check = "no witness is configured or requested"
	TrueEncoding Check = "an entry with members decodes to ordered members that encode to it"
)

// The checks of Multi-Paxos alone.
const (
	NoJoin   Check = "no node joins"
	NoChange Check = "no client asks to change the members"
)

// OneJoin is the check of the register.
const OneJoin Check = "only a node that has never promised joins"

// The checks of a replica and its application.
const (
	OrderedEntries Check = "a replica gets consecutive indexes"
	OneLog         Check = "replicas get the same entry at each index"
	StopsAtError   Check = "a replica gets no entry after an error"
	NoNestedCalls  Check = "a replica is not called while it applies a batch"
	RestoresReset  Check = "a replica that was reset is restored before any other use"
	TrueRestore    Check = "a snapshot restores the state that was saved"
	TrueResume     Check = "a database resumes a state that was committed"
)

// The checks of the counters by name.
const (
	ValidCells Check = "cells are sorted, not folded, and have versions"
	OneAmount  Check = "a version of a cell has one amount"
)

// The checks of package twopc.
const (
	OneRole          Check = "a node has one role"
	OneEnlist        Check = "a branch is enlisted once"
	EnlistsFirst     Check = "a branch is enlisted before the request to commit"
	CommitsEnlisted  Check = "a request to commit lists all enlisted participants"
	ForgetsCommitted Check = "a committed branch is forgotten after its CommitBranch"
	NoAdopt          Check = "no transaction is adopted"
	OwnRecords       Check = "a machine recovers only from its own records"
)

// The checks of the embedded coordinator.
const (
	FinalCommits     Check = "a branch that counts as committed is, and is not listed again"
	NoLostBranch     Check = "no database loses a prepared branch"
	TrueLogAnswers   Check = "the answer to a commit record is true"
	FullCommitRecord Check = "a commit record has all branches, and the leaders first"
	TrueMemory       Check = "a remembered outcome is that of the owner"
	TrueEvidence     Check = "evidence has the entry of the log that was read"
	LateScans        Check = "branches are listed after the log was read"
	OneOwner         Check = "a transaction has one owner, with all branches"
	OneNote          Check = "a transaction gets one note, before it is prepared"
	OwnerDecides     Check = "an owner that has ended has decided"
	NoResolve        Check = "no operator resolves a transaction"
	AbortsExpire     Check = "only an abort record expires"
	TruePrepares     Check = "a branch that counts as prepared is"
	TrueNotes        Check = "a note is true, and lasts as long as the commit record"
	StoredEntries    Check = "the log stores the entry that Apply returns"
)
