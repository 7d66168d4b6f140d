package cluster

import (
	"context"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/replicated"
)

// Grouped is the service.Node of a service on package replicated.
type Grouped interface {
	service.Node
	// Groups returns Node.Groups.
	Groups() []*replicated.Node
}

// Of returns a cluster that runs a described service, whose nodes are Grouped. It
// sets Start, Serve and Outside of app.
func Of(s *sim.Described, app Application) *Cluster {
	app.Start = func(n *Node, config replicated.Config) (_ func(context.Context) error, err error) {
		if n.Local, err = s.Description.Start(s.Environment(n.Process, config)); err != nil {
			return nil, err
		}
		n.Groups = n.Local.(Grouped).Groups()
		return func(ctx context.Context) error { return Closed(n.Local.Shutdown(ctx)) }, nil
	}
	app.Serve = func(n *Node) { s.Employ(n.Process, n.Local) }
	if s.Description.Dial != nil {
		app.Outside = func(p *sim.Process, peers replicated.Peers) error {
			ctx, cancel := p.WithTimeout(context.Background(), 10*time.Second)
			defer cancel()
			remote, err := s.Description.Dial(ctx, s.Environment(p, replicated.Config{Peers: peers, Network: p.Network, Logger: p.Logger}))
			if err == nil {
				s.Employ(p, remote)
			}
			return err
		}
	}
	c := New(s.World, app)
	s.Members = c.Replicas
	return c
}
