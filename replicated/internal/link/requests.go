package link

import (
	"context"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/frame"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

// Call sends the request that build returns, and waits for its outcome. Unknown with
// a nil error means that the connection was lost or abandoned. If ctx ends while a
// Forward is in flight, the error is a proposal.InFlightError.
func (l *Link) Call(ctx context.Context, build func(machine.RequestID) machine.Data) (rsm.Outcome, error) {
	if err := ctx.Err(); err != nil { // a request that is not sent must not end a pause
		return rsm.Outcome{Kind: rsm.NotApplied}, err
	}
	id := l.config.NextID()
	outcome := make(chan rsm.Outcome, 1)
	added, resumed := l.addCall(id, outcome)
	if !added {
		return rsm.Outcome{Kind: rsm.NotApplied}, nil
	}
	if resumed {
		l.config.Resumed()
	}

	request := build(id)
	sent, err := l.frames.Write(ctx, l.withRemaining(ctx, request))
	if !sent {
		l.removeCall(id)
		return rsm.Outcome{Kind: rsm.NotApplied}, err
	}
	// A write that has failed closes the connection, which ends the wait.
	o, ended := l.await(ctx, outcome)
	if ended {
		l.removeCall(id)
		return o, nil
	}
	if _, proposes := request.(message.Forward); !proposes {
		l.removeCall(id)
		return o, ctx.Err()
	}

	// The command keeps its permit at the session's gate until it has an outcome.
	done := make(chan struct{})
	late := new(rsm.Outcome)
	l.rt.Go(func() {
		defer close(done)
		*late, _ = l.await(context.Background(), outcome)
		l.removeCall(id)
	})
	return o, proposal.InFlightError{Cause: ctx.Err(), Ended: done, Outcome: late}
}

// withRemaining adds the caller's remaining time to a query. A Forward has a field for it.
func (l *Link) withRemaining(ctx context.Context, request machine.Data) machine.Data {
	until, limited := ctx.Deadline()
	if _, isQuery := request.(message.Query); !isQuery || !limited {
		return request
	}
	remaining := message.Remaining(deadline.Remaining(l.rt.Now(), until))
	return frame.Prefixed{Prefix: remaining, Data: request}
}

// await waits for a response. The outcome is Unknown if the connection is lost.
// If ctx ends first, the request has not ended.
func (l *Link) await(ctx context.Context, outcome <-chan rsm.Outcome) (_ rsm.Outcome, ended bool) {
	select {
	case o := <-sched.Case(l.rt, outcome):
		return o, true
	case <-sched.Case(l.rt, l.lost):
		return rsm.Outcome{Kind: rsm.Unknown}, true
	case <-sched.Wait(l.rt, ctx.Done()):
		return rsm.Outcome{Kind: rsm.Unknown}, false
	}
}

// addCall registers a request, unless the link is abandoned. resumed means that this
// ends a pause.
func (l *Link) addCall(id machine.RequestID, outcome chan rsm.Outcome) (added, resumed bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.abandoned {
		return false, false
	}
	l.calls[id] = outcome
	return true, l.resume()
}

func (l *Link) removeCall(id machine.RequestID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.calls, id)
	l.closeIfLeft()
}

// Send sends a batch, or refuses it if the connection is gone or about to be closed.
// It blocks while the connection takes no more bytes.
func (l *Link) Send(b *proposal.Batch) {
	id := l.config.NextID()
	added, resumed := l.addBatch(id, b)
	if !added {
		b.Refuse()
		return
	}
	if resumed {
		l.config.Resumed()
	}
	for _, m := range message.Forwards(l.rt.Now(), id, b, "") {
		l.frames.Post(context.Background(), m)
	}
}

func (l *Link) addBatch(id machine.RequestID, b *proposal.Batch) (added, resumed bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.leaving || !l.Alive() {
		return false, false
	}
	l.batches.Add(id, b)
	return true, l.resume()
}

// Notify takes a notification.
func (l *Link) Notify(n message.Notification) {
	switch n := n.(type) {
	case message.Running:
		l.setRunning(n)
	case message.Ping:
		l.returnPing(n)
	case message.RunLength:
		l.runLength.Store(int32(n))
	}
}

// Deliver takes a response.
func (l *Link) Deliver(r message.Response) {
	// A batch of one entry is sent as a Forward.
	inBatch := l.settle(r.ID, r.Outcome)
	if inBatch {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if outcome := l.calls[r.ID]; outcome != nil {
		delete(l.calls, r.ID)
		outcome <- r.Outcome
	}
}

// returnPing sends a ping back, unless the last one is still being written. The write may
// block until the connection is closed, so it must not hold up the reader.
func (l *Link) returnPing(ping message.Ping) {
	if l.returning.Swap(true) {
		return
	}
	l.rt.Go(func() {
		defer l.returning.Store(false)
		l.frames.Post(context.Background(), ping)
	})
}

// DeliverBatch takes the responses to a part of a batch.
func (l *Link) DeliverBatch(r message.ResponseBatch) { l.settle(r.ID, r.Outcomes...) }

// settle delivers outcomes to a batch, and reports whether that was pending.
func (l *Link) settle(id machine.RequestID, outcomes ...rsm.Outcome) bool {
	pending := l.batches.Settle(id, outcomes...)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closeIfLeft()
	return pending
}
