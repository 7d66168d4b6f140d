package ledger

import (
	"context"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
)

// Scripted is a simulated cluster whose calls come from a script.
type Scripted struct {
	Cluster *cluster.Cluster
	// Service.Check only compares the replicas.
	Service sim.Service

	w *Workload
}

// NewScripted runs an application in a world that has no clients of its own.
func NewScripted(w *sim.World, app *App) *Scripted {
	v, r := variant{app: app, groups: 1}, &planned{w: w}
	described := w.Describe(&service.Description{Start: v.start, New: func(run *service.Run) *service.Workload {
		r.full = v.newFull(run)
		return r.Hooks()
	}})
	c := cluster.Of(described, cluster.Application{Groups: 1})
	s := c.Service()
	s.Check = r.checkReplicas
	r.watchSessions(&s)
	return &Scripted{c, s, r.Workload}
}

// Do sends a command from a node's process, and checks the response.
func (s *Scripted) Do(ctx context.Context, n *cluster.Node, text string) error {
	s.w.commands++
	return s.w.send(ctx, n.Client(n.Local), command{ID: s.w.commands, Run: s.w.tag, Text: text})
}

// Read reads in a node's process, and checks the replica's whole state.
func (s *Scripted) Read(ctx context.Context, n *cluster.Node) error {
	_, err := s.w.query(ctx, n.Client(n.Local), question{Text: wholeState})
	return err
}
