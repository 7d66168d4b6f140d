package paxostest_test

import (
	"testing"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/paxostest"
	"github.com/tenet-go/tenet/paxos/register"
)

func TestCodeRefinesSpec(t *testing.T) {
	evidencetest.Refines(t, paxostest.Evidence(),
		paxos.ActionRecover, paxos.ActionPropose, paxos.ActionPhase1a, paxos.ActionPhase1b, paxos.ActionPhase2a, paxos.ActionPhase2b, paxos.ActionLearn,
		paxos.ActionHandleReject, paxos.ActionHandleDecision, paxos.ActionHandleInquiry, paxos.ActionPersistProposer, paxos.ActionPersistAcceptor,
		paxos.ActionJoin, paxos.ActionInquire, paxos.ActionAdoptDecision, paxos.ActionRepeatDecision,
		register.ActionRead, register.ActionChange, register.ActionWrite, register.ActionRetry, register.ActionPrepareNext, register.ActionCountPromise, register.ActionCountVote,
		register.ActionNoteRound, register.ActionPromise, register.ActionVote, register.ActionReject, register.ActionPersist,
		register.ActionDelete, register.ActionRemind, register.ActionLearnDeletion, register.ActionConfirmDeletion, register.ActionRepeatDeletion, register.ActionCountConfirmed,
		register.ActionMove, register.ActionEnter, register.ActionRedirect, register.ActionLeave, register.ActionFollow)
}

func TestRungs(t *testing.T) {
	sample.Deep(t)
	evidencetest.Rungs(t, paxostest.Evidence())
}

// TestPropertiesFindPlantedBugs: each property is violated by a bug that was planted
// for it, and holds without the bug.
func TestPropertiesFindPlantedBugs(t *testing.T) {
	sample.Deep(t) // tenet verify finds them too
	evidencetest.Planted(t, paxostest.Evidence(), "testdata/planted")
}

func BenchmarkRefinement(b *testing.B) { evidencetest.Speed(b, paxostest.Evidence(), "MCLostDisk") }
