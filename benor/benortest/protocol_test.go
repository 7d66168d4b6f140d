package benortest_test

import (
	"testing"

	"github.com/tenet-go/tenet/benor"
	"github.com/tenet-go/tenet/benor/benortest"
	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
)

func TestCodeRefinesSpec(t *testing.T) {
	evidencetest.Refines(t, benortest.Evidence(), benor.ActionPropose, benor.ActionCount, benor.ActionFlip, benor.ActionCatchUp,
		benor.ActionPersist, benor.ActionResend, benor.ActionRepeatDecision, benor.ActionRecover)
}
