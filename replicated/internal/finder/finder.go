// Package finder keeps a client connected to a node of its cluster, preferably the
// leader. It learns the members' addresses, moves away from a node that fails, and
// notices when another cluster has taken the place of the client's own.
package finder

import (
	"context"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/link"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

// Config configures a Finder.
type Config struct {
	// Addresses are those at which the search begins.
	Addresses []string
	// Dial opens a client's connection to the group at an address. version is that
	// of the transport's handshake.
	Dial  func(ctx context.Context, address string) (_ net.Conn, version uint16, _ error)
	Group uint64 // for error messages
	// Members is pinning.Guard.SetMembers, or nil.
	Members func(addresses []string)
	// Lazy means that an idle client pauses the heartbeats, and does not redial.
	Lazy bool
	// Origin, unless it is nil, is that of the client's cluster. Otherwise the first
	// node decides.
	Origin *string
	// Opened gets the limits of the first connection, before Connected returns that.
	// After an error, it is called again by the next Connected.
	Opened func(rsm.Limits) error
}

// Finder is safe for concurrent use.
type Finder struct {
	rt     *sched.Scheduler
	config Config

	// ctx ends with the client, and background counts its goroutines.
	ctx        context.Context
	cancel     context.CancelFunc
	background sched.WaitGroup
	// doubt makes monitor check the connection soon.
	doubt chan struct{}

	// connecting has a value while no goroutine connects. It guards opened.
	connecting chan struct{}
	opened     bool

	mu      sync.Mutex
	current *link.Link
	book    addressBook
	lastID  machine.RequestID
	closed  bool
	origin  *string
	cluster knownCluster
	// restoredAt is when a search for a node first met a restored cluster. It is
	// zero again once a node of the client's cluster responds.
	restoredAt time.Time
}

// New returns a Finder that dials at the first call of Connected.
func New(rt *sched.Scheduler, c Config) *Finder {
	f := &Finder{
		rt:         rt,
		config:     c,
		doubt:      make(chan struct{}, 1),
		connecting: make(chan struct{}, 1),
		book:       newAddressBook(c.Addresses),
		origin:     c.Origin,
	}
	f.ctx, f.cancel = context.WithCancel(context.Background())
	f.cluster = newKnownCluster(f.ctx)
	f.connecting <- struct{}{}
	return f
}

// Context returns a context that ends with Cancel or Close.
func (f *Finder) Context() context.Context { return f.ctx }

// Cancel ends all connections, also those that are being made. It does not block.
func (f *Finder) Cancel() { f.cancel() }

// Close is Cancel, and waits for all goroutines. Connected fails afterwards.
func (f *Finder) Close() {
	f.mu.Lock()
	f.closed = true
	f.mu.Unlock()
	f.cancel()
	f.background.Wait(f.rt)
}

// Current returns the connection in use, which may be lost. It is nil before the
// first one.
func (f *Finder) Current() *link.Link {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.current
}

// Addresses returns a copy of the known addresses, in the order of the next search.
func (f *Finder) Addresses() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.book.addresses)
}

// SetAddresses replaces the known addresses, and keeps the current connection. It
// ignores an empty list.
func (f *Finder) SetAddresses(addresses []string) {
	if len(addresses) == 0 {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.book = newAddressBook(addresses)
}

// nextID returns a request ID. monitor takes a new ID as a sign that the client is not
// idle.
func (f *Finder) nextID() machine.RequestID {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.lastID += proposal.IDStride
	return f.lastID
}

// start runs work in a goroutine that Close waits for, unless the client is closed.
func (f *Finder) start(work func()) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return false
	}
	f.background.Go(f.rt, work)
	return true
}

// raiseDoubt makes monitor check the connection soon.
func (f *Finder) raiseDoubt() {
	select {
	case f.doubt <- struct{}{}:
	default:
	}
}
