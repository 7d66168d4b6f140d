package twopctest

import (
	"testing"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/twopc"
)

func TestCodeRefinesSpec(t *testing.T) {
	evidencetest.Refines(t, Evidence(),
		twopc.ActionRecover, twopc.ActionBegin, twopc.ActionRequestCommit, twopc.ActionRefuseCommit, twopc.ActionHandleVote, twopc.ActionVoteTimeout,
		twopc.ActionHandleInquiry, twopc.ActionHandleAck, twopc.ActionResendDecision, twopc.ActionPersistCoordinator, twopc.ActionEnlist,
		twopc.ActionHandlePrepare, twopc.ActionHandleDecision, twopc.ActionHandleBranchInquiry, twopc.ActionInquire, twopc.ActionBranchTimeout,
		twopc.ActionForget, twopc.ActionPersistParticipant)
}

func TestRungs(t *testing.T) {
	sample.Deep(t)
	evidencetest.Rungs(t, Evidence())
}

func BenchmarkRefinement(b *testing.B) {
	evidencetest.Speed(b, Evidence(), "MCOneTransaction", "MCTwoTransactions")
}

func TestCodeFollowsRules(t *testing.T) {
	sample.Deep(t) // tenet verify checks the rules too
	evidencetest.Rules(t, Evidence())
}
