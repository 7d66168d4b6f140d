package paxoscommit_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/twopcmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
)

// Both protocols get the same schedule: two participants vote yes, and the
// coordinator dies for ever before it has heard of a vote.
func TestScenarioT01_TwoPhaseCommitBlocksAndPaxosCommitDoesNot(t *testing.T) {
	t.Run("two-phase commit", func(t *testing.T) {
		system, err := twopcmodel.System(twopcmodel.Config{Participants: 2, Scopes: [][]machine.NodeID{{1, 2}}, Crashes: 1})
		s := tell(t, system, err)
		s.do("persist 0", "ask begin", "ask enlist .* at 1", "ask enlist .* at 2", "ask commit")
		s.settle("deliver vote")
		s.do("crash 0")

		// Whatever happens without the coordinator, both stay in doubt.
		system.Guard = func(_ *explore.Node, e explore.Event) bool { return e.Kind != explore.Recover }
		seen := map[string]bool{}
		for todo := []*explore.World{s.world}; len(todo) > 0; todo = todo[1:] {
			for _, n := range todo[0].Nodes[1:] {
				require.Equal(t, twopc.BranchPrepared, n.Machine.(*twopc.Participant).State(twopc.Txn{Epoch: 1, Number: 1}))
			}
			for _, step := range system.Transitions(todo[0]) {
				if key := string(step.World.AppendTo(nil)); !seen[key] {
					seen[key], todo = true, append(todo, step.World)
				}
			}
		}
		require.Len(t, seen, 4, "each participant has asked the other, or not yet")
	})
	for _, acceptor := range []string{"4", "5", "6"} {
		t.Run("Paxos Commit, also without acceptor "+acceptor, func(t *testing.T) {
			s := inDoubt(t)
			s.do("crash 1", "crash "+acceptor)
			s.settle()
			s.requireBranches(twopc.BranchPrepared, 2, 3)
			s.takeOver(3)
			s.requireBranches(twopc.BranchCommitted, 2, 3)
		})
	}
}

func TestScenarioT01_WithoutVotesTheTakeoverAborts(t *testing.T) {
	s := inDoubt(t)
	s.do("crash 1", "crash 4")
	s.lose("deliver vote")
	s.takeOver(2)
	s.requireBranches(twopc.BranchAborted, 2, 3)
}

func TestScenarioT01_ANodeWithoutABranchFinishes(t *testing.T) {
	s := inDoubt(t)
	s.do("crash 1")
	s.settle()
	s.do("ask resolve .* at 4")
	s.settle()
	s.requireBranches(twopc.BranchCommitted, 2, 3)
	require.Contains(t, s.said, "4: ended 1/1.1 by commit")
}

func TestScenarioT02_WhatAMajorityAcceptedStaysCommitted(t *testing.T) {
	s := inDoubt(t)
	s.lose("vote .* at 6")
	s.settle("deliver report")
	s.lose("deliver report")
	s.do("crash 1", "crash 4", "crash 5", "recover 5", "recover 1") // nobody knows of the commit
	s.takeOver(1)
	s.requireBranches(twopc.BranchCommitted, 2, 3)
}

func TestScenarioT02_VotesAtDifferentAcceptorsAddUp(t *testing.T) {
	s := inDoubt(t)
	s.lose("at 4 from 2", "at 5 from 3", "at 6")
	s.settle()
	s.takeOver(2, "at 6")
	s.requireBranches(twopc.BranchCommitted, 2, 3)
}

func TestScenarioT03_LateVotesAndPreparesChangeNothing(t *testing.T) {
	s := asked(t)
	s.settle("prepare .* at 3", "deliver vote")
	s.takeOver(2, "prepare .* at 3", "deliver vote", "deliver decision")
	s.requireBranches(twopc.BranchAborted, 2)
	s.settle("deliver decision") // node 3 prepares, and all votes arrive
	require.Equal(t, paxoscommit.Voting, s.machine(1).Phase(first))
	s.settle()
	s.requireBranches(twopc.BranchAborted, 2, 3)
	s.do("deliver prepare .* at 3")
	s.requireBranches(twopc.BranchAborted, 3)
}

func TestScenarioT04_LocksAndWorkAreRestored(t *testing.T) {
	s := inDoubt(t)
	s.do("crash 2", "recover 2")
	require.Contains(t, s.said, `2: restore 1/1.1, work "work of client 1"`)
	s.settle()
	require.Contains(t, s.said, `2: commit 1/1.1, work "work of client 1"`)
	s.said = nil
	s.do("crash 2", "recover 2")
	require.Equal(t, []string{`2: commit 1/1.1, work "work of client 1"`}, s.said)
}

