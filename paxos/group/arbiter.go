package group

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/register"
	"github.com/tenet-go/tenet/quorum"
)

// slowRate is the lowest rate, in bytes per second, at which a node keeps its turn
// while it sends a value.
const slowRate = 16 << 10

// transferLease is the lease during a transfer, which delays the renewals.
const transferLease = 2 * time.Second

// linkInterval is how often a request that has had to retry looks at the links.
const linkInterval = 500 * time.Millisecond

// arbiter executes what turns decides: it announces claims, and holds back requests
// and retries. It is safe for concurrent use.
type arbiter struct {
	rt    *sched.Scheduler
	host  *host.Host
	group *host.Group

	mu        sync.Mutex
	changed   sched.Notifier
	turns     turns
	nodes     quorum.System
	postponed machine.Timer // the last retry that had to wait
	queued    bool          // it waits for a turn
	watching  bool          // watchLinks is planned
	sendsTill time.Time     // the limit of watchTransfer, or zero if that does not run
}

// update calls f under the lock, and executes the consequences.
func (a *arbiter) update(f func(now time.Time)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	now := a.rt.Now()
	f(now)
	if a.queued && a.turns.holds(now) && a.turns.wait(now, false) == 0 {
		retry := a.postponed
		a.queued, a.turns.attempted = false, now
		a.group.FireEarly(func(machine.Machine) machine.Timer { return retry })
	}
	a.flush()
	a.changed.Notify()
}

func (a *arbiter) flush() {
	for _, c := range a.turns.outbox {
		for _, id := range a.nodes.Members() {
			a.group.Tell(id, notice{claiming, c.ticket, c.lease}) // the transport drops the one to this node
		}
	}
	a.turns.outbox = nil
}

func (a *arbiter) setNodes(nodes quorum.System) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.nodes = nodes
}

func (a *arbiter) claimed(c claim) { a.update(func(now time.Time) { a.turns.claims.put(now, c) }) }
func (a *arbiter) beginCall()      { a.update(func(time.Time) { a.turns.calls++ }) }

func (a *arbiter) endCall(admitted bool) {
	a.update(func(now time.Time) { a.turns.callEnded(now, admitted) })
}

func (a *arbiter) endRequest(served bool) {
	a.update(func(now time.Time) {
		a.queued = false
		a.turns.requestEnded(now, served)
	})
}

// beginRequest waits until the machine is free and, for a new ballot, for a turn.
func (a *arbiter) beginRequest(ctx context.Context, newBallot bool) error {
	for {
		changed, wait := a.tryRequest(newBallot)
		if wait == 0 {
			return nil
		}
		timer := a.rt.NewTimer(wait)
		var err error
		select {
		case <-sched.Case(a.rt, changed):
		case <-sched.Case(a.rt, timer.C):
		case <-sched.Case(a.rt, a.group.Stopped()):
			err = a.group.Err()
		case <-sched.Wait(a.rt, ctx.Done()):
			err = outcome.ContextErr(ctx)
		}
		timer.Stop()
		if err != nil {
			return err
		}
	}
}

// tryRequest begins a request and returns 0, or returns when to try again.
func (a *arbiter) tryRequest(newBallot bool) (changed <-chan struct{}, wait time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	now := a.rt.Now()
	if a.turns.inFlight { // a node that is stuck claims no turns
		wait = maxLease
	} else if newBallot {
		wait = a.turns.wait(now, false)
		a.flush()
	}
	if wait > 0 {
		return a.changed.Next(a.rt), wait
	}
	a.turns.inFlight, a.turns.attempted = true, now
	return nil, 0
}

// postpone returns how much longer a retry waits.
func (a *arbiter) postpone(retry paxos.RetryTimer) (wait time.Duration) {
	a.update(func(now time.Time) {
		wait = a.turns.wait(now, retry.Overtaken)
		a.queued = wait > 0
		if most := a.turns.maxBackoff(retry.Failed); !a.queued && retry.Overtaken && a.postponed != retry && most > 0 {
			wait = a.rt.Jitter(most)
		}
		a.postponed, a.turns.attempted = retry, now
		if !a.watching {
			a.watching = true
			a.rt.AfterFunc(linkInterval, a.watchLinks)
		}
	})
	return wait
}

// watchLinks repeats a ballot once a link is back that was down when it began. After a
// long outage, the timer would wait for up to 64 times RetryInterval.
func (a *arbiter) watchLinks() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.watching = a.turns.inFlight && a.group.Err() == nil; !a.watching {
		return
	}
	isBack := func(id machine.NodeID) bool {
		link := a.host.Peer(id)
		return link.Connected && link.Since.After(a.turns.attempted)
	}
	if slices.ContainsFunc(a.nodes.Members(), isBack) {
		a.turns.attempted = a.rt.Now() // an early timer does not pass through postpone
		a.group.FireEarly(func(m machine.Machine) machine.Timer { return m.(*register.Node).RetryTimer() })
	}
	a.rt.AfterFunc(linkInterval, a.watchLinks)
}

// beginTransfer claims a turn for the time that a large value is in transit. Any
// smaller update would otherwise overtake it.
func (a *arbiter) beginTransfer(bytes int) {
	a.update(func(now time.Time) {
		limit := time.Duration(bytes) * time.Second / slowRate
		a.turns.prolong(now, min(limit, transferLease))
		if a.sendsTill.IsZero() {
			a.rt.AfterFunc(minLease/4, a.watchTransfer)
		}
		a.sendsTill = now.Add(limit)
	})
}

// watchTransfer renews the turn while a send queue has a large value.
func (a *arbiter) watchTransfer() {
	a.update(func(now time.Time) {
		sending := slices.ContainsFunc(a.nodes.Members(), func(id machine.NodeID) bool { return a.host.Peer(id).Queued >= largeValue })
		if !sending || !a.turns.inFlight || now.After(a.sendsTill) || a.group.Err() != nil {
			a.sendsTill = time.Time{}
			return
		}
		a.turns.renew(now)
		a.rt.AfterFunc(minLease/4, a.watchTransfer)
	})
}
