package raftfuzz

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/logstate"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

// progress requires that the cluster serves, and that its repairs have ended.
func progress(w *explore.World) error {
	if sleepsWithoutLeader(w) {
		return nil // see raft.Config.Quiet: the next read must wake the group
	}
	if err := logstate.Serves(w, raft.Propose{Data: "x"}); err != nil {
		return err
	}
	for _, m := range logstate.NodeOf(logstate.Leader(w)).Membership().Members {
		if n := w.Nodes[m.ID-1]; n.Up() && raftmodel.NodeOf(n).Repairing() {
			return fmt.Errorf("node %d is still under repair", n.ID)
		}
	}
	return nil
}

// sleepsWithoutLeader reports whether all running nodes are quiet followers of a
// node that is down.
func sleepsWithoutLeader(w *explore.World) bool {
	for _, n := range w.Nodes {
		if !n.Up() {
			continue
		}
		node := raftmodel.NodeOf(n)
		if !node.Quiet() || node.Leader() == raft.None || w.Nodes[node.Leader()-1].Up() {
			return false
		}
	}
	return true
}

// tolerates reports whether the other nodes are a majority that can elect a leader.
func tolerates(w *explore.World, lost []machine.NodeID) bool {
	if !logstate.Settled(w) {
		return false
	}
	var voters, witnesses []*raft.Node
	seats := 0
	for _, m := range logstate.NodeOf(w.Nodes[0]).Membership().Members {
		if m.Kind == replog.Learner {
			continue
		}
		seats++
		switch n := raftmodel.NodeOf(w.Nodes[m.ID-1]); {
		case slices.Contains(lost, m.ID) || n.Repairing():
		case m.Kind == replog.Witness:
			witnesses = append(witnesses, n)
		default:
			voters = append(voters, n)
		}
	}
	if 2*(len(voters)+len(witnesses)) <= seats {
		return false
	}
	// If only a witness and a lost node have an entry, the cluster waits for that node.
	best := slices.MaxFunc(voters, compareLogs)
	return !slices.ContainsFunc(witnesses, func(n *raft.Node) bool { return compareLogs(n, best) > 0 })
}

func compareLogs(a, b *raft.Node) int {
	aIndex, aTerm := a.Last()
	bIndex, bTerm := b.Last()
	return cmp.Or(cmp.Compare(aTerm, bTerm), cmp.Compare(aIndex, bIndex))
}
