package multipaxostest

import (
	"github.com/tenet-go/tenet/internal/check/protocols/multipaxosmodel"
	"github.com/tenet-go/tenet/multipaxos"
)

// reduced are the models that are searched with all reductions. The
// specification has no models of their size.
var reduced = []Model{
	// The settings of replicated.MultiPaxos: majorities, default limits.
	{Name: "shipped", Config: multipaxosmodel.Config{
		Name: "shipped", Nodes: 3, MaxRound: 1, Campaigning: ids(1), Heartbeats: true, LeaderTimeouts: true, QuorumTimeouts: true, Commands: 1,
		Reaches: []multipaxosmodel.Situation{multipaxosmodel.SteppedDownSeen},
	}},
	modelOf("leader-change", multipaxosmodel.Config{
		Nodes: 3, MaxRound: 1, Campaigning: ids(1, 2), LeaderTimeouts: true, Commands: 1, Reaches: []multipaxosmodel.Situation{multipaxosmodel.TwoLeadersSeen, multipaxosmodel.InheritedSeen},
	}),
	modelOf("read-in-change", multipaxosmodel.Config{
		Nodes: 3, MaxRound: 2, Campaigning: ids(1), Reads: 1, Readers: ids(1), Changes: []multipaxos.Change{to(1, 2)},
		Reaches: []multipaxosmodel.Situation{multipaxosmodel.ReadInChangeSeen, multipaxosmodel.ChangedSeen},
	}),
	deep("whole", multipaxosmodel.Config{
		Nodes: 3, MaxRound: 2, Campaigning: ids(1, 2), LeaderTimeouts: true, Commands: 1,
		Reaches: []multipaxosmodel.Situation{multipaxosmodel.TwoLeadersSeen, multipaxosmodel.InheritedSeen},
	}),
	deep("whole-crash", multipaxosmodel.Config{
		Nodes: 3, MaxRound: 2, Campaigning: ids(1, 2), LeaderTimeouts: true, Commands: 1, Crashes: 1,
		Reaches: []multipaxosmodel.Situation{multipaxosmodel.TwoLeadersSeen, multipaxosmodel.InheritedSeen},
	}),
}
