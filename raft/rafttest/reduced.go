package rafttest

import (
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/rsm/replog"
)

// reduced are the models that are searched with all reductions. The
// specification has no models of their size.
var reduced = []Model{
	// The settings of replicated.Raft: pre-vote, check-quorum, default limits.
	{Name: "shipped", Config: raftmodel.Config{
		Name: "shipped", Nodes: 3, MaxTerm: 1, Campaigning: ids(1), PreVote: all, CheckQuorum: all, LeaderTimeouts: true, Commands: 1,
		Reaches: []raftmodel.Situation{raftmodel.PreCandidateSeen, raftmodel.SteppedDownSeen, raftmodel.EverybodyHasSeen},
	}},
	modelOf("leader-change", false, raftmodel.Config{
		Nodes: 3, MaxTerm: 2, Campaigning: ids(1, 2), Commands: 1, Prompt: true, MaxEntries: wholeLog,
		Reaches: []raftmodel.Situation{raftmodel.InheritedSeen, raftmodel.ToldNotAppliedSeen},
	}),
	modelOf("read-in-change", false, raftmodel.Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1), Reads: 1, Readers: ids(1), Changes: [][]replog.Member{voters(1, 2)}, ChangeUntil: 1,
		Prompt: true, MaxEntries: wholeLog, Reaches: []raftmodel.Situation{raftmodel.ReadInChangeSeen, raftmodel.ChangedSeen},
	}),
	modelOf("whole", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 2, Campaigning: ids(1, 2), Commands: 1,
		Reaches: []raftmodel.Situation{raftmodel.TwoLeadersSeen, raftmodel.InheritedSeen, raftmodel.OverwritingSeen, raftmodel.ToldNotAppliedSeen, raftmodel.EverybodyHasSeen},
	}),
	modelOf("whole-crash", true, raftmodel.Config{
		Nodes: 3, MaxTerm: 2, Campaigning: ids(1, 2), Commands: 1, Crashes: 1,
		Reaches: []raftmodel.Situation{raftmodel.TwoLeadersSeen, raftmodel.InheritedSeen, raftmodel.OverwritingSeen, raftmodel.ToldNotAppliedSeen, raftmodel.EverybodyHasSeen},
	}),
}
