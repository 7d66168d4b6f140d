package pinning

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// maxFetches bounds the reports that a client requests to identify one node.
const maxFetches = 3

// The reasons for which Dial refuses a node.
var (
	// ErrStranger means that the node belongs to another cluster of the same origin.
	ErrStranger = errors.New("the node belongs to another cluster with the same name: " +
		"start this client's cluster or, if it is gone for good, call Dial again or restart the client")
	// ErrOtherOrigin is ErrStranger for a node of another origin.
	ErrOtherOrigin = errors.New("the node belongs to another cluster, and one of the two was restored or recovered: " +
		"if it has replaced this client's cluster, call Dial again")
	// ErrReplaced is the verdict Replaced. It matches ErrOtherOrigin.
	ErrReplaced error = replacedError{}
	// ErrAmbiguous means that a client without a cluster has found several.
	ErrAmbiguous = errors.New("the addresses lead to different clusters with the same name: " +
		"correct them, or give each cluster its own name")
)

// Refused reports whether an error has one of those reasons. It tells a caller more than
// that another address is down.
func Refused(err error) bool {
	return errors.Is(err, ErrStranger) || errors.Is(err, ErrOtherOrigin) || errors.Is(err, ErrAmbiguous) ||
		errors.Is(err, creation.ErrNoCluster)
}

type replacedError struct{}

func (replacedError) Error() string {
	return "the cluster was restored, recovered or created again after this client connected: call Dial again"
}

func (replacedError) Unwrap() error { return ErrOtherOrigin }

// Config configures a Guard.
type Config struct {
	// Cluster is the cluster name, by default "tenet".
	Cluster string
	// TLS is nil for plaintext, and Network for TCP.
	TLS     *transport.TLS
	Network transport.Network
	// Addresses are those that the caller has configured.
	Addresses []string
	// Home is set for a client inside a node, and returns that node's report.
	Home func() Report
}

// Guard opens the connections of one client. It has no goroutines between calls, and is
// safe for concurrent use.
type Guard struct {
	rt     *sched.Scheduler
	config Config
	// deciding has a value while a goroutine polls. It guards poll and polledAt.
	deciding chan struct{}
	poll     Poll
	polledAt time.Time

	mu      sync.Mutex
	own     *Report  // nil before the first connection; the report is immutable
	members []string // as in Poll
}

// New returns a Guard.
func New(c Config) *Guard {
	c.Cluster = cmp.Or(c.Cluster, "tenet")
	c.Addresses = slices.Clone(c.Addresses)
	g := &Guard{rt: sched.Of(c.Network), config: c, deciding: make(chan struct{}, 1)}
	if c.Home != nil {
		g.own = new(c.Home())
	}
	return g
}

// SetMembers replaces the members' addresses, for a client that follows the membership.
// It ignores an empty list.
func (g *Guard) SetMembers(addresses []string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.setMembers(addresses)
}

// setMembers is SetMembers. mu is held.
func (g *Guard) setMembers(addresses []string) {
	if len(addresses) == 0 {
		return
	}
	g.members = addresses
}

// Dial is transport.Dial, but only to a node of the client's cluster. A node that it
// refuses has got no request.
func (g *Guard) Dial(ctx context.Context, address, kind string) (net.Conn, error) {
	conn, _, err := g.DialVersion(ctx, address, kind)
	return conn, err
}

// DialVersion is Dial, and also returns the transport's protocol version on the connection.
func (g *Guard) DialVersion(ctx context.Context, address, kind string) (net.Conn, uint16, error) {
	if g.cluster() == nil {
		defer g.lookUpAhead(ctx)()
	}
	fetch := func() (Report, error) { return g.fetch(ctx, address) }
	if g.needsReports() {
		// One after the other, two handshakes would not fit into a deadline that is
		// meant for one.
		var stop func()
		fetch, stop = g.fetchAhead(ctx, address)
		defer stop()
	}
	conn, responder, err := g.handshake(ctx, address, kind)
	if err != nil {
		return nil, 0, err
	}
	node := reportOf(responder)
	// A named node has no data directory while it looks for its cluster. It only
	// closes the connection.
	if node.Directories == nil {
		return conn, responder.Version, nil
	}
	if err := g.check(ctx, address, node, fetch); err != nil {
		conn.Close() // nothing was sent on it
		return nil, 0, err
	}
	return conn, responder.Version, nil
}

