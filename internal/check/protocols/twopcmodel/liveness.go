package twopcmodel

import (
	"fmt"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
)

// The names of the properties that hold eventually: once faults have ended,
// they hold again and again, however the run continues.
const (
	// BranchesEnd says that no branch stays open, in doubt or not, and no lock
	// is held for ever.
	BranchesEnd = "every branch ends"
	// TransactionsEnd says that coordinators decide, tell all participants, and
	// forget.
	TransactionsEnd = "every transaction ends"
	// ClientsAreTold says that a client that has asked to commit is told the
	// outcome, unless the coordinator has crashed in the meantime.
	ClientsAreTold = "every client is told"
)

func liveness() []explore.Property {
	return []explore.Property{
		props.Eventually(BranchesEnd, branchesEnd),
		props.Eventually(TransactionsEnd, transactionsEnd),
		props.Eventually(ClientsAreTold, clientsAreTold),
	}
}

func branchesEnd(w *World) error {
	for p, n := range w.participants() {
		if !n.Up() {
			return fmt.Errorf("participant %d is down", p)
		}
		for _, branch := range ParticipantOf(n).Branches() {
			if isOpen(branch.State) {
				return fmt.Errorf("the branch of %v at participant %d is %v", branch.Txn, p, branch.State)
			}
		}
	}
	return nil
}

func transactionsEnd(w *World) error {
	for id, n := range w.coordinators() {
		if !n.Up() {
			return fmt.Errorf("coordinator %d is down", id)
		}
		for _, t := range CoordinatorOf(n).Transactions() {
			return fmt.Errorf("the transaction %v is %v", t.Txn, t.Phase)
		}
	}
	return nil
}

func clientsAreTold(w *World) error {
	for k, c := range w.ghost().Clients {
		coordinator := w.coordinator(c.Txn)
		if c.Asked && c.Told == 0 && (coordinator == nil || coordinator.Epoch() == c.Txn.Epoch) {
			return fmt.Errorf("client %d requested to commit %v and has no response", k+1, c.Txn)
		}
	}
	return nil
}
