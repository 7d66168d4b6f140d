//go:build extended

package cluster

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAnOldCopyOfANamedNodeIsReplaced(t *testing.T) {
	for kind, factor := range map[string]int{"static": 0, "placed": 3} {
		t.Run(kind, func(t *testing.T) {
			configure := func(c *Config) {
				slowPaced(c)
				c.Splits = []string{"b"}
				c.ReplicationFactor = factor
			}
			withFleet(t, configure, func(t *testing.T, f *fleet) {
				old := f.rollBack(3)
				f.launch(3)
				f.converge()
				require.NotEqual(t, old, f.at(3).id)
				require.True(t, f.hasSetAside(3))
				f.filled(3, 1, 2)
			})
		})
	}
}

func TestAnOldCopyStaysInPlaceWithoutALeader(t *testing.T) {
	withFleet(t, slowPaced, func(t *testing.T, f *fleet) {
		f.rollBack(3)
		f.kill(2)
		time.Sleep(10 * time.Second) // virtual, until node 1 knows that it has no quorum
		_, err := Start(within(t, 30*time.Second), f.namedConfig(3))
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.ErrorContains(t, err, "old copy")
		require.False(t, f.hasSetAside(3))

		f.launch(2, 3)
		f.converge()
		require.True(t, f.hasSetAside(3))
		f.filled(3, 1, 2)
	})
}
