package assumed

import "slices"

// The proofs, by their packages.
const (
	Paxos       = "paxos"
	Raft        = "raft"
	MultiPaxos  = "multipaxos"
	Sessions    = "rsm"
	Lock        = "lock"
	Store       = "kv"
	Register    = "paxos/register"
	Counters    = "counter/internal/named"
	TwoPC       = "twopc"
	Coordinator = "twopc/coordinator/internal/decision"
	Queue       = "machine/internal/queueproof"
)

// Assumption says how runs check an assumption of a proof, or why they cannot.
type Assumption struct {
	// Text is as in internal/verifier/testdata/assumptions. If it ends in "...", it
	// stands for all assumptions that begin so, and that have no row of their own.
	Text   string
	Checks []Check
	// Unchecked is the reason why no run checks the assumption, or a part of it.
	Unchecked string
}

// hostContract are the checks for a machine that package host runs.
var hostContract = []Check{EmptyOutputs, OrderedAcks, HeldOutputs, OrderedCommands, TrueMessages, TrueRecovery}

const (
	keepsContract = "the host keeps the contract of package `machine`"
	fewBatches    = "a node writes fewer than 2^63 batches"

	sharedMemory = "a run does not see whether the host writes to the machine's memory"
	ownCode      = "it is about the proved package's own code, and not about its host"
	noEffects    = "no event shows that a function has no effects"
	definition   = "it defines a constant of the rules, which is no fact about a run"
	stockOnly    = "only the proof of the stock needs it, and no service is called proved by that; runs of the core evaluate it"
	storeRuns    = "no event shows the state or its storage; the runs of the proof evaluate it, in memory and on Pebble"
	appState     = "the state of the application is compared by the checks of its system"
)

// Everywhere has the rows that apply to all proofs.
var Everywhere = []Assumption{
	{Text: "the verifier's models of ...", Unchecked: "it is about the standard library"},
	{Text: "`String` and the like have no effects ...", Unchecked: noEffects},
	{Text: "harmless ...", Unchecked: "it says that no rule depends on an output, which is no fact about a run"},
	{Text: "assumed contract of ...", Unchecked: "it is about a function that the proved code calls, and not about its host"},
}

