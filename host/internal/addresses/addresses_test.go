package addresses

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/machine"
)

type table = map[machine.NodeID]string

func TestPrecedence(t *testing.T) {
	b, err := Open(nil, Config{Dir: disktest.New(1).Folder(), Self: 1, Peers: table{2: "hint"}, PeersAreHints: true})
	require.NoError(t, err)
	requireAddress := func(want string) {
		t.Helper()
		require.Equal(t, want, b.Address(2))
		require.Equal(t, want, b.All()[2])
	}
	requireAddress("hint")
	b.Introduce(2, "advertised")
	requireAddress("advertised")
	b.Agree(2, "agreed")
	b.Departed(2)
	requireAddress("agreed")
	b.Locate(table{2: "located"})
	requireAddress("located")
	require.Equal(t, "advertised", b.Fallback(2))
	require.Equal(t, table{2: "advertised"}, b.Overridden())
}

func TestOnlyTheAddressesOfUnlistedNodesAreStored(t *testing.T) {
	dir := disktest.New(1).Folder()
	b, err := Open(nil, Config{Dir: dir, Self: 1, Peers: table{2: "configured"}})
	require.NoError(t, err)
	UnlistedOnly{b}.Introduce(2, "two")
	b.IntroduceUnlisted(table{2: "two", 3: "three"})
	b, err = Open(nil, Config{Dir: dir, Self: 1})
	require.NoError(t, err)
	require.Equal(t, table{3: "three"}, b.All())
}
