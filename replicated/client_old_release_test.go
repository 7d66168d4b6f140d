package replicated_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/selftest/oldpeer"
	"github.com/tenet-go/tenet/replicated"
)

const bothWaysToUpgrade = "stop all nodes and start them with the newer build, " +
	"or first upgrade one node at a time to release 7 (commit 15c13a1f2)"

// requireRefusal checks that a command is refused at once, and returns the error.
func requireRefusal(t *testing.T, config replicated.ClientConfig) error {
	t.Helper()
	client := replicated.NewClient([]string{"host1:1"}, config)
	defer func() { require.NoError(t, client.Close()) }()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	begun := time.Now()
	_, err := client.Do(ctx, "1")
	require.Less(t, time.Since(begun), time.Second)
	require.ErrorIs(t, err, transport.NoCommonVersion)
	require.ErrorIs(t, err, replicated.ErrNotApplied)
	return err
}

func TestAClientBeforeRelease7IsRefused(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		n := s.start(s.config(1, 1))
		defer s.close(n)
		config := s.client()
		config.Network = oldpeer.Network(config.Network)
		require.ErrorContains(t, requireRefusal(t, config), "rebuild it with release 7")
		s.add(n, "5", "5")
	})
}

func TestAClientRefusesANodeBeforeRelease7(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		old := s.config(1, 1)
		old.Network = oldpeer.Network(old.Network)
		n := s.start(old)
		defer s.close(n)
		require.ErrorContains(t, requireRefusal(t, s.client()), bothWaysToUpgrade)
		s.add(n, "5", "5")
	})
}

// The address that is down may have an upgraded node, so the client waits for it.
func TestAnAddressThatIsDownDoesNotHideTheOldRelease(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		old := s.config(1, 1)
		old.Network = oldpeer.Network(old.Network)
		defer s.close(s.start(old))
		// The deadlines end the search after either address.
		for _, timeout := range []time.Duration{3 * time.Second, 4 * time.Second} {
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			_, err := replicated.Dial(ctx, []string{"host1:1", "host2:1"}, s.client())
			cancel()
			require.ErrorContains(t, err, bothWaysToUpgrade)
		}
	})
}
