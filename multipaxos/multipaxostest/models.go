package multipaxostest

import (
	"cmp"

	"github.com/tenet-go/tenet/internal/check/protocols/logmodel"
	"github.com/tenet-go/tenet/internal/check/protocols/multipaxosmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Model is a configuration that is explored in code and, under the same name, in
// the specification.
type Model struct {
	// Name is the module of the model in spec/multipaxos, without its extension.
	Name   string
	Config multipaxosmodel.Config
	// Deep means that it takes more than a few seconds.
	Deep bool
}

func modelOf(name string, c multipaxosmodel.Config) Model {
	c.Name, c.MaxEntries, c.MaxInflight, c.MaxReadRounds = name, cmp.Or(c.MaxEntries, 1), cmp.Or(c.MaxInflight, 2), cmp.Or(c.MaxReadRounds, 1)
	return Model{Name: name, Config: c}
}

func deep(name string, c multipaxosmodel.Config) Model {
	m := modelOf(name, c)
	m.Deep = true
	return m
}

func ids(nodes ...machine.NodeID) []machine.NodeID { return nodes }

// Gone returns an entry that was first proposed in a ballot, by a client that is
// gone.
func Gone(b paxos.Ballot) multipaxos.Entry {
	return multipaxos.Entry{Ballot: b, Data: "gone " + b.String()}
}

// voted are the records of a node that has a vote in ballot b for an entry in each
// of these slots.
func voted(b paxos.Ballot, slots ...uint64) []machine.Record {
	records := []machine.Record{multipaxos.Promised{Ballot: b}}
	for _, slot := range slots {
		records = append(records, multipaxos.Voted{Votes: multipaxos.Votes{Ballot: b, First: slot, Entries: []multipaxos.Entry{Gone(b)}}})
	}
	return records
}

// to returns the change to these voters.
func to(voters ...machine.NodeID) multipaxos.Change {
	return multipaxos.Change{Members: replog.Voters(voters...)}
}

// without2 is the roster in slot 1 by which node 2 leaves node 1 alone.
var without2 = (&multipaxos.Roster{
	Index: 1, Members: replog.Voters(1), Outgoing: replog.Voters(1, 2), Seats: []multipaxos.Seat{{ID: 1}, {ID: 2}}, Retired: ids(2),
}).Entry()

// with2 is the roster in slot 1 by which node 2 joins node 1.
var with2 = (&multipaxos.Roster{
	Index: 1, Members: replog.Voters(1, 2), Outgoing: replog.Voters(1), Seats: []multipaxos.Seat{{ID: 1}, {ID: 2, Life: 1}},
}).Entry()

// votedFor is the record of votes in ballot b, from slot 1 on.
func votedFor(b paxos.Ballot, chosen uint64, entries ...multipaxos.Entry) []machine.Record {
	return append(voted(b), multipaxos.Voted{Votes: multipaxos.Votes{Ballot: b, First: 1, Entries: entries}, Chosen: chosen})
}

type disks = map[machine.NodeID][]machine.Record

// Models are the configurations in which the code is checked against its spec.
// Two nodes with flexible quorums reach states that need three nodes with
// majorities.
var Models = []Model{
	modelOf("MCCommand", multipaxosmodel.Config{Nodes: 2, Phase1: 2, Phase2: 1, MaxRound: 1, Campaigning: ids(1), Commands: 1}),
	modelOf("MCElection", multipaxosmodel.Config{Nodes: 2, Phase1: 2, Phase2: 1, MaxRound: 1, LeaderTimeouts: true}),
	modelOf("MCPipeline", multipaxosmodel.Config{Nodes: 2, Phase1: 1, Phase2: 2, MaxRound: 1, Campaigning: ids(1), Heartbeats: true, Commands: 2}),
	modelOf("MCGap", multipaxosmodel.Config{
		Nodes: 2, Phase1: 2, Phase2: 1, MaxRound: 2, Campaigning: ids(1), Disks: disks{2: voted(multipaxosmodel.Ballot(1, 2), 2, 4)},
		Reaches: []multipaxosmodel.Situation{multipaxosmodel.GapFilledSeen, multipaxosmodel.NoOpSeen, multipaxosmodel.MoreSeen},
	}),
	modelOf("MCHighest", multipaxosmodel.Config{
		Nodes: 3, MaxRound: 3, Campaigning: ids(1, 3), Cut: [][2]machine.NodeID{{1, 2}, {2, 3}},
		Disks: disks{1: voted(multipaxosmodel.Ballot(1, 1), 1), 2: voted(multipaxosmodel.Ballot(2, 2), 1), 3: {
			multipaxos.Promised{Ballot: multipaxosmodel.Ballot(2, 2)},
			multipaxos.Voted{Votes: multipaxos.Votes{Ballot: multipaxosmodel.Ballot(2, 2), First: 1, Entries: []multipaxos.Entry{Gone(multipaxosmodel.Ballot(2, 2))}}, Chosen: 1},
		}},
		Committed: []logmodel.Entry{{Data: Gone(multipaxosmodel.Ballot(2, 2)).Data}}, Reaches: []multipaxosmodel.Situation{multipaxosmodel.OverwritingSeen},
	}),
	modelOf("MCRead", multipaxosmodel.Config{
		Nodes: 2, Phase1: 1, Phase2: 2, MaxRound: 1, Campaigning: ids(1), Reads: 1, Reaches: []multipaxosmodel.Situation{multipaxosmodel.ForwardedReadSeen},
	}),
	modelOf("MCSnapshot", multipaxosmodel.Config{
		Nodes: 2, Phase1: 2, Phase2: 1, MaxRound: 2, Campaigning: ids(1), Crashes: 1, Crashing: ids(2),
		Disks: disks{2: voted(multipaxosmodel.Ballot(1, 2), 3), 1: {
			multipaxos.Promised{Ballot: multipaxosmodel.Ballot(1, 1)},
			multipaxos.Install{Snapshot: machine.Blob{Index: 2, Handle: 1, Size: logmodel.SnapshotBytes}},
		}},
		Committed: []logmodel.Entry{{Internal: true}, {Internal: true}}, Reaches: []multipaxosmodel.Situation{multipaxosmodel.InstalledSeen},
	}),
	modelOf("MCCompaction", multipaxosmodel.Config{Nodes: 2, Phase1: 1, Phase2: 2, MaxRound: 1, Campaigning: ids(1), Commands: 1, Snapshotting: ids(1, 2)}),
	modelOf("MCTransfer", multipaxosmodel.Config{
		Nodes: 2, Phase1: 1, Phase2: 2, MaxRound: 2, Campaigning: ids(1), Transferring: ids(1), Reaches: []multipaxosmodel.Situation{multipaxosmodel.TwoLeadersSeen},
	}),
	modelOf("MCSingle", multipaxosmodel.Config{Nodes: 1, MaxRound: 3, Commands: 2, Sessions: []int{1, 1}, Reads: 1, Crashes: 1}),
	modelOf("MCCrash", multipaxosmodel.Config{Nodes: 2, Phase1: 1, Phase2: 2, MaxRound: 1, Campaigning: ids(1), Commands: 1, Crashes: 1, Crashing: ids(2)}),
	modelOf("MCStepDown", multipaxosmodel.Config{
		Nodes: 2, Phase1: 1, Phase2: 2, MaxRound: 1, Campaigning: ids(1), Commands: 1, QuorumTimeouts: true, Reaches: []multipaxosmodel.Situation{multipaxosmodel.SteppedDownSeen},
	}),
	modelOf("MCRivals", multipaxosmodel.Config{
		Nodes: 3, MaxRound: 2, Campaigning: ids(1, 2), Cut: [][2]machine.NodeID{{1, 2}}, Reads: 1, Readers: ids(1),
		Disks:   disks{1: voted(multipaxosmodel.Ballot(1, 2)), 2: voted(multipaxosmodel.Ballot(1, 2), 1), 3: voted(multipaxosmodel.Ballot(1, 2))},
		Reaches: []multipaxosmodel.Situation{multipaxosmodel.TwoLeadersSeen},
	}),
	modelOf("MCReject", multipaxosmodel.Config{
		Nodes: 2, Phase1: 1, Phase2: 2, MaxRound: 2, Campaigning: ids(1), Commands: 1,
		Disks: disks{2: {multipaxos.Promised{Ballot: multipaxosmodel.Ballot(1, 2)}}}, Reaches: []multipaxosmodel.Situation{multipaxosmodel.NotAppliedSeen},
	}),
	modelOf("MCReplace", multipaxosmodel.Config{
		Nodes: 2, Founders: 1, MaxRound: 2, Campaigning: ids(1), Changes: []multipaxos.Change{to(2)},
		Reaches: []multipaxosmodel.Situation{multipaxosmodel.ChangedSeen, multipaxosmodel.RemovedSeen},
	}),
	modelOf("MCStop", multipaxosmodel.Config{
		Nodes: 2, Phase1: 1, Phase2: 2, MaxRound: 3, Campaigning: ids(2),
		Disks:     disks{1: votedFor(multipaxosmodel.Ballot(1, 1), 1, without2), 2: votedFor(multipaxosmodel.Ballot(1, 1), 0, without2, Gone(multipaxosmodel.Ballot(1, 1)))},
		Committed: []logmodel.Entry{{Internal: true}}, Reaches: []multipaxosmodel.Situation{multipaxosmodel.StoppedSeen, multipaxosmodel.RemovedSeen},
	}),
	modelOf("MCMissedChange", multipaxosmodel.Config{
		Nodes: 2, Phase1: 1, Phase2: 2, MaxRound: 3, Campaigning: ids(2),
		Disks: disks{
			1: append(votedFor(multipaxosmodel.Ballot(1, 1), 1, without2), multipaxos.Promised{Ballot: multipaxosmodel.Ballot(2, 1), Chosen: 1},
				multipaxos.Voted{Votes: multipaxos.Votes{Ballot: multipaxosmodel.Ballot(2, 1), First: 2, Entries: []multipaxos.Entry{{}}}, Chosen: 2}),
			2: votedFor(multipaxosmodel.Ballot(1, 1), 0, without2),
		},
		Committed: []logmodel.Entry{{Internal: true}, {Internal: true}}, Reaches: []multipaxosmodel.Situation{multipaxosmodel.RemovedSeen},
	}),
	modelOf("MCRemove", multipaxosmodel.Config{
		Nodes: 2, Phase1: 1, Phase2: 2, MaxRound: 1, Campaigning: ids(1), Changes: []multipaxos.Change{to(1)}, Snapshotting: ids(1),
		Reaches: []multipaxosmodel.Situation{multipaxosmodel.ChangedSeen, multipaxosmodel.RemovedSeen},
	}),
	modelOf("MCLease", multipaxosmodel.Config{
		Nodes: 2, Phase1: 1, Phase2: 2, MaxRound: 1, Lease: 3, Drift: 2, ClocksApart: 1, MaxClock: 3, Campaigning: ids(1), Reads: 1, Readers: ids(1), MaxReadRounds: 2,
		Reaches: []multipaxosmodel.Situation{multipaxosmodel.LeaseSeen},
	}),
	deep("MCLeaseEnds", multipaxosmodel.Config{
		Nodes: 2, Phase1: 1, Phase2: 2, MaxRound: 2, Lease: 3, Drift: 2, ClocksApart: 1, MaxClock: 6,
		Reaches: []multipaxosmodel.Situation{multipaxosmodel.LeaseSeen, multipaxosmodel.TwoLeadersSeen},
	}),
	deep("MCLeaseTransfer", multipaxosmodel.Config{
		Nodes: 2, Phase1: 1, Phase2: 2, MaxRound: 2, Campaigning: ids(1), Transferring: ids(1), Heartbeats: true, MaxReadRounds: 2, Lease: 3, Drift: 2, ClocksApart: 1, MaxClock: 3,
		Reaches: []multipaxosmodel.Situation{multipaxosmodel.LeaseSeen, multipaxosmodel.TwoLeadersSeen},
	}),
	deep("MCLeaseCrash", multipaxosmodel.Config{
		Nodes: 2, Phase1: 1, Phase2: 2, MaxRound: 1, Lease: 3, Drift: 2, ClocksApart: 1, MaxClock: 6, Crashes: 1, Crashing: ids(2),
		Reaches: []multipaxosmodel.Situation{multipaxosmodel.LeaseSeen},
	}),
	deep("MCLeaseChange", multipaxosmodel.Config{
		Nodes: 2, Founders: 1, MaxRound: 2, Campaigning: ids(1), Changes: []multipaxos.Change{to(2)}, Reads: 1, Readers: ids(1), MaxReadRounds: 2, Lease: 3, Drift: 2, ClocksApart: 1, MaxClock: 3,
		Reaches: []multipaxosmodel.Situation{multipaxosmodel.LeaseSeen, multipaxosmodel.ChangedSeen},
	}),
	deep("MCLost", multipaxosmodel.Config{
		Nodes: 3, Lost: ids(3), MaxRound: 2, Campaigning: ids(1),
		Disks:     disks{1: voted(multipaxosmodel.Ballot(1, 2)), 2: voted(multipaxosmodel.Ballot(1, 2), 1)},
		Committed: []logmodel.Entry{{Data: Gone(multipaxosmodel.Ballot(1, 2)).Data}}, Reaches: []multipaxosmodel.Situation{multipaxosmodel.SeatedSeen},
	}),
	deep("MCHandOver", multipaxosmodel.Config{
		Nodes: 2, Founders: 1, MaxRound: 3, Commands: 1, Changes: []multipaxos.Change{to(2)},
		Reaches: []multipaxosmodel.Situation{multipaxosmodel.JoinerLeadsSeen},
	}),
	deep("MCChangeCrash", multipaxosmodel.Config{
		Nodes: 2, Founders: 1, MaxRound: 2, Campaigning: ids(1), Crashes: 1, Crashing: ids(1, 2), Changes: []multipaxos.Change{{Members: replog.Voters(1, 2), Phase2: 1}},
		Reaches: []multipaxosmodel.Situation{multipaxosmodel.ChangedSeen},
	}),
	deep("MCLearner", multipaxosmodel.Config{
		Nodes: 2, Founders: 1, MaxRound: 2, Campaigning: ids(1), Changes: []multipaxos.Change{{Members: []replog.Member{{ID: 1}, {ID: 2, Kind: replog.Learner}}}},
		Reaches: []multipaxosmodel.Situation{multipaxosmodel.ChangedSeen},
	}),
	deep("MCJoinSnapshot", multipaxosmodel.Config{
		Nodes: 2, Founders: 1, MaxRound: 2, Campaigning: ids(1), Crashes: 1, Crashing: ids(2),
		Disks: disks{1: append(voted(multipaxosmodel.Ballot(1, 1)), multipaxos.Install{
			Snapshot: machine.Blob{Index: 1, Handle: 1, Size: logmodel.SnapshotBytes}, Roster: with2.Data,
		})},
		Committed: []logmodel.Entry{{Internal: true}}, Reaches: []multipaxosmodel.Situation{multipaxosmodel.InstalledSeen},
	}),
	deep("MCTwoChanges", multipaxosmodel.Config{
		Nodes: 2, Founders: 1, MaxRound: 2, Campaigning: ids(1), Changes: []multipaxos.Change{to(1, 2), to(1)},
		Reaches: []multipaxosmodel.Situation{multipaxosmodel.RemovedSeen},
	}),
	deep("MCTakeOver", multipaxosmodel.Config{
		Nodes: 2, Phase1: 2, Phase2: 1, MaxRound: 2, Campaigning: ids(1), Transferring: ids(1), Commands: 1, Reaches: []multipaxosmodel.Situation{multipaxosmodel.TakenOverSeen},
	}),
	deep("MCThree", multipaxosmodel.Config{Nodes: 3, MaxRound: 1, Campaigning: ids(1), Commands: 1}),
	deep("MCThreeElection", multipaxosmodel.Config{Nodes: 3, MaxRound: 1, Campaigning: ids(1, 2), Reaches: []multipaxosmodel.Situation{multipaxosmodel.TwoLeadersSeen}}),
	deep("MCTwoAttempts", multipaxosmodel.Config{Nodes: 2, Phase1: 2, Phase2: 1, MaxRound: 1, LeaderTimeouts: true, Commands: 1, Attempts: 2}),
}
