package paxoscommittest

import "github.com/tenet-go/tenet/machine"

// Model is a configuration that is explored in code and, under the same name, in
// spec/paxoscommit.
type Model struct {
	Name   string
	Config Config
	// Deep means that only tenet verify --deep searches the model. Tests and
	// mutation tests skip it too, unless it is Tested.
	Deep, Tested bool
}

type (
	ids    = []machine.NodeID
	scopes = [][]machine.NodeID
	links  = [][2]machine.NodeID
)

// Models are the configurations in which the code is compared with its
// specification.
var Models = []Model{
	// Two participants that may only read, give up and forget.
	{Name: "MCBranches", Config: Config{
		Nodes: 2, Acceptors: ids{2}, Scopes: scopes{{1, 2}}, ReadOnly: true, Forget: true,
		Bounds:   &Bounds{Abandon: true, Overlap: true},
		Expected: []string{Commits, AbortsAfterVote},
	}},
	// The coordinator dies for ever, and one of three acceptors is never heard of.
	{Name: "MCLeaderDies", Config: Config{
		Nodes: 4, Acceptors: ids{2, 3, 4}, Scopes: scopes{{2}}, Crashes: 1, Crashing: ids{1},
		Bounds:   &Bounds{Takers: ids{2}, MaxRound: 1, Abandon: true, Cut: links{{1, 4}, {2, 4}}, Mortal: ids{1}},
		Expected: []string{NobodyStaysInDoubt, BranchesEnd, ClientsAreTold, Commits, CommitsWithoutIt, AbortsWithoutIt, InstancesDiffer},
	}},
	// The acceptor forgets while a participant takes over and a client asks.
	{Name: "MCForgetting", Config: Config{
		Nodes: 2, Acceptors: ids{2}, Scopes: scopes{{2}}, Resolvers: ids{2},
		Bounds:   &Bounds{Takers: ids{2}, MaxRound: 1, Abandon: true, Horizon: true},
		Expected: []string{NobodyStaysInDoubt, BranchesEnd, ClientsAreTold, AllIsForgotten, ForgetsCommit, IsToldUnknown},
	}},
	// The coordinator loses a transaction in a crash, and its horizon passes a participant in doubt.
	{Name: "MCOrphan", Deep: true, Tested: true, Config: Config{
		Nodes: 2, Acceptors: ids{2}, Scopes: scopes{{2}}, Crashes: 1, Crashing: ids{1},
		Bounds:   &Bounds{Takers: ids{2}, MaxRound: 1, Horizon: true},
		Expected: []string{NobodyStaysInDoubt, Commits, ForgetsCommit, ForgetsWhileInDoubt},
	}},
	// The coordinator is the participant, and is asked for its horizon while it writes its commit.
	{Name: "MCOwnBranch", Config: Config{
		Nodes: 2, Acceptors: ids{2}, Scopes: scopes{{1}}, Crashes: 1, Crashing: ids{1},
		Bounds:   &Bounds{Horizon: true, Overlap: true},
		Expected: []string{Commits, ForgetsCommit, CrashesInDoubt},
	}},
	// Either node crashes at any moment, also while it writes.
	{Name: "MCCrash", Config: Config{
		Nodes: 2, Acceptors: ids{2}, Scopes: scopes{{2}}, Crashes: 1,
		Bounds:   &Bounds{Takers: ids{2}, MaxRound: 2, Overlap: true},
		Expected: []string{NobodyStaysInDoubt, Commits, AbortsAfterVote, CrashesInDoubt},
	}},
	// Two leaders outbid each other.
	{Name: "MCDuel", Deep: true, Tested: true, Config: Config{
		Nodes: 2, Acceptors: ids{2}, Scopes: scopes{{1}}, Resolvers: ids{2},
		Bounds:   &Bounds{Takers: ids{1}, MaxRound: 2},
		Expected: []string{Commits, AbortsAfterVote, IsOutbid},
	}},
	// Two transactions, their names and their horizon, through a crash.
	{Name: "MCTwoTransactions", Deep: true, Tested: true, Config: Config{
		Nodes: 1, Acceptors: ids{1}, Scopes: scopes{{1}, {1}}, Crashes: 1,
		Bounds:   &Bounds{Horizon: true},
		Expected: []string{Commits, CrashesInDoubt, ForgetsCommit},
	}},
	// Ballot 0 and a second leader hear of different majorities of three acceptors.
	{Name: "MCMajorities", Config: Config{
		Nodes: 3, Acceptors: ids{1, 2, 3}, Scopes: scopes{{1}}, Resolvers: ids{3},
		Bounds:   &Bounds{MaxRound: 1, Cut: links{{3, 1}}},
		Expected: []string{Commits, IsToldAborted},
	}},
	// The participant is configured as the only acceptor, and ignores the others.
	{Name: "MCMisconfigured", Config: Config{
		Nodes: 3, Acceptors: ids{1, 2, 3}, Misconfigured: map[machine.NodeID][]machine.NodeID{3: {3}}, Scopes: scopes{{3}},
		Bounds:   &Bounds{Takers: ids{1, 3}, MaxRound: 1, Abandon: true},
		Expected: []string{BranchesEnd, ClientsAreTold, IgnoresOtherAcceptors},
	}},
	// Three acceptors, of which one is the coordinator and dies for ever.
	{Name: "MCThreeNodes", Deep: true, Config: Config{
		Nodes: 3, Acceptors: ids{1, 2, 3}, Scopes: scopes{{3}}, Crashes: 1, Crashing: ids{1},
		Bounds:   &Bounds{Takers: ids{3}, MaxRound: 1, Mortal: ids{1}},
		Expected: []string{NobodyStaysInDoubt, Commits, CommitsWithoutIt, AbortsWithoutIt, InstancesDiffer},
	}},
	// The coordinator and an acceptor die for ever, each at any moment. The acceptors are alike.
	{Name: "MCFiveNodes", Deep: true, Config: Config{
		Nodes: 5, Acceptors: ids{3, 4, 5}, Scopes: scopes{{2}}, Crashes: 2, Crashing: ids{1, 3},
		Bounds:   &Bounds{Takers: ids{2}, MaxRound: 1, Mortal: ids{1, 3}},
		Expected: []string{NobodyStaysInDoubt, Commits, CommitsWithoutIt, AbortsWithoutIt, InstancesDiffer},
	}},
	// Two leaders of higher ballots at three acceptors.
	{Name: "MCTwoLeaders", Deep: true, Config: Config{
		Nodes: 3, Acceptors: ids{1, 2, 3}, Scopes: scopes{{1}}, Resolvers: ids{3},
		Bounds:   &Bounds{Takers: ids{1}, MaxRound: 1, Cut: links{{1, 3}}},
		Expected: []string{Commits, AbortsAfterVote, IsOutbid},
	}},
	// Both nodes take over and the acceptor forgets, through a crash.
	{Name: "MCRecovery", Deep: true, Config: Config{
		Nodes: 2, Acceptors: ids{2}, Scopes: scopes{{2}}, Crashes: 1,
		Bounds:   &Bounds{Takers: ids{1, 2}, MaxRound: 1, Abandon: true, Horizon: true},
		Expected: []string{Commits, CrashesInDoubt, ForgetsCommit, ForgetsWhileInDoubt},
	}},
}
