package loop

import (
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/host/internal/blobs"
	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/inbox"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// ErrDiverged is host.ErrLogsDiffer.
var ErrDiverged = errors.New("host: the replicas have diverged")

var markGap = sched.NewMark("host: a part of a snapshot leaves a gap")

// step gives the machine an input and executes its output. It reports false if the
// machine refused the input.
func (l *Loop) step(in machine.Input) (accepted bool) {
	l.out.Reset()
	if l.clocked {
		l.reading = machine.At{Now: l.rt.Since(l.config.Handle.epoch), Input: in}
		in = &l.reading
	}
	if l.tap != nil {
		l.tap.Stepping(in, l.machine, &l.out)
	}
	l.machine.Step(in, &l.out)
	if l.tap != nil {
		l.tap.Stepped(in, l.machine, &l.out)
	}
	// The lease comes before the step's effects, which may announce a later index or give
	// up the lease.
	if l.leaseholder != nil {
		l.config.Handle.publishLease(l.leaseholder.Lease())
	}
	if l.out.Empty() {
		return false
	}
	l.executeOutput()
	return true
}

// acknowledge releases the effects that waited for the disk, and notifies the machine of
// each batch.
func (l *Loop) acknowledge(durable machine.Seq) {
	if durable == l.durable {
		return
	}
	// The disk makes progress, so it is busy and not stalled.
	l.waitingSince = l.rt.Now()
	if l.tap != nil {
		l.tap.Persisted(durable)
	}
	l.effects.Synced(durable)
	l.executeReady()
	l.config.Blobs.Persisted(durable)
	// One notification of the log may stand for several batches.
	for l.durable < durable {
		l.durable++
		l.step(machine.Persisted{Seq: l.durable})
	}
}

func (l *Loop) handle(e *inbox.Event) {
	switch e.Kind {
	case inbox.Receive:
		if !l.lacksRoom(e) {
			l.receive(e.From, e.Message)
		}
	case inbox.ReceivePart:
		l.receivePart(e)
	case inbox.Request:
		l.request(e.ID, e.Op)
	case inbox.Decide:
		if op := e.Choose(l.machine); op != nil {
			l.request(e.ID, op)
		}
	case inbox.Inspect:
		e.Inspect(l.machine)
	case inbox.Summarize:
		l.summarizer.Summarize()
	case inbox.FireEarly:
		if timer := e.Timer(l.machine); timer != nil {
			l.fireEarly(timer)
		}
	}
}

func (l *Loop) request(id machine.RequestID, op machine.Op) {
	accepted := l.step(machine.Request{ID: id, Op: op})
	if !accepted {
		l.app.Refused(id, op, l.machine)
	}
}

// lacksRoom reports whether a message brings entries that the log cannot store. They would
// stall the log and pause the node. Without them, it still votes and follows its leader.
func (l *Loop) lacksRoom(e *inbox.Event) bool {
	log := l.config.Log
	if _, bulk := e.Message.(machine.Bulk); !bulk || !log.Short(private.Key{}) {
		return false
	}
	bytes := e.Size
	// A leader repeats entries until they are acknowledged, and sends no others meanwhile.
	if l.sizer != nil {
		bytes = l.sizer.Unstored(private.Key{}, l.machine, e.Message, bytes)
	}
	return bytes > 0 && log.AdmitReserved(private.Key{}, bytes) != nil
}

// receive passes a message through the mediator and the pacer to the machine.
func (l *Loop) receive(from machine.NodeID, m machine.Message) {
	if l.mediator != nil {
		var response machine.Message
		m, response = l.mediator.Incoming(from, m)
		if response != nil {
			l.pacing.Send(from, response)
		}
	}
	if m == nil {
		return
	}
	stale := l.pacing.Receiving(from, m)
	if !stale {
		l.deliver(from, m)
	}
	l.repeatLostPart(from)
}

// receivePart gives the machine a message whose part of a blob is durable, or was not
// kept because of a gap.
func (l *Loop) receivePart(e *inbox.Event) {
	c := &l.config
	// After the step, the storage names the blob if the machine needs it.
	defer c.Blobs.Release(e.Blob)
	if e.Gap {
		l.rt.Reach(markGap)
	}
	// The machine accepts a blob's parts only in order, so it normally refuses a message
	// whose part was not kept. If its storage names the blob, however, the earlier parts
	// were lost, and the machine would request the next one forever. The sender must then
	// create another blob.
	if e.Gap && slices.Contains(blobs.NamedBy(c.Storage), e.Blob) {
		c.Logger.Warn("dropped a snapshot part that arrived out of order",
			"group", c.Group, "from", e.From, "message", e.Message)
		c.Network.Send(e.From, control.Channel, control.Message{Group: c.Group, Rejected: e.Blob})
		return
	}
	l.deliver(e.From, e.Message)
}

// deliver gives a message to the machine, unless the machine's audit fails.
func (l *Loop) deliver(from machine.NodeID, m machine.Message) {
	if l.config.Life.Failure() != nil {
		return // the rest of the burst may build on a contradiction
	}
	var probe machine.Message
	if l.auditor != nil {
		var err error
		probe, err = l.auditor.Audit(from, m)
		if err != nil {
			l.config.Life.Stop(diverged(l.config.Group, err))
			return
		}
	}
	l.step(machine.Receive{From: from, Message: m})
	if probe != nil {
		l.send(from, probe)
	}
}

func diverged(group uint64, cause error) error {
	return fmt.Errorf("%w in group %d: %w. A node has lost acknowledged data, so this node has stopped. "+
		`Copy all data directories before any restart, and see "Diverged replicas" in docs/operate/failures.md`,
		ErrDiverged, group, cause)
}

// fireTimers gives the machine the timers that are due.
func (l *Loop) fireTimers() {
	if l.timers.Quiet() {
		return
	}
	now := l.rt.Now()
	for {
		timer, due := l.timers.TakeDue(now)
		if !due {
			return
		}
		if l.postponer != nil {
			if wait := l.postponer.Postpone(timer); wait > 0 {
				l.timers.SetAt(timer, now.Add(wait), now)
				continue
			}
		}
		l.step(machine.Fire{Timer: timer})
	}
}

func (l *Loop) fireEarly(timer machine.Timer) {
	wasPending := l.timers.Cancel(timer)
	if wasPending {
		l.step(machine.Fire{Timer: timer})
	}
}
