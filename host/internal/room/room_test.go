package room

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/machine"
)

func TestCommandsUseUpTheRoomThatAPeerHasAnnounced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		type causes = map[machine.NodeID]string
		r := New(nil, Config{})
		require.Nil(t, r.PeersWithoutRoom(1000))

		r.Receive(2, control.Room{Short: "short", Left: 100})
		r.Receive(3, control.Room{Full: "full"})
		require.Equal(t, causes{2: "short", 3: "full"}, r.PeersWithoutRoom(101))
		require.Equal(t, causes{3: "full"}, r.PeersWithoutRoom(60))
		require.Equal(t, causes{3: "full"}, r.PeersWithoutRoom(60), "a refused command takes no room")
		r.SpendAtPeers(60)
		require.Equal(t, causes{2: "short", 3: "full"}, r.PeersWithoutRoom(60))
		require.Equal(t, causes{3: "full"}, r.FullPeers())

		r.Receive(2, control.Room{Short: "short", Left: 100})
		r.Receive(3, control.Room{})
		require.Nil(t, r.PeersWithoutRoom(60))

		time.Sleep(validity + time.Second) // virtual
		require.Nil(t, r.PeersWithoutRoom(1000), "the announcement was not repeated")
	})
}
