package twopctest_test

import (
	"testing"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/twopctest"
)

func TestCodeRefinesSpec(t *testing.T) {
	evidencetest.Refines(t, twopctest.Evidence(),
		twopc.ActionRecover, twopc.ActionBegin, twopc.ActionRequestCommit, twopc.ActionRefuseCommit, twopc.ActionHandleVote, twopc.ActionVoteTimeout,
		twopc.ActionHandleInquiry, twopc.ActionHandleAck, twopc.ActionResendDecision, twopc.ActionPersistCoordinator, twopc.ActionEnlist,
		twopc.ActionHandlePrepare, twopc.ActionHandleDecision, twopc.ActionHandleBranchInquiry, twopc.ActionInquire, twopc.ActionBranchTimeout,
		twopc.ActionForget, twopc.ActionPersistParticipant)
}

func TestRungs(t *testing.T) {
	sample.Deep(t)
	evidencetest.Rungs(t, twopctest.Evidence())
}

func BenchmarkRefinement(b *testing.B) {
	evidencetest.Speed(b, twopctest.Evidence(), "MCOneTransaction", "MCTwoTransactions")
}

func TestCodeFollowsRules(t *testing.T) {
	sample.Deep(t) // tenet verify checks the rules too
	evidencetest.Rules(t, twopctest.Evidence())
}
