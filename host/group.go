package host

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/internal/blobs"
	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/groups"
	"github.com/tenet-go/tenet/host/internal/inbound"
	"github.com/tenet-go/tenet/host/internal/inbox"
	"github.com/tenet-go/tenet/host/internal/loop"
	"github.com/tenet-go/tenet/host/internal/members"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/machine"
)

// GroupConfig configures one machine on a host.
type GroupConfig struct {
	// ID is the group ID, which must be the same on all of the group's nodes.
	ID uint64
	// Protocol creates the machine, and Codec decodes its messages and records.
	Protocol machine.Protocol
	Codec    machine.Codec
}

// Application receives a machine's output. The group's goroutine calls its
// methods one at a time. They must not block, so run slow work in other
// goroutines.
type Application interface {
	// Apply executes a command.
	Apply(machine.Command)
	// Reply delivers the response to a request.
	Reply(machine.RequestID, machine.Result)
	// Refused reports that the machine refused a request. The request had no
	// effect, and gets no Reply.
	Refused(machine.RequestID, machine.Op, machine.Machine)
	// Tell handles a message that another node's application sent with
	// Group.Tell. message is valid only until Tell returns. Unlike the other
	// methods, Tell is also called from other goroutines.
	Tell(from machine.NodeID, message []byte)
	// Stepped is called after each burst of inputs. It may inspect the machine.
	Stepped(machine.Machine)
}

// Group is one machine on a host. It is safe for concurrent use.
type Group struct {
	rt      *sched.Scheduler
	host    *Host
	config  GroupConfig
	storage machine.Durable
	stretch func(machine.Timer) int // see StretchTimers

	inbox     *inbox.Inbox
	loop      *loop.Handle
	blobs     *blobs.Keeper
	transfers chan Transfer
	members   members.List

	// Start sets app and inbound, before the host's table has the group.
	app      Application
	inbound  *inbound.Receiver
	started  atomic.Bool
	draining atomic.Bool // Runner.Shutdown has begun
}

// ErrRunning means that a group with the same ID is running on the host.
var ErrRunning = groups.ErrRunning

// ErrLogsDiffer means that the node stopped because its committed entries differ
// from a peer's. That happens only if a node has lost data without noticing, for
// example by starting from an old copy of its data directory. The stopped node may
// have the only copy of acknowledged commands, so do not restart or repair it.
var ErrLogsDiffer = loop.ErrDiverged

// Recover reads a group's records from the log. The group does not run until
// Group.Start. The error matches ErrRunning if the group is already running,
// ErrDestroyed if it was destroyed, and ErrClosed if the group or the host was
// closed. To restart a closed group, reopen the host.
func (h *Host) Recover(c GroupConfig) (*Group, error) {
	if err := h.groups.CheckStartable(c.ID); err != nil {
		return nil, err
	}
	g, err := h.newGroup(c)
	if err == nil {
		return g, nil
	}
	err = fmt.Errorf("host: group %d: %w", c.ID, fileerr.Explain(err))
	if _, created := h.GroupIdentity(c.ID); created {
		return nil, err
	}
	return nil, h.Retract(err)
}

func (h *Host) newGroup(c GroupConfig) (*Group, error) {
	handle := loop.NewHandle(h.rt)
	storage, err := h.recoverStorage(c)
	if err != nil {
		return nil, err
	}
	g := &Group{
		rt:        h.rt,
		host:      h,
		config:    c,
		storage:   storage,
		inbox:     inbox.New(h.rt),
		loop:      handle,
		transfers: make(chan Transfer, 4),
	}
	g.blobs, err = blobs.Open(h.rt, blobs.Config{
		Dir:     h.dir,
		Group:   c.ID,
		Sending: func(b machine.Blob) { g.reportTransfer(Transfer{Blob: b}) },
	}, storage)
	if err != nil {
		return nil, err
	}
	return g, nil
}

// recoverStorage folds a group's records in the log.
func (h *Host) recoverStorage(c GroupConfig) (machine.Durable, error) {
	storage := c.Protocol.Empty(h.config.ID)
	count := 0
	err := h.unopened.Open(c.ID, func(b []byte) error {
		record, err := c.Codec.DecodeRecord(b)
		if err == nil {
			err = storage.Add(record)
		}
		if err != nil {
			return fmt.Errorf("record %d of the log: %w; the data is corrupt, "+
				"or was written with other settings or by another version", count, err)
		}
		count++
		return nil
	})
	return storage, err
}

