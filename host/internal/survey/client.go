package survey

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/tenet-go/tenet/internal/jsonread"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

const (
	// JoinKind is the kind of connection on which a Dynamic host describes itself.
	JoinKind = "host: join"
	// FixedKind takes the place of JoinKind on a host that no node can join.
	FixedKind = "host: survey"

	// transferTimeout is how long a description may take once it has a connection.
	transferTimeout = 5 * time.Second
	// maxDescription bounds the size of a description, in bytes.
	maxDescription = 1 << 20
)

// Kind returns the kind of connection on which the hosts of a cluster describe
// themselves.
func Kind(dynamic bool) string {
	if dynamic {
		return JoinKind
	}
	return FixedKind
}

// Client fetches descriptions. It needs no running transport.
type Client struct {
	Scheduler *sched.Scheduler
	Self      machine.NodeID
	// Dial opens a connection of the right Kind.
	Dial func(ctx context.Context, address string) (net.Conn, error)
}

// Response is a peer's description, with the circumstances of its arrival.
type Response struct {
	*Description
	Address string
	// Dialed means that the peer has tried to connect to this node.
	Dialed bool
	// Founded is Age as a time of this node's clock, or zero if the age is unknown.
	Founded time.Time
}

// fetch returns the response of the node at an address.
func (c Client) fetch(ctx context.Context, address string) (Response, error) {
	rt := c.Scheduler
	conn, err := c.Dial(ctx, address)
	if err != nil {
		return Response{}, err
	}
	defer conn.Close()
	// A read does not observe ctx, but ends when the connection is closed.
	stop := rt.OnDone(ctx, func() { conn.Close() })
	defer stop()
	_ = conn.SetDeadline(rt.Now().Add(transferTimeout))

	var d Description
	if err := jsonread.Value(conn, maxDescription, &d); err != nil {
		return Response{}, fmt.Errorf("the node at %s does not accept new nodes: %w", address, err)
	}
	return Response{Description: &d, Address: address}, nil
}

// date sets Founded for a response that has just arrived.
func (r *Response) date(now time.Time) {
	if r.Age != nil {
		r.Founded = now.Add(-*r.Age)
	}
}

// Fetch returns the response of the node at an address. It takes at most Timeout.
func (c Client) Fetch(ctx context.Context, address string) (Response, error) {
	ctx, cancel := c.Scheduler.WithTimeout(ctx, Timeout)
	defer cancel()
	r, err := c.fetch(ctx, address)
	if err != nil {
		return Response{}, err
	}
	r.date(c.Scheduler.Now())
	return r, nil
}

// DirectoryIDAt returns the directory ID of the process at an address if that has this
// node's ID, or else "".
func (c Client) DirectoryIDAt(ctx context.Context, address string) string {
	r, err := c.Fetch(ctx, address)
	if err != nil || r.Node != c.Self {
		return ""
	}
	return r.DirectoryID()
}

// FetchEach returns the descriptions of those peers that respond, and the errors of the
// others. Unlike a survey, it waits for all of them.
func (c Client) FetchEach(
	ctx context.Context, peers []machine.NodeID, addresses map[machine.NodeID]string,
) (map[machine.NodeID]*Description, error) {
	responses := make([]Response, len(peers))
	failures := make([]error, len(peers))
	var requests sched.WaitGroup
	for i, id := range peers {
		requests.Go(c.Scheduler, func() { responses[i], failures[i] = c.fetch(ctx, addresses[id]) })
	}
	requests.Wait(c.Scheduler)

	descriptions := map[machine.NodeID]*Description{}
	for i, id := range peers {
		if failures[i] == nil {
			descriptions[id] = responses[i].Description
		}
	}
	return descriptions, errors.Join(failures...)
}

// NeverJoined reports whether it is certain that the absent nodes have never taken part
// in the cluster of own. A node stores the directory ID of a peer before it exchanges a
// message with it, so this node and all the others can confirm that. If one of the
// others does not respond, the result is false.
func (c Client) NeverJoined(ctx context.Context, own *Description, absent, others []machine.NodeID) bool {
	if !own.foundedWithout(absent) {
		return false
	}
	// The configured addresses may be outdated, so these are the current ones.
	descriptions, err := c.FetchEach(ctx, others, own.Addresses)
	if err != nil {
		return false
	}
	for _, id := range others {
		d := descriptions[id]
		// Another node, or one of another cluster, may have taken the address.
		if d.Node != id || d.DirectoryIDs[own.Node] != own.DirectoryID() {
			return false
		}
		if !d.foundedWithout(absent) {
			return false
		}
	}
	return true
}
