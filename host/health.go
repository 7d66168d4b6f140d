package host

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/wal"
	"github.com/tenet-go/tenet/internal/shortage"
	"github.com/tenet-go/tenet/machine"
)

// Health is what one node of a service reports about itself. Package
// replicated/monitor serves it over HTTP.
type Health struct {
	ID machine.NodeID `json:"id"`
	// Ready means that the node can serve requests.
	Ready bool `json:"ready"`
	// Problems lists what needs an operator's attention, beginning with the reasons
	// why the node is not ready. A ready node can have problems too.
	Problems []string `json:"problems,omitempty"`
	// CertificateExpires is the earliest end in the chain of the node's certificate,
	// including its CA, or zero without TLS.
	CertificateExpires time.Time `json:"certificate_expires,omitzero"`
	// Requests, Log and Peers are the statistics of the node's host.
	Requests RequestStats                           `json:"requests"`
	Log      wal.Stats                              `json:"-"`
	Peers    map[machine.NodeID]transport.PeerStats `json:"-"`
}

// Fail marks the node as not ready, unless reason is nil.
func (h *Health) Fail(reason error) {
	if reason == nil {
		return
	}
	h.Ready = false
	h.Problems = slices.Insert(h.Problems, 0, reason.Error())
}

// healthTimeout limits the wait for the machine, and that for the peers. Both
// together fit into one second, the default timeout of a Kubernetes probe.
const healthTimeout = 400 * time.Millisecond

// Problems lists the configuration errors that the running host has detected,
// peers that reject it or belong to another cluster, and a disk that has stalled or
// has failed a write.
func (h *Host) Problems() (problems []string) {
	if h.stalled() && h.Log().Full == nil { // a full log has its own problem and remedy
		problems = append(problems, fmt.Sprintf("a write has waited for the disk for more than %v: "+
			"check the disk, or replace the node", h.config.StallTimeout))
	}
	if tls := h.config.TLS; tls != nil && tls.AllowPlaintext {
		problems = append(problems, "the node still accepts plaintext connections: "+
			"once all nodes and clients have certificates, restart it without TLS.AllowPlaintext (flag -allow-plaintext)")
	}
	for _, g := range h.groups.Running() {
		if problem := g.inbound.Problem(); problem != "" {
			problems = append(problems, problem)
		}
	}
	problems = append(problems, h.unwritten.Problems()...)
	problems = append(problems, h.binding.Problems()...)
	problems = append(problems, h.admission.Problems()...)
	return append(problems, h.agreement.Problems()...)
}

func (h *Host) stalled() bool { return h.Log().Writing > h.config.StallTimeout }

// Health returns what the host knows about the group, for a service to complete.
// The node is ready unless it is stopping, its disk has stalled, its machine does
// not respond within 400 ms, or check returns an error. check may be nil. It is
// called like the argument of [Group.Look].
func (g *Group) Health(ctx context.Context, check func(machine.Machine) error) Health {
	h := g.host
	health := Health{
		ID:       h.config.ID,
		Ready:    true,
		Problems: h.Problems(),
		Requests: h.Requests(),
		Log:      h.Log(),
		Peers:    h.Peers(),
	}
	health.Problems = slices.Concat(health.Problems, g.disconnected(health.Peers), logProblems(health.Log))
	end, expiring := h.certificate.Status(h.rt.Now())
	health.CertificateExpires = end
	if expiring != "" {
		health.Problems = append(health.Problems, expiring)
	}
	err := g.unavailable()
	if err == nil {
		err = g.checkMachine(ctx, check)
	}
	health.Fail(err)
	return health
}

// CheckQuorum returns an error unless size of these nodes can take part in the
// group: they are connected, run the group, and have no stalled disk. It takes one
// round trip and no disk write. This node always counts. So does a peer that does
// not respond within 400 ms, if both directions are connected: its link may be slow.
//
// It also fails while [Host.Confirm] would wait or fail for the group.
func (g *Group) CheckQuorum(ctx context.Context, nodes []machine.NodeID, size int) error {
	if err := g.host.agreement.Unconfirmed(g.config.ID); err != nil {
		return err
	}
	ctx, cancel := g.rt.WithTimeout(ctx, healthTimeout)
	defer cancel()
	return g.host.poller.CheckQuorum(ctx, g.config.ID, nodes, size)
}

// unavailable returns why the group cannot serve whatever its state, or nil.
func (g *Group) unavailable() error {
	switch {
	case g.Err() != nil:
		return g.Err()
	case g.draining.Load():
		return errors.New("the node is shutting down")
	case g.host.stalled():
		return errors.New("the disk has stalled")
	}
	return g.host.lobby.Waiting()
}

func (g *Group) checkMachine(ctx context.Context, check func(machine.Machine) error) error {
	ctx, cancel := g.rt.WithTimeout(ctx, healthTimeout)
	defer cancel()
	var found error // not read after an error: check may still be called
	err := g.Look(ctx, func(m machine.Machine) {
		if check != nil {
			found = check(m)
		}
	})
	if err != nil {
		return fmt.Errorf("the node does not respond: %w", err)
	}
	return found
}

// inboundGrace is how long a peer may take to connect in the other direction.
const inboundGrace = 5 * time.Second

// disconnected describes the group's peers with which a direction has no connection.
func (g *Group) disconnected(stats map[machine.NodeID]transport.PeerStats) (problems []string) {
	if g.host.lobby.IsWaiting() {
		return nil // an empty node dials no peer
	}
	c := &g.host.config
	own := g.host.members.Peers(&g.members)
	for _, id := range nodeset.Sorted(stats) {
		s := stats[id]
		switch {
		case c.AnyPeer && !s.Connected && errors.Is(s.LastError, transport.NoCommonVersion):
			problems = append(problems, fmt.Sprintf("no connection to node %d: %v", id, s.LastError))
		case c.AnyPeer:
			// Peers may list nodes that have long left.
		case c.Dynamic && !slices.Contains(own, id):
			// The node is no peer of this group.
		case !s.Connected:
			cause := cmp.Or(s.LastError, errors.New("no response yet"))
			problems = append(problems, fmt.Sprintf("no connection to node %d: %v", id, cause))
		case c.Dynamic:
			// A dynamic peer need not keep a connection to this node.
		case !s.Inbound && g.rt.Since(s.Since) > inboundGrace:
			problems = append(problems, fmt.Sprintf("node %d is reachable, but does not connect to this node: "+
				"check its peers, its DNS, and the firewalls", id))
		}
	}
	return problems
}

func logProblems(s wal.Stats) (problems []string) {
	if s.Ahead != nil {
		problems = append(problems, shortage.Describe(s.Ahead.Error(), shortage.Remedy(s.Ahead), s.Full != nil))
	}
	if s.Corrupt || s.Truncated {
		problems = append(problems, fmt.Sprintf("the disk has corrupted the log: %s; check the disk", s.Recovery))
	}
	return problems
}