func TestScenarioT05_TheClientWaitsForAMajorityOfDisks(t *testing.T) {
	s := asked(t)
	s.settle("persist [56]")
	require.NotContains(t, s.said, "1: ended 1/1.1 by commit")
	s.settle("persist 6")
	require.Contains(t, s.said, "1: ended 1/1.1 by commit")
}

func TestScenarioT06_NothingIsForgottenWhileOneIsInDoubt(t *testing.T) {
	s := asked(t)
	s.settle("decision .* at 3")
	s.lose("decision")
	s.sweep()
	require.Len(t, s.machine(4).Reports(), 1)

	s.do("crash 1", "recover 1") // it must learn the commit again
	s.sweep()
	require.Len(t, s.machine(4).Reports(), 1)
	s.takeOver(1, "decision .* at 3")
	s.lose("decision")
	s.requireBranches(twopc.BranchPrepared, 3)
	s.takeOver(1) // which only sends the decision again
	s.requireBranches(twopc.BranchCommitted, 2, 3)
	s.sweep()
	require.Empty(t, s.machine(4).Reports())
}

func TestScenarioT06_TheHorizonWaitsForAllDisks(t *testing.T) {
	s := asked(t)
	s.settle("deliver decision")
	s.settle("persist 2") // node 2 commits, and a crash would put it in doubt again
	s.sweep("persist 2")
	require.Len(t, s.machine(4).Reports(), 1)
	s.settle("persist 1") // the end record is in flight
	s.sweep("persist 1")
	require.Len(t, s.machine(4).Reports(), 1)
	s.settle()
	require.Empty(t, s.machine(4).Reports())
}

func TestScenarioT07_AParticipantThatHasForgottenDoesNotSayAbort(t *testing.T) {
	s := asked(t)
	s.settle("report .* at 1")
	s.takeOver(2, " at [13] ")
	s.lose("deliver") // only node 2 knows of the commit
	s.do("ask forget .* at 2", "deliver prepare .* at 2")
	s.settle()
	s.takeOver(3)
	s.requireBranches(twopc.BranchCommitted, 3)
}

func TestScenarioT08_APromiseShutsOutLaterVotes(t *testing.T) {
	s := inDoubt(t)
	s.takeOver(2, "deliver vote", "deliver proposal")
	s.settle("deliver proposal") // between the leader's check and its resolution
	require.Empty(t, s.machine(4).Reports()[0].Yes)
	s.requireBranches(twopc.BranchPrepared, 2, 3)
	s.settle()
	s.requireBranches(twopc.BranchAborted, 2, 3)
}

func TestScenarioT09_ACommitIsRepeatedAfterItWasForgotten(t *testing.T) {
	s := asked(t)
	s.settle("deliver ack")
	s.lose("deliver ack")
	s.do("ask forget .* at 2", "ask forget .* at 3")
	s.settle()
	s.said = nil
	s.takeOver(1)
	require.Empty(t, s.said)
	require.Empty(t, s.machine(1).Transactions())
}

func TestScenarioT10_AMajorityOfVotersIsNotEnough(t *testing.T) {
	s := enlisted(t)
	s.do("crash 3", "recover 3", "ask commit")
	s.settle()
	s.requireBranches(twopc.BranchPrepared, 2)
	s.takeOver(1)
	s.requireBranches(twopc.BranchAborted, 2)
	require.Contains(t, s.said, "1: ended 1/1.1 by abort")
}

func TestScenarioT10_NoVotesAreNotAllVotes(t *testing.T) {
	s := inDoubt(t)
	s.lose("deliver vote")
	s.do("ask resolve .* at 4") // which does not know the voters
	s.settle()
	s.requireBranches(twopc.BranchAborted, 2, 3)
}

func TestScenarioT10_OneNoAbortsWithoutABallot(t *testing.T) {
	s := enlisted(t)
	s.do("fire work .* at 3", "ask commit")
	s.settle()
	s.requireBranches(twopc.BranchAborted, 2, 3)
	require.Zero(t, s.machine(1).Round())
}

func TestScenarioT13_WhatIsGoneIsNotReportedAsAborted(t *testing.T) {
	s := asked(t)
	s.settle()
	s.sweep()
	s.said = nil
	s.do("ask resolve .* at 1", "ask resolve .* at 4")
	s.settle()
	require.Equal(t, []string{"1: ended 1/1.1 by commit", "4: ended 1/1.1 by unknown"}, s.said)
}

