package replicated

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/pinning"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/finder"
	"github.com/tenet-go/tenet/replicated/internal/remote"
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/replicated/internal/tracing"
	"github.com/tenet-go/tenet/rsm"
)

// ClientConfig configures a client. The zero value connects in plaintext,
// expects the default cluster name, and selects the application that [Start]
// runs.
type ClientConfig struct {
	// Cluster and TLS are as in Config.
	Cluster string
	TLS     *TLS
	// Group is the application's group ID. The default, 0, selects the
	// application that Start runs.
	Group uint64
	// Network replaces TCP if it is not nil.
	Network transport.Network
	// Tracer is as in Config.
	Tracer Tracer
}

func (c *ClientConfig) complete() {
	c.Group = max(c.Group, 1)
	c.Cluster = clusterName(c.Cluster)
}

// dial opens a connection of some kind to the group at an address. c is complete.
func (c *ClientConfig) dial(ctx context.Context, address string, kind func(uint64) string) (net.Conn, error) {
	return transport.Dial(ctx, c.Network, address, c.Cluster, kind(c.Group), c.TLS)
}

// Guard is for Tenet's own services. It returns what keeps a client with the cluster
// at these addresses or, if home is not nil, with the cluster of that host.
func (c ClientConfig) Guard(key private.Key, addresses []string, home *host.Host) *pinning.Guard {
	config := pinning.Config{Cluster: clusterName(c.Cluster), TLS: c.TLS, Network: c.Network, Addresses: addresses}
	if home != nil {
		config.Home = func() pinning.Report { return home.ReportForClients(key) }
	}
	return pinning.New(config)
}

// Client is a remote client of a cluster. It finds the leader and retries after
// a node or connection fails, without applying a command twice. It tracks
// membership changes, so it keeps working after the nodes passed to Dial are
// replaced. It [stays with its cluster] if another one gets some of its addresses.
// It is safe for concurrent use.
//
// [stays with its cluster]: https://github.com/tenet-go/tenet/blob/main/docs/build/replicated.md#a-client-stays-with-its-cluster
type Client struct {
	rt     *sched.Scheduler
	config ClientConfig
	tracer tracing.Tracer
	remote *remote.Client
	guard  *pinning.Guard
	// lastNotFinal is when a node has last reported that its upgrade is not final, or nil.
	lastNotFinal atomic.Pointer[time.Time]
}

// Dial connects to a cluster, given the addresses of some of its nodes. It
// returns when one node accepts the connection, when ctx ends, or when all
// nodes reject the client with an error such as [transport.OtherCluster]. It waits
// up to 500 ms more until most of the addresses agree on the cluster.
func Dial(ctx context.Context, addresses []string, c ClientConfig) (*Client, error) {
	client := newClient(c, finder.Config{Addresses: addresses})
	if _, err := client.remote.Finder.Connected(ctx); err != nil {
		return nil, errors.Join(err, client.Close())
	}
	return client, nil
}

// NewClient is like [Dial], but the client connects at its first call, which then
// reports the errors of Dial. The group need not exist yet. While the client is
// idle, it does not detect a failed node or reconnect, so it can miss membership
// changes until its next call.
func NewClient(addresses []string, c ClientConfig) *Client {
	return newClient(c, finder.Config{Addresses: addresses, Lazy: true})
}

// NewGuardedClient is for Tenet's own services, whose clients of several groups must all
// stay with one cluster. It is NewClient with the guard that they share.
func NewGuardedClient(_ private.Key, guard *pinning.Guard, addresses []string, c ClientConfig) *Client {
	return newGuardedClient(guard, c, finder.Config{Addresses: addresses, Lazy: true})
}

// newClient returns a client that has a guard of its own.
func newClient(config ClientConfig, connections finder.Config) *Client {
	guard := config.Guard(private.Key{}, connections.Addresses, nil)
	connections.Members = guard.SetMembers
	return newGuardedClient(guard, config, connections)
}

// newGuardedClient completes connections with the fields that depend on guard and config.
func newGuardedClient(guard *pinning.Guard, config ClientConfig, connections finder.Config) *Client {
	config.complete()
	connections.Group = config.Group
	connections.Dial = func(ctx context.Context, address string) (net.Conn, uint16, error) {
		return guard.DialVersion(ctx, address, clientKind(config.Group))
	}
	rt := sched.Of(config.Network)
	c := &Client{
		rt:     rt,
		config: config,
		tracer: newClientTracer(rt, config),
		guard:  guard,
	}
	c.remote = remote.New(c.rt, c.tracer, connections)
	return c
}

// Do applies a command exactly once, and returns the application's result.
// Every error matches ErrNotApplied or ErrUnknown, and wraps its cause. Under
// overload, Do behaves like [Node.Do].
func (c *Client) Do(ctx context.Context, command string) (_ string, err error) {
	if c.tracer.Enabled() {
		var end func(error)
		ctx, end = c.tracer.Start(ctx, tracing.Span{Step: tracing.Do})
		defer func() { end(err) }()
	}
	if command, err = fit(ctx, c, command); err != nil {
		return "", err
	}
	s, err := c.remote.Session(ctx)
	if err != nil {
		return "", session.GaveUp(rsm.NotApplied, err)
	}
	return s.Do(ctx, deadline.Of(ctx), command)
}

// Query runs a linearizable query: the result reflects every command
// acknowledged before the call. The application must implement [Querier].
// If that panics, the error matches [ErrQueryPanicked]. If the result exceeds
// [MaxResult], it matches [ErrResultTooLarge]. Neither is retried.
//
// After a command of this client has ended with [ErrUnknown], the result either reflects
// that command, or the command is never applied. See [Node.Read].
//
// Once a node runs the query, the client waits for that node unless it fails, so
// that a query that never returns does not hold up the other nodes too.
func (c *Client) Query(ctx context.Context, question string) (string, error) {
	question, err := fit(ctx, c, question)
	if err != nil {
		return "", err
	}
	return c.remote.Query(ctx, question)
}

// SameCluster returns a context that ends when the client finds that its cluster
// was replaced, with the cause [ErrReplaced], or when the client is closed. Use
// it for state that only the current cluster knows, such as a lease or a
// revision. The client finds that out when it connects, so only during a call if
// it is from [NewClient].
//
// Calls then fail with ErrReplaced: the client never follows another cluster. If its own
// returns after all, the next call of SameCluster returns a context for that.
func (c *Client) SameCluster() context.Context { return c.remote.Finder.SameCluster() }

// SetAddresses is for Tenet's own services, which may know where the nodes have
// moved. It replaces the addresses at which the client looks for the cluster. It
// keeps the current connection and the calls in progress, and ignores an empty list.
func (c *Client) SetAddresses(_ private.Key, addresses []string) {
	c.remote.Finder.SetAddresses(addresses)
}

// Scheduler is for Tenet's own services. It returns nil outside a simulation.
func (c *Client) Scheduler() *sched.Scheduler { return c.rt }

// Close closes the connection. In-flight commands fail with ErrUnknown.
func (c *Client) Close() error {
	c.remote.Finder.Close()
	return nil
}
