package multipaxos_test

import (
	"testing"

	"github.com/cockroachdb/datadriven"
)

// Each scenario of mutants/scenarios.md is a transcript in testdata. The transcripts
// are written again by go test ./multipaxos -run Scenario -rewrite.

func TestScenarioP01_VotesKeepTheirBallots(t *testing.T)                   { scenario(t, "P01.txt") }
func TestScenarioP02_APromiseOutlivesOlderVotes(t *testing.T)              { scenario(t, "P02.txt") }
func TestScenarioP03_APromiseTellsOfVotesOnTheirWayToTheDisk(t *testing.T) { scenario(t, "P03.txt") }
func TestScenarioP04_AnAcceptorCountsOnceForEachSlot(t *testing.T)         { scenario(t, "P04.txt") }
func TestScenarioP05_AnAcceptRaisesThePromise(t *testing.T)                { scenario(t, "P05.txt") }
func TestScenarioP06_ARestartedNodeTakesAnotherBallot(t *testing.T)        { scenario(t, "P06.txt") }
func TestScenarioP07_AReadWaitsForWhatPhaseOneHasFound(t *testing.T)       { scenario(t, "P07.txt") }
func TestScenarioP08_WhoLacksRemovedVotesIsNotSupported(t *testing.T)      { scenario(t, "P08.txt") }
func TestScenarioP09_TheLogMovesBeforeTheOldVotersLeave(t *testing.T)      { scenario(t, "P09.txt") }
func TestScenarioP10_NewStorageCountsOnlyWithASeat(t *testing.T)           { scenario(t, "P10.txt") }
func TestScenarioP11_PromisesAreMergedBySlot(t *testing.T)                 { scenario(t, "P11.txt") }
func TestScenarioP12_LostQuestionsAreAskedAgain(t *testing.T)              { scenario(t, "P12.txt") }
func TestScenarioP13_TheHigherBallotWins(t *testing.T)                     { scenario(t, "P13.txt") }
func TestScenarioP14_ALeaderFillsGaps(t *testing.T)                        { scenario(t, "P14.txt") }
func TestScenarioP16_BallotsOfOneRoundDiffer(t *testing.T)                 { scenario(t, "P16.txt") }
func TestScenarioP17_ADecisionOutlivesWhoKnowsIt(t *testing.T)             { scenario(t, "P17.txt") }
func TestScenarioP18_ANodeCatchesUpBeforeItVotes(t *testing.T)             { scenario(t, "P18.txt") }
func TestScenarioP20_ABallotStopsAtTheNextRoster(t *testing.T)             { scenario(t, "P20.txt") }
func TestScenarioP21_ALeaseNeedsNoMajority(t *testing.T)                   { scenario(t, "P21-lease.txt") }
func TestScenarioP21_PhaseTwoNeedsNoMajority(t *testing.T)                 { scenario(t, "P21.txt") }
func TestScenarioP22_ALeaseEndsBeforeAnotherNodeLeads(t *testing.T)        { scenario(t, "P22-lease.txt") }
func TestScenarioP22_ALeaseEndsWithATransfer(t *testing.T)                 { scenario(t, "P22-transfer.txt") }
func TestScenarioP22_ProposalsOutliveTheLead(t *testing.T)                 { scenario(t, "P22.txt") }
func TestALeaseOutlivesARestart(t *testing.T)                              { scenario(t, "lease-restart.txt") }
func TestTooMuchDriftMakesAReadStale(t *testing.T)                         { scenario(t, "lease-drift.txt") }

func scenario(t *testing.T, file string) {
	t.Helper()
	var s story
	datadriven.RunTest(t, "testdata/"+file, s.run)
}
