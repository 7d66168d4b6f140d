package paxoscommittest_test

import (
	"testing"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	pc "github.com/tenet-go/tenet/twopc/paxoscommit"
	"github.com/tenet-go/tenet/twopc/paxoscommit/paxoscommittest"
)

func TestCodeRefinesSpec(t *testing.T) {
	evidencetest.Refines(t, paxoscommittest.Evidence(),
		pc.ActionRecover, pc.ActionPersist, pc.ActionBegin, pc.ActionRequestCommit, pc.ActionHandleAck, pc.ActionResendDecision,
		pc.ActionEnlist, pc.ActionAbandon, pc.ActionHandlePrepare, pc.ActionHandleDecision, pc.ActionForget, pc.ActionHandleVote,
		pc.ActionHandleClaim, pc.ActionHandleProposal, pc.ActionResolve, pc.ActionTakeOver, pc.ActionRepeatBallot, pc.ActionHandleReport,
		pc.ActionHandleGone, pc.ActionInquire, pc.ActionHandleInquiry, pc.ActionHandleHorizon)
}
