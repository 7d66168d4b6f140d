package transport

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// peer is another node of the cluster.
type peer struct {
	t        *Transport
	id       machine.NodeID
	address  string                  // of Config.Peers
	kept     atomic.Bool             // false for a guest
	needed   [purposes]chan struct{} // by purpose: a connection is to be dialed
	used     [purposes]atomic.Bool   // by purpose: a guest was sent something lately
	senders  [purposes]sender
	messages *queue
	parts    *partQueue
	alive    [purposes]chan struct{} // by purpose: the peer has connected to us
	turns    [purposes]turn          // of connections from the peer, by purpose

	// Transport.peering guards these. Each sender and each accepted connection
	// has a hold.
	holds      int
	stopExpiry func() bool

	express *queue
	// messagesUp and expressUp are true while these connections are open.
	messagesUp, expressUp atomic.Bool
	// inboundUp is true while the peer's connection for messages is open.
	inboundUp atomic.Bool

	mu      sync.Mutex
	folder  [16]byte // of the process at the other end of open connections
	live    int
	reached string // the address of the last connection, until Config.Stopped is called
	stats   PeerStats
	outage  outage
	random  *rand.Rand
}

// PeerStats describes the connection to one peer.
type PeerStats struct {
	// Connected reports whether the outgoing connection is up, and Since is
	// when that last changed.
	Connected bool
	Since     time.Time
	// Inbound reports whether the peer's connection to this node is up. Each direction
	// has its own, so a firewall or a wrong address can break only one.
	Inbound bool
	// Version is the most recently negotiated protocol version.
	Version uint16
	// Queued is the size of the send queue in bytes.
	Queued int
	// Sent counts the messages passed to the operating system, and Dropped
	// those that were discarded.
	Sent, Dropped uint64
	// LastError is the most recent dial or connection error.
	LastError error
}

func newPeer(t *Transport, id machine.NodeID, address string) *peer {
	seed := binary.LittleEndian.Uint64(t.config.Folder[:])
	p := &peer{
		t: t, id: id, address: address, stopExpiry: func() bool { return false },
		messages: newQueue(t.rt, t.rt.Scale(t.config.QueueBytes)),
		parts:    newPartQueue(t.rt, t.config.QueueBytes, t.config.Logger),
		express:  newQueue(t.rt, t.expressLimit()),
		stats:    PeerStats{Since: t.rt.Now()},
		random:   rand.New(rand.NewPCG(seed, uint64(t.config.Self)<<32|uint64(id))),
	}
	p.senders[forMessages].from, p.senders[forParts].from, p.senders[forExpress].from = p.messages, p.parts, p.express
	for why := range purposes {
		p.alive[why], p.needed[why], p.turns[why] = make(chan struct{}, 1), make(chan struct{}, 1), newTurn(t.rt)
	}
	p.trackResources()
	return p
}

// Stats returns the state of the connection to each peer, except guests.
func (t *Transport) Stats() map[machine.NodeID]PeerStats {
	t.peering.RLock()
	defer t.peering.RUnlock()
	all := make(map[machine.NodeID]PeerStats, len(t.peers))
	for id, p := range t.peers {
		if p.kept.Load() {
			all[id] = p.currentStats()
		}
	}
	return all
}

// StatsOf is for package host. It returns the state of the connection to a peer,
// which may be a guest. That is the zero value for an unknown node.
func (t *Transport) StatsOf(_ private.Key, id machine.NodeID) PeerStats {
	t.peering.RLock()
	defer t.peering.RUnlock()
	if p := t.peers[id]; p != nil {
		return p.currentStats()
	}
	return PeerStats{}
}

func (p *peer) currentStats() PeerStats {
	p.mu.Lock()
	s := p.stats
	p.mu.Unlock()
	s.Inbound = p.inboundUp.Load()
	for _, from := range []source{p.messages, p.parts, p.express} {
		queued, sent, dropped := from.counts()
		s.Queued, s.Sent, s.Dropped = s.Queued+queued, s.Sent+sent, s.Dropped+dropped
	}
	return s
}

const (
	leastBackOff = 50 * time.Millisecond
	mostBackOff  = 2 * time.Second
)

// where returns the peer's address, or "".
func (p *peer) where() string { return cmp.Or(p.address, p.t.lookUp(p.id)) }

