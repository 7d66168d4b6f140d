package paxos_test

import (
	"testing"

	"github.com/cockroachdb/datadriven"
)

// Each scenario of mutants/scenarios.md is a transcript in testdata. The transcripts
// are written again by go test ./paxos -run Scenario -rewrite. P15 is in package
// quorum, and the remedy of P13 also in paxostest, because it needs time.

func TestScenarioP01_PromisedAndAcceptedAreTwoBallots(t *testing.T)           { scenario(t, "P01.txt") }
func TestScenarioP02_AVoteDoesNotLowerThePromise(t *testing.T)                { scenario(t, "P02.txt") }
func TestScenarioP03_APromiseTellsOfAVoteOnItsWayToTheDisk(t *testing.T)      { scenario(t, "P03.txt") }
func TestScenarioP04_AnAcceptorCountsOnce(t *testing.T)                       { scenario(t, "P04.txt") }
func TestScenarioP05_AVoteIsAPromise(t *testing.T)                            { scenario(t, "P05.txt") }
func TestScenarioP06_ARestartedProposerTakesAnotherBallot(t *testing.T)       { scenario(t, "P06.txt") }
func TestScenarioP10_AnAcceptorThatLostItsDiskIsSilent(t *testing.T)          { scenario(t, "P10.txt") }
func TestScenarioP12_ABallotThatGetsNoAnswerIsFollowedByAnother(t *testing.T) { scenario(t, "P12.txt") }
func TestScenarioP13_ProposersThatDuelWaitLonger(t *testing.T)                { scenario(t, "P13.txt") }
func TestScenarioP16_BallotsOfOneRoundDiffer(t *testing.T)                    { scenario(t, "P16.txt") }
func TestScenarioP17_ADecisionOutlivesWhoKnowsIt(t *testing.T)                { scenario(t, "P17.txt") }

func scenario(t *testing.T, file string) {
	t.Helper()
	var s story
	datadriven.RunTest(t, "testdata/"+file, s.run)
}