// Acceptor 4 has all votes of ballot 0 and has promised ballot 1.3. Ballot 1.2
// has chosen abort at the others. The order of the promises does not matter.
func TestScenarioP01_TheHighestAcceptedBallotCounts(t *testing.T) {
	for _, order := range [][2]string{{"4", "5"}, {"5", "4"}} {
		s := inDoubt(t)
		s.lose("vote .* at [56]")
		s.settle()
		s.takeOver(2, "at 4", "deliver decision")
		s.requireBranches(twopc.BranchAborted, 2)
		s.lose("deliver")
		s.takeOver(3, "deliver report")
		s.do("promised 1.3.* from "+order[0], "promised 1.3.* from "+order[1])
		s.settle()
		s.requireBranches(twopc.BranchAborted, 3)
	}
}

func TestScenarioP04_AReportCountsOnce(t *testing.T) {
	s := asked(t)
	s.settle("report .* from [56]")
	s.do("report .* from 4", "report .* from 4")
	require.Equal(t, paxoscommit.Voting, s.machine(1).Phase(first))
}

// Acceptor 6 accepts abort in ballot 1.3, whose claim it has never seen. The older
// proposal of commit must not replace that.
func TestScenarioP05_AcceptingRaisesThePromise(t *testing.T) {
	s := inDoubt(t)
	s.lose("vote .* at [56]")
	s.settle()
	s.takeOver(2, "at 6", "deliver proposal")
	s.lose("deliver")
	s.do("fire retry .* at 3", "persist 3")
	s.settle("claim .* at 4", "deliver decision")
	s.requireBranches(twopc.BranchAborted, 3)
	s.do("proposal .* 1.2.* at 4")
	require.Equal(t, twopc.Aborted, s.machine(4).Reports()[0].Outcome())
}

func TestScenarioP06_ARestartedLeaderTakesANewBallot(t *testing.T) {
	s := inDoubt(t)
	s.takeOver(2, "deliver")
	s.do("crash 2", "recover 2", "fire retry .* at 2")
	require.Equal(t, "2.2", s.machine(2).Leads()[0].Ballot.String())
}

// The coordinator dies before its record is durable, so its horizon passes the
// transaction. The old messages must not bring it back.
func TestScenarioP08_WhatIsForgottenStaysForgotten(t *testing.T) {
	s := asked(t)
	s.settle("persist 1")
	s.do("crash 1, keeping 0", "recover 1")
	s.sweep()
	s.do("crash 4", "recover 4", "vote .* at 4 from 2")
	s.takeOver(2)
	s.takeOver(3)
	s.requireBranches(twopc.BranchAborted, 2, 3)
	for _, id := range (ids{4, 5, 6}) {
		require.Empty(t, s.machine(id).Reports())
	}
}

func TestScenarioP12_LostClaimsAndProposalsAreSentAgain(t *testing.T) {
	s := inDoubt(t)
	s.lose("deliver")
	s.takeOver(2, "deliver claim")
	s.lose("deliver")
	s.takeOver(2, "deliver proposal")
	s.lose("deliver")
	s.takeOver(2)
	s.requireBranches(twopc.BranchAborted, 2, 3)
	require.EqualValues(t, 1, s.machine(2).Round())
}

func TestScenarioP13_LeadersThatAreOutbidWaitLonger(t *testing.T) {
	s := inDoubt(t)
	s.lose("deliver")
	s.takeOver(2, "deliver proposal")
	for duel := range uint8(paxoscommit.MaxBackoff + 2) {
		for _, id := range (ids{3, 2}) {
			s.takeOver(id, "deliver proposal")
			s.settle("proposal .* from " + string('0'+rune(id)))
		}
		require.Equal(t, min(duel+1, paxoscommit.MaxBackoff), s.machine(2).Leads()[0].Backoff)
	}
	least, most := s.system.Protocol.(machine.Timed).Timeout(s.node(2).Timers[0])
	require.Equal(t, 64*least, most)
}

// Ballots 1.2 and 1.3 have the same round.
func TestScenarioP16_TheNodeIsPartOfTheBallot(t *testing.T) {
	s := inDoubt(t)
	s.lose("deliver")
	s.takeOver(2, "deliver proposal")
	s.takeOver(3, "deliver proposal")
	s.settle("proposal .* from 3")
	s.requireBranches(twopc.BranchPrepared, 2, 3)
}
