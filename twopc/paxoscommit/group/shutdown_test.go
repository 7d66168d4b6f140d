package group_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestShutdownOfACoordinatorFreesTheLocksOfItsParticipants(t *testing.T) {
	run(t, false, func(c *cluster) {
		c.begin(2)
		c.begin(2, 3)
		require.NoError(c, c.at[1].Shutdown(c.Context()))
		time.Sleep(time.Second) // virtual, and a tenth of TransactionTimeout
		for _, participant := range []*member{c.at[2], c.at[3]} {
			participant.mu.Lock()
			require.Empty(c, participant.locks)
			participant.mu.Unlock()
		}
	})
}
