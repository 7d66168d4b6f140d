//go:build extended

package twopctest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/internal/check/protocols/twopcmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// TestPropertiesFindPlantedBugs: each property is violated by a bug that was
// planted for it, and holds without the bug. Machines cannot give the same name
// twice: see TestNamesAreUniqueFails.
func TestPropertiesFindPlantedBugs(t *testing.T) {
	evidencetest.Planted(t, Evidence(), "testdata/planted", twopcmodel.NamesAreUnique)
}

// TestNamesAreUniqueFails: the property is violated by a ghost in which two
// clients have the same transaction.
func TestNamesAreUniqueFails(t *testing.T) {
	s := system(t, twopcmodel.Config{Participants: 1, Scopes: [][]machine.NodeID{{1}, {1}}})
	w, _ := s.Initial()
	g := w.Ghost.(*twopcmodel.Ghost)
	g.Clients[0].Txn = twopc.Txn{Epoch: 1, Number: 1}
	property, _ := s.Broken(w)
	require.Empty(t, property)
	g.Clients[1].Txn = g.Clients[0].Txn
	property, why := s.Broken(w)
	require.Equal(t, twopcmodel.NamesAreUnique, property)
	require.ErrorContains(t, why, "clients 1 and 2 both have the transaction 0/1.1")
}
