package rafttest

import "github.com/tenet-go/tenet/rsm/replog"

// reduced are the models that are searched with all reductions. The
// specification has no models of their size.
var reduced = []Model{
	// The settings of replicated.Raft: pre-vote, check-quorum, default limits.
	{Name: "shipped", Config: Config{
		Name: "shipped", Nodes: 3, MaxTerm: 1, Campaigning: ids(1), PreVote: all, CheckQuorum: all, LeaderTimeouts: true, Commands: 1,
		Reaches: []Situation{PreCandidateSeen, SteppedDownSeen, EverybodyHasSeen},
	}},
	modelOf("leader-change", false, Config{
		Nodes: 3, MaxTerm: 2, Campaigning: ids(1, 2), Commands: 1, Prompt: true, MaxEntries: wholeLog,
		Reaches: []Situation{InheritedSeen, ToldNotAppliedSeen},
	}),
	modelOf("read-in-change", false, Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1), Reads: 1, Readers: ids(1), Changes: [][]replog.Member{voters(1, 2)}, ChangeUntil: 1,
		Prompt: true, MaxEntries: wholeLog, Reaches: []Situation{ReadInChangeSeen, ChangedSeen},
	}),
	modelOf("whole", true, Config{
		Nodes: 3, MaxTerm: 2, Campaigning: ids(1, 2), Commands: 1,
		Reaches: []Situation{TwoLeadersSeen, InheritedSeen, OverwritingSeen, ToldNotAppliedSeen, EverybodyHasSeen},
	}),
	modelOf("whole-crash", true, Config{
		Nodes: 3, MaxTerm: 2, Campaigning: ids(1, 2), Commands: 1, Crashes: 1,
		Reaches: []Situation{TwoLeadersSeen, InheritedSeen, OverwritingSeen, ToldNotAppliedSeen, EverybodyHasSeen},
	}),
}
