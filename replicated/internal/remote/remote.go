// Package remote makes a client's requests to a cluster: commands in a session,
// queries and membership edits. Package finder chooses the node.
package remote

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/backoff"
	"github.com/tenet-go/tenet/replicated/internal/finder"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/replicated/internal/tracing"
	"github.com/tenet-go/tenet/rsm"
)

var notApplied = rsm.Outcome{Kind: rsm.NotApplied}

// ErrQueryPanicked is replicated.ErrQueryPanicked.
var ErrQueryPanicked = errors.New("replicated: the query has failed")

// Client is safe for concurrent use.
type Client struct {
	// Finder has the client's connections. Closing it closes the client.
	Finder *finder.Finder

	rt     *sched.Scheduler
	tracer tracing.Tracer
	// session is nil before the first connection, which reports the log's limits.
	session atomic.Pointer[session.Batcher]
	// doubts has the commands that a query must wait for.
	doubts *session.Doubts
	// base is a random offset for all sequence numbers. See session.go.
	base uint64
}

// New returns a Client that connects at its first call. It sets connections.Opened.
func New(rt *sched.Scheduler, tracer tracing.Tracer, connections finder.Config) *Client {
	c := &Client{rt: rt, tracer: tracer, base: randomBase(rt)}
	c.doubts = session.NewDoubts(rt, c.propose)
	connections.Opened = c.open
	c.Finder = finder.New(rt, connections)
	return c
}

// Query runs a linearizable query, and retries until it has a result.
func (c *Client) Query(ctx context.Context, text string) (string, error) {
	if len(text) > message.MaxQuery {
		return "", fmt.Errorf("replicated: the query has %d bytes, expected at most %d",
			len(text), message.MaxQuery)
	}
	if err := c.doubts.Settle(ctx); err != nil {
		return "", err
	}
	var delay backoff.Delay
	for {
		o, err := c.call(ctx, query(text))
		switch {
		case err != nil:
			return "", err
		case o.Kind == rsm.Applied:
			return o.Result, nil
		case proposal.IsTooLarge(o):
			return "", fmt.Errorf("replicated: the query has failed: %w", proposal.TooLargeError(o))
		case o.Kind == rsm.Malformed && o.Result != "":
			// Every other node would panic too.
			return "", fmt.Errorf("%w: %s; the node's log has the stack", ErrQueryPanicked, o.Result)
		case o.Kind == rsm.Malformed:
			return "", errors.New("replicated: the application does not support queries: " +
				"it does not implement Querier; connect to a kv/cluster with cluster.Dial")
		}
		// A query has no effect, so it is retried after an unknown outcome too.
		if err := delay.Wait(ctx, c.rt, c.Finder.Context().Done()); err != nil {
			return "", err
		}
	}
}

// query returns the builder of a query, for link.Link.Call.
func query(text string) func(machine.RequestID) machine.Data {
	return func(id machine.RequestID) machine.Data { return message.Query{ID: id, Text: text} }
}

// Edit is the client's membership.Editor. The node forwards the edit to the leader.
func (c *Client) Edit(ctx context.Context, e message.Edit) (rsm.Outcome, error) {
	return c.call(ctx, func(id machine.RequestID) machine.Data {
		e.ID = id
		return e
	})
}

// call makes one attempt at a request. See link.Link.Call.
func (c *Client) call(ctx context.Context, build func(machine.RequestID) machine.Data) (rsm.Outcome, error) {
	l, err := c.Finder.Connected(ctx)
	if err != nil {
		return notApplied, err
	}
	return l.Call(ctx, build)
}

// Broadcast sends a query to all known addresses, and returns the first result that
// accept approves. It uses new connections, and so depends on no single node or link.
func (c *Client) Broadcast(ctx context.Context, text string, accept func(string) bool) (string, error) {
	addresses := c.Finder.Addresses()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	accepted := make(chan string, len(addresses))
	var queries sched.WaitGroup
	for _, address := range addresses {
		queries.Go(c.rt, func() {
			o := c.queryAt(ctx, address, text)
			if o.Kind == rsm.Applied && accept(o.Result) {
				accepted <- o.Result
				cancel() // the other results are not needed
			}
		})
	}
	queries.Wait(c.rt)
	select {
	case result := <-accepted:
		return result, nil
	default:
		return "", errors.New("replicated: no member has served the query")
	}
}

// queryAt makes one attempt at a query, on a connection of its own.
func (c *Client) queryAt(ctx context.Context, address, text string) rsm.Outcome {
	l, err := c.Finder.Connect(ctx, address)
	if err != nil {
		return notApplied
	}
	defer l.Close()
	// The outcome shows a failure.
	o, _ := l.Call(ctx, query(text))
	return o
}
