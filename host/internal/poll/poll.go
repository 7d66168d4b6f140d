// Package poll checks in one round trip whether enough peers can take part in a group.
package poll

import (
	"context"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/syncmap"
	"github.com/tenet-go/tenet/machine"
)

// Config connects a Poller to its host.
type Config struct {
	Self    machine.NodeID
	Network control.Network
	// Available reports whether this node can take part in a group.
	Available func(group uint64) bool
}

// Poller sends polls, and responds to those of peers. It is safe for concurrent use.
type Poller struct {
	rt     *sched.Scheduler
	config Config
	// pending maps the ID of each poll in flight to its chan response.
	pending syncmap.Map
}

type response struct {
	from      machine.NodeID
	available bool
}

// New returns a Poller without polls in flight.
func New(rt *sched.Scheduler, c Config) *Poller { return &Poller{rt: rt, config: c} }

// CheckQuorum returns an error unless size of the nodes can take part in a group. It
// waits for responses until ctx ends.
func (p *Poller) CheckQuorum(ctx context.Context, group uint64, nodes []machine.NodeID, size int) error {
	query := control.Poll{ID: p.rt.Rand().Uint64(), Group: group}
	responses := make(chan response, len(nodes))
	p.pending.Store(query.ID, responses)
	defer p.pending.Delete(query.ID)

	available := 0
	var awaited []machine.NodeID
	peers := p.config.Network.Stats()
	for _, id := range nodes {
		if id == p.config.Self {
			available++
		} else if peers[id].Connected {
			awaited = append(awaited, id)
			p.config.Network.Send(id, control.Channel, control.Message{Poll: &query})
		}
	}

	for available < size {
		if possible := available + len(awaited); possible < size {
			return fmt.Errorf("no quorum: at most %d of the nodes %v are available, and %d are needed",
				possible, nodes, size)
		}
		select {
		case r := <-sched.Case(p.rt, responses):
			i := slices.Index(awaited, r.from)
			if i < 0 {
				continue
			}
			awaited = slices.Delete(awaited, i, i+1)
			if r.available {
				available++
			}
		case <-sched.Wait(p.rt, ctx.Done()):
			// A silent peer counts if both directions are connected: its link may be slow.
			available += p.countInbound(awaited)
			awaited = nil
		}
	}
	return nil
}

// countInbound returns how many of the nodes have a connection to this one.
func (p *Poller) countInbound(nodes []machine.NodeID) int {
	peers := p.config.Network.Stats()
	count := 0
	for _, id := range nodes {
		if peers[id].Inbound {
			count++
		}
	}
	return count
}

// Receive handles a query or a response. It never blocks.
func (p *Poller) Receive(from machine.NodeID, m control.Poll) {
	if !m.Response {
		m.Response = true
		m.Available = p.config.Available(m.Group)
		p.config.Network.Send(from, control.Channel, control.Message{Poll: &m})
		return
	}
	responses, ok := p.pending.Load(m.ID)
	if !ok {
		return // the poll has ended
	}
	select {
	case responses.(chan response) <- response{from: from, available: m.Available}:
	default:
	}
}
