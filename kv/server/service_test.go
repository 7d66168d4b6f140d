package server

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
)

func TestErrReportsWhyTheServerStopped(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		require.NoError(t, c.leader.Err())
		require.NoError(t, c.leader.Shutdown(t.Context()))
		<-c.leader.Done()
		require.ErrorIs(t, c.leader.Err(), replicated.ErrClosed)
	})
}
