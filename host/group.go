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

// GroupConfig describes one machine of a host.
type GroupConfig struct {
	// ID is the number of the group, the same at all of its nodes.
	ID uint64
	// Protocol makes the machine, and Codec reads its messages and records.
	Protocol machine.Protocol
	Codec    machine.Codec
}

// Application gets the output of a machine. Its methods are called by the
// group's goroutine, one at a time, and must return soon: work that takes time
// belongs in goroutines of the application.
type Application interface {
	// Apply carries out a command.
	Apply(machine.Command)
	// Reply answers a request.
	Reply(machine.RequestID, machine.Result)
	// Refused says that a request fired no rule of the machine, and did not
	// change it. The request has had no effect, and will not be answered.
	Refused(machine.RequestID, machine.Op, machine.Machine)
	// Tell handles a message that the application of another node has sent with
	// Group.Tell. message is valid only until Tell returns. Tell is called by
	// other goroutines too.
	Tell(from machine.NodeID, message []byte)
	// Stepped is called after each burst of inputs. It may look at the machine.
	Stepped(machine.Machine)
}

// Group is one machine of a host. Its methods may be called by several
// goroutines at once.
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
	closing sync.Once
	quit    chan struct{} // closed to stop the group
	stopped chan struct{} // closed when it has stopped
}

// ErrRunning means that a group with the same number runs on the host.
var ErrRunning = errors.New("already runs on this host")

// closedGroup is the error of a group that was closed, on a host that runs. It
// is an ErrClosed.
type closedGroup uint64

func (id closedGroup) Error() string { return fmt.Sprintf("host: group %d was closed", uint64(id)) }
func (closedGroup) Unwrap() error    { return ErrClosed }

// Recover reads the records of a group from the log. The group does not run
// before Group.Start. The error is an ErrRunning if the group runs already, and
// an ErrClosed if the group or the host was closed: a group that was closed runs
// again after the host was opened anew.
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
		return nil, h.Retract(fmt.Errorf("host: group %d: %w", c.ID, err))
	}
	return g, nil
}

// vacant returns nil if a group may start. The caller holds the lock.
func (h *Host) vacant(id uint64) error {
	_, closed := h.closed[id]
	switch {
	case h.Err() != nil:
		return h.Err()
	case h.groups[id] != nil:
		return fmt.Errorf("host: group %d %w", id, ErrRunning)
	case closed:
		return fmt.Errorf("%w: open the host anew to start it again", closedGroup(id))
	}
	return nil
}

// Start runs the machine until the group or the host is closed. It is called
// once. Its errors are those of Host.Recover.
func (g *Group) Start(app Application) error {
	h := g.host
	if err := h.settle(); err != nil {
		return err
	}
	h.started(g.config.ID) // before the lock, because it may wait for the disk
	defer h.resume()       // after the lock
	h.mu.Lock()
	defer h.mu.Unlock()
	if err := h.vacant(g.config.ID); err != nil {
		return err
	}
	g.app = app
	h.groups[g.config.ID] = g
	g.rt.Go(newLoop(g).run)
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
			return fmt.Errorf("record %d of the log: %w; the data were written with other settings or by another version, or were damaged", count, err)
		}
		count++
		return nil
	})
	return storage, err
}

// Storage returns the storage of the group as the log has it. It must not be
// changed. It is for tools, because a group that was started changes it.
func (g *Group) Storage() machine.Durable { return g.storage }

// Rewrite replaces all records that the log has of the group. The group must
// not have been started.
func (g *Group) Rewrite(records []machine.Record) {
	g.host.log.Replace(g.config.ID, records)
}

// Request makes a request to the machine. The Application gets the answer.
// Request returns false if the group has stopped: then there is no answer.
func (g *Group) Request(id machine.RequestID, op machine.Op) bool {
	return g.inbox.put(event{kind: request, id: id, op: op})
}

// Decide is like Request, for a request that depends on the state of the machine:
// no input comes between the call of f and the request that it returns. If that
// is nil, or the group stops first, there is no request and no answer.
func (g *Group) Decide(id machine.RequestID, f func(machine.Machine) machine.Op) bool {
	return g.inbox.put(event{kind: decide, id: id, choose: f})
}

// Look calls f with the machine, and returns when f has returned. It fails if
// the group has stopped, with the error of Err, or the context ends. Then f may
// still be called later, when a disk answers that has kept the group waiting.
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

// Err returns why the group stops or has stopped, or nil while it runs. The error
// is always an ErrClosed. If the host has failed, it says why.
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

// Tell sends a message to the application of the same group at another node. It
// may be lost.
func (g *Group) Tell(to machine.NodeID, message machine.Data) {
	g.host.network.Send(to, applicationChannel(g.config.ID), message)
}

// CreateBlob starts a blob, such as a snapshot of the application.
func (g *Group) CreateBlob() (*blob.Writer, error) { return g.blobs.store.Create() }

// CommitBlob makes a blob durable. It is kept until ReleaseBlob, and as long as
// the machine's storage names it.
func (g *Group) CommitBlob(w *blob.Writer, index uint64) (machine.Blob, error) {
	return g.blobs.commit(w, index)
}

// ReleaseBlob says that the application no longer needs a blob.
func (g *Group) ReleaseBlob(b machine.Blob) { g.blobs.release(b) }

// OpenBlob opens a blob. It can be read even if it is removed meanwhile.
func (g *Group) OpenBlob(b machine.Blob) (*blob.Reader, error) { return g.blobs.store.Open(b) }

// SendingSnapshot reports whether the machine was sending a snapshot after its
// last burst of inputs. See machine.SnapshotSender.
func (g *Group) SendingSnapshot() bool { return g.sending.Load() }

// Stopped returns a channel that is closed when the machine gets no more
// inputs.
func (g *Group) Stopped() <-chan struct{} { return g.stopped }

// Fail stops the host, because the application cannot continue.
func (g *Group) Fail(err error) { g.host.fail(err) }
