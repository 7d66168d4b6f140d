package members

import (
	"maps"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/node"
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/machine"
)

type table = map[machine.NodeID]string

type book table

func (b book) Agree(id machine.NodeID, address string) { b[id] = address }
func (b book) All() table                              { return maps.Clone(b) }

func TestMembersOfADynamicHost(t *testing.T) {
	var first, second List
	var kept []machine.NodeID
	recorded := []uint64{1, 2}
	tracker := New(Config{
		Node:      node.Config{ID: 1, Dynamic: true},
		Addresses: book{},
		Keep:      func(ids []machine.NodeID) { kept = ids },
		Running:   func() []Group { return []Group{{ID: 1, List: &first}, {ID: 2, List: &second}} },
		Recorded:  func() []uint64 { return recorded },
	})
	_, complete := tracker.All()
	require.False(t, complete, "no group has named its peers")

	tracker.SetAddress(&first, 9, "")
	tracker.SetPeers(&first, table{2: "", 3: ""})
	tracker.SetPeers(&second, table{3: ""})
	all, complete := tracker.All()
	require.True(t, complete)
	require.Equal(t, []machine.NodeID{1, 2, 3, 9}, nodeset.Sorted(all))

	tracker.SetPeers(&first, nil)
	require.Equal(t, []machine.NodeID{3}, kept, "the second group still needs it")
	all, _ = tracker.All()
	require.Equal(t, []machine.NodeID{1, 3}, nodeset.Sorted(all))

	recorded = append(recorded, 3)
	_, complete = tracker.All()
	require.False(t, complete, "a group does not run")
}

func TestKnownPeersAreNotUnknown(t *testing.T) {
	id := identity.Identity{Node: 1, Nodes: []machine.NodeID{1, 2}}
	peers := map[machine.NodeID]string{1: "a:1", 2: "b:1", 3: "c:1", 4: "d:1"}
	require.Equal(t, []machine.NodeID{4}, Unknown(id, peers, map[machine.NodeID]string{3: "00"}))
}
