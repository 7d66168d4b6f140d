package session

import (
	"context"
	"fmt"
	"math"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/backoff"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

// A read must not miss a command in doubt that is applied later. So it first waits
// until each such command is settled, in one of three ways:
//
//   - The outcome of its only attempt arrives after all.
//   - A later command of the session is applied, and has acknowledged its number.
//   - A fence is applied: an entry whose only effect is that acknowledgment.
//
// The log applies no command whose number is acknowledged. A fence cannot pass an
// earlier command whose caller still waits, so the read waits for that one too.

// maxUnsettled is how many sessions may have commands in doubt before they are settled
// without a read. Each term of a leader can leave one behind.
const maxUnsettled = 64

// Doubts has the sessions of one node or client that have commands in doubt. It is safe
// for concurrent use.
type Doubts struct {
	rt *sched.Scheduler
	// propose is as in Config. It outlives the session of a term.
	propose func(context.Context, string, proposal.Priority) (rsm.Outcome, error)

	// pending is len(sessions) > 0. It is all that a read costs otherwise.
	pending atomic.Bool
	// mu may be locked while that of a Session is held.
	mu       sync.Mutex
	sessions []*registration
}

// NewDoubts returns a Doubts that proposes its fences with a function like Config.Propose.
func NewDoubts(rt *sched.Scheduler, propose func(context.Context, string, proposal.Priority) (rsm.Outcome, error)) *Doubts {
	return &Doubts{rt: rt, propose: propose}
}

func (d *Doubts) add(r *registration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.sessions = append(d.sessions, r)
	d.pending.Store(true)
	if excess := len(d.sessions) - maxUnsettled; excess > 0 {
		old := d.sessions[excess-1]
		// An error means that the owner is closed.
		d.rt.Go(func() { _ = d.settle(context.Background(), old) })
	}
}

func (d *Doubts) remove(r *registration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.sessions = slices.DeleteFunc(d.sessions, func(s *registration) bool { return s == r })
	d.pending.Store(len(d.sessions) > 0)
}

// Pending reports whether a command is in doubt.
func (d *Doubts) Pending() bool { return d.pending.Load() }

// Settle returns nil once each command that was in doubt before the call is either
// committed, or will never be applied. Concurrent calls share their fences.
func (d *Doubts) Settle(ctx context.Context) error {
	if !d.Pending() || isBackground(ctx) {
		return nil
	}
	d.mu.Lock()
	sessions := slices.Clone(d.sessions)
	d.mu.Unlock()
	for _, r := range sessions {
		if err := d.settle(ctx, r); err != nil {
			return fmt.Errorf("replicated: the read needs a commit, to settle an earlier command whose outcome is unknown: %w", err)
		}
	}
	return nil
}

// settle is Settle for one session.
func (d *Doubts) settle(ctx context.Context, r *registration) error {
	s := r.owner
	s.mu.Lock()
	target := r.highest // later commands would keep a read waiting for as long as an overload lasts
	s.mu.Unlock()

	var retry backoff.Delay
	for {
		step := r.nextStep(target)
		var err error
		switch {
		case step.changed != nil:
			err = s.await(ctx, step.changed)
		case step.kept != nil:
			err = step.kept.settleByWaiting(ctx)
		case step.fence != 0:
			err = d.fence(ctx, r, step.fence, &retry)
		default:
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// step is what a read does next. At most one field is set, and none if it may go on.
type step struct {
	changed <-chan struct{}
	kept    *Doubt
	// fence is the number that the read must acknowledge.
	fence uint64
}

// nextStep returns the step toward settling the commands up to a number.
func (r *registration) nextStep(target uint64) step {
	s := r.owner
	s.mu.Lock()
	defer s.mu.Unlock()
	if r.unsettled == 0 || r.closed >= target {
		return step{}
	}
	if !r.canFence() {
		at := slices.IndexFunc(r.kept, func(d *Doubt) bool { return r.closed < d.seq && d.seq <= target })
		if at < 0 {
			return step{}
		}
		return step{kept: r.kept[at]}
	}
	if r.fencing {
		return step{changed: s.changed()}
	}
	reach := r.reach()
	if reach < target {
		return step{changed: s.changed()}
	}
	r.fencing = true
	return step{fence: reach}
}

// reach returns the highest number that a fence may acknowledge now.
func (r *registration) reach() uint64 {
	// All waiting reads wake up together, and Waiting copies the pending numbers. So
	// the first of those is looked up once for each change of the session.
	if changed := r.owner.changed(); r.checked != changed {
		r.checked = changed
		r.firstPending = math.MaxUint64
		if waiting := r.Waiting(); len(waiting) > 0 {
			r.firstPending = waiting[0]
		}
	}
	return r.spareAwaited(min(r.highest, r.firstPending-1))
}

// canFence reports whether the number of a fence is too far ahead to be applied as a
// command. That fails only if Limits.Outstanding is close to 2^64.
func (r *registration) canFence() bool {
	c := &r.owner.config
	return c.Limits.Outstanding < math.MaxUint64-c.Base-MaxOutstanding
}

// fence makes one attempt to acknowledge a number. It ends r.fencing when the attempt
// has ended, so that reads which time out add no further fences to a stalled log.
func (d *Doubts) fence(ctx context.Context, r *registration, acknowledged uint64, retry *backoff.Delay) error {
	s := r.owner
	o := notApplied
	err := retry.Wait(ctx, d.rt, nil)
	if err == nil {
		entry := proposal.Fence(r.Session(), s.config.Base+acknowledged, Now(d.rt))
		o, err = d.propose(ctx, entry, proposal.Priority{Urgent: true})
	}
	s.afterAttempt(o, err, func(o rsm.Outcome) {
		r.fencing = false
		r.observe(acknowledged, o)
	})
	return err
}

// settleByWaiting takes the place of a fence, at the price of applying the command.
func (d *Doubt) settleByWaiting(ctx context.Context) error {
	_, err := d.part(0).Wait(ctx)
	if DoubtOf(err) == nil {
		return nil // the outcome is final
	}
	return outcome.Cause(err)
}