// addressFor returns the address of an attempt to connect. Every other one goes to
// the fallback of the Directory, if it has one. Parts use the address of the
// connection for messages, because a failed attempt discards them.
func (p *peer) addressFor(why purpose, attempt int) string {
	p.mu.Lock()
	connected, reached := p.stats.Connected, p.reached
	p.mu.Unlock()
	if why == forParts && connected {
		return reached
	}
	if d, ok := p.t.config.Directory.(fallback); ok && p.address == "" && attempt%2 == 1 {
		return cmp.Or(d.Fallback(p.id), p.where())
	}
	return p.where()
}

// pause waits for about d, or less if the peer shows that it is alive or the
// transport is closed.
func (p *peer) pause(why purpose, d time.Duration) {
	p.mu.Lock()
	d = d/2 + time.Duration(p.random.Int64N(int64(d)))
	p.mu.Unlock()
	least := p.t.rt.NewTimer(min(d, leastBackOff))
	defer least.Stop()
	most := p.t.rt.NewTimer(d)
	defer most.Stop()
	select {
	case <-sched.Case(p.t.rt, least.C):
	case <-sched.Wait(p.t.rt, p.t.closing.Done()):
		return
	}
	select {
	case <-sched.Case(p.t.rt, p.alive[why]):
	case <-sched.Case(p.t.rt, most.C):
	case <-sched.Wait(p.t.rt, p.t.closing.Done()):
	}
}

// connect makes a connection, and uses it until it breaks.
func (p *peer) connect(why purpose, from source, address string) error {
	if err := p.t.awaitCluster(); err != nil {
		from.discard()
		return noResponse{err}
	}
	if address == "" {
		from.discard()
		return noResponse{errors.New("its address is not known")}
	}
	raw, err := dialWithin(p.t.closing, p.t.config.Network, address)
	if err != nil {
		from.discard() // it would be old when there is a connection
		if why == forMessages && connectionRefused(err) && p.vacated(address) {
			p.t.config.Stopped(p.id)
		}
		return noResponse{err}
	}
	p.t.open(raw)
	defer p.t.forget(raw)
	ctx, cancel := p.t.rt.WithTimeout(p.t.closing, handshakeTimeout)
	defer cancel()
	tls := p.t.config.TLS.toward(ctx, p.t.config.Network, address)
	conn, answer, err := p.greet(ctx, raw, tls, why)
	if err != nil {
		from.discard()
		// An empty node is like one that has not started yet.
		if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, NoCluster) {
			return noResponse{err}
		}
		return explainHangUp(ctx, p.t.config.Network, address, tls.forDialed(raw), err)
	}
	if refused := p.meet(answer.folder); refused != nil {
		from.discard()
		return refused
	}
	defer p.leave()
	p.endOutage(why)
	p.senders[why].opened = p.t.rt.Now()
	from.connected()
	handle := func([]byte) error { return errAnswered }
	idled, intervals := false, 0
	idle := func() bool {
		if intervals++; p.kept.Load() || p.used[why].Swap(false) || why == forExpress && p.messagesUp.Load() {
			intervals = 0
		}
		idled = (intervals >= guestIntervals || intervals > 0 && why == forExpress) && p.release(why)
		return idled
	}
	if why == forMessages {
		p.messagesUp.Store(true)
		defer p.messagesUp.Store(false)
		p.connected(address, answer.version)
		p.t.config.Changed(p.id)
		defer func() {
			if !idled { // nothing has happened to the peer
				p.t.config.Changed(p.id)
			}
		}()
		p.need(forExpress)
	}
	s := p.t.newStream(conn)
	if why == forExpress {
		defer p.openExpress()()
		handle = func(b []byte) error { return p.t.message(p.id, b) }
	} else if answer.version > guardedVersion {
		s.window = p.t.newWindow()
		handle = s.window.acknowledge
	}
	if m, ok := p.t.config.Handler.(multiplexer); ok && why == forMessages && answer.version > guardedVersion {
		defer p.messages.openLanes(m, s.window)()
	}
	err = p.use(s, from, handle, idle)
	if why == forParts && !idled {
		p.countPartsLoss()
	}
	return err
}

// guestIntervals is the number of keep-alive intervals after which an unused
// connection to a guest is closed. The express connection follows that for
// messages.
const guestIntervals = 30