// IsFinal reports whether the upgrade of the client's cluster is final. Unless the Guard
// knows that already, it asks the node at an address.
func (g *Guard) IsFinal(ctx context.Context, address string) (bool, error) {
	if own := g.cluster(); own != nil && own.Final {
		return true, nil
	}
	r, err := g.fetch(ctx, address)
	if err != nil {
		return false, err
	}
	if !g.stays(r) {
		return false, ErrStranger
	}
	return r.Final, nil
}

func (g *Guard) handshake(ctx context.Context, address, kind string) (net.Conn, transport.Responder, error) {
	c := &g.config
	conn, responder, err := transport.DialResponder(ctx, private.Key{}, c.Network, address, c.Cluster, kind, c.TLS)
	if refused, ok := errors.AsType[*transport.RefusedError](err); ok && refused.Reason == transport.NoCluster {
		return nil, responder, emptyError(refused.Detail)
	}
	if err == nil && responder.Waiting != "" {
		conn.Close() // nothing was sent on it
		return nil, responder, emptyError(responder.Waiting)
	}
	return conn, responder, err
}

// emptyError is what an empty node has said about itself.
type emptyError string

func (e emptyError) Error() string { return string(e) }
func (emptyError) Unwrap() error   { return creation.ErrNoCluster }

// reportOf returns what a node has told about itself in a handshake.
func reportOf(responder transport.Responder) Report {
	node := Report{Node: responder.Node, ClusterID: responder.ClusterID, Origin: responder.Origin}
	if responder.Folder != [16]byte{} {
		node.Directories = map[machine.NodeID]string{node.Node: hex.EncodeToString(responder.Folder[:])}
	}
	return node
}

// fetch returns the report of the node at an address.
func (g *Guard) fetch(ctx context.Context, address string) (Report, error) {
	conn, responder, err := g.handshake(ctx, address, Kind)
	if err != nil {
		return Report{}, err
	}
	defer conn.Close()
	node := reportOf(responder)
	if node.Directories == nil {
		return Report{}, errors.New("the node is starting")
	}
	// A read does not observe ctx, but ends when the connection is closed.
	stop := g.rt.OnDone(ctx, func() { conn.Close() })
	defer stop()
	_ = conn.SetDeadline(g.rt.Now().Add(reportTimeout))

	var r Report
	err = json.NewDecoder(io.LimitReader(conn, maxReport)).Decode(&r)
	switch {
	case ctx.Err() != nil:
		return Report{}, ctx.Err()
	case err != nil:
		return Report{}, err
	case !r.lists(node):
		return Report{}, errors.New("the report lacks its sender")
	case len(r.Initial) == 0:
		return Report{}, errors.New("the report lacks the initial members")
	}
	return r, nil
}

// fetchAhead requests a report in the background. The first call of fetch waits for that
// one, and later calls request another. The caller must call stop.
func (g *Guard) fetchAhead(ctx context.Context, address string) (fetch func() (Report, error), stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var (
		request sched.WaitGroup
		first   Report
		err     error
		used    bool
	)
	request.Go(g.rt, func() { first, err = g.fetch(ctx, address) })
	fetch = func() (Report, error) {
		request.Wait(g.rt)
		// The request may have failed just before the node began to listen.
		if used || err != nil {
			return g.fetch(ctx, address)
		}
		used = true
		return first, nil
	}
	stop = func() {
		cancel()
		request.Wait(g.rt)
	}
	return fetch, stop
}

