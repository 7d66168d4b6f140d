package rafttest

import (
	"cmp"

	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Model is a configuration that is explored in code and, under the same name,
// in the specification.
type Model struct {
	// Name is the module of the model in spec/raft, without its extension.
	Name   string
	Config raftmodel.Config
	// Cfg is the configuration file of the model, within the module's
	// directory.
	Cfg string
	// Deep means that it takes more than about a second.
	Deep bool
}

func modelOf(name string, deep bool, c raftmodel.Config) Model {
	c.Name, c.MaxEntries, c.MaxInflight, c.MaxRounds = name, cmp.Or(c.MaxEntries, 1), cmp.Or(c.MaxInflight, 2), cmp.Or(c.MaxRounds, 1)
	return Model{Name: name, Config: c, Cfg: "spec/raft/" + name + ".cfg", Deep: deep}
}

func ids(nodes ...machine.NodeID) []machine.NodeID { return nodes }

// noOps returns the disk of a node that is in the given term, with this vote
// and with no-ops of these terms.
func noOps(term raft.Term, votedFor machine.NodeID, terms ...raft.Term) []machine.Record {
	entries := make([]raft.Entry, len(terms))
	for i, t := range terms {
		entries[i] = raftmodel.NoOpEntry(t)
	}
	return raftmodel.Disk(term, votedFor, entries...)
}

type disks = map[machine.NodeID][]machine.Record

// lagging is a cluster whose first node has a snapshot, and whose third one has
// a log that conflicts with it.
func lagging() disks {
	return disks{1: append(noOps(2, 0, 1, 2), raftmodel.SnapshotAt(1, 2, 2, 2)), 2: noOps(2, 0, 1, 2), 3: noOps(2, 0, 1, 1, 1)}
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
var leaving = []raft.Entry{raftmodel.MembersEntry(1, raft.CatchingUp, voters(1), voters(2)), raftmodel.MembersEntry(1, raft.Joint, voters(1), voters(2))}

// grown is the log of a cluster whose only voter has added a learner.
var grown = []raft.Entry{raftmodel.MembersEntry(1, raft.Final, voters(1), []replog.Member{{ID: 1}, {ID: 2, Kind: replog.Learner}})}

// Models are the configurations in which the code is compared with its
// specification.
var Models = []Model{
	modelOf("MCElection", true, raftmodel.Config{Nodes: 3, MaxTerm: 1, Campaigning: ids(1, 2), Crashes: 1}),
	modelOf("MCTerms", true, raftmodel.Config{Nodes: 3, MaxTerm: 2, Campaigning: ids(1), Crashes: 1, Crashing: ids(2)}),
	modelOf("MCPreVote", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 2, Campaigning: ids(1), PreVote: all, Disks: disks{2: noOps(1, 0), 3: noOps(1, 0)},
		Reaches: []raftmodel.Situation{raftmodel.PreCandidateSeen},
	}),
	modelOf("MCPreVoteMixed", true, raftmodel.Config{Nodes: 3, MaxTerm: 1, Campaigning: ids(1, 2), PreVote: ids(1), Reaches: []raftmodel.Situation{raftmodel.PreCandidateSeen}}),
	modelOf("MCCheckQuorum", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1), PreVote: all, CheckQuorum: all, Reaches: []raftmodel.Situation{raftmodel.SteppedDownSeen},
	}),
	modelOf("MCSilentLeader", true, raftmodel.Config{Nodes: 3, MaxTerm: 1, Campaigning: ids(1, 2), LeaderTimeouts: true}),
	modelOf("MCTwoCandidates", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1, 2), CheckQuorum: all, LeaderTimeouts: true, Reaches: []raftmodel.Situation{raftmodel.SteppedDownSeen},
	}),
	modelOf("MCHeartbeats", true, raftmodel.Config{
		Nodes: 2, MaxTerm: 1, Campaigning: ids(1), Commands: 1, Heartbeats: true, Reaches: []raftmodel.Situation{raftmodel.EverybodyHasSeen},
	}),
	modelOf("MCWindow", false, raftmodel.Config{Nodes: 2, MaxTerm: 1, Campaigning: ids(1), Commands: 2, MaxInflight: 1}),
	modelOf("MCConflict", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 4, MaxEntries: 2, Campaigning: ids(3), Committed: []raft.Entry{raftmodel.NoOpEntry(1)},
		Disks:   disks{1: noOps(3, 0, 1, 2, 2), 2: noOps(3, 0, 1), 3: noOps(3, 3, 1, 1, 3)},
		Reaches: []raftmodel.Situation{raftmodel.ConflictSeen, raftmodel.OlderTermSeen},
	}),
	modelOf("MCRead", true, raftmodel.Config{Nodes: 3, MaxTerm: 1, Campaigning: ids(1), Reads: 1, Readers: ids(1)}),
	modelOf("MCForwardedRead", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1), Reads: 1, Readers: ids(2), Reaches: []raftmodel.Situation{raftmodel.ForwardedReadSeen},
	}),
	modelOf("MCTwoRounds", false, raftmodel.Config{
		Nodes: 2, MaxTerm: 1, Campaigning: ids(1), Reads: 2, Readers: ids(1, 2), MaxRounds: 2, Reaches: []raftmodel.Situation{raftmodel.ForwardedReadSeen, raftmodel.StaleRoundSeen},
	}),
	modelOf("MCFailedRead", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1), Reads: 1, Readers: ids(1), CheckQuorum: all, Reaches: []raftmodel.Situation{raftmodel.FailedReadSeen},
	}),
	modelOf("MCReadAgain", true, raftmodel.Config{Nodes: 2, MaxTerm: 2, MaxEntries: 2, Campaigning: ids(1), CheckQuorum: ids(1), Reads: 1, Readers: ids(1)}),
	modelOf("MCCompaction", true, raftmodel.Config{Nodes: 2, MaxTerm: 1, MaxEntries: 2, Campaigning: ids(1), Commands: 1, Snapshotting: ids(1, 2)}),
	modelOf("MCSnapshot", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 3, MaxEntries: 2, Campaigning: ids(1), Crashes: 1, Crashing: ids(3), Disks: lagging(),
		Committed: []raft.Entry{raftmodel.NoOpEntry(1), raftmodel.NoOpEntry(2)},
		Reaches:   []raftmodel.Situation{raftmodel.SendingSnapshotSeen, raftmodel.HalfSnapshotSeen, raftmodel.InstalledSeen, raftmodel.ConflictSeen},
	}),
	modelOf("MCRetry", true, raftmodel.Config{
		Nodes: 2, MaxTerm: 1, MaxEntries: 2, MaxInflight: 1, Campaigning: ids(1), Commands: 1, Attempts: 2, Reaches: []raftmodel.Situation{raftmodel.AppliedTwiceSeen},
	}),
	modelOf("MCTransfer", false, raftmodel.Config{
		Nodes: 2, MaxTerm: 2, MaxEntries: 2, Campaigning: ids(1), CheckQuorum: all[:2], Transferring: ids(1), Reaches: []raftmodel.Situation{raftmodel.SteppedDownSeen},
	}),
	modelOf("MCLateTransfer", false, raftmodel.Config{
		Nodes: 2, MaxTerm: 3, MaxEntries: 2, Campaigning: ids(1), Transferring: ids(1), Crashes: 1, Crashing: ids(2),
		Prompt: true, Sides: [][]machine.NodeID{{1, 2}, {}, {}},
	}),
	modelOf("MCSingle", false, raftmodel.Config{Nodes: 1, MaxTerm: 3, Commands: 2, Reads: 1, Crashes: 2}),
	modelOf("MCSession", true, raftmodel.Config{
		Nodes: 1, MaxTerm: 3, Commands: 2, Sessions: []int{1, 1}, Attempts: 2, Crashes: 2, Reaches: []raftmodel.Situation{raftmodel.AppliedTwiceSeen},
	}),
	modelOf("MCRestriction", false, raftmodel.Config{
		Nodes: 3, MaxTerm: 3, MaxEntries: 2, Campaigning: ids(1, 2), Committed: []raft.Entry{raftmodel.NoOpEntry(1), raftmodel.NoOpEntry(2)},
		Disks:   disks{1: noOps(2, 0, 1, 1, 1), 2: noOps(2, 0, 1, 2), 3: noOps(2, 0, 1, 2)},
		Reaches: []raftmodel.Situation{raftmodel.ConflictSeen},
	}),
	modelOf("MCFigure8", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 4, Campaigning: ids(1), Committed: []raft.Entry{raftmodel.NoOpEntry(1)},
		Disks:   disks{1: noOps(3, 0, 1, 2), 2: noOps(3, 0, 1), 3: noOps(3, 3, 1, 3)},
		Reaches: []raftmodel.Situation{raftmodel.ConflictSeen, raftmodel.OlderTermSeen},
	}),
	modelOf("MCLongerLog", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 3, Campaigning: ids(1), Heartbeats: true, Committed: []raft.Entry{raftmodel.NoOpEntry(1)},
		Disks:   disks{1: noOps(2, 0, 1), 2: noOps(2, 0, 1, 2), 3: noOps(2, 0, 1)},
		Reaches: []raftmodel.Situation{raftmodel.ConflictSeen},
	}),
	modelOf("MCStaleRead", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 2, MaxEntries: 2, Campaigning: ids(1, 2), Reads: 1, Readers: ids(1), Disks: late, Cut: apart,
		Reaches: []raftmodel.Situation{raftmodel.TwoLeadersSeen, raftmodel.FailedReadSeen},
	}),
	modelOf("MCTwoLeaders", false, raftmodel.Config{
		Nodes: 3, MaxTerm: 2, MaxEntries: 2, Campaigning: ids(1, 2), Crashes: 1, Crashing: ids(3), Disks: late, Cut: apart,
		Reaches: []raftmodel.Situation{raftmodel.TwoLeadersSeen},
	}),

	modelOf("MCReplace", false, raftmodel.Config{
		Nodes: 2, MaxTerm: 2, Campaigning: ids(1), Spare: 1, Changes: [][]replog.Member{voters(2)}, ChangeUntil: 1, MaxEntries: wholeLog,
		Disks: disks{2: {raft.Standing{Repair: 1}}}, Reaches: []raftmodel.Situation{raftmodel.ChangedSeen, raftmodel.RemovedSeen, raftmodel.SuccessorSeen},
	}),
	modelOf("MCRemove", false, raftmodel.Config{
		Nodes: 2, MaxTerm: 2, Campaigning: ids(1, 2), PreVote: ids(2), Sides: [][]machine.NodeID{{1, 2}, {1, 2}},
		Changes: [][]replog.Member{voters(1), {{ID: 1}, {ID: 2, Kind: replog.Learner}}}, ChangeUntil: 1, Prompt: true, MaxEntries: wholeLog,
		Disks: disks{2: noOps(1, 0)}, Reaches: []raftmodel.Situation{raftmodel.ChangedSeen, raftmodel.RemovedSeen},
	}),
	modelOf("MCJoint", false, raftmodel.Config{
		Nodes: 2, MaxTerm: 3, Campaigning: ids(1, 2), Crashes: 1, Crashing: ids(1, 2), Spare: 1, Prompt: true, MaxEntries: wholeLog,
		Disks: disks{1: raftmodel.Disk(1, 0, leaving...), 2: raftmodel.Disk(1, 0, leaving[0])}, Committed: leaving[:1],
		Reaches: []raftmodel.Situation{raftmodel.ChangedSeen, raftmodel.RemovedSeen, raftmodel.SuccessorSeen},
	}),
	modelOf("MCLearner", false, raftmodel.Config{
		Nodes: 2, MaxTerm: 2, Campaigning: ids(1), Spare: 1, Snapshotting: ids(1), Crashes: 1, Crashing: ids(2), MaxEntries: wholeLog,
		Disks: disks{1: raftmodel.Disk(1, 0, grown...), 2: noOps(1, 0)}, Committed: grown, Reaches: []raftmodel.Situation{raftmodel.InstalledSeen},
	}),
	modelOf("MCSwap", false, raftmodel.Config{
		Nodes: 3, MaxTerm: 2, Campaigning: ids(1, 2), Spare: 1, Sides: [][]machine.NodeID{{1, 2, 3}, {2, 3}},
		Changes: [][]replog.Member{voters(2, 3)}, ChangeUntil: 1, Prompt: true, MaxEntries: wholeLog, Disks: disks{3: noOps(1, 0)},
		Reaches: []raftmodel.Situation{raftmodel.ChangedSeen, raftmodel.RemovedSeen, raftmodel.SuccessorSeen},
	}),
	modelOf("MCSwapCrash", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 2, Campaigning: ids(1, 2, 3), Spare: 1, Crashes: 1, Crashing: ids(1), Changes: [][]replog.Member{voters(2, 3)},
		ChangeUntil: 1, Prompt: true, MaxEntries: wholeLog, Disks: disks{3: noOps(1, 0)},
		Reaches: []raftmodel.Situation{raftmodel.ChangedSeen, raftmodel.RemovedSeen, raftmodel.SuccessorSeen},
	}),
	modelOf("MCWitness", false, raftmodel.Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1), Witnesses: 1, Snapshotting: ids(1), Commands: 1, Cut: [][2]machine.NodeID{{1, 2}},
		Prompt: true, MaxEntries: wholeLog, Reaches: []raftmodel.Situation{raftmodel.RelianceSeen},
	}),
	modelOf("MCWitnessTakeOver", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 2, Campaigning: ids(1, 2), Witnesses: 1, Commands: 1, Sides: [][]machine.NodeID{{1, 3}, {2, 3}}, Prompt: true,
		MaxEntries: wholeLog, Disks: late, Reaches: []raftmodel.Situation{raftmodel.RelianceSeen, raftmodel.TwoLeadersSeen},
	}),
	modelOf("MCWitnessSnapshot", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1), Witnesses: 1, Snapshotting: ids(1), Prompt: true, MaxEntries: wholeLog,
		Reaches: []raftmodel.Situation{raftmodel.SendingSnapshotSeen},
	}),
	modelOf("MCLease", false, raftmodel.Config{
		Nodes: 3, MaxTerm: 2, Campaigning: ids(1, 2), Sides: [][]machine.NodeID{{1, 2}, {2, 3}}, Lease: 1, Drift: 2, Apart: 1, Until: 3,
		Prompt: true, MaxEntries: wholeLog, Disks: disks{2: noOps(1, 1), 3: noOps(2, 2)}, Reaches: []raftmodel.Situation{raftmodel.OldLeaseSeen, raftmodel.SuccessorSeen},
	}),
	modelOf("MCLeaseRead", true, raftmodel.Config{
		Nodes: 2, MaxTerm: 1, Campaigning: ids(1), Reads: 1, Readers: ids(2), Lease: 2, Drift: 2, Apart: 1, Until: 2, Prompt: true,
		MaxEntries: wholeLog, Reaches: []raftmodel.Situation{raftmodel.LeaseSeen, raftmodel.ForwardedReadSeen},
	}),
	modelOf("MCLeaseRenewal", false, raftmodel.Config{
		Nodes: 1, MaxTerm: 2, Campaigning: ids(1), Reads: 2, Readers: ids(1), MaxRounds: 2, Heartbeats: true, Lease: 3, Apart: 1, Until: 4,
		Crashes: 1, Crashing: ids(1), Reaches: []raftmodel.Situation{raftmodel.LeaseSeen},
	}),
	modelOf("MCQuiet", false, raftmodel.Config{
		Nodes: 2, MaxTerm: 1, Campaigning: ids(1), PreVote: ids(1, 2), CheckQuorum: ids(1, 2), Quiet: true, Heartbeats: true, Crashes: 1,
		Crashing: ids(2), Prompt: true, MaxEntries: wholeLog, Reaches: []raftmodel.Situation{raftmodel.QuietSeen},
	}),
	modelOf("MCQuietRead", true, raftmodel.Config{
		Nodes: 2, MaxTerm: 1, Campaigning: ids(1), PreVote: ids(1, 2), CheckQuorum: ids(1, 2), Quiet: true, Heartbeats: true,
		LeaderTimeouts: true, Reads: 1, Readers: ids(2), Prompt: true, MaxEntries: wholeLog, Reaches: []raftmodel.Situation{raftmodel.QuietSeen},
	}),
	modelOf("MCRepair", false, raftmodel.Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1), Crashes: 1, Crashing: ids(3), Losing: ids(3), Prompt: true, MaxEntries: wholeLog,
		Disks: disks{2: noOps(1, 2)}, Reaches: []raftmodel.Situation{raftmodel.RepairedSeen},
	}),
	modelOf("MCRepairElection", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1, 2), Crashes: 1, Crashing: ids(3), Losing: ids(3), Prompt: true, MaxEntries: wholeLog,
		Reaches: []raftmodel.Situation{raftmodel.RepairedSeen},
	}),
	modelOf("MCTimers", false, raftmodel.Config{
		Nodes: 2, MaxTerm: 2, Campaigning: ids(1), PreVote: ids(1, 2), CheckQuorum: ids(1, 2), Heartbeats: true, LeaderTimeouts: true,
		Prompt: true, Disks: disks{2: noOps(1, 0)}, Reaches: []raftmodel.Situation{raftmodel.PreCandidateSeen, raftmodel.SteppedDownSeen},
	}),
	modelOf("MCOlderTerm", false, raftmodel.Config{
		Nodes: 3, MaxTerm: 4, Campaigning: ids(1), Cut: [][2]machine.NodeID{{1, 3}},
		Disks: disks{1: noOps(3, 0, 1, 2), 2: noOps(3, 0, 1, 1, 1), 3: noOps(3, 3, 1, 3)}, Committed: []raft.Entry{raftmodel.NoOpEntry(1)},
		Reaches: []raftmodel.Situation{raftmodel.OlderTermSeen},
	}),
	modelOf("MCInstall", false, raftmodel.Config{
		Nodes: 3, MaxTerm: 3, Campaigning: ids(1), MaxEntries: 2, Crashes: 1, Crashing: ids(3), Cut: [][2]machine.NodeID{{1, 2}},
		Disks: lagging(), Committed: []raft.Entry{raftmodel.NoOpEntry(1), raftmodel.NoOpEntry(2)},
		Reaches: []raftmodel.Situation{raftmodel.HalfSnapshotSeen, raftmodel.InstalledSeen, raftmodel.ConflictSeen},
	}),

	modelOf("MCPipeline", true, raftmodel.Config{Nodes: 2, MaxTerm: 1, Campaigning: ids(1), Commands: 2, Reaches: []raftmodel.Situation{raftmodel.PipelineSeen}}),
	modelOf("MCCommand", true, raftmodel.Config{Nodes: 3, MaxTerm: 1, Campaigning: ids(1), Commands: 1, Reaches: []raftmodel.Situation{raftmodel.EverybodyHasSeen}}),
	modelOf("MCStepDown", true, raftmodel.Config{
		Nodes: 2, MaxTerm: 2, MaxEntries: 2, Campaigning: ids(1, 2), Commands: 1, Disks: disks{2: noOps(1, 0)},
		Reaches: []raftmodel.Situation{raftmodel.ToldNotAppliedSeen},
	}),
	modelOf("MCTwoReads", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1), Reads: 2, Readers: ids(1), MaxRounds: 2, Reaches: []raftmodel.Situation{raftmodel.StaleRoundSeen},
	}),
	modelOf("MCCommandCrash", true, raftmodel.Config{Nodes: 3, MaxTerm: 1, Campaigning: ids(1), Commands: 1, Crashes: 1, Crashing: ids(2)}),
	modelOf("MCSnapshotHeartbeats", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 3, MaxEntries: 2, Campaigning: ids(1), Heartbeats: true, Disks: lagging(),
		Committed: []raft.Entry{raftmodel.NoOpEntry(1), raftmodel.NoOpEntry(2)}, Reaches: []raftmodel.Situation{raftmodel.InstalledSeen},
	}),
	modelOf("MCPreVoteSilence", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 2, Campaigning: ids(1, 2), PreVote: all, LeaderTimeouts: true, Disks: late, Cut: apart,
		Reaches: []raftmodel.Situation{raftmodel.PreCandidateSeen, raftmodel.TwoLeadersSeen},
	}),
	modelOf("MCTwoLeadersCommand", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 2, MaxEntries: 2, Campaigning: ids(1, 2), Commands: 1, Disks: late, Cut: apart,
		Reaches: []raftmodel.Situation{raftmodel.TwoLeadersSeen, raftmodel.ToldNotAppliedSeen},
	}),
	modelOf("MCTakeOver", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 2, MaxEntries: 2, Campaigning: ids(1, 3), Cut: apart, Reaches: []raftmodel.Situation{raftmodel.TwoLeadersSeen, raftmodel.OverwritingSeen},
	}),
	modelOf("MCTwoLeadersCrash", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 2, MaxEntries: 2, Campaigning: ids(1, 2), Commands: 1, Crashes: 1, Disks: late, Cut: apart,
		Reaches: []raftmodel.Situation{raftmodel.TwoLeadersSeen, raftmodel.ToldNotAppliedSeen},
	}),
	modelOf("MCTwoLeadersRead", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 2, MaxEntries: 2, Campaigning: ids(1, 2), Commands: 1, Reads: 1, Readers: ids(1), Disks: late, Cut: apart,
		Reaches: []raftmodel.Situation{raftmodel.TwoLeadersSeen, raftmodel.ToldNotAppliedSeen, raftmodel.FailedReadSeen},
	}),
	modelOf("MCTwoLeadersSilence", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 2, MaxEntries: 2, Campaigning: ids(1, 2), PreVote: all, CheckQuorum: all, LeaderTimeouts: true, Disks: late, Cut: apart,
		Reaches: []raftmodel.Situation{raftmodel.TwoLeadersSeen, raftmodel.PreCandidateSeen, raftmodel.SteppedDownSeen},
	}),
}

// beyond are configurations that show mistakes for which the models that are
// not deep are too small.
var beyond = []Model{
	modelOf("figure-8", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 5, Campaigning: ids(1, 3), Committed: []raft.Entry{raftmodel.NoOpEntry(1)}, Cut: [][2]machine.NodeID{{1, 3}},
		Disks: disks{1: noOps(3, 0, 1, 2), 2: noOps(3, 0, 1), 3: noOps(4, 0, 1, 3)},
	}),
}
