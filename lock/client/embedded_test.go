package client

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// embedding is a user's state machine. It has its own response to unknown queries.
type embedding struct{ *Service }

func (e embedding) Query(question string) string {
	if result := e.Service.Query(question); !hasOutcome(result, lock.Malformed) {
		return result
	}
	return "unknown query"
}

var embedded = replicatedtest.Config{App: func() rsm.StateMachine { return embedding{NewService()} }}

func TestAnEmbeddingStateMachineInheritsNoVersion(t *testing.T) {
	replicatedtest.Run(t, embedded, func(t *testing.T, c *replicatedtest.Cluster) {
		_, err := c.Node(c.Leader()).DoVersion(t.Context(), 1, "a command of the user's next release")
		require.ErrorIs(t, err, replicated.ErrVersion)
	})
}

func TestClientsPollAnEmbeddingStateMachine(t *testing.T) {
	replicatedtest.Run(t, embedded, func(t *testing.T, c *replicatedtest.Cluster) {
		l := outside(t, c, Config{})
		held := lead(t, l, "a")
		o, elected := observe(t.Context(), l), campaign(t, c.Dial(), 1)
		expect(t, "a", time.Second, o)
		require.NoError(t, held.Unlock(t.Context()))
		expect(t, "0", 2*lastPause, o)
		require.Len(t, elected, 1)
	})
}

func TestWaitersAdvanceTheTimeOfAServiceWithoutAClock(t *testing.T) {
	config := replicatedtest.Config{App: func() rsm.StateMachine { return &Service{Table: lock.NewTable()} }}
	replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
		must(t, outside(t, c, Config{}), "a")
		c.Network.Isolate("client")
		began := time.Now()
		must(t, at(t, c, c.Leader(), Config{}), "a")
		require.Less(t, time.Since(began), 2*defaultTTL)
	})
}
