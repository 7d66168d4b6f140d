package roster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

const (
	// loneTime is how long the only founder looks for a cluster before it founds one.
	loneTime = 3 * time.Second
	// reportInterval is the time between two warnings of a node that waits.
	reportInterval = 10 * time.Second
)

// Enter finds out how the node's host must start. A node without data waits
// until it can found or join a cluster, or until ctx ends.
func Enter(ctx context.Context, c Config) (_ *Roster, _ Start, err error) {
	if err := c.complete(); err != nil {
		return nil, Start{}, err
	}
	if c.Folder == nil {
		if c.Folder, err = disk.OS(c.Dir); err != nil {
			return nil, Start{}, fmt.Errorf("open the data directory: %w", err)
		}
	}
	unlock, err := c.Folder.Lock()
	if err != nil {
		return nil, Start{}, fmt.Errorf("lock the data directory %s: %w", c.Dir, err)
	}
	defer func() { err = errors.Join(err, unlock()) }()
	c.Logger = c.Logger.With("name", c.Name)
	r := &Roster{rt: sched.Of(c.Folder, c.Network), config: c, urgent: make(chan struct{}, 1), leads: map[string]bool{}}
	if err := r.load(); err != nil {
		return nil, Start{}, fmt.Errorf("the data directory %s: %w", c.Dir, err)
	}
	start, err := r.enter(ctx)
	return r, start, err
}

func (r *Roster) enter(ctx context.Context) (Start, error) {
	c := &r.config
	// The lobby is no member, so it has an ID of its own. Only a certificate with
	// the role "peer" is valid for that.
	listener, err := transport.Start(transport.Config{
		Self: r.newID(), Cluster: c.Cluster, Listen: c.Listen, Network: c.Network, TLS: c.TLS, Handler: lobby{r}, Logger: quiet,
	})
	if errors.Is(err, transport.WrongRole) {
		return Start{}, fmt.Errorf("a named node has %w: its certificate needs the URI tenet://cluster/%s/peer", transport.WrongRole, c.Cluster)
	} else if err != nil {
		return Start{}, err
	}
	defer func() { _ = listener.Close() }() // it has sent nothing
	began, reported, why := r.rt.Now(), r.rt.Now(), "no node has responded"
	for s := r.survey(ctx); ctx.Err() == nil; s = r.survey(ctx) {
		e, err := r.decide(s, r.rt.Since(began))
		if err != nil || e.waits == "" {
			return e.start, err
		}
		why = strings.Join(append([]string{e.waits}, s.failures[:min(len(s.failures), 3)]...), "; ")
		if r.rt.Since(reported) >= reportInterval {
			c.Logger.Warn("the node is waiting for its cluster", "reason", why)
			reported = r.rt.Now()
		}
		r.pause(ctx, busyInterval)
	}
	return Start{}, fmt.Errorf("the node %q was waiting for its cluster: %s: %w", c.Name, why, ctx.Err())
}

// decide acts on one survey of a node that has not started.
func (r *Roster) decide(s survey, waited time.Duration) (enrollment, error) {
	if self := r.card(); self.Cluster.exists() {
		ours := where(append(slices.Clone(s.cards), self), func(c card) bool { return c.Cluster.equal(self.Cluster) })
		switch {
		case !self.with(ours).removed(self.ID):
			return resume(self, self.Cluster, s), nil
		case !slices.ContainsFunc(ours, func(c card) bool { return c.Serving }):
			return wait("this node was removed, and keeps its data until it reaches a member that has a leader"), nil
		}
		r.config.Logger.Warn("the node was removed from the cluster, so it erases its data and joins with a new node ID", "node", self.ID)
		if err := r.renew(); err != nil {
			return enrollment{}, err
		}
	}
	e := enroll(r.card(), s)
	if e.proposal != nil {
		r.mu.Lock()
		r.proposal = e.proposal
		r.mu.Unlock()
	}
	if len(e.start.Peers) == 1 && waited < loneTime {
		return wait("the only founder looks for an existing cluster for %v", loneTime), nil
	}
	if e.waits != "" {
		return e, nil
	}
	// A founder may lose its disk before the next survey, and only its name lets a
	// successor replace it.
	next := r.stored
	next.registry = registry{}.with(s.cards)
	return e, r.store(next)
}

// Opened records that the node ID is in use, and lets the host serve the card.
// No group may start before it has succeeded.
func (r *Roster) Opened(h *host.Host) error {
	next, id := r.stored, h.Identity()
	next.Cluster = cluster{id.Origin, id.Nodes}
	if err := r.store(next); err != nil {
		return err
	}
	h.Locate(addresses(where(r.last.cards, func(c card) bool { return c.Cluster.equal(next.Cluster) })))
	h.Serve(cardKind, r.answer)
	return nil
}

// quiet is the lobby's logger. Members dial the node that they expect at its
// address, and those refusals need no attention.
var quiet = slog.New(slog.DiscardHandler)

// lobby serves the node's card until its host listens.
type lobby struct{ *Roster }

func (lobby) Message(machine.NodeID, uint64, []byte)      {}
func (lobby) Part(machine.NodeID, uint64, []byte, []byte) {}

func (l lobby) Serve(kind string, conn net.Conn) {
	if kind == cardKind {
		l.answer(conn)
	} else {
		conn.Close()
	}
}
