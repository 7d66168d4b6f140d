// Package loop is the goroutine of a group. It passes the inputs to the group's machine,
// and executes each output once the records that it depends on are durable. It never
// waits for the disk, the network or the application.
package loop

import (
	"io"
	"log/slog"
	"time"

	"github.com/tenet-go/tenet/host/internal/blobs"
	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/inbox"
	"github.com/tenet-go/tenet/host/internal/lifecycle"
	"github.com/tenet-go/tenet/host/internal/pacing"
	"github.com/tenet-go/tenet/host/internal/summary"
	"github.com/tenet-go/tenet/host/internal/timers"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/machine"
)

var markPaused = sched.NewMark("host: a group is paused by its disk")

// Log is the part of wal.Log that a Loop uses.
type Log interface {
	summary.Log
	Append(group uint64, seq machine.Seq, records []machine.Record)
	Short(private.Key) bool
	AdmitReserved(_ private.Key, bytes int) error
}

// Network is the part of transport.Transport that a Loop uses.
type Network interface {
	control.Sender
	SendPart(to machine.NodeID, channel uint64, m machine.Data, length uint64, open func() (io.ReadCloser, error))
}

// Config connects a Loop to its host.
type Config struct {
	Node     machine.NodeID
	Group    uint64
	Protocol machine.Protocol
	// Storage is the fold of all records. The Loop keeps it so, including those in flight.
	Storage machine.Durable
	// Stretch returns a factor for a timer's duration. It may be nil.
	Stretch func(machine.Timer) int
	// StallTimeout is how long a write may take before the group pauses.
	StallTimeout time.Duration
	// Connected reports whether the connection to a peer is up.
	Connected func(machine.NodeID) bool
	// HasCluster is closed when the machine may get inputs. nil means that it may at once.
	HasCluster <-chan struct{}

	Handle  *Handle
	Inbox   *inbox.Inbox
	Blobs   *blobs.Keeper
	Log     Log
	Network Network
	Life    *lifecycle.Lifecycle
	Logger  *slog.Logger
	// Tap is nil outside of a simulation.
	Tap tap.Source
}

// Loop runs one machine. Only the group's goroutine uses it: others have its Inbox and
// its Handle.
type Loop struct {
	rt     *sched.Scheduler
	config Config

	machine machine.Machine
	// Each of these is the machine if that implements the interface, or else nil.
	leaseholder    machine.Leaseholder
	auditor        machine.Auditor
	snapshotSender machine.SnapshotSender
	clocked        bool // the protocol is a machine.Clocked
	// reading and out are reused, so that a step allocates neither.
	reading machine.At
	out     machine.Output

	app Application
	// Each of these is the application if that implements the interface, or else nil.
	mediator  mediator
	postponer postponer
	waker     waker
	sizer     sizer

	summarizer *summary.Summarizer
	timers     *timers.Set
	pacing     *pacing.Sender
	effects    machine.Queue
	lostParts  []lostPart
	tap        tap.Group // nil outside of a simulation

	// issued is the last batch that was given to the log, and durable the last one of
	// which the machine was notified.
	issued, durable machine.Seq
	// waitingSince is when the oldest batch in flight became the oldest.
	waitingSince time.Time
}

// New creates the machine from its storage. Its first output waits for Run.
func New(rt *sched.Scheduler, c Config) *Loop {
	l := &Loop{rt: rt, config: c}
	l.timers = timers.New(rt, c.Protocol, c.Stretch)
	l.summarizer = summary.New(rt, summary.Config{
		Group:   c.Group,
		Storage: c.Storage,
		Log:     c.Log,
		Request: c.Inbox.RequestSummary,
	})
	c.Blobs.TrackResources(c.Handle.stopped)
	c.Inbox.TrackResources(c.Handle.stopped)

	l.machine = c.Protocol.Recover(c.Node, c.Storage, &l.out)
	l.pacing = pacing.New(rt, l.machine, func(to machine.NodeID, m machine.Message) {
		c.Network.Send(to, control.MachineChannel(c.Group), m)
	})
	l.auditor, _ = l.machine.(machine.Auditor)
	l.snapshotSender, _ = l.machine.(machine.SnapshotSender)
	_, l.clocked = c.Protocol.(machine.Clocked)
	if l.clocked {
		// A lease ends at a reading of the machine's clock.
		l.leaseholder, _ = l.machine.(machine.Leaseholder)
	}
	return l
}

