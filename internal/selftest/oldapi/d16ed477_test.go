//go:build extended

package oldapi

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bft/group/grouptest"
)

func TestSimulatedSystem(t *testing.T) {
	plan := grouptest.System.Draw(1)
	require.Equal(t, grouptest.System.Name, plan.System)
	require.NoError(t, grouptest.System.Check(plan))
	require.Nil(t, grouptest.System.Run(plan, nil).Violation)
}
