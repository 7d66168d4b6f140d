package roster

import (
	"cmp"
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
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/lookup"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// reportInterval is the time between two warnings of a node that waits.
const reportInterval = 10 * time.Second

// Start has the fields of host.Config that a named node finds out by itself.
type Start struct {
	ID    machine.NodeID
	Peers map[machine.NodeID]string
	Join  bool
	// Rule lets the host store its identity at once.
	Rule creation.Rule
	// HandOver means that the node was removed, and opens its host only for
	// [Roster.HandOver].
	HandOver bool
}

// unknownAddress stands for that of an initial member which does not respond.
// No node listens there.
const unknownAddress = "0.0.0.0:0"

// Enter finds out how the node's host must start. A node without data waits
// until it can join a cluster, or an init has created one, or until ctx ends.
func Enter(ctx context.Context, c Config) (_ *Roster, _ Start, err error) {
	defer func() { err = fileerr.Explain(err) }()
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
	r := &Roster{
		rt:     sched.Of(c.Folder, c.Network),
		config: c,
		urgent: make(chan struct{}, 1),
		inits:  make(chan initCall, maxInits),
		leads:  map[string]bool{},
	}
	if err := r.load(); err != nil {
		return nil, Start{}, fmt.Errorf("the data directory %s: %w", c.Dir, err)
	}
	start, err := r.enter(ctx)
	return r, start, err
}

func (r *Roster) enter(ctx context.Context) (Start, error) {
	c := &r.config
	_ = r.explain(errors.New("it is starting"))
	closing := make(chan struct{})
	// The lobby is no member, so it has an ID of its own. Only a certificate with
	// the role "peer" is valid for that.
	listener, err := transport.Start(transport.Config{
		Self: r.newID(), Cluster: c.Cluster, Listen: c.Listen, Network: c.Network, TLS: c.TLS, Insecure: c.Insecure,
		Handler: lobby{r, closing}, Logger: quiet,
	})
	if errors.Is(err, transport.WrongRole) {
		return Start{}, fmt.Errorf("a named node has %w: its certificate needs the URI tenet://cluster/%s/peer", transport.WrongRole, c.Cluster)
	} else if err != nil {
		return Start{}, err
	}
	defer func() { _ = listener.Close() }() // it has sent nothing
	defer close(closing)                    // first, because Close waits for the handlers

	reported := r.rt.Now()
	why := errors.New("no node has responded")
	for {
		// A request counts only for a survey that begins after it.
		call := r.takeInit()
		s := r.survey(ctx)
		if ctx.Err() != nil {
			call.respond(creation.Response{Obstacle: "the node is stopping"})
			return Start{}, fmt.Errorf("the node %q was waiting for its cluster: %w: %w", c.Name, why, ctx.Err())
		}
		d, err := r.decide(s, call.request.Accepted)
		if err != nil {
			call.respond(creation.Response{Obstacle: err.Error(), IsLasting: true})
			return Start{}, err
		}
		if d.Action != clusterid.Wait {
			// The init asks again, and the host then responds for its cluster.
			call.respond(creation.Response{Obstacle: "the node is starting"})
			return r.start(d, s)
		}
		if failures := s.failures[:min(len(s.failures), 3)]; len(failures) > 0 {
			d.Reason = fmt.Errorf("%w; %s", d.Reason, strings.Join(failures, "; "))
		}
		call.respond(r.config.Rule.Waits(d))

		why = r.explain(d.Reason)
		if r.rt.Since(reported) >= reportInterval {
			c.Logger.Warn("the node is waiting for its cluster", "reason", why.Error())
			r.warnOfLoopback(ctx, listener.Address())
			reported = r.rt.Now()
		}
		r.pause(ctx, busyInterval)
	}
}

// warnOfLoopback explains why nodes that wait for each other may never meet. A node
// that has started gets this report from its host.
func (r *Roster) warnOfLoopback(ctx context.Context, bound net.Addr) {
	l := lookup.Listener{Listen: r.config.Listen, Advertised: r.config.Advertise, Bound: bound}
	if !l.LoopbackByName() {
		return
	}
	for _, seed := range r.config.Seeds {
		if lookup.Elsewhere(ctx, seed) {
			r.config.Logger.Warn(l.Problem(seed))
			return
		}
	}
}

// decide acts on one survey of a node that has not started, until it can start or must
// wait. accepted is clusterid.Facts.Accepted.
func (r *Roster) decide(s survey, accepted string) (clusterid.Decision, error) {
	self := r.card()
	facts := clusterid.Facts{
		Stage:        clusterid.Entering,
		Self:         self.Report,
		SelfCreates:  r.selfCreates(),
		Accepted:     accepted,
		Seeds:        s.seeds,
		SelfSeeded:   s.selfSeeded,
		Mute:         s.mute,
		Incompatible: cmp.Or(s.incompatible, r.incompatibleCaller()),
		Removed:      self.with(within(self.Cluster, s.cards)).removed(self.ID),
		Outdated:     r.stored.Overtaken || r.outdated(),
	}
	if facts.Removed {
		var err error
		if facts.Unconfirmed, facts.Deliverable, err = r.unconfirmed(); err != nil {
			return clusterid.Decision{}, err
		}
	}
	d := postponeJoin(clusterid.Decide(facts, reports(s.cards)))

	if d.Action == clusterid.SetAside || d.Action == clusterid.Erase {
		r.config.Logger.Warn(d.Reason.Error(), "node", self.ID)
		if d.Action == clusterid.SetAside && r.config.HasOpenDatabase {
			return d, cmp.Or(r.markAside(), ErrAsidePending)
		}
		vacate := r.renew
		if d.Action == clusterid.SetAside {
			vacate = r.setAside
		}
		if err := vacate(); err != nil {
			return d, err
		}
		return r.decide(s, accepted) // as an empty node, so this happens once
	}
	next := r.stored
	if d.Met.Exists() {
		next.Met = d.Met
	}
	return d, r.store(next)
}

// postponeJoin turns a Join into a Wait while all peers are in their lobbies, which accept
// no new node. The attempt would fail, and close this node's lobby until the next one. A
// restored peer may need that lobby to start: it waits for all founders in one survey.
func postponeJoin(d clusterid.Decision) clusterid.Decision {
	opened := func(peer clusterid.Report) bool { return !peer.Entering }
	if d.Action != clusterid.Join || slices.ContainsFunc(d.Peers, opened) {
		return d
	}
	reason := fmt.Errorf("the node %q has data, but has not started: its log says what it waits for", d.Peers[0].Name)
	return clusterid.Decision{Action: clusterid.Wait, Reason: reason, Met: d.Met}
}

// start returns how the host starts after a decision.
func (r *Roster) start(d clusterid.Decision, s survey) (Start, error) {
	next := r.stored
	cluster := next.Cluster
	if !cluster.Exists() {
		cluster = next.Met
	}
	others := where(s.cards, func(c card) bool { return !c.Cluster.Rivals(cluster) })

	start := Start{ID: next.ID, Peers: map[machine.NodeID]string{}, Join: d.Action == clusterid.Join}
	start.Rule = creation.Rule{Mode: creation.AtOnce, ClusterID: cluster.ID}
	// A founder lists all initial members, because a host takes them from Peers until a
	// start has succeeded.
	if cluster.Origin == "" && slices.Contains(cluster.Nodes, next.ID) {
		known := addresses(others)
		for _, id := range cluster.Nodes {
			start.Peers[id] = cmp.Or(known[id], unknownAddress)
		}
	} else {
		for _, peer := range d.Peers {
			start.Peers[peer.ID] = peer.Address
		}
	}
	start.Peers[next.ID] = r.config.Advertise

	if d.Action == clusterid.HandOver {
		r.config.Logger.Info(d.Reason.Error(), "node", next.ID)
		start.HandOver = true
	} else if d.Action != clusterid.Serve {
		// A founder may lose its disk before the next survey, and only its name lets a
		// successor replace it.
		next.registry = registry{}.with(others)
		next.Untried = start.Join
	}
	return start, r.store(next)
}

// Opened records that the node ID is in use, and lets the host serve the card.
// No group may start before it has succeeded. It fails with host.ErrTwoClusters
// if the node has found a cluster to which its own must give way.
func (r *Roster) Opened(h *host.Host) error {
	next := r.stored
	next.Cluster = clusterOf(h.Identity(), h.Internal(private.Key{}).DirectoryIDs())
	next.Met = clusterid.Cluster{}
	h.Locate(addresses(within(next.Cluster, r.last.cards)))
	if err := r.compareClusters(h, next.Cluster, r.last); err != nil {
		return err
	}
	// An initial member can serve from now on. Any other needs an admission first.
	next.Untried = next.Untried && h.Identity().Joined()
	if err := r.store(next); err != nil {
		return err
	}
	r.mu.Lock()
	r.opened = true
	r.mu.Unlock()
	h.Serve(cardKind, r.answer)
	return nil
}

// quiet is the lobby's logger. Members dial the node that they expect at its
// address, and those refusals need no attention.
var quiet = slog.New(slog.DiscardHandler)

// lobby serves the node's card until its host listens.
type lobby struct {
	*Roster
	closing <-chan struct{}
}

func (lobby) Message(machine.NodeID, uint64, []byte)      {}
func (lobby) Part(machine.NodeID, uint64, []byte, []byte) {}

func (l lobby) Serve(kind string, conn net.Conn) {
	switch kind {
	case cardKind:
		l.answer(conn)
	case creation.Kind:
		l.serveInit(conn)
	default:
		conn.Close()
	}
}

// Incompatible records a call from a node that shares no protocol version with this one.
// It may be a member that looks for this node, and that the seeds do not lead to.
func (l lobby) Incompatible(kind string, refusal error) {
	if kind != "" && kind != cardKind {
		return // a client says nothing about a cluster
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.incompatible = refusal
	l.incompatibleAt = l.rt.Now()
}

// incompatibleCaller returns the refusal of such a node if it still calls, or nil.
func (r *Roster) incompatibleCaller() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.rt.Since(r.incompatibleAt) >= callLifetime {
		return nil
	}
	return r.incompatible
}
