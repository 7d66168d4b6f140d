package multipaxosfuzz

import (
	"fmt"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/logstate"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/paxos"
)

// invariants are properties that fail many steps before a client sees harm.
var invariants = []explore.Property{
	logstate.AtEachNode("memory is disk", memoryIsDisk),
	logstate.AtEachNode("counted votes were cast", countedVotesWereCast),
	logstate.AtEachNode("a snapshot is installed whole", installsWhole),
}

// durable is state that a node has both in memory and in storage.
type durable struct {
	Promised    paxos.Ballot
	Incarnation uint64
	Base        multipaxos.Index
	Snapshot    machine.Blob
	Roster      string
}

// memoryIsDisk applies after a node's first promise, while it has no writes in flight.
func memoryIsDisk(_ *explore.World, host *explore.Node) error {
	n, s := host.Innermost().(*multipaxos.Node), host.Durable.(*multipaxos.Storage)
	if len(host.Unsynced) > 0 || n.Promised() == (paxos.Ballot{}) {
		return nil
	}
	memory := durable{n.Promised(), n.Life(), n.Base(), n.Snapshot(), n.SnapshotRoster()}
	if disk := (durable{s.Promised(), s.Life(), s.Base(), s.Snapshot(), s.SnapshotRoster()}); memory != disk {
		return fmt.Errorf("it has %+v in memory, but %+v on disk", memory, disk)
	}
	return nil
}

// countedVotesWereCast requires that an acceptor that the leader counts for the next
// slot has stored the leader's ballot, and a log up to that slot.
func countedVotesWereCast(w *explore.World, host *explore.Node) error {
	n := host.Innermost().(*multipaxos.Node)
	slot := n.Chosen() + 1
	if n.Role() != multipaxos.Leader || slot > n.Last() {
		return nil
	}
	for _, id := range n.Accepted(slot) {
		s := w.Nodes[id-1].Durable.(*multipaxos.Storage)
		last := s.Base()
		for _, v := range s.Votes() {
			last = v.First + uint64(len(v.Entries)) - 1
		}
		if last < slot || s.Promised().Compare(n.Promised()) < 0 {
			return fmt.Errorf("it counts node %d for slot %d, whose storage has promised %v, and ends at %d", id, slot, s.Promised(), last)
		}
	}
	return nil
}

// installsWhole requires that the first of a snapshot's two chunks has arrived.
func installsWhole(_ *explore.World, host *explore.Node) error {
	arrived := host.Durable.(*multipaxos.Storage).Incoming().Snapshot
	for _, batch := range host.Unsynced {
		for _, r := range batch.Records {
			if chunk, is := r.(multipaxos.Chunk); is {
				arrived = chunk.Snapshot
			}
			if install, is := r.(multipaxos.Install); is && install.Snapshot != arrived {
				return fmt.Errorf("it installs %v with the first chunk of %v", install.Snapshot, arrived)
			}
		}
	}
	return nil
}