// Audited reports whether the machine is a machine.Auditor.
func (l *Loop) Audited() bool { return l.auditor != nil }

// Run runs the machine until Handle.Quit is called or the host stops.
func (l *Loop) Run(app Application) {
	l.app = app
	l.mediator, _ = app.(mediator)
	l.postponer, _ = app.(postponer)
	l.waker, _ = app.(waker)
	l.sizer, _ = app.(sizer)

	defer l.stop()
	waits := l.config.HasCluster != nil
	if waits && !l.awaitCluster() {
		return
	}
	if l.config.Tap != nil {
		l.tap = l.config.Tap.Tap(l.config.Group, l.config.Storage)
	}
	if l.tap != nil {
		l.tap.Recovered(l.config.Protocol, l.config.Storage, l.machine, &l.out)
	}
	l.executeOutput() // of the machine's recovery
	var events []inbox.Event
	if waits {
		events = l.runBurst(events) // the wait has taken the signals of these inputs
	}
	for {
		select {
		case <-sched.Case(l.rt, l.config.Life.Done()):
			return
		case <-sched.Case(l.rt, l.config.Handle.quit):
			return
		case <-sched.Case(l.rt, l.config.Inbox.Wake()):
		case <-sched.Wait(l.rt, l.timers.Alarm()):
		}
		paused := l.checkStall()
		if paused {
			continue
		}
		events = l.runBurst(events)
	}
}

// awaitCluster lets others look at the machine of an empty node, until that has a cluster. So
// it writes no record, and sends no message. It reports false if the group stops first.
func (l *Loop) awaitCluster() bool {
	for {
		select {
		case <-sched.Case(l.rt, l.config.HasCluster):
			return true
		case <-sched.Case(l.rt, l.config.Life.Done()):
			return false
		case <-sched.Case(l.rt, l.config.Handle.quit):
			return false
		case <-sched.Wait(l.rt, l.config.Inbox.Wake()):
		}
		for _, e := range l.config.Inbox.TakeInspections() {
			e.Inspect(l.machine)
		}
	}
}

// runBurst passes all waiting inputs to the machine, and then one Flush. It takes and
// returns an empty buffer for events.
func (l *Loop) runBurst(spare []inbox.Event) []inbox.Event {
	// Goroutines that are ready to add to the inbox run first. Larger bursts nearly halve
	// the processor time of a command under load.
	l.rt.Yield()
	events, durable := l.config.Inbox.Take(spare)
	l.acknowledge(durable)
	for i := range events {
		l.handle(&events[i])
	}
	clear(events) // the buffer must not keep the messages in memory
	l.fireTimers()
	l.step(machine.Flush{})

	l.config.Handle.sending.Store(l.snapshotSender != nil && l.snapshotSender.SendingSnapshot())
	l.rt.Preempt() // others may act on the burst's effects before Stepped has run
	l.app.Stepped(l.machine)
	return events
}

// checkStall reports whether the disk has stalled. The group then pauses until the disk
// responds, so that other nodes treat this one as failed. checkStall also ends a pause.
func (l *Loop) checkStall() (paused bool) {
	if l.issued == l.durable {
		return false // no write is in flight
	}
	stalled := l.rt.Now().Sub(l.waitingSince)
	if stalled <= l.config.StallTimeout {
		return false
	}
	if l.config.Inbox.Durable() == l.durable {
		l.rt.Reach(markPaused)
		return true
	}
	l.config.Logger.Warn("the node was paused because its disk stalled", "group", l.config.Group, "for", stalled)
	// The messages that others sent during the pause have not been handled yet. Until
	// StallTimeout the group has run and set timers, so that time does not count: it would
	// hold back the next heartbeat.
	l.timers.Postpone(stalled - l.config.StallTimeout)
	return false
}

// stop refuses the requests that were not stepped.
func (l *Loop) stop() {
	l.config.Handle.lease.Store(nil)
	for _, e := range l.config.Inbox.Close() {
		if e.Kind == inbox.Request {
			l.app.Refused(e.ID, e.Op, l.machine)
		}
	}
	l.timers.Close()
	// The host takes over the storage once stopped is closed, so no summary may use it.
	l.summarizer.Close()
	close(l.config.Handle.stopped)
}
