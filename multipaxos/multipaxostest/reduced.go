package multipaxostest

import "github.com/tenet-go/tenet/multipaxos"

// reduced are the models that are searched with all reductions. The
// specification has no models of their size.
var reduced = []Model{
	// The settings of replicated.MultiPaxos: majorities, default limits.
	{Name: "shipped", Config: Config{
		Name: "shipped", Nodes: 3, MaxRound: 1, Campaigning: ids(1), Heartbeats: true, LeaderTimeouts: true, QuorumTimeouts: true, Commands: 1,
		Reaches: []Situation{SteppedDownSeen},
	}},
	modelOf("leader-change", Config{
		Nodes: 3, MaxRound: 1, Campaigning: ids(1, 2), LeaderTimeouts: true, Commands: 1, Reaches: []Situation{TwoLeadersSeen, InheritedSeen},
	}),
	modelOf("read-in-change", Config{
		Nodes: 3, MaxRound: 2, Campaigning: ids(1), Reads: 1, Readers: ids(1), Changes: []multipaxos.Change{to(1, 2)},
		Reaches: []Situation{ReadInChangeSeen, ChangedSeen},
	}),
	deep("whole", Config{
		Nodes: 3, MaxRound: 2, Campaigning: ids(1, 2), LeaderTimeouts: true, Commands: 1,
		Reaches: []Situation{TwoLeadersSeen, InheritedSeen},
	}),
	deep("whole-crash", Config{
		Nodes: 3, MaxRound: 2, Campaigning: ids(1, 2), LeaderTimeouts: true, Commands: 1, Crashes: 1,
		Reaches: []Situation{TwoLeadersSeen, InheritedSeen},
	}),
}
