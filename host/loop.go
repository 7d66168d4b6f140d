package host

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/machine"
)

// loop is the goroutine of a group, with the data that only this goroutine
// uses.
type loop struct {
	*Group
	// The storage of the group is the fold of all records, including those in
	// flight.
	machine machine.Machine
	out     machine.Output
	timers  *timers
	effects effects
	fold    fold
	pacing  *pacing

	mediator mediator // the application, if it is one

	// reading is the input of a machine that reads a clock, which counts from
	// begun.
	clocked bool
	reading machine.At
	holder  machine.Leaseholder // the machine, if it is one
	auditor machine.Auditor     // likewise
	sender  machine.SnapshotSender
	tap     tap.Group // nil outside of a simulation

	issued, durable machine.Seq
	// written is when the oldest batch in flight became the oldest.
	written time.Time
	// reclaiming is the timer of a postponed summary, or nil.
	reclaiming *sched.Timer
}

func newLoop(g *Group) *loop {
	l := &loop{Group: g, timers: newTimers(g.rt, g.config.Protocol), fold: fold{rt: g.rt, group: g.config.ID, storage: g.storage}}
	l.timers.stretch = g.stretch
	if source, ok := g.host.folder.(tap.Source); ok {
		l.tap = source.Tap(g.config.ID, g.storage)
	}
	g.trackResources()
	_, l.clocked = g.config.Protocol.(machine.Clocked)
	l.machine = g.config.Protocol.Recover(g.host.config.ID, g.storage, &l.out)
	l.pacing = newPacing(g, l.machine)
	l.auditor, _ = l.machine.(machine.Auditor)
	l.sender, _ = l.machine.(machine.SnapshotSender)
	if l.clocked {
		l.holder, _ = l.machine.(machine.Leaseholder)
	}
	return l
}

func (l *loop) run() {
	defer l.stop()
	l.carryOut()
	var events []event
	for {
		select {
		case <-sched.Case(l.rt, l.host.done):
			return
		case <-sched.Case(l.rt, l.quit):
			return
		case <-sched.Case(l.rt, l.inbox.wake):
		case <-sched.Wait(l.rt, l.timers.alarm.C):
		}
		if l.paused() {
			continue
		}
		// Goroutines that are ready to add to the inbox run first. Larger
		// bursts nearly halve the processor time of a command under load.
		l.rt.Yield()
		var durable machine.Seq
		events, durable = l.inbox.take(events)
		l.acknowledge(durable)
		for i := range events {
			l.handle(&events[i])
		}
		clear(events)
		l.fire()
		l.step(machine.Flush{})
		l.sending.Store(l.sender != nil && l.sender.SendingSnapshot())
		l.rt.Preempt() // others may act on the burst's effects before Stepped has run
		l.app.Stepped(l.machine)
	}
}

// stop refuses the requests that were not stepped.
func (l *loop) stop() {
	l.lease.Store(nil)
	for _, e := range l.inbox.close() {
		if e.kind == request {
			l.app.Refused(e.id, e.op, l.machine)
		}
	}
	l.timers.alarm.Stop()
	l.cancelReclaim()
	l.fold.loan.Wait(l.rt)
	close(l.stopped)
}

// paused reports whether the disk has stalled. If so, the group stops until the
// disk responds, so that other nodes treat this one as failed.
func (l *loop) paused() bool {
	if l.issued == l.durable {
		return false
	}
	limit, now := l.host.config.StallTimeout, l.rt.Now()
	stalled := now.Sub(l.written)
	if stalled <= limit {
		return false
	}
	if l.inbox.lastDurable() == l.durable {
		l.rt.Reach(markPaused)
		return true
	}
	l.host.config.Logger.Warn("the node was paused because its disk stalled", "group", l.config.ID, "for", stalled)
	l.timers.postpone(stalled)
	return false
}

// acknowledge releases the effects that waited for the disk, and notifies the
// machine of each batch.
func (l *loop) acknowledge(durable machine.Seq) {
	if durable == l.durable {
		return
	}
	l.written = l.rt.Now()
	if l.tap != nil {
		l.tap.Persisted(durable)
	}
	l.effects.release(durable, l.leave)
	l.blobs.durable(durable)
	for l.durable < durable {
		l.durable++
		l.step(machine.Persisted{Seq: l.durable})
	}
}

