package group

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/counter/internal/named"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/pinning"
	"github.com/tenet-go/tenet/internal/rpc"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// ClientConfig configures a client.
type ClientConfig struct {
	// Addresses are those of some members. The client uses the first until a call
	// fails there, and then the next. For a load balancer, repeat its address once
	// for each attempt that a call may make.
	Addresses []string
	// Cluster is the cluster name; "" means "tenet".
	Cluster string
	// ID is the nodes' Config.ID.
	ID uint64
	// TLS is nil for plaintext, and Network for TCP.
	TLS     *transport.TLS
	Network transport.Network
}

// Client uses the counters from outside the group. It is safe for concurrent use.
//
// A call tries each address at most once, and moves on only if the update was
// certainly not applied, so it never counts twice. After a failover, reads may
// lack the client's own latest updates. It stays with its cluster as a
// replicated.Client does.
type Client struct {
	rt        *sched.Scheduler
	rpc       *rpc.Client
	addresses []string
	current   atomic.Int64 // an index of addresses
}

// NewClient returns a client, which connects at its first call.
func NewClient(c ClientConfig) (*Client, error) {
	if len(c.Addresses) == 0 {
		return nil, errors.New("counters: Addresses is empty, expected the address of a member")
	}
	guard := pinning.New(pinning.Config{Cluster: c.Cluster, TLS: c.TLS, Network: c.Network, Addresses: c.Addresses})
	return &Client{
		rt: sched.Of(c.Network), addresses: slices.Clone(c.Addresses),
		rpc: rpc.NewClient(rpc.Config{Kind: kind(c.ID), Network: c.Network, Dial: guard.Dial}),
	}, nil
}

// Add calls [Counters.Add] at a member.
func (c *Client) Add(ctx context.Context, k Key, n int64) (int64, error) {
	return k.describe(c.do(ctx, k.call(n, false)))
}

// AddReplicated calls [Counters.AddReplicated] at a member.
func (c *Client) AddReplicated(ctx context.Context, k Key, n int64) (int64, error) {
	return k.describe(c.do(ctx, k.call(n, true)))
}

// Value calls [Counters.Value] at a member.
func (c *Client) Value(ctx context.Context, k Key) (int64, error) { return c.Add(ctx, k, 0) }

// Close ends all calls and connections. It returns nil.
func (c *Client) Close() error {
	c.rpc.Close()
	return nil
}

func (c *Client) do(ctx context.Context, call named.Call) (int64, error) {
	if err := errors.Join(call.Validate(), ctx.Err()); err != nil {
		return 0, outcome.NotApplied(err)
	}
	var refusals []error
	first, count := c.current.Load(), int64(len(c.addresses))
	for i := int64(0); i == 0 || i < count && ctx.Err() == nil; i++ {
		at := (first + i) % count
		begun := c.rt.Now()
		value, err := c.attempt(ctx, c.addresses[at], call)
		if err == nil || conclusive(err) {
			return value, err
		}
		next := (at + 1) % count
		c.current.CompareAndSwap(at, next)
		if c.addresses[next] == c.addresses[at] {
			c.rpc.RedialAfter(ctx, c.addresses[at], begun, err) // a load balancer may choose another node
		}
		if errors.Is(err, machine.ErrUnknown) {
			return 0, err
		}
		refusals = append(refusals, err)
	}
	return 0, errors.Join(refusals...)
}

// conclusive reports whether an error is no reason to try another node.
func conclusive(err error) bool {
	causes := []error{ErrSoldOut, ErrExpired, ErrLimit, admission.ErrOverloaded, rpc.ErrClosed, context.Canceled}
	return slices.ContainsFunc(causes, func(cause error) bool { return errors.Is(err, cause) })
}

func (c *Client) attempt(ctx context.Context, address string, call named.Call) (int64, error) {
	var timeout time.Duration
	if deadline, ok := ctx.Deadline(); ok {
		timeout = max(c.rt.Until(deadline), 1)
	}
	response, err := c.rpc.Call(ctx, address, encodeRequest(call, timeout))
	switch {
	case err == nil:
		return decodeResponse(response)
	case call.Amount == 0 || errors.Is(err, rpc.ErrNotSent):
		return 0, outcome.NotApplied(err)
	}
	return 0, outcome.Unknown(err)
}
