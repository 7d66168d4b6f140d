package survey

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/lookup"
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
	// AcceptsEmpty means that the description of an empty node counts as a response.
	AcceptsEmpty bool
}

// Response is a peer's description, with the way in which it was reached.
type Response struct {
	*Description
	Target Target
}

// Report returns the response as the rules need it.
func (r Response) Report() clusterid.Report {
	report := r.Target
	report.ID = r.Node
	report.Cluster = r.Cluster()
	report.Quorum = r.Quorum
	report.Empty = r.Empty
	report.Voters = r.Voters
	if len(r.Voters) == 0 { // a node that joins may know no member yet
		report.Voters = []machine.NodeID{r.Node}
	}
	return report
}

// fetch returns the response of a target.
func (c Client) fetch(ctx context.Context, target Target) (Response, error) {
	rt := c.Scheduler
	r := Response{Target: target}
	conn, err := c.Dial(ctx, target.Address)
	if err != nil {
		return Response{}, err
	}
	defer conn.Close()
	// A read does not observe ctx, but ends when the connection is closed.
	stop := rt.OnDone(ctx, func() { conn.Close() })
	defer stop()

	r.Description, err = Receive(rt, conn)
	if err != nil {
		return Response{}, fmt.Errorf("the node at %s does not accept new nodes: %w", target.Address, err)
	}
	if r.Empty && !c.AcceptsEmpty {
		return Response{}, fmt.Errorf("the node at %s is empty, and waits for its cluster", target.Address)
	}
	return r, nil
}

// fetchInTime is fetch, limited to Timeout.
func (c Client) fetchInTime(ctx context.Context, target Target) (r Response, err error) {
	err = lookup.Within(ctx, c.Scheduler, Timeout, func(ctx context.Context) error {
		r, err = c.fetch(ctx, target)
		return err
	})
	return r, err
}

// FetchEach returns the responses of the targets that respond, in order, and the errors
// of the others. Unlike a survey, it waits for all of them.
func (c Client) FetchEach(ctx context.Context, targets []Target) ([]Response, error) {
	responses := make([]Response, len(targets))
	failures := make([]error, len(targets))
	var requests sched.WaitGroup
	for i, target := range targets {
		requests.Go(c.Scheduler, func() { responses[i], failures[i] = c.fetch(ctx, target) })
	}
	requests.Wait(c.Scheduler)
	responses = slices.DeleteFunc(responses, func(r Response) bool { return r.Description == nil })
	return responses, errors.Join(failures...)
}
