package shardtest_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/kv/shard/shardtest"
)

func TestCodeRefinesSpec(t *testing.T) {
	evidencetest.Refines(t, shardtest.Evidence(), shardtest.ActionBegin, shardtest.ActionHandleAnswer, shardtest.ActionHandleCommand, shardtest.ActionHelp, shardtest.ActionRelay)
}

// FuzzSchedules takes any bytes as a schedule of three transactions, and checks the
// properties after each step.
func FuzzSchedules(f *testing.F) {
	system, err := shardtest.Evidence().Drawn()
	require.NoError(f, err)
	fuzztest.Fuzz(f, system, fuzztest.Options{})
}