// check returns nil if the client may use the node of a handshake. fetch returns a
// report from its address.
func (g *Guard) check(ctx context.Context, address string, node Report, fetch func() (Report, error)) error {
	if g.knows(node) {
		return nil
	}
	r, err := identify(node, fetch)
	if err != nil {
		return fmt.Errorf("identify the cluster of the node at %s: %w", address, err)
	}
	if g.stays(r) {
		return nil
	}
	if g.config.Home != nil {
		return refusal(g.cluster(), r)
	}
	return g.decide(ctx, address, r)
}

// identify returns a report that describes the node of a handshake. Behind a load
// balancer, the connection for the report may reach another node.
func identify(node Report, fetch func() (Report, error)) (Report, error) {
	for range maxFetches {
		r, err := fetch()
		if err != nil {
			return Report{}, err
		}
		if r.lists(node) && r.Origin == node.Origin {
			r.Node = node.Node
			return r, nil
		}
	}
	return Report{}, errors.New("the address leads to nodes that do not know each other")
}

func (g *Guard) cluster() *Report {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.own
}

// knows reports whether the client needs no report from a node.
func (g *Guard) knows(node Report) bool {
	listed := func(r Report) bool { return r.Origin == node.Origin && r.lists(node) }
	own := g.cluster()
	if own != nil && own.ClusterID != "" && own.ClusterID == node.ClusterID {
		return true
	}
	if g.config.Home != nil {
		return listed(*own) || listed(g.config.Home())
	}
	return sufficient(own) && listed(*own)
}

// needsReports reports whether the client needs a report from every node.
func (g *Guard) needsReports() bool { return g.config.Home == nil && !sufficient(g.cluster()) }

// sufficient reports whether a client knows enough directories. Until then, each report
// may add some.
func sufficient(own *Report) bool { return own != nil && own.established() }

// stays reports whether a node belongs to the client's cluster, and if so learns from it.
func (g *Guard) stays(node Report) bool {
	var home Report
	if g.config.Home != nil {
		home = g.config.Home()
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.own == nil {
		return false
	}
	if g.config.Home != nil {
		g.own = new(g.own.with(home))
	}
	if Decide(g.own, node, Poll{}) != Stay {
		return false
	}
	g.own = new(g.own.with(node))
	g.setMembers(node.Members)
	return true
}

// decide polls the client's addresses about a node that is not of its cluster.
func (g *Guard) decide(ctx context.Context, address string, node Report) error {
	select {
	case sched.Slot(g.rt, g.deciding) <- struct{}{}:
	case <-sched.Wait(g.rt, ctx.Done()):
		return errors.Join(refusal(g.cluster(), node), ctx.Err())
	}
	defer func() { <-sched.Wait(g.rt, g.deciding) }()
	if g.stays(node) { // another goroutine has chosen its cluster meanwhile
		return nil
	}

	own := g.cluster()
	// An earlier poll can only postpone the verdict Replaced, never cause it.
	recent := g.poll.Reports != nil && g.rt.Since(g.polledAt) < pollInterval
	if recent && own != nil && Decide(own, node, g.poll) == Refuse {
		return refusal(own, node)
	}
	p := g.pollAbout(ctx, own, address, node)
	if ctx.Err() != nil {
		// The client's own cluster may not have had the time to respond.
		return errors.Join(refusal(own, node), ctx.Err())
	}
	g.poll = p
	g.polledAt = g.rt.Now()

	switch Decide(own, node, p) {
	case Stay:
		g.choose(node)
		return nil
	case Replaced:
		return ErrReplaced
	}
	if own == nil {
		return ErrAmbiguous
	}
	return refusal(own, node)
}

// choose makes the cluster of a node the client's first.
func (g *Guard) choose(node Report) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.own = &node
	g.setMembers(node.Members)
}

// refusal returns the error for a node that the client does not use, or nil if the
// client has no cluster yet.
func refusal(own *Report, node Report) error {
	switch {
	case own == nil:
		return nil
	case own.Origin != node.Origin:
		return ErrOtherOrigin
	}
	return ErrStranger
}
