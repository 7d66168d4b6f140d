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
}

// Response is a peer's description, with the circumstances of its arrival.
type Response struct {
	*Description
	Target Target
	// Requested and Received bound the time of the description.
	Requested, Received time.Time
}

// Report returns the response as the rules need it.
func (r Response) Report() clusterid.Report {
	report := r.Target
	report.ID = r.Node
	report.Cluster = r.Cluster()
	report.Quorum = r.Quorum || r.Withdrawn
	report.Withdrawn = r.Withdrawn
	report.Voters = r.Voters
	if len(r.Voters) == 0 { // a node that joins may know no member yet
		report.Voters = []machine.NodeID{r.Node}
	}
	if r.Age != nil {
		report.Founded = r.Requested.Add(-*r.Age)
	}
	return report
}

// fetch returns the response of a target, and then sends it own, unless that is nil.
func (c Client) fetch(ctx context.Context, target Target, own *Description) (Response, error) {
	rt := c.Scheduler
	r := Response{Target: target, Requested: rt.Now()}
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
	r.Received = rt.Now()
	if own != nil && r.Node == target.ID {
		own.Send(rt, conn)
	}
	return r, nil
}

// fetchInTime is fetch, limited to Timeout.
func (c Client) fetchInTime(ctx context.Context, target Target, own *Description) (r Response, err error) {
	err = lookup.Within(ctx, c.Scheduler, Timeout, func(ctx context.Context) error {
		r, err = c.fetch(ctx, target, own)
		return err
	})
	return r, err
}

// Notify leaves this node's description with the targets. It takes at most Timeout.
func (c Client) Notify(ctx context.Context, own *Description, targets []Target) {
	var requests sched.WaitGroup
	for _, target := range targets {
		// A target that fails is notified after the next survey.
		requests.Go(c.Scheduler, func() { _, _ = c.fetchInTime(ctx, target, own) })
	}
	requests.Wait(c.Scheduler)
}

// FetchEach returns the responses of the targets that respond, in order, and the errors
// of the others. Unlike a survey, it waits for all of them.
func (c Client) FetchEach(ctx context.Context, targets []Target) ([]Response, error) {
	responses := make([]Response, len(targets))
	failures := make([]error, len(targets))
	var requests sched.WaitGroup
	for i, target := range targets {
		requests.Go(c.Scheduler, func() { responses[i], failures[i] = c.fetch(ctx, target, nil) })
	}
	requests.Wait(c.Scheduler)
	responses = slices.DeleteFunc(responses, func(r Response) bool { return r.Description == nil })
	return responses, errors.Join(failures...)
}

// NeverJoined reports whether it is certain that the absent nodes have never taken part
// in the cluster of own. A node stores the directory ID of a peer before it exchanges a
// message with it, so this node and all the others can confirm that. If one of the
// others does not respond, the result is false.
func (c Client) NeverJoined(ctx context.Context, own *Description, absent, others []machine.NodeID) bool {
	if !own.FoundedWithout(absent) {
		return false
	}
	var targets []Target
	for _, id := range others {
		// The configured addresses may be outdated, so these are the current ones.
		targets = append(targets, Target{ID: id, Address: own.Addresses[id]})
	}
	responses, err := c.FetchEach(ctx, targets)
	if err != nil {
		return false
	}
	for _, r := range responses {
		// Another node, or one of another cluster, may have taken the address.
		if r.Node != r.Target.ID || !r.recognizes(own) || !r.FoundedWithout(absent) {
			return false
		}
	}
	return true
}