// release withdraws an old request to dial a guest. It returns false, and leaves
// a request, if the connection is needed after all.
func (p *peer) release(why purpose) bool {
	select {
	case <-p.needed[why]:
	default:
	}
	if p.used[why].Load() || p.kept.Load() {
		signal(p.needed[why])
		return false
	}
	return true
}

// directoryKeeper is a Handler that remembers the data directories of peers.
type directoryKeeper interface {
	// DirectoryOf returns the hexadecimal ID of a peer's directory, or "".
	DirectoryOf(machine.NodeID) string
}

// greet does the handshake, within the time of ctx.
func (p *peer) greet(ctx context.Context, raw net.Conn, tls *TLS, why purpose) (net.Conn, *hello, error) {
	c := &p.t.config
	expects := ""
	if h, ok := c.Handler.(directoryKeeper); ok {
		expects = h.DirectoryOf(p.id)
	}
	return greet(ctx, raw, tls, &hello{
		versions: p.t.offerOn(raw, why), purpose: why, from: c.Self, to: p.id, folder: c.Folder, cluster: c.Cluster, origin: c.Origin,
		settings: c.Settings, shared: c.Shared, address: p.t.lookUp(c.Self), expects: expects,
		clusterID: p.t.clusterID(),
	})
}

// use sends until the connection breaks, is idle, or the transport is closed.
// handle gets what comes back.
func (p *peer) use(s stream, from source, handle func([]byte) error, idle func() bool) error {
	broken := make(chan struct{})
	var readErr error
	p.t.others.Go(p.t.rt, func() {
		defer close(broken)
		readErr = receive(s, handle)
		s.Close() // so that a write that waits fails
		s.window.end()
	})
	err := p.t.send(s, from, broken, idle)
	if end, ok := s.Conn.(interface{ CloseWrite() error }); ok && err == nil && end.CloseWrite() == nil {
		// Nothing more is sent. If this end closed the connection at once,
		// the peer's next keep-alive frame would be refused, and with that the
		// peer would lose what it has not read yet. Close bounds the time.
		<-sched.Wait(p.t.rt, broken)
	}
	s.Close() // so that the read fails
	<-sched.Wait(p.t.rt, broken)
	if err == nil || errors.Is(err, net.ErrClosed) {
		return vanished(readErr, s.silence)
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		err = fmt.Errorf("the peer has read nothing for %v: %w", writeTimeout, err)
	}
	return err
}

// meet records a connection to the process with the given directory, or returns
// why it must be refused.
func (p *peer) meet(folder [16]byte) *RefusedError {
	if err := p.t.config.Admit(p.id, folder); err != nil {
		return refuse(NotAdmitted, "%v", err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.live > 0 && p.folder != folder {
		return refuse(SecondProcess, "two processes with different data directories claim to be node %d. "+
			"One is connected to node %d, the other is refused. Stop one of them", p.id, p.t.config.Self)
	}
	p.folder = folder
	p.live++
	return nil
}

func (p *peer) leave() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.live--
}

func (p *peer) connected(address string, version uint16) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stats.Connected, p.stats.Since, p.stats.Version = true, p.t.rt.Now(), version
	p.reached = address
	p.t.config.Logger.Info("transport: connected", "node", p.id, "address", address, "version", version)
}

// vacated reports whether the peer was last reached at address, and has no
// connection left. It reports true once.
func (p *peer) vacated(address string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.live > 0 || p.reached != address {
		return false
	}
	p.reached = ""
	return true
}

// failed records and logs why there is no connection.
func (p *peer) failed(why purpose, err error) {
	orderly := hungUp(err)
	if silent := (noResponse{}); errors.As(err, &silent) {
		orderly, err = true, silent.cause
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stats.LastError = err
	if why == forMessages && p.stats.Connected {
		p.outage.countLoss(p.t.rt.Since(p.stats.Since))
		p.stats.Connected, p.stats.Since = false, p.t.rt.Now()
	}
	p.logFailure(why, err, orderly)
}

// tooLong reports a message that no peer would accept.
func (p *peer) tooLong(m machine.Data) {
	p.t.config.Logger.Error("transport: dropped a message that exceeds the size limit",
		"node", p.id, "limit", maxPayload, "message", fmt.Sprintf("%T", m))
}
