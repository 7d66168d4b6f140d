package machinetest

import (
	"time"
)

// crashKind is how an incarnation ends.
type crashKind uint8

const (
	// crashWhenIdle comes after all batches were acknowledged.
	crashWhenIdle crashKind = iota
	// The other crashes interrupt the sync of a write. They lose that write,
	// keep half of it, or keep it all.
	crashLosingWrite
	crashTearingWrite
	crashKeepingWrite
)

// plan is what the driver does with one incarnation.
type plan struct {
	stages []stage
	crash  crashKind
}

type stage func(*driver) error

// plans are the incarnations of a check. Each one writes, because a bad
// recovery often shows only in the writes that follow it. The compaction comes
// last, because a rewritten log would hide the faults of the old one.
var plans = []plan{
	{[]stage{overlapWrites, refuse, writeAtFlush, changeTimers, overload, settle}, crashLosingWrite},
	{[]stage{overlapWrites, settle}, crashTearingWrite},
	{[]stage{overlapWrites, settle}, crashWhenIdle},
	{[]stage{overlapWrites, compact, overlapWrites, settle}, crashKeepingWrite},
}

// follow runs a plan up to its crash.
func (d *driver) follow(p plan) error {
	err := d.await("the host has not called Recover of HostEnv.Protocol", func() bool { return d.recovered })
	if err != nil {
		return err
	}
	for _, stage := range p.stages {
		if err := stage(d); err != nil {
			return err
		}
	}
	if p.crash == crashWhenIdle {
		return nil
	}
	last := d.submit(&call{op: opCrash})
	return d.awaitCalls([]*call{last}, func(*call) bool { return d.ended })
}

// overlapWrites makes requests during a sync. A host that steps meanwhile has
// batches that this sync does not cover, and several for the next one.
func overlapWrites(d *driver) error {
	first := d.submit(&call{op: opWrite})
	err := d.awaitCalls([]*call{first}, func(c *call) bool {
		return c.replied && d.syncing >= d.effects[c.reply].after
	})
	if err != nil {
		return err
	}
	calls := []*call{first}
	for _, op := range []operation{opRead, opWrite, opWrite, opWrite, opRead} {
		calls = append(calls, d.submit(&call{op: op}))
	}
	return d.awaitResponses(calls...)
}

func refuse(d *driver) error { return d.do(&call{op: opRefuse}) }

func writeAtFlush(d *driver) error { return d.do(&call{op: opWriteAtFlush}) }

func compact(d *driver) error { return d.do(&call{op: opCompact}) }

// overload fills the host's input queue during a slow step. The host may block
// or reject the requests, but must not ignore them.
func overload(d *driver) error {
	const requests = 2000 // more than the usual capacity of 1,024
	slow := d.submit(&call{op: opEcho, delay: 50 * time.Millisecond})
	if err := d.awaitCalls([]*call{slow}, func(c *call) bool { return c.stepped }); err != nil {
		return err
	}
	calls := []*call{slow}
	for range requests {
		calls = append(calls, d.submit(&call{op: opEcho, optional: true}))
	}
	return d.awaitResponses(calls...)
}

// changeTimers stops one pending timer and restarts another. It then waits for
// a timer that is due after both, so that a wrong Fire has had its chance.
func changeTimers(d *driver) error {
	stopped, err := d.changePendingTimer(opStopTimer)
	if err != nil {
		return err
	}
	restarted, err := d.changePendingTimer(opSetTimer)
	if err != nil {
		return err
	}
	last := d.newTimer(2 * max(stopped, restarted))
	if err := d.do(&call{op: opSetTimer, timer: last}); err != nil {
		return err
	}
	const missing = "a pending timer has not fired. Execute Output.Timers, with the durations from machine.Timed"
	return d.await(missing, func() bool {
		for _, timer := range d.timers {
			if timer.pending {
				return false
			}
		}
		return true
	})
}

// changePendingTimer sets a timer, and changes it in a step during which it
// expires. It returns the timer's duration.
func (d *driver) changePendingTimer(change operation) (time.Duration, error) {
	// On a slow machine the timer fires before the change, which shows nothing.
	// The next attempt then has more time.
	for duration := 20 * time.Millisecond; duration < 15*time.Second; duration *= 2 {
		timer := d.newTimer(duration)
		if err := d.do(&call{op: opSetTimer, timer: timer}); err != nil {
			return 0, err
		}
		c := &call{op: change, timer: timer, delay: 2 * duration}
		if err := d.do(c); err != nil {
			return 0, err
		}
		d.mu.Lock()
		wasPending := c.timerWasPending
		d.mu.Unlock()
		if wasPending {
			return duration, nil
		}
	}
	return 0, undecided("even a timer of 10 s fired before the next request. Take the durations from machine.Timed")
}

func (d *driver) newTimer(duration time.Duration) token {
	d.mu.Lock()
	defer d.mu.Unlock()
	t := d.newToken(timerRole)
	d.timers[t] = &probeTimer{duration: duration}
	return t
}

// settle waits for what the host still owes. Without it, a host could pass by
// never acknowledging, applying or sending anything.
func settle(d *driver) error {
	err := d.await("a batch has not been acknowledged. Step Persisted for each batch after its sync",
		func() bool { return d.acknowledged == d.issued() })
	if err != nil {
		return err
	}
	err = d.await("a command has not reached HostEnv.Apply. Execute Output.Applies of every step",
		func() bool { return len(d.unapplied) == 0 })
	if err != nil {
		return err
	}
	return d.await("no message that waited for a sync has reached HostEnv.Send. Execute Output.Sends of every step",
		func() bool { return d.heldMessages > 0 })
}
