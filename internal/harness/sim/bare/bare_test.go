//go:build extended

package bare

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
)

func TestHostsObeyTheirModel(t *testing.T) {
	runs := uint64(2)
	if sample.Full() {
		runs = 100
	}
	for i := range runs {
		plan := System.Draw(sample.Seed(t) + i)
		require.Nil(t, System.Run(plan, nil).Violation, "seed %d", plan.Seed)
	}
}
