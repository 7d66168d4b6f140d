// Package processes runs registers and single-decree Paxos as real processes
// under the faults of package processtest, for Tenet's own tests.
//
// Four processes hold several registers whose values are lists. One client per
// node appends to them and reads them, while two operators concurrently move
// them between nodes. The checks are:
//
//   - The client history is linearizable.
//   - After all faults heal, every register can be moved to all nodes, and every
//     node can read and update it.
//
// Five other processes run single-decree Paxos (the Synod). Each decision must
// be a proposed value, and must not change when all nodes restart.
//
// A program that calls [Evidence] must begin with processtest.Main.
package processes

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/internal/harness/lists"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/quorum"
)

// nodeCount is the number of nodes. The registers start without the last one.
const nodeCount = 4

var registers = lists.Workload{
	Program: processtest.Register("register", start), Nodes: nodeCount, Things: "registers", Time: 4 * time.Second, Begin: newOperators,
}.Config()

// Evidence runs registers and the Synod concurrently, as real processes under
// faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung {
	decided := make(chan evidence.Rung)
	go func() { decided <- synod.Evidence(ctx, evidence.Options{Seed: o.Seed}) }()
	rung := registers.Evidence(ctx, o)
	switch other := <-decided; {
	case rung.Outcome.Worse(other.Outcome) != rung.Outcome:
		return other
	case rung.Outcome == evidence.Holds:
		rung.Result += ". " + other.Result
	}
	return rung
}

func start(s *processtest.Settings) (processtest.Node, error) {
	return faultrun.OnHost(s, func(h *host.Host) (_ faultrun.Handler, err error) {
		n, c := &node{}, group.Config{}
		if s.ID != nodeCount {
			c.Nodes = without(nodeCount)
		}
		for i := 0; i < len(n.registers) && err == nil; i++ {
			c.Group++
			n.registers[i], err = group.Open[[]int64](h, c)
		}
		return n.serve, err
	})
}

// without returns the majorities of all nodes except one, or of all for 0.
func without(out machine.NodeID) quorum.System {
	nodes, _ := quorum.Majority(slices.DeleteFunc([]machine.NodeID{1, 2, 3, 4}, func(id machine.NodeID) bool { return id == out })...) // they are valid
	return nodes
}

type node struct {
	registers [lists.Count]*group.Register[[]int64]
}

// The verbs of the operators. The number of a move is the node that is left out.
const join, move = "join", "move"

func (n *node) serve(ctx context.Context, request string) (string, error) {
	verb, which, number, err := lists.Parse(request)
	if err != nil {
		return "", err
	}
	switch r := n.registers[which-1]; verb {
	case join:
		if err = r.Join(ctx); errors.Is(err, group.ErrJoined) {
			err = nil // an earlier request succeeded after its timeout
		}
		return "", err
	case move:
		return "", r.Move(ctx, without(machine.NodeID(number)), nil)
	default:
		return lists.Serve(ctx, r, verb, number, group.ErrUnknown)
	}
}
