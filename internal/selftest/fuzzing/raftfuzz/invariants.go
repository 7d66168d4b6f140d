package raftfuzz

import (
	"fmt"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/logstate"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

// invariants returns properties that fail many steps before a client sees harm.
func invariants(c *raftmodel.Config) (all []explore.Property) {
	if c.Changes != nil {
		all = append(all, logstate.AtEachNode("the configuration is that of the log", configurationIsInLog))
	}
	if c.Losing == nil {
		all = append(all, logstate.AtEachNode("a quorum has elected the leader", electedByQuorum))
	}
	if c.Snapshotting != nil {
		all = append(all, logstate.AtEachNode("a snapshot is installed whole", installsWhole))
	}
	return all
}

// storage is what raft.Storage and its wrappers in raftmodel have.
type storage interface {
	Term() raft.Term
	Incoming() raft.Incoming
}

func configurationIsInLog(_ *explore.World, host *explore.Node) error {
	n := host.Innermost().(*raft.Node)
	base, _ := n.Base()
	last := base
	for i, e := range n.Entries() {
		if e.Kind == raft.Members {
			last = base + raft.Index(i) + 1
		}
	}
	// A snapshot stands for the entries up to its index.
	if _, index := n.Configuration(); index != last && max(index, last) > n.Snapshot().Index {
		return fmt.Errorf("it uses a configuration of index %d, which is not the last one in its log", index)
	}
	return nil
}

// electedByQuorum applies until the leader changes the configuration itself.
func electedByQuorum(w *explore.World, host *explore.Node) error {
	n := host.Innermost().(*raft.Node)
	c, index := n.Configuration()
	if n.Role() != raft.Leader || index >= n.Start() {
		return nil
	}
	if c.Phase != raft.Final && !majorityInTerm(w, c.Old, n) || c.Phase != raft.CatchingUp && !majorityInTerm(w, c.New, n) {
		return fmt.Errorf("it leads term %d, but no quorum of %v has reached that term", n.Term(), c)
	}
	return nil
}

func majorityInTerm(w *explore.World, members []replog.Member, leader *raft.Node) bool {
	surplus := 0
	for _, m := range members {
		switch {
		case m.Kind == replog.Learner:
		case m.ID == leader.ID() || w.Nodes[m.ID-1].Durable.(storage).Term() >= leader.Term():
			surplus++
		default:
			surplus--
		}
	}
	return surplus > 0
}

// installsWhole requires that the first of a snapshot's two chunks has arrived.
func installsWhole(_ *explore.World, host *explore.Node) error {
	arrived := host.Durable.(storage).Incoming().Snapshot
	for _, batch := range host.Unsynced {
		for _, r := range batch.Records {
			switch r := r.(type) {
			case raft.Chunk:
				arrived = r.Snapshot
			case raft.Install:
				if !r.Snapshot.Bare && r.Snapshot != arrived {
					return fmt.Errorf("it installs %v with the first chunk of %v", r.Snapshot, arrived)
				}
			}
		}
	}
	return nil
}
