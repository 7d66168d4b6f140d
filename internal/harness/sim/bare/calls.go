package bare

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"time"

	"github.com/tenet-go/tenet/internal/rpc"
	"github.com/tenet-go/tenet/internal/sched"
)

// servingLimit lets a server run more than fewCalls, and fewer than manyCalls.
const servingLimit, fewCalls, manyCalls = 40 << 10, 4, 12

// call is the model of a call of package rpc.
type call struct {
	// The handler takes so long, and then returns size bytes, or an error if that is 0.
	takes time.Duration
	size  uint64

	begun, ended, notSent bool
}

const errEmpty = rpc.RemoteError("empty")

func (n *node) handle(ctx context.Context, request []byte) ([]byte, error) {
	id, _ := binary.Uvarint(request)
	c := n.c.calls[id]
	n.demand(!c.begun && !c.notSent, outcomes, "a handler gets a request that was executed or reported as not sent: %+v", *c)
	c.begun = true
	select {
	case <-sched.Case(n.Scheduler, n.After(c.takes)):
	case <-sched.Wait(n.Scheduler, ctx.Done()):
	}
	c.ended = true
	if c.size == 0 {
		return nil, errEmpty
	}
	return content(id, c.size), nil
}

// invoke makes a call at the next node, and checks its outcome.
func (n *node) invoke(ctx context.Context, c *call) error {
	id := n.c.newID()
	n.c.calls[id] = c
	response, err := n.client.Call(ctx, n.c.w.Peers()[n.next()], number(id).AppendTo(nil))
	c.notSent = errors.Is(err, rpc.ErrNotSent)
	n.demand(!c.begun || !c.notSent, outcomes, "a handler has run, and the error is: %v", err)
	if err != nil && !errors.Is(err, errEmpty) {
		return err
	}
	n.demand(c.ended && (err == nil) == (c.size > 0) && bytes.Equal(response, content(id, c.size)), outcomes,
		"the call %+v returns %d bytes and the error %v", *c, len(response), err)
	return nil
}

func (n *node) call(ctx context.Context) error {
	count := pick(n.c, 1, 1, fewCalls, manyCalls)
	return n.concurrently(count, func() error {
		err := n.invoke(ctx, &call{takes: n.Jitter(200 * time.Millisecond), size: pick[uint64](n.c, 0, 10, 2000)})
		if count == manyCalls && errors.Is(err, rpc.ErrBusy) {
			return nil
		}
		return err
	})
}

// cancelCall gives up a call, and waits for the end of its handler.
func (n *node) cancelCall(ctx context.Context) error {
	short, cancel := n.WithTimeout(ctx, n.Jitter(100*time.Millisecond))
	defer cancel()
	c := &call{takes: time.Hour}
	if err := n.invoke(short, c); !errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	return n.await(ctx, "a canceled handler ends", func() bool { return c.ended || c.notSent })
}
