// Package summaries lets a fuzz target check machine.Summarized. No event of a run
// summarizes a node's storage, so a wrong summary would go unnoticed otherwise.
package summaries

import (
	"bytes"
	"fmt"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
)

// Check adds the property that the summary of each node's storage adds up to the same
// storage. The system is then no longer safe for concurrent use.
func Check(s *explore.System, empty func(machine.NodeID) machine.Durable) {
	// Most events write nothing, and a storage is replaced when it changes.
	checked := map[machine.NodeID]machine.Summarized{}
	holds := func(w *explore.World) error {
		for _, n := range w.Nodes {
			storage, summarizes := n.Durable.(machine.Summarized)
			if !summarizes || storage == checked[n.ID] {
				continue
			}
			if err := addsUp(storage, empty(n.ID)); err != nil {
				return fmt.Errorf("node %d: %w", n.ID, err)
			}
			checked[n.ID] = storage
		}
		return nil
	}
	s.Properties = append(s.Properties, explore.Property{Name: "a summary adds up to the same storage", Holds: holds})
}

func addsUp(storage machine.Summarized, empty machine.Durable) error {
	records := storage.Records()
	for _, r := range records {
		if err := empty.Add(r); err != nil {
			return fmt.Errorf("the summary %v is refused: %w", records, err)
		}
	}
	if !bytes.Equal(empty.AppendTo(nil), storage.AppendTo(nil)) {
		return fmt.Errorf("the summary %v adds up to %v, expected %v", records, empty, storage)
	}
	return nil
}
