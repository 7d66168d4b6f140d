package paxosmodel

import (
	"fmt"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/paxos"
)

// The names of the properties that hold eventually: once faults have ended, they
// hold again and again, however the run continues.
const (
	// ClientsAreTold says that each client that waits is told the decision.
	ClientsAreTold = "every client is told"
	// SilenceEnds says that an acceptor that has lost its disk learns the
	// decision, if a proposer knows it.
	SilenceEnds = "silence ends"
)

func clientsAreToldProperty() explore.Property {
	return explore.Property{Name: ClientsAreTold, Kind: explore.Eventually, Holds: func(w *explore.World) error {
		for k, c := range w.Ghost.(*Ghost).Clients {
			if c.Waiting && c.Told == "" {
				return fmt.Errorf("client %d has no response", k+1)
			}
		}
		return nil
	}}
}

func silenceEndsProperty() explore.Property {
	return explore.Property{Name: SilenceEnds, Kind: explore.Eventually, Holds: func(world *explore.World) error {
		w := &World{world}
		for id, n := range w.acceptors() {
			if !n.Up() || StorageOf(n).Standing() != paxos.Silent {
				continue
			}
			for other, p := range w.proposers() {
				if p.Phase() == paxos.Decided {
					return fmt.Errorf("acceptor %d does not respond, although proposer %d knows the decision", id, other)
				}
			}
		}
		return nil
	}}
}
