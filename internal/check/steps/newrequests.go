package steps

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
)

// This file has the clients of the calm phase.

// requestCompletes is the property that a run violates if it serves no new request.
const requestCompletes = "a new request completes"

// newRequest is a client's effort to complete one request of a type.
type newRequest struct {
	op reflect.Type
	// attempts are the requests that nodes have accepted.
	attempts []explore.Offer
	// refused are the requests of the latest try, if nodes have refused them all.
	refused []explore.Offer
	done    bool
}

// wanted returns the target's new requests to nodes that clients can reach.
func (r *run) wanted() []explore.Offer {
	if r.target.NewRequests == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(r.target.NewRequests(r.view())), func(o explore.Offer) bool {
		place := r.system.Place(o.Node)
		return place < 0 || r.isLost(place)
	})
}

// makeRequests tries once each type of request that has not completed. One
// request may lead to offers of another type.
func (r *run) makeRequests() {
	for _, q := range r.calm.requests {
		q.refused = nil
	}
	var tried []*newRequest
	for !r.over() {
		groups := byType(r.wanted())
		at := slices.IndexFunc(groups, func(g []explore.Offer) bool { return !slices.Contains(tried, r.requestOf(g[0])) })
		if at < 0 {
			return
		}
		q := r.requestOf(groups[at][0])
		tried = append(tried, q)
		if !q.done && len(q.attempts) < maxAttempts {
			r.try(q, groups[at])
		}
	}
}

// requestOf returns the effort for an offer's type, which it begins if need be.
func (r *run) requestOf(o explore.Offer) *newRequest {
	op := reflect.TypeOf(o.Request.Op)
	for _, q := range r.calm.requests {
		if q.op == op {
			return q
		}
	}
	q := &newRequest{op: op}
	r.calm.requests = append(r.calm.requests, q)
	return q
}

// try makes the first of the requests that a node accepts.
func (r *run) try(q *newRequest, offers []explore.Offer) {
	for i := range offers {
		// The start depends on the run, so that all nodes get such requests.
		o := offers[(r.calm.start+len(q.attempts)+i)%len(offers)]
		step := r.do(r.system.Place(o.Node), explore.Event{Kind: explore.Ask, Request: o.Request})
		if step == nil {
			continue
		}
		q.attempts = append(q.attempts, o)
		r.noteResults(step)
		r.calm.owed = liveness(r.system)
		r.calm.owedSince = r.events
		r.drain()
		return
	}
	q.refused = offers
}

// noteResults notes the new requests that a step completes.
func (r *run) noteResults(step *explore.Step) {
	completes := r.target.Completes
	if completes == nil {
		completes = replies
	}
	for _, q := range r.calm.requests {
		for _, o := range q.attempts {
			q.done = q.done || o.Node == step.Event.Node && completes(o.Request, step)
		}
	}
}

func replies(request machine.Request, step *explore.Step) bool {
	return slices.ContainsFunc(step.Replies, func(r machine.Reply) bool { return r.ID == request.ID })
}

// unserved returns an error if a type of request has not completed. A client
// that has run out of offers before its last attempt proves nothing: an attempt
// may fail, for example at a leader that is about to be replaced.
func (r *run) unserved() error {
	for _, q := range r.calm.requests {
		switch {
		case q.done:
		case q.refused != nil:
			return fmt.Errorf("node %d refuses %v, and no other node accepts such a request", q.refused[0].Node, q.refused[0].Request.Op)
		case len(q.attempts) == maxAttempts || len(q.attempts) > 0 && r.isWanted(q):
			last := q.attempts[len(q.attempts)-1]
			return fmt.Errorf("none of %d attempts has completed; the last was %v at node %d", len(q.attempts), last.Request.Op, last.Node)
		}
	}
	return nil
}

func (r *run) isWanted(q *newRequest) bool {
	return slices.ContainsFunc(r.wanted(), func(o explore.Offer) bool { return reflect.TypeOf(o.Request.Op) == q.op })
}
