package survey

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

const (
	// Timeout bounds the wait for the responses of a survey.
	Timeout = time.Second
	// grace is how long a survey waits for the other peers once half of them have
	// recognized this node.
	grace = 100 * time.Millisecond
	// MaxTargets bounds the Peers of a survey, and separately its Dialers.
	MaxTargets = 8
)

// Request describes a survey.
type Request struct {
	// DirectoryID is that of this node, or "" if its data directory is empty.
	DirectoryID string
	// Peers has the addresses of the nodes that this one knows. Only the MaxTargets
	// with the lowest IDs are surveyed.
	Peers map[machine.NodeID]string
	// Dialers has the addresses of nodes that have tried to connect to this one.
	Dialers map[machine.NodeID]string
	// AwaitAll keeps the survey from ending early when half have recognized this node.
	AwaitAll bool
}

// Result is the outcome of a survey.
type Result struct {
	// Targets lists the nodes that were surveyed, in order.
	Targets   []machine.NodeID
	Responses map[machine.NodeID]Response
	Errors    map[machine.NodeID]error
	// Duplicate is the directory ID of another running process that a peer knows under
	// this node's ID, or "".
	Duplicate string
}

// First returns the matching response with the lowest node ID.
func (r Result) First(match func(Response) bool) (Response, bool) {
	for _, id := range r.Targets {
		response, ok := r.Responses[id]
		if ok && match(response) {
			return response, true
		}
	}
	return Response{}, false
}

// targets returns the addresses to survey.
func (c Client) targets(q Request) map[machine.NodeID]string {
	addresses := map[machine.NodeID]string{}
	for _, id := range nodeset.Sorted(q.Peers) {
		if id != c.Self && q.Peers[id] != "" && len(addresses) < MaxTargets {
			addresses[id] = q.Peers[id]
		}
	}
	maps.Copy(addresses, q.Dialers)
	return addresses
}

// Survey fetches the descriptions of several nodes at once.
func (c Client) Survey(parent context.Context, q Request) Result {
	rt := c.Scheduler
	addresses := c.targets(q)
	result := Result{
		Targets:   nodeset.Sorted(addresses),
		Responses: map[machine.NodeID]Response{},
		Errors:    map[machine.NodeID]error{},
	}

	// A timer cancels the requests, because a context's deadline could not be shortened.
	ctx, cancel := context.WithCancel(parent)
	defer cancel()
	deadline := rt.Now().Add(Timeout)
	timer := rt.AfterFunc(Timeout, cancel)
	defer timer.Stop()

	var mu sync.Mutex // guards result and recognizing
	recognizing := 0
	var requests sched.WaitGroup
	for _, id := range result.Targets {
		requests.Go(rt, func() {
			r, err := c.fetch(ctx, addresses[id])
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				result.Errors[id] = err
				return
			}
			if r.Node == 0 {
				r.Node = id // releases up to d16ed477 do not name themselves
			}
			if r.Node != id && q.DirectoryID != "" {
				return // the address is stale
			}
			r.Dialed = q.Dialers[id] != ""
			r.date(rt.Now())
			result.Responses[id] = r

			recognizes := q.DirectoryID != "" && r.DirectoryIDs[c.Self] == q.DirectoryID
			if !recognizes || q.AwaitAll {
				return
			}
			recognizing++
			if recognizing == (len(result.Targets)+1)/2 {
				timer.Reset(min(grace, rt.Until(deadline)))
			}
		})
	}
	requests.Wait(rt)
	result.Duplicate = c.findDuplicate(parent, q.DirectoryID, result)
	return result
}

// findDuplicate returns the value for Result.Duplicate.
func (c Client) findDuplicate(ctx context.Context, directoryID string, result Result) string {
	if directoryID == "" {
		return ""
	}
	// A peer that knows another directory under this node's ID may also have the address
	// that the node with that directory has advertised.
	r, ok := result.First(func(r Response) bool {
		return r.DirectoryIDs[c.Self] != directoryID && r.Overridden[c.Self] != ""
	})
	if !ok {
		return ""
	}
	return c.DirectoryIDAt(ctx, r.Overridden[c.Self])
}
