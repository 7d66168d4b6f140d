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
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

const (
	// loneTime is how long the only founder looks for a cluster before it founds one,
	// and how long a restored node looks for other restores.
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
		if s.blind {
			began = r.rt.Now()
		}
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

// decide acts on one survey of a node that has not started. looked is for how long
// its surveys have not been blind.
func (r *Roster) decide(s survey, looked time.Duration) (enrollment, error) {
	self := r.card()
	if !self.Cluster.exists() {
		return r.decideAsEmpty(s, looked)
	}
	ours := where(append(slices.Clone(s.cards), self), func(c card) bool { return c.Cluster.equal(self.Cluster) })
	removed := self.with(ours).removed(self.ID)
	led := slices.ContainsFunc(ours, func(c card) bool { return c.Serving })
	outdated := r.stored.Overtaken || r.outdated()
	var err error
	switch {
	case outdated && led:
		r.config.Logger.Warn("a peer has shown that the data directory is an old copy", "node", self.ID)
		err = r.setAside()
	case removed && !led:
		return wait("this node was removed, and keeps its data until it reaches a member that has a leader"), nil
	case removed:
		r.config.Logger.Warn("the node was removed from the cluster, so it erases its data and joins with a new node ID", "node", self.ID)
		err = r.renew()
	case defects(self, s.cards):
		r.config.Logger.Warn("the node has never served, and a restored or recovered cluster has a leader, so it joins that one", "node", self.ID)
		err = r.setAside()
	case outdated:
		// No successor can be admitted without a leader. If most nodes run on old
		// copies, an operator needs their files in place.
		return wait("the data directory is an old copy, and this node keeps it until it reaches a member that has a leader: " +
			`start the other nodes, or see "An old copy of a disk" in docs/operate/names.md`), nil
	case self.Untried && self.restored() && !recovered(self.Cluster.Origin): // a recovery has no twins
		return r.decideAsRestored(self, s, looked)
	default:
		return resume(self, self.Cluster, s), nil
	}
	if err != nil {
		return enrollment{}, err
	}
	return r.decideAsEmpty(s, looked)
}

// defects reports whether a node that has never served should leave its cluster
// for a restored or recovered one.
func defects(self card, cards []card) bool {
	if self.restored() { // an operator has chosen its data, so only an equal replaces it
		cards = where(cards, func(c card) bool { return c.Cluster.twin(self.Cluster) })
	}
	return self.Untried && self.Cluster.superseded(cards)
}

// decideAsRestored decides for a node that was restored as a cluster of its own.
// Others may have restored the same backup, and only one of them may start.
func (r *Roster) decideAsRestored(self card, s survey, looked time.Duration) (enrollment, error) {
	next := r.stored
	if twin, ok := precedingTwin(self, s.cards); ok {
		next.Met = twin.Cluster // the twin is silent while it starts
	}
	if err := r.store(next); err != nil {
		return enrollment{}, err
	}
	silent := silentFounder(self, s.cards)
	switch {
	case next.Met.exists():
		return wait("another node has restored the same backup, and this one will join it: if it is gone, delete the subdirectory %s", recordFolder), nil
	case silent != "" && (looked < loneTime || r.config.JoinOnly):
		return wait("the founder %q does not respond, and may have restored the same backup: start it, or unset -join-only", silent), nil
	}
	return resume(self, self.Cluster, s), nil
}

func (r *Roster) decideAsEmpty(s survey, looked time.Duration) (enrollment, error) {
	next := r.stored
	if members := where(s.cards, func(c card) bool { return c.Cluster.exists() }); len(members) > 0 {
		next.Met = members[0].Cluster
	}
	if err := r.store(next); err != nil {
		return enrollment{}, err
	}
	e := enroll(r.card(), s, r.config.JoinOnly)
	if e.proposal != nil {
		r.mu.Lock()
		r.proposal = e.proposal
		r.mu.Unlock()
	}
	if len(e.start.Peers) == 1 && looked < loneTime {
		return wait("the only founder looks for an existing cluster for %v", loneTime), nil
	}
	if e.waits != "" {
		return e, nil
	}
	// A founder may lose its disk before the next survey, and only its name lets a
	// successor replace it.
	next.registry = registry{}.with(where(s.cards, func(c card) bool { return !c.Cluster.exists() || !c.Cluster.superseded(s.cards) }))
	next.Untried = e.start.Join
	return e, r.store(next)
}

// Opened records that the node ID is in use, and lets the host serve the card.
// No group may start before it has succeeded. It fails with host.ErrTwoClusters
// if the node has found a cluster to which its own must give way.
func (r *Roster) Opened(h *host.Host) error {
	next, id := r.stored, h.Identity()
	next.Cluster, next.Met = clusterOf(id, h.Internal(private.Key{}).DirectoryIDs()), cluster{}
	h.Locate(addresses(where(r.last.cards, func(c card) bool { return c.Cluster.equal(next.Cluster) })))
	if err := confrontRivals(h, next.Cluster, r.last.cards); err != nil {
		return err
	}
	// An initial member can serve from now on. Any other needs an admission first.
	next.Untried = next.Untried && id.Joined()
	if err := r.store(next); err != nil {
		return err
	}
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
