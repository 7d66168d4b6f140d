package survey

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

const (
	// Timeout bounds the wait for the responses of a survey. A slow lookup does not
	// count, or a node would miss its cluster while one name server is down.
	Timeout = time.Second
	// grace is how long a survey waits for the other peers once half of them have
	// recognized this node.
	grace = 100 * time.Millisecond
)

// Target is what a node knows about another before it responds: at least its ID, its
// address, and where the address comes from.
type Target = clusterid.Report

// Result is the outcome of a survey.
type Result struct {
	Targets   []Target
	Responses []Response
	// Errors are those of the sought targets.
	Errors map[machine.NodeID]error
	// Incompatible is the refusal of a target that shares no protocol version with this
	// node, or nil.
	Incompatible error
}

// FirstError returns the error of the sought target with the lowest ID, or nil.
func (r Result) FirstError() error {
	if len(r.Errors) == 0 {
		return nil
	}
	return r.Errors[nodeset.Sorted(r.Errors)[0]]
}

// Ask is Survey for a node without peers. It waits for all targets, and returns the
// response of any node at their addresses.
func (c Client) Ask(ctx context.Context, targets []Target) Result {
	return c.Survey(ctx, &Description{}, targets, true)
}

// Survey fetches the descriptions of several nodes at once. own describes this node.
// Unless awaitAll is set, the survey ends soon after half of them have recognized it.
func (c Client) Survey(parent context.Context, own *Description, targets []Target, awaitAll bool) Result {
	rt := c.Scheduler
	result := Result{Targets: targets, Errors: map[machine.NodeID]error{}}

	ctx, cancel := context.WithCancel(parent)
	defer cancel()
	stopGrace := func() bool { return false }

	var mu sync.Mutex // guards result, recognizing and stopGrace
	recognizing := 0
	var requests sched.WaitGroup
	for _, target := range targets {
		requests.Go(rt, func() {
			r, err := c.fetchInTime(ctx, target)
			mu.Lock()
			defer mu.Unlock()
			if errors.Is(err, transport.NoCommonVersion) {
				result.Incompatible = err
			}
			if err != nil {
				if target.Sought {
					result.Errors[target.ID] = err
				}
				return
			}
			if r.Node != target.ID && own.DirectoryID() != "" {
				return // the address is stale
			}
			result.Responses = append(result.Responses, r)
			if awaitAll || !r.Recognizes(own) {
				return
			}
			recognizing++
			if recognizing == (len(targets)+1)/2 {
				stopGrace = rt.AfterFunc(grace, cancel).Stop
			}
		})
	}
	requests.Wait(rt)
	stopGrace()
	result.Responses = append(result.Responses, c.findNamesakes(parent, own, result.Responses)...)
	return result
}

// findNamesakes returns the responses of other processes with this node's ID. It looks
// only where a response gives cause, since a former address may take long to fail.
func (c Client) findNamesakes(ctx context.Context, own *Description, responses []Response) []Response {
	if own.DirectoryID() == "" {
		return nil
	}
	var targets []Target
	for _, r := range responses {
		target := Target{ID: c.Self}
		if !r.Recognizes(own) {
			// The node that the peer knows may have advertised another address.
			target.Address = r.Overridden[c.Self]
		} else if len(own.Connected) == 0 && r.Reaches(c.Self) {
			// It is connected to the original, or has not noticed that the last process has ended.
			target.Address = r.Addresses[c.Self]
		}
		known := slices.ContainsFunc(targets, func(t Target) bool { return t.Address == target.Address })
		if target.Address != "" && !known {
			targets = append(targets, target)
		}
	}
	if len(targets) == 0 {
		return nil
	}
	found := c.Ask(ctx, targets).Responses
	return slices.DeleteFunc(found, func(r Response) bool { return r.Node != c.Self })
}

// Sought returns the targets for a table of addresses, in order.
func Sought(addresses map[machine.NodeID]string) (targets []Target) {
	for _, id := range nodeset.Sorted(addresses) {
		if addresses[id] != "" {
			targets = append(targets, Target{ID: id, Address: addresses[id], Sought: true})
		}
	}
	return targets
}
