package roster

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

// A store's admission can wait half a minute for a dead node, before it fails.
func TestAReplacementDoesNotWaitForStepsThatFail(t *testing.T) {
	replace, first, second := Step{Admit: 1, Remove: []machine.NodeID{9}}, Step{Admit: 2}, Step{Admit: 3}
	due := []Step{replace, first, second}
	require.Equal(t, replace, nextStep(due, []Step{first}))
	require.Equal(t, second, nextStep(due, []Step{first, replace}))
	require.Equal(t, first, nextStep(due, []Step{first, replace, second}))
}
