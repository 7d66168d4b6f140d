package message

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
)

// An expired result is replaced by an outcome after which a caller retries. So the caller
// gets back the permit of its command, and one that still waits gets its result after all,
// once the send queue is shorter than retryGrace.

// Remaining is how long the caller of the next Query on a connection still waits. It is
// a notification, so that it can be sent before the node has announced any format.
type Remaining time.Duration

// Notification returns the message that carries r to a node.
func (r Remaining) Notification() Response {
	return Response{Outcome: rsm.Outcome{Seq: kindRemaining, Session: uint64(time.Duration(r).Microseconds())}}
}

// Remaining returns the time that a notification carries, and whether it is of that kind.
func (r Response) Remaining() (_ time.Duration, ok bool) {
	if r.ID != 0 || r.Outcome.Seq != kindRemaining {
		return 0, false
	}
	return deadline.Microseconds(r.Outcome.Session), true
}

// Respond returns the response to q for a send queue.
func (q Query) Respond(o rsm.Outcome) machine.Data {
	r := Response{ID: q.ID, Outcome: o}
	if q.Expiry.IsZero() || !mayExpire(o) {
		return r
	}
	retry := Response{ID: q.ID, Outcome: rsm.Outcome{Kind: rsm.NotApplied}}
	return deadline.Expiring{Data: r, At: q.Expiry, Instead: retry}
}

// Respond returns the response to f for a send queue.
func (f Forward) Respond(received, now time.Time, o rsm.Outcome) machine.Data {
	return expiringResponse(Response{ID: f.ID, Outcome: o}, resultExpiry(o, received, now, f.Timeout))
}

// Respond prepares a Response or ResponseBatch for a send queue. A batch expires with the
// last of the callers of its large results.
func (f ForwardBatch) Respond(received, now time.Time, response machine.Data) machine.Data {
	expiryOf := func(id machine.RequestID, o rsm.Outcome) time.Time {
		return resultExpiry(o, received, now, f.Timeouts[id-f.ID])
	}
	switch r := response.(type) {
	case Response:
		return expiringResponse(r, expiryOf(r.ID, r.Outcome))
	case ResponseBatch:
		if slices.ContainsFunc(r.Outcomes, mayExpire) {
			return expiringBatch(r, expiryOf)
		}
	}
	return response
}

func expiringResponse(r Response, expiry time.Time) machine.Data {
	if expiry.IsZero() || !mayExpire(r.Outcome) {
		return r
	}
	return deadline.Expiring{Data: r, At: expiry, Instead: Response{ID: r.ID, Outcome: rsm.Outcome{Kind: rsm.Unknown}}}
}

func expiringBatch(r ResponseBatch, expiryOf func(machine.RequestID, rsm.Outcome) time.Time) machine.Data {
	var latest time.Time
	instead := ResponseBatch{ID: r.ID, Outcomes: slices.Clone(r.Outcomes)}
	for i, o := range r.Outcomes {
		expiry := expiryOf(r.ID+machine.RequestID(i), o)
		if expiry.IsZero() || !mayExpire(o) {
			continue
		}
		instead.Outcomes[i] = rsm.Outcome{Kind: rsm.Unknown}
		if expiry.After(latest) {
			latest = expiry
		}
	}
	return deadline.Expiring{Data: r, At: latest, Instead: instead}
}

// retryGrace is how long the result of a retry may at least wait in a send queue. Its timeout
// may be one that a node has assumed, and the retry shows that the caller waits for longer. But
// the result must expire too: a lost leader makes all calls retry, whose callers may then leave.
const retryGrace = 3 * time.Second

// resultExpiry returns when a result that is ready now expires, or zero if it has no timeout.
func resultExpiry(o rsm.Outcome, received, now time.Time, timeout time.Duration) time.Time {
	expiry := deadline.Expiry(received, timeout)
	if !o.Cached || expiry.IsZero() {
		return expiry
	}
	// The grace begins now, so that a slow commit cannot make every retry expire.
	if earliest := now.Add(retryGrace); expiry.Before(earliest) {
		return earliest
	}
	return expiry
}

func mayExpire(o rsm.Outcome) bool {
	return o.Kind == rsm.Applied && len(o.Result) > deadline.SmallResponse
}
