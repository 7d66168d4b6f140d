package rafttest

import (
	"cmp"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Model is a configuration that is explored in code and, under the same name,
// in the specification.
type Model struct {
	// Name is the module of the model in spec/raft, without its extension.
	Name   string
	Config Config
	// Cfg is the configuration file of the model, within the module's
	// directory.
	Cfg string
	// Deep means that it takes more than about a second.
	Deep bool
}

func modelOf(name string, deep bool, c Config) Model {
	c.Name, c.MaxEntries, c.MaxInflight, c.MaxRounds = name, cmp.Or(c.MaxEntries, 1), cmp.Or(c.MaxInflight, 2), cmp.Or(c.MaxRounds, 1)
	return Model{Name: name, Config: c, Cfg: "spec/raft/" + name + ".cfg", Deep: deep}
}

func ids(nodes ...machine.NodeID) []machine.NodeID { return nodes }

// noOps returns the disk of a node that is in the given term, with this vote
// and with no-ops of these terms.
func noOps(term raft.Term, votedFor machine.NodeID, terms ...raft.Term) []machine.Record {
	entries := make([]raft.Entry, len(terms))
	for i, t := range terms {
		entries[i] = NoOpEntry(t)
	}
	return Disk(term, votedFor, entries...)
}

type disks = map[machine.NodeID][]machine.Record

// lagging is a cluster whose first node has a snapshot, and whose third one has
// a log that conflicts with it.
func lagging() disks {
	return disks{1: append(noOps(2, 0, 1, 2), SnapshotAt(1, 2, 2, 2)), 2: noOps(2, 0, 1, 2), 3: noOps(2, 0, 1, 1, 1)}
}

var all = ids(1, 2, 3)

// apart are two nodes that receive no messages from each other. Both are
// connected to the third one.
var apart = [][2]machine.NodeID{{1, 2}}

// late is a disk of node 2 on which it has already voted in term 1, so that its
// first election is for term 2.
var late = disks{2: noOps(1, 2)}

// wholeLog is a MaxEntries with which no message is too long.
const wholeLog = 99

var voters = replog.Voters

// leaving is the log of a cluster that replaces its only voter, up to the joint
// configuration.
var leaving = []raft.Entry{MembersEntry(1, raft.CatchingUp, voters(1), voters(2)), MembersEntry(1, raft.Joint, voters(1), voters(2))}

// grown is the log of a cluster whose only voter has added a learner.
var grown = []raft.Entry{MembersEntry(1, raft.Final, voters(1), []replog.Member{{ID: 1}, {ID: 2, Kind: replog.Learner}})}

// Models are the configurations in which the code is compared with its
// specification.
var Models = []Model{
	modelOf("MCElection", true, Config{Nodes: 3, MaxTerm: 1, Campaigning: ids(1, 2), Crashes: 1}),
	modelOf("MCTerms", true, Config{Nodes: 3, MaxTerm: 2, Campaigning: ids(1), Crashes: 1, Crashing: ids(2)}),
	modelOf("MCPreVote", true, Config{
		Nodes: 3, MaxTerm: 2, Campaigning: ids(1), PreVote: all, Disks: disks{2: noOps(1, 0), 3: noOps(1, 0)},
		Reaches: []Situation{PreCandidateSeen},
	}),
	modelOf("MCPreVoteMixed", true, Config{Nodes: 3, MaxTerm: 1, Campaigning: ids(1, 2), PreVote: ids(1), Reaches: []Situation{PreCandidateSeen}}),
	modelOf("MCCheckQuorum", true, Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1), PreVote: all, CheckQuorum: all, Reaches: []Situation{SteppedDownSeen},
	}),
	modelOf("MCSilentLeader", true, Config{Nodes: 3, MaxTerm: 1, Campaigning: ids(1, 2), LeaderTimeouts: true}),
	modelOf("MCTwoCandidates", true, Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1, 2), CheckQuorum: all, LeaderTimeouts: true, Reaches: []Situation{SteppedDownSeen},
	}),
	modelOf("MCHeartbeats", true, Config{
		Nodes: 2, MaxTerm: 1, Campaigning: ids(1), Commands: 1, Heartbeats: true, Reaches: []Situation{EverybodyHasSeen},
	}),
	modelOf("MCWindow", false, Config{Nodes: 2, MaxTerm: 1, Campaigning: ids(1), Commands: 2, MaxInflight: 1}),
	modelOf("MCConflict", true, Config{
		Nodes: 3, MaxTerm: 4, MaxEntries: 2, Campaigning: ids(3), Committed: []raft.Entry{NoOpEntry(1)},
		Disks:   disks{1: noOps(3, 0, 1, 2, 2), 2: noOps(3, 0, 1), 3: noOps(3, 3, 1, 1, 3)},
		Reaches: []Situation{ConflictSeen, OlderTermSeen},
	}),
	modelOf("MCRead", true, Config{Nodes: 3, MaxTerm: 1, Campaigning: ids(1), Reads: 1, Readers: ids(1)}),
	modelOf("MCForwardedRead", true, Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1), Reads: 1, Readers: ids(2), Reaches: []Situation{ForwardedReadSeen},
	}),
	modelOf("MCTwoRounds", false, Config{
		Nodes: 2, MaxTerm: 1, Campaigning: ids(1), Reads: 2, Readers: ids(1, 2), MaxRounds: 2, Reaches: []Situation{ForwardedReadSeen, StaleRoundSeen},
	}),
	modelOf("MCFailedRead", true, Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1), Reads: 1, Readers: ids(1), CheckQuorum: all, Reaches: []Situation{FailedReadSeen},
	}),
	modelOf("MCReadAgain", true, Config{Nodes: 2, MaxTerm: 2, MaxEntries: 2, Campaigning: ids(1), CheckQuorum: ids(1), Reads: 1, Readers: ids(1)}),
	modelOf("MCCompaction", true, Config{Nodes: 2, MaxTerm: 1, MaxEntries: 2, Campaigning: ids(1), Commands: 1, Snapshotting: ids(1, 2)}),
	modelOf("MCSnapshot", true, Config{
		Nodes: 3, MaxTerm: 3, MaxEntries: 2, Campaigning: ids(1), Crashes: 1, Crashing: ids(3), Disks: lagging(),
		Committed: []raft.Entry{NoOpEntry(1), NoOpEntry(2)},
		Reaches:   []Situation{SendingSnapshotSeen, HalfSnapshotSeen, InstalledSeen, ConflictSeen},
	}),
	modelOf("MCRetry", true, Config{
		Nodes: 2, MaxTerm: 1, MaxEntries: 2, MaxInflight: 1, Campaigning: ids(1), Commands: 1, Attempts: 2, Reaches: []Situation{AppliedTwiceSeen},
	}),
	modelOf("MCTransfer", false, Config{
		Nodes: 2, MaxTerm: 2, MaxEntries: 2, Campaigning: ids(1), CheckQuorum: all[:2], Transferring: ids(1), Reaches: []Situation{SteppedDownSeen},
	}),
	modelOf("MCLateTransfer", false, Config{
		Nodes: 2, MaxTerm: 3, MaxEntries: 2, Campaigning: ids(1), Transferring: ids(1), Crashes: 1, Crashing: ids(2),
		Prompt: true, Sides: [][]machine.NodeID{{1, 2}, {}, {}},
	}),
	modelOf("MCSingle", false, Config{Nodes: 1, MaxTerm: 3, Commands: 2, Reads: 1, Crashes: 2}),
	modelOf("MCSession", true, Config{
		Nodes: 1, MaxTerm: 3, Commands: 2, Sessions: []int{1, 1}, Attempts: 2, Crashes: 2, Reaches: []Situation{AppliedTwiceSeen},
	}),
	modelOf("MCRestriction", false, Config{
		Nodes: 3, MaxTerm: 3, MaxEntries: 2, Campaigning: ids(1, 2), Committed: []raft.Entry{NoOpEntry(1), NoOpEntry(2)},
		Disks:   disks{1: noOps(2, 0, 1, 1, 1), 2: noOps(2, 0, 1, 2), 3: noOps(2, 0, 1, 2)},
		Reaches: []Situation{ConflictSeen},
	}),
	modelOf("MCFigure8", true, Config{
		Nodes: 3, MaxTerm: 4, Campaigning: ids(1), Committed: []raft.Entry{NoOpEntry(1)},
		Disks:   disks{1: noOps(3, 0, 1, 2), 2: noOps(3, 0, 1), 3: noOps(3, 3, 1, 3)},
		Reaches: []Situation{ConflictSeen, OlderTermSeen},
	}),
	modelOf("MCLongerLog", true, Config{
		Nodes: 3, MaxTerm: 3, Campaigning: ids(1), Heartbeats: true, Committed: []raft.Entry{NoOpEntry(1)},
		Disks:   disks{1: noOps(2, 0, 1), 2: noOps(2, 0, 1, 2), 3: noOps(2, 0, 1)},
		Reaches: []Situation{ConflictSeen},
	}),
	modelOf("MCStaleRead", true, Config{
		Nodes: 3, MaxTerm: 2, MaxEntries: 2, Campaigning: ids(1, 2), Reads: 1, Readers: ids(1), Disks: late, Cut: apart,
		Reaches: []Situation{TwoLeadersSeen, FailedReadSeen},
	}),
	modelOf("MCTwoLeaders", false, Config{
		Nodes: 3, MaxTerm: 2, MaxEntries: 2, Campaigning: ids(1, 2), Crashes: 1, Crashing: ids(3), Disks: late, Cut: apart,
		Reaches: []Situation{TwoLeadersSeen},
	}),

	modelOf("MCReplace", false, Config{
		Nodes: 2, MaxTerm: 2, Campaigning: ids(1), Spare: 1, Changes: [][]replog.Member{voters(2)}, ChangeUntil: 1, MaxEntries: wholeLog,
		Disks: disks{2: {raft.Standing{Repair: 1}}}, Reaches: []Situation{ChangedSeen, RemovedSeen, SuccessorSeen},
	}),
	modelOf("MCRemove", false, Config{
		Nodes: 2, MaxTerm: 2, Campaigning: ids(1, 2), PreVote: ids(2), Sides: [][]machine.NodeID{{1, 2}, {1, 2}},
		Changes: [][]replog.Member{voters(1), {{ID: 1}, {ID: 2, Kind: replog.Learner}}}, ChangeUntil: 1, Prompt: true, MaxEntries: wholeLog,
		Disks: disks{2: noOps(1, 0)}, Reaches: []Situation{ChangedSeen, RemovedSeen},
	}),
	modelOf("MCJoint", false, Config{
		Nodes: 2, MaxTerm: 3, Campaigning: ids(1, 2), Crashes: 1, Crashing: ids(1, 2), Spare: 1, Prompt: true, MaxEntries: wholeLog,
		Disks: disks{1: Disk(1, 0, leaving...), 2: Disk(1, 0, leaving[0])}, Committed: leaving[:1],
		Reaches: []Situation{ChangedSeen, RemovedSeen, SuccessorSeen},
	}),
	modelOf("MCLearner", false, Config{
		Nodes: 2, MaxTerm: 2, Campaigning: ids(1), Spare: 1, Snapshotting: ids(1), Crashes: 1, Crashing: ids(2), MaxEntries: wholeLog,
		Disks: disks{1: Disk(1, 0, grown...), 2: noOps(1, 0)}, Committed: grown, Reaches: []Situation{InstalledSeen},
	}),
	modelOf("MCSwap", false, Config{
		Nodes: 3, MaxTerm: 2, Campaigning: ids(1, 2), Spare: 1, Sides: [][]machine.NodeID{{1, 2, 3}, {2, 3}},
		Changes: [][]replog.Member{voters(2, 3)}, ChangeUntil: 1, Prompt: true, MaxEntries: wholeLog, Disks: disks{3: noOps(1, 0)},
		Reaches: []Situation{ChangedSeen, RemovedSeen, SuccessorSeen},
	}),
	modelOf("MCSwapCrash", true, Config{
		Nodes: 3, MaxTerm: 2, Campaigning: ids(1, 2, 3), Spare: 1, Crashes: 1, Crashing: ids(1), Changes: [][]replog.Member{voters(2, 3)},
		ChangeUntil: 1, Prompt: true, MaxEntries: wholeLog, Disks: disks{3: noOps(1, 0)},
		Reaches: []Situation{ChangedSeen, RemovedSeen, SuccessorSeen},
	}),
	modelOf("MCWitness", false, Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1), Witnesses: 1, Snapshotting: ids(1), Commands: 1, Cut: [][2]machine.NodeID{{1, 2}},
		Prompt: true, MaxEntries: wholeLog, Reaches: []Situation{RelianceSeen},
	}),
	modelOf("MCWitnessTakeOver", true, Config{
		Nodes: 3, MaxTerm: 2, Campaigning: ids(1, 2), Witnesses: 1, Commands: 1, Sides: [][]machine.NodeID{{1, 3}, {2, 3}}, Prompt: true,
		MaxEntries: wholeLog, Disks: late, Reaches: []Situation{RelianceSeen, TwoLeadersSeen},
	}),
	modelOf("MCWitnessSnapshot", true, Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1), Witnesses: 1, Snapshotting: ids(1), Prompt: true, MaxEntries: wholeLog,
		Reaches: []Situation{SendingSnapshotSeen},
	}),
	modelOf("MCLease", false, Config{
		Nodes: 3, MaxTerm: 2, Campaigning: ids(1, 2), Sides: [][]machine.NodeID{{1, 2}, {2, 3}}, Lease: 1, Drift: 2, Apart: 1, Until: 3,
		Prompt: true, MaxEntries: wholeLog, Disks: disks{2: noOps(1, 1), 3: noOps(2, 2)}, Reaches: []Situation{OldLeaseSeen, SuccessorSeen},
	}),
	modelOf("MCLeaseRead", true, Config{
		Nodes: 2, MaxTerm: 1, Campaigning: ids(1), Reads: 1, Readers: ids(2), Lease: 2, Drift: 2, Apart: 1, Until: 2, Prompt: true,
		MaxEntries: wholeLog, Reaches: []Situation{LeaseSeen, ForwardedReadSeen},
	}),
	modelOf("MCLeaseRenewal", false, Config{
		Nodes: 1, MaxTerm: 2, Campaigning: ids(1), Reads: 2, Readers: ids(1), MaxRounds: 2, Heartbeats: true, Lease: 3, Apart: 1, Until: 4,
		Crashes: 1, Crashing: ids(1), Reaches: []Situation{LeaseSeen},
	}),
	modelOf("MCQuiet", false, Config{
		Nodes: 2, MaxTerm: 1, Campaigning: ids(1), PreVote: ids(1, 2), CheckQuorum: ids(1, 2), Quiet: true, Heartbeats: true, Crashes: 1,
		Crashing: ids(2), Prompt: true, MaxEntries: wholeLog, Reaches: []Situation{QuietSeen},
	}),
	modelOf("MCQuietRead", true, Config{
		Nodes: 2, MaxTerm: 1, Campaigning: ids(1), PreVote: ids(1, 2), CheckQuorum: ids(1, 2), Quiet: true, Heartbeats: true,
		LeaderTimeouts: true, Reads: 1, Readers: ids(2), Prompt: true, MaxEntries: wholeLog, Reaches: []Situation{QuietSeen},
	}),
	modelOf("MCRepair", false, Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1), Crashes: 1, Crashing: ids(3), Losing: ids(3), Prompt: true, MaxEntries: wholeLog,
		Disks: disks{2: noOps(1, 2)}, Reaches: []Situation{RepairedSeen},
	}),
	modelOf("MCRepairElection", true, Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1, 2), Crashes: 1, Crashing: ids(3), Losing: ids(3), Prompt: true, MaxEntries: wholeLog,
		Reaches: []Situation{RepairedSeen},
	}),
	modelOf("MCTimers", false, Config{
		Nodes: 2, MaxTerm: 2, Campaigning: ids(1), PreVote: ids(1, 2), CheckQuorum: ids(1, 2), Heartbeats: true, LeaderTimeouts: true,
		Prompt: true, Disks: disks{2: noOps(1, 0)}, Reaches: []Situation{PreCandidateSeen, SteppedDownSeen},
	}),
	modelOf("MCOlderTerm", false, Config{
		Nodes: 3, MaxTerm: 4, Campaigning: ids(1), Cut: [][2]machine.NodeID{{1, 3}},
		Disks: disks{1: noOps(3, 0, 1, 2), 2: noOps(3, 0, 1, 1, 1), 3: noOps(3, 3, 1, 3)}, Committed: []raft.Entry{NoOpEntry(1)},
		Reaches: []Situation{OlderTermSeen},
	}),
	modelOf("MCInstall", false, Config{
		Nodes: 3, MaxTerm: 3, Campaigning: ids(1), MaxEntries: 2, Crashes: 1, Crashing: ids(3), Cut: [][2]machine.NodeID{{1, 2}},
		Disks: lagging(), Committed: []raft.Entry{NoOpEntry(1), NoOpEntry(2)},
		Reaches: []Situation{HalfSnapshotSeen, InstalledSeen, ConflictSeen},
	}),

	modelOf("MCPipeline", true, Config{Nodes: 2, MaxTerm: 1, Campaigning: ids(1), Commands: 2, Reaches: []Situation{PipelineSeen}}),
	modelOf("MCCommand", true, Config{Nodes: 3, MaxTerm: 1, Campaigning: ids(1), Commands: 1, Reaches: []Situation{EverybodyHasSeen}}),
	modelOf("MCStepDown", true, Config{
		Nodes: 2, MaxTerm: 2, MaxEntries: 2, Campaigning: ids(1, 2), Commands: 1, Disks: disks{2: noOps(1, 0)},
		Reaches: []Situation{ToldNotAppliedSeen},
	}),
	modelOf("MCTwoReads", true, Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1), Reads: 2, Readers: ids(1), MaxRounds: 2, Reaches: []Situation{StaleRoundSeen},
	}),
	modelOf("MCCommandCrash", true, Config{Nodes: 3, MaxTerm: 1, Campaigning: ids(1), Commands: 1, Crashes: 1, Crashing: ids(2)}),
	modelOf("MCSnapshotHeartbeats", true, Config{
		Nodes: 3, MaxTerm: 3, MaxEntries: 2, Campaigning: ids(1), Heartbeats: true, Disks: lagging(),
		Committed: []raft.Entry{NoOpEntry(1), NoOpEntry(2)}, Reaches: []Situation{InstalledSeen},
	}),
	modelOf("MCPreVoteSilence", true, Config{
		Nodes: 3, MaxTerm: 2, Campaigning: ids(1, 2), PreVote: all, LeaderTimeouts: true, Disks: late, Cut: apart,
		Reaches: []Situation{PreCandidateSeen, TwoLeadersSeen},
	}),
	modelOf("MCTwoLeadersCommand", true, Config{
		Nodes: 3, MaxTerm: 2, MaxEntries: 2, Campaigning: ids(1, 2), Commands: 1, Disks: late, Cut: apart,
		Reaches: []Situation{TwoLeadersSeen, ToldNotAppliedSeen},
	}),
	modelOf("MCTakeOver", true, Config{
		Nodes: 3, MaxTerm: 2, MaxEntries: 2, Campaigning: ids(1, 3), Cut: apart, Reaches: []Situation{TwoLeadersSeen, OverwritingSeen},
	}),
	modelOf("MCTwoLeadersCrash", true, Config{
		Nodes: 3, MaxTerm: 2, MaxEntries: 2, Campaigning: ids(1, 2), Commands: 1, Crashes: 1, Disks: late, Cut: apart,
		Reaches: []Situation{TwoLeadersSeen, ToldNotAppliedSeen},
	}),
	modelOf("MCTwoLeadersRead", true, Config{
		Nodes: 3, MaxTerm: 2, MaxEntries: 2, Campaigning: ids(1, 2), Commands: 1, Reads: 1, Readers: ids(1), Disks: late, Cut: apart,
		Reaches: []Situation{TwoLeadersSeen, ToldNotAppliedSeen, FailedReadSeen},
	}),
	modelOf("MCTwoLeadersSilence", true, Config{
		Nodes: 3, MaxTerm: 2, MaxEntries: 2, Campaigning: ids(1, 2), PreVote: all, CheckQuorum: all, LeaderTimeouts: true, Disks: late, Cut: apart,
		Reaches: []Situation{TwoLeadersSeen, PreCandidateSeen, SteppedDownSeen},
	}),
}

// beyond are configurations that show mistakes for which the models that are
// not deep are too small.
var beyond = []Model{
	modelOf("figure-8", true, Config{
		Nodes: 3, MaxTerm: 5, Campaigning: ids(1, 3), Committed: []raft.Entry{NoOpEntry(1)}, Cut: [][2]machine.NodeID{{1, 3}},
		Disks: disks{1: noOps(3, 0, 1, 2), 2: noOps(3, 0, 1), 3: noOps(4, 0, 1, 3)},
	}),
}
