package host

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/blob"
	"github.com/tenet-go/tenet/internal/sched"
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
	app     Application
	inbox   inbox
	blobs   *blobs
	unread  unread
	peers   []machine.NodeID // of SetPeers, guarded by host.keeping
	begun   time.Time        // when the machine's clock read 0
	lease   atomic.Pointer[lease]
	sending atomic.Bool // see SendingSnapshot
	stretch func(machine.Timer) int
	closing sync.Once
	quit    chan struct{} // closed to stop the group
	stopped chan struct{} // closed when it has stopped

	draining atomic.Bool // Runner.Shutdown has begun

	// addressed has the nodes of SetAddress since the last SetPeers, and distant
	// those that preceded it. Host.keeping guards both.
	addressed, distant nodeSet
}

// ErrRunning means that a group with the same ID is running on the host.
var ErrRunning = errors.New("already runs on this host")

// closedGroup is the error of a group that was closed, on a host that runs. It
// is an ErrClosed.
type closedGroup uint64

func (id closedGroup) Error() string { return fmt.Sprintf("host: group %d was closed", uint64(id)) }
func (closedGroup) Unwrap() error    { return ErrClosed }

// Recover reads a group's records from the log. The group does not run until
// Group.Start. The error matches ErrRunning if the group is already running,
// ErrDestroyed if it was destroyed, and ErrClosed if the group or the host was
// closed. To restart a closed group, reopen the host.
func (h *Host) Recover(c GroupConfig) (*Group, error) {
	h.mu.RLock()
	err := h.vacant(c.ID)
	h.mu.RUnlock()
	if err != nil {
		return nil, err
	}
	g := &Group{rt: h.rt, host: h, config: c, begun: h.rt.Now(), inbox: inbox{rt: h.rt, wake: make(chan struct{}, 1)}, quit: make(chan struct{}), stopped: make(chan struct{})}
	if g.storage, err = g.recoverStorage(); err == nil {
		g.blobs, err = openBlobs(h.folder, c.ID, g.storage)
	}
	if err != nil {
		err = fmt.Errorf("host: group %d: %w", c.ID, err)
		if _, created := h.GroupIdentity(c.ID); created {
			return nil, err
		}
		return nil, h.Retract(err)
	}
	return g, nil
}

// vacant returns nil if a group may start. The caller holds the lock.
func (h *Host) vacant(id uint64) error {
	_, closed := h.closed[id]
	switch {
	case h.Err() != nil:
		return h.Err()
	case h.Destroyed(id):
		return fmt.Errorf("host: group %d: %w", id, ErrDestroyed)
	case h.groups[id] != nil:
		return fmt.Errorf("host: group %d %w", id, ErrRunning)
	case closed:
		return fmt.Errorf("%w: reopen the host to start it again", closedGroup(id))
	}
	return nil
}

// Start runs the machine until the group or the host is closed. Call it once.
// It returns the same errors as Host.Recover.
//
// Unless the machine is a machine.Auditor, the host stops with ErrRejected, now or
// later, if its data directory is an old copy or a majority rejects its settings.
func (g *Group) Start(app Application) error {
	h := g.host
	if err := h.settle(); err != nil {
		return err
	}
	h.started(g.config.ID) // before the lock, because it may wait for the disk
	defer h.resume()       // after the lock

	// A concurrent CreateGroup may have missed this group, and skip its ID.
	if !h.creating.TryLock() {
		h.rt.Lock(&h.creating)
	}
	defer h.creating.Unlock()
	h.mu.Lock()
	defer h.mu.Unlock()
	if err := h.vacant(g.config.ID); err != nil {
		return err
	}
	l := newLoop(g)
	if err := h.qualify(l.machine); err != nil {
		return err
	}
	g.app = app
	l.mediator, _ = app.(mediator)
	h.groups[g.config.ID] = g
	g.rt.Go(l.run)
	g.rt.Go(g.tidy)
	return nil
}

// Close stops the group. The other groups of the host continue. The records of
// the group stay in the log.
func (g *Group) Close() {
	h := g.host
	if h.config.Dedicated {
		_ = h.Close() // Runner.Shutdown returns the error
	}
	g.closing.Do(func() { close(g.quit) })
	h.mu.RLock()
	started := g.app != nil
	h.mu.RUnlock()
	if !started {
		return
	}
	<-sched.Wait(g.rt, g.stopped)
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.groups[g.config.ID] == g {
		delete(h.groups, g.config.ID)
		h.closed[g.config.ID] = g.storage
	}
}

