package former

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/internal/addresses"
	"github.com/tenet-go/tenet/host/internal/directoryid"
	"github.com/tenet-go/tenet/host/internal/history"
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/machine"
)

func TestTheEarliestFormerPeersAreForgotten(t *testing.T) {
	const member, present = 2, 3
	dir := disktest.New(1).Folder()
	ids, err := directoryid.Open(nil, dir, nil)
	require.NoError(t, err)
	book, err := addresses.Open(nil, addresses.Config{Dir: dir})
	require.NoError(t, err)
	for id := machine.NodeID(2); id <= 6; id++ {
		require.NoError(t, ids.Admit(id, [16]byte{}))
		book.Introduce(id, "address")
		if id != present {
			ids.Departed(id)
		}
	}
	complete := false
	p := Pruner{
		Limit:        2,
		DirectoryIDs: ids,
		Addresses:    book,
		History:      history.New(nil, dir, nil),
		Members:      func() (nodeset.Set, bool) { return nodeset.Set{member: true}, complete },
	}
	p.History.SetFormer([]machine.NodeID{6})
	p.Prune()
	require.Len(t, ids.All(), 5, "the members are not known yet")

	complete = true
	p.Prune()
	require.Equal(t, []machine.NodeID{4, 5}, p.History.Read().Former)
	require.Equal(t, []machine.NodeID{2, 3, 4, 5}, nodeset.Sorted(ids.All()))
	require.Equal(t, []machine.NodeID{2, 3, 4, 5}, nodeset.Sorted(book.All()))
}
