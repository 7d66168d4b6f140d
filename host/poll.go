package host

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// poll is a query whether a peer can take part in a group, or the response.
type poll struct {
	ID        uint64 `json:"id"`
	Group     uint64 `json:"group"`
	Response  bool   `json:"response,omitempty"`
	Available bool   `json:"available,omitempty"`

	from machine.NodeID
}

// CheckQuorum returns an error unless size of these nodes can take part in the
// group: they are connected, run the group, and have no stalled disk. It takes one
// round trip and no disk write. This node always counts. So does a peer that does
// not respond within 400 ms, if both directions are connected: its link may be slow,
// and older releases never respond.
//
// It also fails while [Host.Confirm] would wait or fail for the group.
func (g *Group) CheckQuorum(ctx context.Context, nodes []machine.NodeID, size int) error {
	h := g.host
	if err := h.unconfirmed(g.config.ID); err != nil {
		return err
	}
	ctx, cancel := g.rt.WithTimeout(ctx, healthTimeout)
	defer cancel()
	query, responses := poll{ID: g.rt.Rand().Uint64(), Group: g.config.ID}, make(chan poll, len(nodes))
	h.polls.Store(query.ID, responses)
	defer h.polls.Delete(query.ID)

	var available, silent []machine.NodeID
	peers := h.Peers()
	for _, id := range nodes {
		if id == h.config.ID {
			available = append(available, id)
		} else if peers[id].Connected {
			silent = append(silent, id)
			h.network.Send(id, controlChannel, control{Poll: &query})
		}
	}
	for len(available) < size {
		if len(available)+len(silent) < size {
			return fmt.Errorf("no quorum: at most %d of the nodes %v are available, and %d are needed", len(available)+len(silent), nodes, size)
		}
		select {
		case r := <-sched.Case(g.rt, responses):
			if i := slices.Index(silent, r.from); i >= 0 {
				silent = slices.Delete(silent, i, i+1)
				if r.Available {
					available = append(available, r.from)
				}
			}
		case <-sched.Wait(g.rt, ctx.Done()):
			peers = h.Peers()
			silent = slices.DeleteFunc(silent, func(id machine.NodeID) bool { return !peers[id].Inbound })
			available = append(available, silent...)
			silent = nil
		}
	}
	return nil
}

// unconfirmed returns an error if a group has required settings that no majority
// has confirmed.
func (h *Host) unconfirmed(group uint64) error {
	a := &h.agreement
	a.mu.Lock()
	defer a.mu.Unlock()
	confirmed, err := a.verdict(group, h.config.ID, h.identity.Nodes)
	if confirmed || a.unstored(group) == nil {
		return nil
	}
	return cmp.Or(err, errors.New("no quorum: no majority of the nodes has confirmed the settings"))
}

// polled handles a query or a response.
func (h *Host) polled(from machine.NodeID, p poll) {
	if !p.Response {
		g := h.group(p.Group)
		p.Response, p.Available = true, g != nil && g.unavailable() == nil
		h.network.Send(from, controlChannel, control{Poll: &p})
	} else if responses, waits := h.polls.Load(p.ID); waits {
		p.from = from
		select {
		case responses.(chan poll) <- p:
		default:
		}
	}
}
