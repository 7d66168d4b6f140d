package causaltest_test

import (
	"testing"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/kv/causal/causaltest"
)

func TestCodeRefinesSpec(t *testing.T) {
	evidencetest.Refines(t, causaltest.Evidence(),
		causal.ActionRead, causal.ActionWrite, causal.ActionFlush, causal.ActionPersist, causal.ActionGossip, causal.ActionHandleDigest, causal.ActionHandleUpdates,
		causal.ActionHandleFetch, causal.ActionHandlePart, causal.ActionGiveUp, causal.ActionDiscard, causal.ActionSuspect, causal.ActionHeartbeat, causal.ActionRecover)
}
