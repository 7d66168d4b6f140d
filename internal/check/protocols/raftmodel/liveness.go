package raftmodel

import (
	"fmt"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

// The names of the properties that hold eventually, once faults have ended.
const (
	// SomebodyLeads says that there is a leader that all nodes follow.
	SomebodyLeads = "somebody leads"
	// EverybodyApplies says that all applications have applied all committed
	// entries.
	EverybodyApplies = "everybody applies"
)

func liveness() []explore.Property {
	return []explore.Property{props.Eventually(SomebodyLeads, somebodyLeads), props.Eventually(EverybodyApplies, everybodyApplies)}
}

func somebodyLeads(w *World) error {
	leader := machine.NodeID(0)
	for _, n := range w.Nodes {
		switch {
		case !n.Up():
			return fmt.Errorf("node %d is down", n.ID)
		case NodeOf(n).Leader() == raft.None:
			return fmt.Errorf("node %d has no leader", n.ID)
		case leader == 0:
			leader = NodeOf(n).Leader()
		case NodeOf(n).Leader() != leader:
			return fmt.Errorf("node %d follows node %d, but another node follows node %d", n.ID, NodeOf(n).Leader(), leader)
		}
	}
	return nil
}

func everybodyApplies(w *World) error {
	h := w.History()
	for i, applied := range h.Applied {
		if applied < h.Committed.Len() {
			return fmt.Errorf("node %d has applied the log up to %d of %d", i+1, applied, h.Committed.Len())
		}
	}
	return nil
}
