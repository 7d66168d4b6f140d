package multipaxosmodel

import (
	"fmt"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/logmodel"
	"github.com/tenet-go/tenet/machine"
)

func liveness() []explore.Property {
	return []explore.Property{
		{Name: logmodel.SomebodyLeads, Kind: explore.Eventually, Holds: somebodyLeads},
		{Name: logmodel.EverybodyApplies, Kind: explore.Eventually, Holds: everybodyApplies},
	}
}

func somebodyLeads(w *explore.World) error {
	var leader machine.NodeID
	for _, n := range w.Nodes {
		if !n.Up() {
			return fmt.Errorf("node %d is down", n.ID)
		}
		switch known := NodeOf(n).Leader(); {
		case known == 0:
			return fmt.Errorf("node %d has no leader", n.ID)
		case leader != 0 && known != leader:
			return fmt.Errorf("node %d follows node %d, but another node follows node %d", n.ID, known, leader)
		default:
			leader = known
		}
	}
	return nil
}

func everybodyApplies(w *explore.World) error {
	g := ghostOf(w)
	for i, applied := range g.Order.Applied {
		if applied < g.Order.Len() {
			return fmt.Errorf("node %d has applied the log up to %d of %d", i+1, applied, g.Order.Len())
		}
	}
	return nil
}
