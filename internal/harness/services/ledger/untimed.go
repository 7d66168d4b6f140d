package ledger

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/replicated"
)

// untimedCall is a call without a deadline. It must outlast the faults, whereas a
// deadline hides a retry or a wakeup that is missing.
type untimedCall struct {
	client *service.Client
	method string
	group  int
	err    error
}

var errPending = errors.New("it has not returned")

// maxUntimed bounds the pending calls, since each slows down the simulation.
const maxUntimed = 12

// operateUntimed is operate, and sometimes begins a call without a deadline beside it.
func (r *planned) operateUntimed(ctx context.Context, c *service.Client) error {
	r.advanceUpgrade()
	r.untimed = slices.DeleteFunc(r.untimed, r.settled)
	if r.Calm() || len(r.untimed) >= maxUntimed || !r.oneIn(6) {
		return r.operate(ctx, c)
	}
	switch group := r.Rand().IntN(len(r.ledgers)); {
	case r.oneIn(3):
		r.beginUntimed(c, "Read", group, func() error { return r.read(c.Stopping, c, group) })
	case c.ID != 0 && r.oneIn(8):
		r.beginUntimed(c, "Verify", group, func() error {
			_ = r.verify(c.Stopping, c, group) // it fails while a member is down
			return nil
		})
	case r.hasStreams() && r.oneIn(6):
		r.beginUntimed(c, "Stream", group, func() error { return r.doStream(c.Stopping, c, group) })
	default:
		r.doUntimed(c, r.newCommand(group, r.padding()))
	}
	return r.operate(ctx, c)
}

func (r *planned) doUntimed(c *service.Client, cmd command) {
	r.beginUntimed(c, "Do", cmd.Group, func() error { return r.do(c.Stopping, c, cmd) })
}

func (r *planned) beginUntimed(c *service.Client, method string, group int, call func() error) {
	u := &untimedCall{c, method, group, errPending}
	r.untimed = append(r.untimed, u)
	c.Go(func() { u.err = call() })
}

// settled reports whether a call has succeeded, or has a documented reason not to.
func (r *planned) settled(u *untimedCall) bool {
	if c := u.client; c.Stopping.Err() != nil || c.ID != 0 && !slices.Contains(r.Members(), c.ID) {
		return true
	}
	return u.err == nil || errors.Is(u.err, replicated.ErrVersion) ||
		errors.Is(u.err, replicated.ErrUnknown) && r.ledgers[u.group].mayHaveForgotten()
}

// awaitUntimed demands that all calls without a deadline succeed.
func (r *planned) awaitUntimed() {
	r.Eventually(func() error {
		if r.untimed = slices.DeleteFunc(r.untimed, r.settled); len(r.untimed) == 0 {
			return nil
		}
		u := r.untimed[0]
		if errors.Is(u.err, replicated.ErrUnknown) { // the model of the sessions advances only with a command
			r.insist(r.anyMember(), func(ctx context.Context, c *service.Client) error { return r.send(ctx, c, r.newCommand(u.group, 0)) })
		}
		return fmt.Errorf("a %s without a deadline at %s: %w", u.method, u.client.Name, u.err)
	})
}
