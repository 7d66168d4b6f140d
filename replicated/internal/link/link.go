// Package link is a client's connection to one node. It matches responses to
// requests, and records what the node has reported.
package link

import (
	"context"
	"net"
	"sync"
	"sync/atomic"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/frame"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

// Config connects a Link to its client. The functions must not block.
type Config struct {
	Address string
	// Version is that of the transport's handshake.
	Version uint16
	// NextID returns a new multiple of proposal.IDStride.
	NextID func() machine.RequestID
	// Resumed is called when a request ends a pause, during which the node may have
	// failed unnoticed.
	Resumed func()
}

// Link is one connection. One goroutine calls Read, and passes the messages to
// Observe, Notify, Deliver or DeliverBatch. All other methods are safe for concurrent use.
type Link struct {
	// RequiredVersion is a version that the log behind this connection is known to
	// require.
	RequiredVersion atomic.Uint64
	// Session is the session that the cluster behind this connection is known to
	// have. CheckingSession has a value while a goroutine finds that out.
	Session         atomic.Uint64
	CheckingSession chan struct{}

	rt     *sched.Scheduler
	config Config
	frames *frame.Conn
	limits rsm.Limits
	lost   chan struct{} // closed when the connection is gone

	leader     atomic.Pointer[string] // the address in the last hello
	leaderless atomic.Int64           // how many hellos in a row have named no leader
	active     atomic.Bool            // see TakeActivity
	returning  atomic.Bool            // see returnPing
	runLength  atomic.Int32           // the last message.RunLength

	mu      sync.Mutex
	calls   map[machine.RequestID]chan rsm.Outcome
	batches proposal.Table
	leaving bool // it closes when no request waits any more
	paused  bool // the node sends no heartbeats
	// running is the node's last report. abandoned means that only those queries
	// still wait here, and that the node serves no other request.
	running   message.Running
	abandoned bool
}

// New returns a Link whose first message has not been read. Until Establish, reading
// has only the deadline that the caller has set on conn.
func New(rt *sched.Scheduler, conn net.Conn, c Config) *Link {
	frames := frame.New(conn)
	frames.Version = c.Version
	return &Link{
		CheckingSession: make(chan struct{}, 1),
		rt:              rt,
		config:          c,
		frames:          frames,
		lost:            make(chan struct{}),
		calls:           map[machine.RequestID]chan rsm.Outcome{},
	}
}

// Establish takes the node's first message. It is called before l is shared.
func (l *Link) Establish(first message.Hello) {
	l.limits = first.Limits
	l.frames.ReadTimeout = message.MaxSilence
	l.Observe(first)
}

// Address returns the address that was dialed.
func (l *Link) Address() string { return l.config.Address }

// Limits returns those of the node's log.
func (l *Link) Limits() rsm.Limits { return l.limits }

// RunLength returns how many commands may share a log entry, or 0 if the node has not
// allowed such entries.
func (l *Link) RunLength() int { return int(l.runLength.Load()) }

// Leader returns the leader's address in the last hello, or "".
func (l *Link) Leader() string { return *l.leader.Load() }

// Leaderless returns how many hellos in a row have named no leader.
func (l *Link) Leaderless() int64 { return l.leaderless.Load() }

// TakeActivity reports whether a message has arrived since its last call.
func (l *Link) TakeActivity() bool { return l.active.Swap(false) }

// InLongWrite reports whether a large request is being written.
func (l *Link) InLongWrite() bool { return l.frames.InLongWrite() }

// Lost returns a channel that is closed when the connection is gone.
func (l *Link) Lost() <-chan struct{} { return l.lost }

// Alive reports whether the connection is not known to be gone.
func (l *Link) Alive() bool {
	select {
	case <-l.lost:
		return false
	default:
		return true
	}
}

// Read returns the next message. It fails if the node is silent for too long, as
// after a power loss or partition.
func (l *Link) Read() (any, error) {
	if !l.frames.Buffered() {
		l.setIdleDeadline()
		if err := l.frames.AwaitByte(); err != nil {
			return nil, err
		}
	}
	b, err := l.frames.Read()
	if err != nil {
		return nil, err
	}
	l.active.Store(true)
	return message.Decode(b)
}

// setIdleDeadline sets the timeout between two messages. A paused link has none. The
// lock keeps this from overwriting the deadline of a concurrent pause or resume.
func (l *Link) setIdleDeadline() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.paused {
		l.frames.ClearReadDeadline()
	} else {
		l.frames.RenewReadDeadline()
	}
}

// Observe records the leader that a hello reports.
func (l *Link) Observe(h message.Hello) {
	l.leader.Store(&h.Leader)
	if h.Leader == "" {
		l.leaderless.Add(1)
	} else {
		l.leaderless.Store(0)
	}
}

// Close closes the connection at once, which makes Read fail.
func (l *Link) Close() { l.frames.Close() }

// Lose ends all requests with the outcome Unknown. The goroutine that reads calls it
// once, at its end.
func (l *Link) Lose() {
	// With the lock, Send either sees the loss or has added its batch before.
	l.mu.Lock()
	close(l.lost)
	l.mu.Unlock()
	l.batches.Abandon(l.batches.IDs()...)
}

// Leave closes the connection once no request is pending.
func (l *Link) Leave() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.leaving = true
	l.closeIfLeft()
}

// closeIfLeft completes Leave. mu is held.
func (l *Link) closeIfLeft() {
	if l.leaving && l.idle() {
		l.Close()
	}
}

// idle reports whether no request is pending. mu is held.
func (l *Link) idle() bool { return len(l.calls) == 0 && l.batches.Len() == 0 }

// Pause stops the node's heartbeats until the next request, unless one is pending.
func (l *Link) Pause(ctx context.Context) {
	l.mu.Lock()
	begins := !l.paused && l.idle()
	if begins {
		l.paused = true
	}
	if l.paused {
		// Silence is expected, and no sign of a failure.
		l.active.Store(true)
		l.frames.ClearReadDeadline()
	}
	l.mu.Unlock()
	if !begins {
		return
	}

	l.frames.Post(ctx, message.PauseHellos{})
	l.mu.Lock()
	overtaken := !l.paused
	l.mu.Unlock()
	if overtaken {
		// A request may have been written first. The node would then pause while
		// this link expects heartbeats.
		l.frames.Post(ctx, message.ResumeHellos{})
	}
}

// resume ends a pause, and reports whether there was one. mu is held.
func (l *Link) resume() bool {
	if !l.paused {
		return false
	}
	l.paused = false
	l.active.Store(false)
	l.frames.RenewReadDeadline()
	return true
}
