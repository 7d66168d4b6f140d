// Package gossip describes package detector/gossip to the drivers, for Tenet's own
// tests. It checks that the member lists converge with their metadata, that events
// add up to them, that nobody is resurrected, and that broadcasts arrive at most once.
package gossip

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/detector/gossip"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/hosted"
)

// Description is the membership service on datagrams.
var Description = &service.Description{
	Name: "gossip",
	Settings: []service.Setting{
		service.Choice("nodes", "3 3 3 1 2 4 5 5 7 9 9"), service.Choice("encryption", "off on"),
	},
	Membership: service.Gossiped, TrustsSeeds: true,
	Start: start, New: newWorkload,
	Mistakes: []func(*service.Process){func(p *service.Process) {
		p.Settings["encryption"] = map[bool]string{true: "off", false: "on"}[p.Settings.Bool("encryption")]
	}},
	Exempt: map[service.Promise]string{service.Overload: "no call waits for another member or for the application"},
	API:    []any{(*gossip.Node)(nil)},
	Uncalled: map[string]string{
		"Node.SetSeeds": "the faults and checks assume the seeds of a process's start; the simulation of mesh changes seeds",
		"Node.Join":     "it follows SetSeeds; the simulation of mesh runs it",
	},
}

// System is the service in the simulator.
var System = &sim.System{
	Name: Description.Name, Description: Description,
	New: func(w *sim.World) sim.Service {
		s := hosted.WithoutInit(w.Describe(Description))
		s.Faults = nil // there is no disk to corrupt
		return s
	},
}

// The events of a node, besides gossip.Event and gossip.Message.
type (
	starting struct{ process uint64 }
	leaving  struct{}
)

// stamp is the content of metadata and broadcasts.
type stamp struct{ process, number uint64 }

func (s stamp) String() string { return fmt.Sprint(s.process, s.number) }

// parseStamp returns the stamp of no process if the text is corrupt.
func parseStamp(text string) (s stamp) {
	if _, err := fmt.Sscan(text, &s.process, &s.number); err != nil {
		return stamp{}
	}
	return s
}

var keys = [][]byte{bytes.Repeat([]byte{1}, 16), bytes.Repeat([]byte{2}, 32)}

type node struct {
	*gossip.Node
	process *service.Process
}

type datagramNetwork interface {
	ListenDatagrams(string) (*transporttest.Socket, error)
}

func start(p *service.Process) (service.Node, error) {
	socket, err := p.Config.Network.(datagramNetwork).ListenDatagrams(p.Config.Peers[p.Config.ID])
	if err != nil {
		return nil, err
	}
	first := stamp{process: p.Rand().Uint64()}
	p.Report(starting{first.process})
	c := gossip.Config{
		Name: fmt.Sprint(p.Config.ID), Meta: first.String(), Seeds: p.Addresses(), Cluster: cmp.Or(p.Config.Cluster, "tenet"),
		Interval: p.Settings.Duration("election-timeout"), Logger: p.Config.Logger, Socket: socket,
	}
	if p.Settings.Bool("encryption") {
		c.Keys = keys
	}
	n, err := gossip.Start(c)
	if err != nil {
		return nil, err
	}
	messages := n.Messages(context.Background())
	p.Go(func() {
		for m := range messages {
			p.Report(m)
		}
	})
	p.Go(func() {
		for e := range n.Events(context.Background()) {
			p.Report(e)
		}
	})
	return node{n, p}, nil
}

func (n node) Health(ctx context.Context) error { return service.Healthy(n.Node.Health(ctx)) }

// Shutdown leaves the cluster, or just closes the member if time is short.
func (n node) Shutdown(ctx context.Context) error {
	if deadline, _ := ctx.Deadline(); n.process.Until(deadline) < n.process.Settings.Election()/2 {
		return n.Close()
	}
	n.process.Report(leaving{})
	err := n.Node.Shutdown(ctx)
	if late := n.Broadcast(nil); !errors.Is(late, gossip.ErrClosed) {
		return fmt.Errorf("after Shutdown, Broadcast returns %w", late)
	}
	return err
}
