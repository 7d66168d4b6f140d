package hashicorp

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/lookup"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

const (
	// greetingKind is the kind of connection that carries a greeting and its
	// response, as JSON. Release 3 closes it.
	greetingKind    = "hashicorp: greeting"
	greetingTimeout = 2 * time.Second
	maxGreeting     = 1 << 20
	// retryInterval is the time between two invitations.
	retryInterval = 100 * time.Millisecond
	// inviteTimeout is how long an invited server may take to start a node.
	inviteTimeout = 20 * time.Second
)

// greeting requests a server's name. With Founders or Leader it is also an
// invitation, on which the server acts after its response.
type greeting struct {
	To raft.ServerID `json:"to"`
	// Origin and FirstNodes identify the sender's cluster.
	Origin     string           `json:"origin,omitempty"`
	FirstNodes []machine.NodeID `json:"first_nodes"`
	// Founders is the argument of BootstrapCluster.
	Founders []raft.Server `json:"founders,omitempty"`
	// Leader is the node through which to join.
	Leader  machine.NodeID `json:"leader,omitempty"`
	Address string         `json:"address,omitempty"`
	// Applied is the leader's AppliedIndex.
	Applied uint64 `json:"applied,omitempty"`
	// Removed is a name whose removal is committed.
	Removed raft.ServerID `json:"removed,omitempty"`
}

type greeted struct {
	// Name is "" while the server waits for an invitation.
	Name    raft.ServerID `json:"name,omitempty"`
	Refusal string        `json:"refusal,omitempty"`
}

var errRefused = errors.New("the server refuses")

// greet returns the name of the server at an address, or "" if it has no node.
func (n *incarnation) greet(ctx context.Context, to raft.Server, g greeting) (name raft.ServerID, err error) {
	err = lookup.Within(ctx, nil, greetingTimeout, func(ctx context.Context) error {
		name, err = n.greetOnce(ctx, to, g)
		return err
	})
	return name, err
}

// greetOnce is greet, until ctx ends.
func (n *incarnation) greetOnce(ctx context.Context, to raft.Server, g greeting) (raft.ServerID, error) {
	conn, err := transport.Dial(ctx, n.config.Network, string(to.Address), n.config.Cluster, greetingKind, n.config.TLS)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	g.To, g.Origin, g.FirstNodes = to.ID, n.host.Identity().Origin, n.host.Identity().Nodes
	var response greeted
	if err = json.NewEncoder(conn).Encode(g); err == nil {
		err = json.NewDecoder(io.LimitReader(conn, maxGreeting)).Decode(&response)
	}
	if response.Refusal != "" {
		return "", fmt.Errorf("%w at %s: %s", errRefused, to.Address, response.Refusal)
	}
	return response.Name, err
}

// respond serves a greeting.
func (r *Raft) respond(conn net.Conn) {
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(greetingTimeout)) // or else the read fails
	var g greeting
	if r.config.Node.TLS.RequireNode(conn, r.cluster()) != nil || json.NewDecoder(io.LimitReader(conn, maxGreeting)).Decode(&g) != nil {
		return
	}
	response := greeted{Refusal: r.refusal(g)}
	if n := r.node.Load(); n != nil && n.Err() == nil {
		response.Name = n.name
	}
	if r.State() == raft.Shutdown { // it must not look like a server that waits
		return
	}
	_ = json.NewEncoder(conn).Encode(response) // the sender retries
	select {
	case r.tasks <- func() { r.accept(g) }:
	default: // likewise
	}
}

func (r *Raft) cluster() string { return cmp.Or(r.config.Node.Cluster, "tenet") }

// refusal returns why a greeting is not for this server, or "".
func (r *Raft) refusal(g greeting) string {
	if g.To != "" && g.To != r.config.LocalID {
		return fmt.Sprintf("its ID is %q", r.config.LocalID)
	}
	if n := r.node.Load(); n != nil {
		if own := n.host.Identity(); own.Origin != g.Origin || !slices.Equal(own.Nodes, g.FirstNodes) {
			return "it has the data of another cluster"
		}
	}
	return ""
}

// accept acts on an invitation, in the goroutine of run.
func (r *Raft) accept(g greeting) {
	var err error
	switch {
	case r.refusal(g) != "":
	case g.Founders != nil && !r.used:
		err = r.found(g.Founders)
	case g.Leader != 0 && (r.ended == nil || r.isRemoved(g.Removed)):
		err = r.join(g)
	}
	if err != nil {
		r.config.Node.Logger.Warn("the server cannot join the cluster that has invited it", "error", err)
		pause(r.running, r.electionTimeout())
	}
}

// join replaces the server's data with that of the leader that has invited it.
func (r *Raft) join(g greeting) error {
	if own := r.AppliedIndex(); own > g.Applied { // the leader lags, or its cluster was founded again
		return fmt.Errorf("this server has applied %d commands and the leader only %d, so it keeps its data", own, g.Applied)
	}
	c := r.config.Node
	c.Join, c.PeersAreHints, c.Peers = true, true, replicated.Peers{g.Leader: g.Address, c.ID: c.Peers[c.ID]}
	return r.enter(c, r.config.Servers)
}

// isRemoved reports whether the node has the name that a leader has removed. Two
// clusters can have the same server IDs, so a node that can still serve does not
// accept that.
func (r *Raft) isRemoved(name raft.ServerID) bool {
	n := r.node.Load()
	ctx, cancel := context.WithTimeout(r.running, n.config.ElectionTimeout)
	defer cancel()
	return name == n.name && n.Ready(ctx) != nil && r.State() != raft.Shutdown
}

// wait listens for an invitation.
func (r *Raft) wait() error {
	c := r.config.Node
	t, err := transport.Start(transport.Config{
		Self: c.ID, Cluster: r.cluster(), Listen: cmp.Or(c.Listen, c.Peers[c.ID]), Network: c.Network, TLS: c.TLS, Insecure: c.Insecure,
		Logger: c.Logger, Handler: waiting{r},
	})
	if err == nil {
		r.release = t.Close
	}
	return err
}

// waiting is the transport.Handler of a server without a node. It has no peers.
type waiting struct{ raft *Raft }

func (waiting) Message(machine.NodeID, uint64, []byte)      {}
func (waiting) Part(machine.NodeID, uint64, []byte, []byte) {}

func (w waiting) Serve(kind string, conn net.Conn) {
	if kind != greetingKind {
		conn.Close()
		return
	}
	w.raft.respond(conn)
}

// pause waits for d, and reports whether ctx is still active.
func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
