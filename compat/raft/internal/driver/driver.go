// Package driver runs a machine, of any protocol, on one goroutine.
//
// A [Driver] keeps the machine's timers, records and effects. It never blocks:
// whatever may block is a [Job]. A [Pump] runs events and jobs on goroutines. A
// simulation can run the same events and jobs in an order of its choice.
package driver

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// Host is what a Driver needs from its surroundings.
type Host struct {
	Timing machine.Timed
	Now    func() time.Time
	Rand   *rand.Rand
	// Go starts the job that calls Write. At most one runs at a time.
	Go func(Job)
	// Write makes records durable, in order.
	Write func([]machine.Record) error
	// Written follows each Write. After an error, the driver must not be used
	// any more: the machine is ahead of its storage.
	Written func(error)
	// Execute sends, applies or replies.
	Execute func(machine.Effect)
}

// Driver steps a machine, and executes each effect once the records that it
// waits for are durable.
type Driver struct {
	host    Host
	machine machine.Machine
	output  machine.Output
	effects machine.Queue
	timers  []timer

	// records wait for the next write, and batches has their numbers.
	records []machine.Record
	batches []machine.Seq
	writing bool
}

type timer struct {
	name     machine.Timer
	deadline time.Time
}

// Recover creates a machine from its storage.
func Recover(protocol machine.Protocol, id machine.NodeID, storage machine.Durable, host Host) *Driver {
	d := &Driver{host: host}
	d.machine = protocol.Recover(id, storage, &d.output)
	d.collect()
	return d
}

// Machine returns the machine. Only the driver may step it.
func (d *Driver) Machine() machine.Machine { return d.machine }

// Step gives the machine an input, and reports whether the machine took it.
func (d *Driver) Step(in machine.Input) bool {
	d.machine.Step(in, &d.output)
	return d.collect()
}

// StepAndRoute is Step, but route may first change where the effects go.
func (d *Driver) StepAndRoute(in machine.Input, route func(*machine.Output)) bool {
	d.machine.Step(in, &d.output)
	route(&d.output)
	return d.collect()
}

// collect takes the output of a step, and reports whether a rule has fired.
func (d *Driver) collect() bool {
	out := &d.output
	if len(out.Records) > 0 {
		d.records = append(d.records, out.Records...)
		d.batches = append(d.batches, out.Seq)
	}
	d.effects.Add(out)
	for _, change := range out.Timers {
		d.stopTimer(change.Timer)
		if !change.Stop {
			d.timers = append(d.timers, timer{change.Timer, d.draw(change.Timer)})
		}
	}
	fired := out.Action != ""
	out.Reset()
	return fired
}

// Flush ends a burst of inputs. It executes the effects that need not wait, and
// starts a write unless one is running. So the records of all steps during one
// write share the next.
func (d *Driver) Flush() {
	d.Step(machine.Flush{})
	d.ExecuteReady()
	if d.writing || len(d.batches) == 0 {
		return
	}
	records := d.records
	batches := d.batches
	d.records = nil
	d.batches = nil
	d.writing = true
	d.host.Go(func() func() {
		err := d.host.Write(records)
		return func() { d.written(batches, err) }
	})
}

// ExecuteReady executes the effects that wait for no record.
func (d *Driver) ExecuteReady() {
	for e, ok := d.effects.Next(); ok; e, ok = d.effects.Next() {
		d.host.Execute(e)
	}
}

func (d *Driver) written(batches []machine.Seq, err error) {
	if err == nil {
		d.writing = false
		for _, seq := range batches {
			d.effects.Synced(seq)
			d.Step(machine.Persisted{Seq: seq})
		}
	}
	d.host.Written(err)
}

// FireTimers fires the timers that have expired.
func (d *Driver) FireTimers() {
	now := d.host.Now()
	// The step for one timer may stop or restart another, so search each time.
	for len(d.timers) > 0 && !d.firstTimer().deadline.After(now) {
		d.Expire(d.firstTimer().name)
	}
}

// NextTimer returns the earliest deadline, or the zero time if there is none.
func (d *Driver) NextTimer() time.Time {
	if len(d.timers) == 0 {
		return time.Time{}
	}
	return d.firstTimer().deadline
}

func (d *Driver) firstTimer() timer {
	return slices.MinFunc(d.timers, func(a, b timer) int { return a.deadline.Compare(b.deadline) })
}

// Expire fires a timer now, if it is pending.
func (d *Driver) Expire(name machine.Timer) {
	if d.stopTimer(name) {
		d.Step(machine.Fire{Timer: name})
	}
}

// Hasten makes a pending timer expire at the deadline, or earlier.
func (d *Driver) Hasten(name machine.Timer, deadline time.Time) {
	for i := range d.timers {
		if t := &d.timers[i]; t.name == name && deadline.Before(t.deadline) {
			t.deadline = deadline
		}
	}
}

// Restart gives a timer its whole time again, if it is pending.
func (d *Driver) Restart(name machine.Timer) {
	if d.stopTimer(name) {
		d.timers = append(d.timers, timer{name, d.draw(name)})
	}
}

// Retime applies timeouts that have become shorter to the pending timers.
func (d *Driver) Retime() {
	for _, t := range d.timers {
		d.Hasten(t.name, d.draw(t.name))
	}
}

// stopTimer reports whether the timer was pending.
func (d *Driver) stopTimer(name machine.Timer) bool {
	before := len(d.timers)
	d.timers = slices.DeleteFunc(d.timers, func(t timer) bool { return t.name == name })
	return len(d.timers) < before
}

// draw returns a deadline for a timer that is set now.
func (d *Driver) draw(name machine.Timer) time.Time {
	least, most := d.host.Timing.Timeout(name)
	extra := time.Duration(d.host.Rand.Int64N(int64(most-least) + 1))
	return d.host.Now().Add(least + extra)
}