// Table has the rows of each proof. A test compares it with the verifier's lists.
var Table = map[string][]Assumption{
	Paxos: {
		{Text: "...", Unchecked: "no service runs the acceptor or the proposer"},
	},

	Raft: {
		{Text: keepsContract, Checks: hostContract, Unchecked: sharedMemory},
		{Text: fewBatches, Checks: []Check{FewBatches}},
		{Text: "terms, indexes and rounds stay below 2^62", Checks: []Check{SmallCounters}},
		{Text: "no two reads at a node have the same ID", Checks: []Check{NewReadIDs}},
		{Text: "no proposal has the ID of one that waits at its node", Checks: []Check{NewProposalIDs}},
		{Text: "the IDs of a `ProposeAll` do not wrap around", Checks: []Check{NoIDWrapping}},
		{Text: "no host calls `(*Protocol).Survive`", Checks: []Check{NoSurvive}},
		{
			Text:   "the cluster begins with empty storage, and no node loses its disk",
			Checks: []Check{EmptyStart, NoRestore, NoLostDisk, NoRepair},
		},
		{Text: "the cluster has no leases and no witnesses", Checks: []Check{NoLeases, NoWitnesses}},
		{Text: "no client asks for a witness", Checks: []Check{NoWitnesses}},
		{Text: "each node is among `Config.Voters`, or joins", Unchecked: "any other node panics at its start, which ends the run"},
		{Text: "all nodes that have `Config.Voters` have the same", Checks: []Check{SameFirstNodes}},
		{Text: "assumed contract of `DecodeConfiguration`: ...", Checks: []Check{TrueEncoding}, Unchecked: noEffects},
		{Text: "assumed contract of `(Configuration).Data`: ...", Checks: []Check{TrueEncoding}, Unchecked: noEffects},
		{Text: "decoded members are in order", Checks: []Check{TrueEncoding}},
		{Text: "only entries of the kind `Members` are configurations of the rules", Unchecked: definition},
		{Text: "the constant `Majority` of the rules has each set with more than half of a group", Unchecked: definition},
		{Text: "the union of two majorities is a majority of both groups", Unchecked: definition},
	},

	MultiPaxos: {
		{Text: keepsContract, Checks: hostContract, Unchecked: sharedMemory},
		{Text: fewBatches, Checks: []Check{FewBatches}},
		{Text: "slots and rounds of reads stay below 2^62, and rounds of ballots below 2^63", Checks: []Check{SmallCounters}},
		{Text: "no proposal has the ID of one that waits at its node", Checks: []Check{NewProposalIDs}},
		{Text: "the IDs of a `ProposeAll` do not wrap around", Checks: []Check{NoIDWrapping}},
		{Text: "no host calls `(*Protocol).Survive`", Checks: []Check{NoSurvive}},
		{
			Text:   "the cluster begins with empty storage, and no node loses its disk",
			Checks: []Check{EmptyStart, NoRestore, NoLostDisk, NoRepair},
		},
		{Text: "the cluster has no leases, and no node joins or is repaired", Checks: []Check{NoLeases, NoJoin, NoRepair}},
		{Text: "no client asks to change the members", Checks: []Check{NoChange}},
		{Text: "all nodes have the same `Config.Nodes`, which lists them", Checks: []Check{SameFirstNodes}},
		{Text: "`Config.Nodes` lists at most 64 nodes in order, ...", Unchecked: "only the constructors of package quorum can list nodes"},
	},

	Sessions: {
		{
			Text:   "the host passes the entries of one log in order, with indexes below 2^62, and stops after an error",
			Checks: []Check{OneLog, OrderedEntries, SmallCounters, StopsAtError},
		},
		{
			Text:      "the application only returns results or an error: it does not call the replica, keep a batch, or change its `LogView`",
			Checks:    []Check{NoNestedCalls},
			Unchecked: "a run does not see which memory the application keeps or changes",
		},
		{Text: "the function `moments` of the proof is defined by recursion over the log", Unchecked: "it is a definition, and no fact about a run"},
		{Text: "the log has no data at an index that the host gives to `Pass`", Unchecked: "no check compares the passed indexes with the log yet"},
		{Text: "outside the proof: `(*Replica).Reset`, after which only `Restore` is called", Checks: []Check{RestoresReset}},
		{
			Text:   "assumed contract of `readHead`: it only reads, and returns an error, or the index and the sessions of a `Snapshot` of this log",
			Checks: []Check{TrueRestore}, Unchecked: appState,
		},
		{
			Text:   "outside the proof: `(*Replica).Resume`, which must yield the state that a replica had at the last `Commit`",
			Checks: []Check{TrueResume}, Unchecked: appState,
		},
		{Text: "outside the proof: `(*Replica).Clone`, which returns a copy", Unchecked: ownCode},
		{Text: "outside the proof: `(*Replica).Sessions`, which returns a copy", Unchecked: ownCode},
		{Text: "outside the proof: `(*Replica).Commit`, which changes only the journal, or stops the replica", Unchecked: ownCode},
		{Text: "a full table has a least recently used session; otherwise `ApplyBatch` panics", Unchecked: ownCode},
		{Text: "any session has its place in the order of last uses, as it is proved for an arbitrary one", Unchecked: ownCode},
		{Text: "a retry finds its stored result a second time in any session, as it is proved for an arbitrary one", Unchecked: ownCode},
		{
			Text:      "assumed contract of `setResults`: a `Batcher` that succeeds has set the result of each call",
			Unchecked: "a result that was not set looks like an empty one",
		},
	},

	Lock: {
		{Text: "ticks, tokens and session IDs stay below 2^63", Checks: []Check{SmallCounters}},
		{
			Text:   "outside the proof: `(*Table).Restore`, which must yield the state that a table had at the `Snapshot`",
			Checks: []Check{TrueRestore},
		},
		{Text: "outside the proof: `(*Table).Snapshot`, which only reads the table", Unchecked: ownCode},
		{Text: "the lock of any request has a queue, as it is proved for an arbitrary request", Unchecked: ownCode},
		{Text: "by definition, the lock of an entry of `Handed` is the one for which `handOn` appends it", Unchecked: ownCode},
	},

	Store: {
		{Text: "revisions stay below 2^62", Unchecked: storeRuns},
		{Text: "fewer than 2^62 leases and keys end in one command", Unchecked: storeRuns},
		{Text: "ticks stay below 2^62", Unchecked: storeRuns},
		{Text: "`restorer.Lease` ...", Unchecked: ownCode},
		{Text: "`restorer.attach` ...", Unchecked: ownCode},
		{Text: "`Add` leaves the changes of earlier revisions as they are, and so their sums", Unchecked: storeRuns},
		{Text: "the functions of the reference are defined by ...", Unchecked: "it is a definition, and no fact about a run"},
		{Text: "the storage ...", Unchecked: storeRuns},
		{Text: "`Edit`, and `Find` ...", Unchecked: storeRuns},
		{Text: "`LeaseKeys` ...", Unchecked: storeRuns},
		{Text: "`Live` ...", Unchecked: storeRuns},
		{Text: "`Middle` ...", Unchecked: storeRuns},
		{Text: "outside the proof: `(*State).Restore`, ...", Unchecked: appState},
		{Text: "outside the proof: `OpenState`, ...", Unchecked: appState},
		{Text: "outside the proof: ...", Unchecked: ownCode},
	},

	Queue: {
		{
			Text:      "`Add` gets an `Output` that is not nil, and fewer than 2^62 effects in all",
			Unchecked: "a nil Output panics, and no run has that many effects",
		},
	},

	Register: {
		{
			Text:      keepsContract,
			Checks:    []Check{EmptyOutputs, OrderedAcks, HeldOutputs, TrueMessages, TrueRecovery}, // it has no commands
			Unchecked: sharedMemory,
		},
		{Text: fewBatches, Checks: []Check{FewBatches}},
		{Text: "an epoch has at most 9 * 10^12 rounds, and a request fewer than 10^12 failed ballots", Checks: []Check{SmallCounters}},
		{Text: "all nodes that are among their `Protocol`'s first nodes have the same first nodes", Checks: []Check{SameFirstNodes}},
		{Text: "a node that has lost or dropped its storage is not asked to `Join` with `New` again", Checks: []Check{OneJoin}},
		{Text: "epochs are successive ranges of `EpochRounds` rounds", Unchecked: ownCode},
	},

	Counters: {
		{Text: "cells are sorted, and those of epochs are not yet folded and have versions from 1", Checks: []Check{ValidCells}},
		{Text: "merged states belong to one counter", Unchecked: "a node looks its own state up by the key of the other, which no event shows"},
		{Text: "one version of a cell has one amount", Checks: []Check{OneAmount}},
		{Text: "a node changes a counter only by ...", Unchecked: stockOnly},
		{Text: "a node folds only epochs of which it has the latest cells", Unchecked: stockOnly},
		{Text: "a node merges only states that a node has made durable", Unchecked: stockOnly},
		{Text: "a state has at most 2^16 cells, and amounts, their sums and versions stay within ±2^46", Unchecked: stockOnly},
		{Text: "no node has left the group or was evicted", Unchecked: stockOnly},
		{Text: "no node writes in an epoch that a node has folded, or in one from 2^63", Unchecked: stockOnly},
		{Text: "no two nodes have the same incarnation", Unchecked: stockOnly},
	},

	TwoPC: {
		{
			Text:      keepsContract,
			Checks:    []Check{EmptyOutputs, TrueMessages},
			Unchecked: "its services have no host: they step the machines themselves, and hold no output back",
		},
		{Text: fewBatches, Checks: []Check{FewBatches}},
		{Text: "a coordinator's epoch and its count of transactions are below 2^63", Checks: []Check{SmallCounters}},
		{Text: "a client asks to commit at all participants that it has enlisted", Checks: []Check{CommitsEnlisted}},
		{Text: "a client enlists a branch at most once, and before it asks to commit", Checks: []Check{OneEnlist, EnlistsFirst}},
		{Text: "an application asks to `Forget` a committed branch only after its `CommitBranch`", Checks: []Check{ForgetsCommitted}},
		{Text: "each node is either a coordinator or a participant, and its `Protocol` from `New` lists it as that", Checks: []Check{OneRole}},
		{Text: "no host calls `(*Coordinator).Adopt`", Checks: []Check{NoAdopt}},
		{Text: "the cluster begins with empty storage, and no node loses its disk", Checks: []Check{OwnRecords}},
	},

	Coordinator: {
		{Text: "a branch whose `Commit` has succeeded is committed for good, and no later scan lists it", Checks: []Check{FinalCommits, NoLostBranch}},
		{Text: "a commit record is in the log if the answer is `Succeeded`, and never is if it is `Rejected`", Checks: []Check{TrueLogAnswers}},
		{Text: "a commit record lists all branches, in the order of their owner", Checks: []Check{FullCommitRecord}},
		{Text: "a process remembers only the outcomes that its owners have reached", Checks: []Check{TrueMemory}},
		{
			Text:   "a round's `Evidence` has the log's entries at one moment, and only branches that were listed after it",
			Checks: []Check{TrueEvidence, LateScans},
		},
		{Text: "a transaction has one owner, which gets all of its branches", Checks: []Check{OneOwner}},
		{Text: "a transaction with several branches gets at most one note, before it is prepared", Checks: []Check{OneNote}},
		{Text: "an owner leaves an open incarnation without a decision only when its process stops", Checks: []Check{OwnerDecides}},
		{Text: "no operator calls `Resolve` for the transaction", Checks: []Check{NoResolve}},
		{Text: "only an abort record expires", Checks: []Check{AbortsExpire}},
		{Text: "the answer to `Prepare` is `Succeeded` only if each of its branches is prepared", Checks: []Check{TruePrepares}},
		{Text: "the log has only true notes, and keeps the note of a deputy as long as the commit record", Checks: []Check{TrueNotes}},
		{Text: "the log passes its entries for the transaction to `Apply`, and stores the result", Checks: []Check{StoredEntries}},
	},
}

// ChecksOf returns the checks of a proof, sorted.
func ChecksOf(proof string) (checks []Check) {
	for _, a := range Table[proof] {
		checks = append(checks, a.Checks...)
	}
	slices.Sort(checks)
	return slices.Compact(checks)
}
