package eventualtest_test

import (
	"testing"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/kv/eventual/eventualtest"
)

func TestCodeRefinesSpec(t *testing.T) {
	evidencetest.Refines(t, eventualtest.Evidence(),
		eventual.ActionRecover, eventual.ActionPersist, eventual.ActionWrite, eventual.ActionRead, eventual.ActionHandlePut, eventual.ActionHandleAck,
		eventual.ActionHandleGet, eventual.ActionHandleGot, eventual.ActionOffer, eventual.ActionHandleRoot, eventual.ActionHandlePull,
		eventual.ActionHandleSums, eventual.ActionHandlePage, eventual.ActionHandleDone, eventual.ActionChange, eventual.ActionHandleRing,
		eventual.ActionHandleOutdated, eventual.ActionSalvage)
}
