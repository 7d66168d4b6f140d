package group_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/internal/selftest/faulty"
)

func TestFaultsOfAReaderDoNotReachTheDetector(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var fault faulty.Fault
		defer fault.Repair()
		c := start(t, detector.Config{})
		defer c.close()
		read := func() {
			for range c.members[1].Changes(t.Context()) {
				fault.In("loop")
			}
		}
		require.NoError(t, c.members[2].Close())
		fault.Panic("loop")
		require.PanicsWithValue(t, faulty.Value, read)

		fault.Block("loop")
		go read()
		time.Sleep(time.Minute)
		require.Equal(t, detector.Dead, c.thinks(1, 2).Status)
		require.Equal(t, detector.Alive, c.thinks(3, 1).Status)
	})
}