// Start runs the machine until the group or the host is closed. Call it once.
// It returns the same errors as Host.Recover.
//
// On an empty node, the machine gets its first input when the node has a cluster: see
// [Host.Init]. Requests wait until then.
//
// The host stops with ErrRejected, now or later, if its data directory is an old copy.
// Unless the machine is a machine.Auditor, it also does so if a majority rejects its settings.
func (g *Group) Start(app Application) error {
	h := g.host
	if err := g.markKind(); err != nil {
		return err
	}
	if err := h.settings.Finalize(); err != nil {
		return err
	}
	// These two stay outside the table's lock. The first may wait for the disk, and the
	// second takes that lock.
	h.unopened.Started(g.config.ID)
	defer h.resumeSummaries()

	return h.catalog.WithoutCreation(func() error {
		return h.groups.Start(g.config.ID, g, func() error { return g.launch(app) })
	})
}

// launch creates the machine, and starts the group's goroutines.
func (g *Group) launch(app Application) error {
	h := g.host
	l := g.newLoop()
	if h.config.trustsPeers() {
		servesAlone := !l.Audited() // an auditor, such as Raft, commits nothing alone
		if err := h.fitness.Enforce(servesAlone); err != nil {
			return err
		}
	}
	g.app = app
	g.inbound = g.newInbound(app)
	g.started.Store(true)
	g.rt.Go(func() { l.Run(app) })
	g.rt.Go(g.cleanBlobs)
	return nil
}

func (g *Group) newLoop() *loop.Loop {
	h := g.host
	source, _ := h.plainDir.(tap.Source)
	var hasCluster <-chan struct{}
	if h.lobby.IsWaiting() {
		hasCluster = h.lobby.Left()
	}
	return loop.New(g.rt, loop.Config{
		Node:         h.config.ID,
		Group:        g.config.ID,
		Protocol:     g.config.Protocol,
		Storage:      g.storage,
		Stretch:      g.stretch,
		StallTimeout: h.config.StallTimeout,
		Connected:    func(id machine.NodeID) bool { return h.Peer(id).Connected },
		HasCluster:   hasCluster,
		Handle:       g.loop,
		Inbox:        g.inbox,
		Blobs:        g.blobs,
		Log:          h.log,
		Network:      h.network.Transport,
		Life:         h.life,
		Logger:       h.config.Logger,
		Tap:          source,
	})
}

func (g *Group) newInbound(app Application) *inbound.Receiver {
	c := inbound.Config{
		Group:     g.config.ID,
		Codec:     g.config.Codec,
		Inbox:     g.inbox,
		Blobs:     g.blobs,
		Network:   g.host.network.Transport,
		Logger:    g.host.config.Logger,
		Destroyed: g.host.Destroyed,
	}
	if f, ok := app.(Filter); ok {
		c.Ignores = f.Ignores
	}
	if t, ok := app.(Throttler); ok {
		c.Throttled = t.Throttled
	}
	return inbound.New(g.rt, c)
}

// resumeSummaries requests the summaries that were postponed until a group runs.
func (h *Host) resumeSummaries() {
	for _, group := range h.unopened.Resume() {
		h.groups.Summarize(group)
	}
}

// Close stops the group. The other groups of the host continue. The records of
// the group stay in the log.
func (g *Group) Close() {
	h := g.host
	if h.config.Dedicated {
		_ = h.Close() // Runner.Shutdown returns the error
	}
	g.loop.Quit()
	if !g.started.Load() {
		return // no goroutine would close Stopped
	}
	<-sched.Wait(g.rt, g.Stopped())
	h.groups.Close(g.config.ID, g, g.storage)
}

// Storage returns the group's recovered storage, which the caller must not
// modify. It is meant for tools, because a started group keeps changing it.
func (g *Group) Storage() machine.Durable { return g.storage }

// Rewrite replaces all of the group's records in the log. The group must not
// have been started.
func (g *Group) Rewrite(records []machine.Record) {
	g.host.log.Replace(g.config.ID, records)
}

// Reseed is Rewrite for a group that is about to be started: it also replaces
// the group's storage, and waits until the records are durable.
func (g *Group) Reseed(records []machine.Record) error {
	storage := g.config.Protocol.Empty(g.host.config.ID)
	for _, r := range records {
		if err := storage.Add(r); err != nil {
			return err
		}
	}
	g.Rewrite(records)
	if err := g.awaitRewrite(); err != nil {
		return err
	}
	g.storage = storage
	// The records are durable, so only the blobs of the new storage are needed.
	g.blobs.Written(0, storage)
	g.blobs.Persisted(0)
	return nil
}