func (l *loop) handle(e *event) {
	switch e.kind {
	case receive:
		if m := l.incoming(e.from, e.message); m != nil && !l.pacing.stale(e.from, m) {
			l.deliver(e.from, m)
		}
	case arrive:
		l.arrive(e)
	case request:
		if !l.step(machine.Request{ID: e.id, Op: e.op}) {
			l.app.Refused(e.id, e.op, l.machine)
		}
	case decide:
		if op := e.choose(l.machine); op != nil {
			l.handle(&event{kind: request, id: e.id, op: op})
		}
	case call:
		e.do(l.machine)
	case summarize:
		l.summarize()
	case expire:
		if timer := e.timer(l.machine); timer != nil && l.timers.find(timer) >= 0 {
			l.timers.stop(timer)
			l.step(machine.Fire{Timer: timer})
		}
	}
}

// arrive gives the machine a message whose part of a blob is durable. After that
// the storage names the blob, if the machine needs it.
//
// The machine accepts a blob's parts only in order, so it normally refuses a
// message whose part was not kept. If its storage names the blob, however, the
// earlier parts were lost, and the machine would request the next one forever.
// In that case arrive drops the message, and notifies the sender to create
// another blob.
func (l *loop) arrive(e *event) {
	defer l.blobs.release(e.blob)
	if e.missing {
		l.rt.Reach(markGap)
	}
	if e.missing && slices.Contains(blobsOf(l.storage), e.blob) {
		l.host.config.Logger.Warn("dropped a snapshot part that arrived out of order", "group", l.config.ID, "from", e.from, "message", e.message)
		l.host.network.Send(e.from, controlChannel, control{Group: l.config.ID, Rejected: e.blob})
		return
	}
	l.deliver(e.from, e.message)
}

// fire gives the machine the timers whose time is over.
func (l *loop) fire() {
	if l.timers.quiet() {
		return
	}
	now := l.rt.Now()
	for {
		timer, due := l.timers.due(now)
		if !due {
			return
		}
		if wait := l.postponement(timer); wait > 0 {
			l.timers.setAt(timer, now.Add(wait), now)
			continue
		}
		l.step(machine.Fire{Timer: timer})
	}
}

// step gives the machine an input and executes its output. It reports false if
// the machine refused the input.
func (l *loop) step(in machine.Input) bool {
	l.out.Reset()
	if l.clocked {
		l.reading = machine.At{Now: l.rt.Since(l.begun), Input: in}
		in = &l.reading
	}
	l.machine.Step(in, &l.out)
	if l.tap != nil {
		l.tap.Stepped(in, l.machine, &l.out)
	}
	if l.holder != nil {
		l.publish()
	}
	if l.out.Empty() {
		return false
	}
	l.carryOut()
	return true
}

func (l *loop) carryOut() {
	out := &l.out
	l.write(out)
	for _, s := range out.Sends {
		l.effect(effect{after: s.After, to: s.To, message: s.Message})
	}
	for _, a := range out.Applies {
		l.effect(effect{after: a.After, command: a.Command})
	}
	for _, r := range out.Replies {
		l.effect(effect{after: r.After, id: r.ID, result: r.Result})
	}
	l.timers.change(out.Timers)
}

func (l *loop) write(out *machine.Output) {
	if len(out.Records) == 0 {
		return
	}
	l.fold.add(out.Records)
	if l.tap != nil {
		l.tap.Wrote(out.Seq, out.Records)
	}
	if l.issued == l.durable {
		l.written = l.rt.Now()
	}
	l.issued = out.Seq
	l.host.log.Append(l.config.ID, out.Seq, out.Records)
	l.blobs.name(out.Seq, l.storage)
	l.reclaim(out.Records)
}

func (l *loop) effect(e effect) {
	if e.after <= l.durable {
		l.leave(&e)
		return
	}
	l.effects.add(e)
}

// leave executes an effect that waits for nothing.
func (l *loop) leave(e *effect) {
	switch {
	case e.message != nil:
		l.send(e.to, e.message)
	case e.command != nil:
		if !l.host.failed() { // as when the previous command could not be applied
			l.app.Apply(e.command)
		}
	default:
		l.app.Reply(e.id, e.result)
	}
}

func (l *loop) send(to machine.NodeID, m machine.Message) {
	if l.tap != nil {
		l.tap.Sends(to, m)
	}
	if to == l.host.config.ID { // the network would drop it
		l.inbox.put(event{kind: receive, from: to, message: m})
		return
	}
	if w, ok := l.app.(withholder); ok && w.Withholds(private.Key{}, to) {
		return
	}
	channel := machineChannel(l.config.ID)
	if with, ok := m.(machine.PartMessage); ok {
		p := with.Part()
		l.host.network.SendPart(to, channel, m, p.Length, l.blobs.opener(p))
		return
	}
	if m = l.outgoing(to, m); m != nil {
		l.pacing.send(to, m)
	}
}
