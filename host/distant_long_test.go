//go:build extended

package host_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestTwoClustersOfOneAgeDoNotStopEachOther(t *testing.T) {
	for range 10 {
		synctest.Test(t, func(t *testing.T) {
			require.Empty(t, meetAcross(t, 0, 10*time.Millisecond))
		})
	}
}
