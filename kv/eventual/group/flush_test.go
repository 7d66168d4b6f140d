package group_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/eventual/group"
)

func TestShutdownSendsAPeerWhatItHasMissed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const added = 50
		withoutAntiEntropy := group.Config{ReadQuorum: 1, WriteQuorum: 1, Interval: time.Hour}
		s := newCluster(t, 2, withoutAntiEntropy)
		time.Sleep(healing)
		s.put(1, "replaced", "old")
		s.put(1, "deleted", "old")
		time.Sleep(healing)

		s.crash(2)
		s.put(1, "replaced", "new")
		require.NoError(t, s.nodes[1].Write(t.Context(), kv.Write{Key: "deleted", Delete: true, Blind: true}))
		for i := range added {
			s.put(1, key(i), "new")
		}
		s.crash(1) // which empties its send queue
		s.start(2)
		s.put(2, "only at the peer", "new")
		s.crash(2)
		s.start(1)
		s.start(2)
		time.Sleep(healing)
		require.Equal(t, []string{"old"}, s.read(2, "deleted").Values)

		require.NoError(t, s.nodes[1].Shutdown(t.Context()))
		require.Equal(t, []string{"new"}, s.read(2, "replaced").Values)
		require.Equal(t, []string{"new"}, s.read(2, "only at the peer").Values)
		require.Empty(t, s.read(2, "deleted").Values)
		for i := range added {
			require.Equal(t, []string{"new"}, s.read(2, key(i)).Values)
		}
	})
}

func TestShutdownWaitsForALargeValue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 2, group.Config{ReadQuorum: 1, WriteQuorum: 1})
		time.Sleep(healing)
		s.network.Slow(name(1), name(2), slowLink)
		s.put(1, "k", strings.Repeat("v", 2*slowLink))

		require.NoError(t, s.nodes[1].Shutdown(t.Context()))
		require.Len(t, s.read(2, "k").Values, 1)
	})
}