// awaitRewrite polls the log, which has no callback for the end of a replacement.
func (g *Group) awaitRewrite() error {
	// A full log waits for space, but the caller of Start must learn why it waits.
	const patience = 10 * time.Second
	begun := g.rt.Now()
	for {
		done, logErr := g.host.log.Replaced(g.config.ID)
		if err := errors.Join(logErr, g.host.Err()); err != nil {
			return err
		}
		if done {
			return nil
		}
		if full := g.host.log.Full(private.Key{}); full != nil && g.rt.Since(begun) >= patience {
			return fmt.Errorf("host: rewrite the log of group %d: %w", g.config.ID, fileerr.Explain(full))
		}
		g.rt.Sleep(time.Millisecond)
	}
}

// StretchTimers multiplies the duration of each timer by what factor returns
// when the timer is set. A gossip protocol uses it to keep its traffic constant
// as its peers grow in number. Call it before [Group.Start], and not for a
// protocol whose safety depends on time. factor must not block.
func (g *Group) StretchTimers(factor func(machine.Timer) int) { g.stretch = factor }

// Request submits a request to the machine. The Application receives the
// response. If the group has stopped, Request returns false and there is no
// response.
func (g *Group) Request(id machine.RequestID, op machine.Op) bool {
	return g.inbox.Put(inbox.Event{Kind: inbox.Request, ID: id, Op: op})
}

// Decide is like Request, for a request that depends on the machine's state.
// The machine gets no input between the call to f and the submission of the
// request that f returns. If f returns nil, or the group stops first, there is
// no request and no response.
func (g *Group) Decide(id machine.RequestID, f func(machine.Machine) machine.Op) bool {
	return g.inbox.Put(inbox.Event{Kind: inbox.Decide, ID: id, Choose: f})
}

// FireEarly fires the timer that f returns, if that timer is pending. f may
// return nil. The machine gets no input between the call to f and the timer.
// The machine's clock is not affected.
func (g *Group) FireEarly(f func(machine.Machine) machine.Timer) {
	g.inbox.Put(inbox.Event{Kind: inbox.FireEarly, Timer: f})
}

// Look calls f with the machine, and waits for f to return. It returns
// Group.Err if the group has stopped, or the error of ctx if ctx ends first.
// After a context error, f may still be called later, such as when a stalled
// disk recovers.
func (g *Group) Look(ctx context.Context, f func(machine.Machine)) error {
	looked := make(chan struct{})
	queued := g.inbox.Put(inbox.Event{Kind: inbox.Inspect, Inspect: func(m machine.Machine) {
		f(m)
		close(looked)
	}})
	if !queued {
		return g.Err()
	}
	select {
	case <-sched.Case(g.rt, looked):
		return nil
	case <-sched.Case(g.rt, ctx.Done()):
		return ctx.Err()
	case <-sched.Wait(g.rt, g.Stopped()):
		return g.Err()
	}
}

// Lease returns the read index for a read that begins now, if the machine is a
// machine.Leaseholder with a valid lease. It does not wait for the group's
// goroutine.
func (g *Group) Lease() (index uint64, ok bool) { return g.loop.Lease() }

// Tell sends a message to the same group's application on another node.
// Delivery is not guaranteed.
func (g *Group) Tell(to machine.NodeID, message machine.Data) {
	g.host.network.Send(to, control.ApplicationChannel(g.config.ID), message)
}

// SendingSnapshot reports whether the machine was sending a snapshot after its
// last burst of inputs. See machine.SnapshotSender.
func (g *Group) SendingSnapshot() bool { return g.loop.SendingSnapshot() }

// Stopped returns a channel that is closed when the machine gets no more
// inputs.
func (g *Group) Stopped() <-chan struct{} { return g.loop.Stopped() }

// Err returns the reason why the group is stopping or has stopped, or nil while
// it runs. The error always matches ErrClosed, and wraps the cause if the host
// has failed.
func (g *Group) Err() error {
	if err := g.host.Err(); err != nil {
		if errors.Is(err, ErrClosed) {
			return err
		}
		return fmt.Errorf("%w: %w", ErrClosed, err)
	}
	if g.loop.Quitting() {
		return groups.ClosedError(g.config.ID)
	}
	return nil
}

// Fail stops the host, because the application cannot continue.
func (g *Group) Fail(err error) { g.host.life.Stop(err) }