// recoverStorage folds the records of the log.
func (g *Group) recoverStorage() (machine.Durable, error) {
	storage := g.config.Protocol.Empty(g.host.config.ID)
	count := 0
	err := g.host.replay(g.config.ID, func(b []byte) error {
		record, err := g.config.Codec.DecodeRecord(b)
		if err == nil {
			err = storage.Add(record)
		}
		if err != nil {
			return fmt.Errorf("record %d of the log: %w; the data is corrupt, or was written with other settings or by another version", count, err)
		}
		count++
		return nil
	})
	return storage, err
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
	for {
		if done, err := g.host.log.Replaced(g.config.ID); err != nil || g.host.Err() != nil {
			return errors.Join(err, g.host.Err())
		} else if done {
			break
		}
		g.rt.Sleep(time.Millisecond)
	}
	g.storage = storage
	g.blobs.name(0, storage)
	g.blobs.durable(0)
	return nil
}

// Withhold keeps the blobs for which f returns true from being sent. Instead,
// each attempt only appears in Transfers, so that the application can replace
// the blob. Call Withhold before Start.
func (g *Group) Withhold(f func(machine.Blob) bool) { g.blobs.withheld = f }

// Request submits a request to the machine. The Application receives the
// response. If the group has stopped, Request returns false and there is no
// response.
func (g *Group) Request(id machine.RequestID, op machine.Op) bool {
	return g.inbox.put(event{kind: request, id: id, op: op})
}

// Decide is like Request, for a request that depends on the machine's state.
// The machine gets no input between the call to f and the submission of the
// request that f returns. If f returns nil, or the group stops first, there is
// no request and no response.
func (g *Group) Decide(id machine.RequestID, f func(machine.Machine) machine.Op) bool {
	return g.inbox.put(event{kind: decide, id: id, choose: f})
}

// FireEarly fires the timer that f returns, if that timer is pending. f may
// return nil. The machine gets no input between the call to f and the timer.
// The machine's clock is not affected.
func (g *Group) FireEarly(f func(machine.Machine) machine.Timer) {
	g.inbox.put(event{kind: expire, timer: f})
}

// Look calls f with the machine, and waits for f to return. It returns
// Group.Err if the group has stopped, or the error of ctx if ctx ends first.
// After a context error, f may still be called later, such as when a stalled
// disk recovers.
func (g *Group) Look(ctx context.Context, f func(machine.Machine)) error {
	looked := make(chan struct{})
	if g.inbox.put(event{kind: call, do: func(m machine.Machine) {
		f(m)
		close(looked)
	}}) {
		select {
		case <-sched.Case(g.rt, looked):
			return nil
		case <-sched.Case(g.rt, ctx.Done()):
			return ctx.Err()
		case <-sched.Wait(g.rt, g.stopped):
		}
	}
	return g.Err()
}

// Err returns the reason why the group is stopping or has stopped, or nil while
// it runs. The error always matches ErrClosed, and wraps the cause if the host
// has failed.
func (g *Group) Err() error {
	if err := g.host.Err(); errors.Is(err, ErrClosed) {
		return err
	} else if err != nil {
		return fmt.Errorf("%w: %w", ErrClosed, err)
	}
	select {
	case <-g.quit:
		return closedGroup(g.config.ID)
	default:
		return nil
	}
}

// Tell sends a message to the same group's application on another node.
// Delivery is not guaranteed.
func (g *Group) Tell(to machine.NodeID, message machine.Data) {
	g.host.network.Send(to, applicationChannel(g.config.ID), message)
}

// CreateBlob starts a blob, such as a snapshot of the application.
func (g *Group) CreateBlob() (*blob.Writer, error) { return g.blobs.store.Create() }

// CommitBlob makes a blob durable. The blob is kept until ReleaseBlob has been
// called and the machine's storage no longer refers to it.
func (g *Group) CommitBlob(w *blob.Writer, index uint64) (machine.Blob, error) {
	return g.blobs.commit(w, index)
}

// ReleaseBlob releases the application's reference to a blob.
func (g *Group) ReleaseBlob(b machine.Blob) { g.blobs.release(b) }

// OpenBlob opens a blob. An open blob remains readable even if it is removed.
func (g *Group) OpenBlob(b machine.Blob) (*blob.Reader, error) { return g.blobs.store.Open(b) }

// SendingSnapshot reports whether the machine was sending a snapshot after its
// last burst of inputs. See machine.SnapshotSender.
func (g *Group) SendingSnapshot() bool { return g.sending.Load() }

// Stopped returns a channel that is closed when the machine gets no more
// inputs.
func (g *Group) Stopped() <-chan struct{} { return g.stopped }

// Fail stops the host, because the application cannot continue.
func (g *Group) Fail(err error) { g.host.fail(err) }
