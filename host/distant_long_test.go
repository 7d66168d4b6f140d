//go:build extended

package host_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestTwoClustersOfOneAgeDoNotStopEachOther(t *testing.T) {
	for range 10 {
		synctest.Test(t, func(t *testing.T) {
			stopped := meetAcross(t, 0, 10*time.Millisecond)
			require.False(t, slices.Min(append(stopped, 7)) <= 3 && slices.Max(append(stopped, 1)) >= 4, "stopped: %v", stopped)
		})
	}
}
