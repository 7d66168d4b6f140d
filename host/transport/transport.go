package transport

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/warnings"
	"github.com/tenet-go/tenet/machine"
)

// Config describes a node and its peers.
type Config struct {
	// Self is this node's ID.
	Self machine.NodeID
	// Cluster is the name of the cluster. Nodes of another one are refused.
	Cluster string
	// Origin identifies the backup or recovery from which the node's data
	// started, or is "". Peers with another origin are rejected. Clients need
	// none.
	Origin string
	// Folder is the random ID of the data directory. It reveals a second
	// process with the same node ID.
	Folder [16]byte
	// Admit, if not nil, is called for each connection with the ID of the
	// peer's data directory. An error rejects the peer.
	Admit func(peer machine.NodeID, folder [16]byte) error
	// Listen is the address to listen at. If it is empty, no connections are
	// accepted.
	Listen string
	// Peers are the addresses of the other nodes, host:port. Self may be among
	// them, and is ignored. Without a Directory, only these nodes may connect.
	Peers map[machine.NodeID]string
	// Directory enables a changing set of nodes. If it is not nil, any node
	// with the same Cluster, Origin and Settings may connect.
	Directory Directory
	// Settings is a text that must be equal on all nodes. A peer with another
	// text is rejected, unless it is a known peer that sends none.
	Settings string
	// Shared, at most 1,024 bytes, is sent in the handshake and passed to the
	// peer's Compare.
	Shared string
	// Compare returns an error if a peer must be refused because of its Shared.
	// It must not block. nil accepts all peers.
	Compare func(peer machine.NodeID, shared string) error
	// Changed is called when the connection for messages to a peer is made or
	// lost. It must not block. It may be nil.
	Changed func(peer machine.NodeID)
	// Stopped is called if all connections with a peer have ended and its
	// address refuses a new one, at most once per lost connection. The peer's
	// process has then probably exited, but a firewall has the same effect. It
	// must not block. It may be nil.
	Stopped func(peer machine.NodeID)
	// Refused is called when either end refuses a connection with a node. A
	// node that has dialed refuses by hanging up, so an early hang-up counts
	// too. address is what the node has advertised, or "" if this end has
	// dialed. It must not block. It may be nil.
	Refused func(peer machine.NodeID, address string)
	// Forgotten is called when a guest is forgotten: see [Transport.Keep]. It
	// returns before Compare and Admit are called for the guest's next connection.
	// It must not block or call the Transport. It may be nil.
	Forgotten func(peer machine.NodeID)
	// Network makes connections. nil is [TCP].
	Network Network
	// TLS enables mutual TLS. With nil, connections are plaintext, and anyone
	// who can reach Listen can claim to be a node.
	TLS *TLS
	// Insecure says that the network is trusted. Without it or TLS, Start fails with
	// ErrOpen if Listen is beyond loopback.
	Insecure bool
	// NodeKinds are the kinds of [Dial] that need the role of a node.
	// Other kinds are open to every role.
	NodeKinds []string
	// Handler receives incoming messages and client connections.
	Handler Handler
	// QueueBytes bounds each peer's send queues, separately for messages and
	// parts. The default is 64 MiB. Excess messages are dropped and counted.
	// A queue that is not full also takes one message larger than this.
	QueueBytes int
	// KeepAlive is the interval of keep-alive frames on an idle connection, by
	// default one second. A peer that is silent for four intervals is
	// disconnected. The nodes' values may differ by at most a factor of two.
	KeepAlive time.Duration
	// Logger receives log messages. With nil, warnings and errors go to
	// slog.Default().
	Logger *slog.Logger
}

// Handler receives incoming messages and client connections. Its methods are
// called concurrently, possibly before [Start] returns. They must not call
// [Transport.Close], which waits for them.
type Handler interface {
	// Message is called in the order of sending for each peer and channel. b is
	// valid only until Message returns. While it blocks, nothing more is read
	// from that peer. A machine.Express is exempt: it may come earlier or later,
	// also during another call. A small message of the eventual store may come earlier.
	Message(from machine.NodeID, channel uint64, b []byte)
	// Part is called with a message and the bytes that were attached to it.
	// They came on a separate connection. The handler may keep both.
	Part(from machine.NodeID, channel uint64, message, body []byte)
	// Serve handles a connection from a client or tool, and owns it. kind is
	// the argument of [Dial]. Closing the transport closes the connection if
	// Serve has not returned.
	Serve(kind string, conn net.Conn)
}

const (
	defaultQueueBytes = 64 << 20
	defaultKeepAlive  = time.Second
	// silentIntervals is the number of silent intervals after which a peer
	// counts as vanished.
	silentIntervals = 4
	// handshakeTimeout bounds a dial, and then TLS and the handshake.
	handshakeTimeout = 5 * time.Second
	// writeTimeout bounds the write of a piece of at most 128 KiB.
	writeTimeout = 10 * time.Second
)

// DrainTimeout bounds how long [Transport.Close] waits for messages to leave.
const DrainTimeout = 500 * time.Millisecond

// Transport connects a node with its peers.
type Transport struct {
	rt       *sched.Scheduler
	began    time.Time
	config   Config
	versions versions
	listener net.Listener // nil if none
	refusals refusals

	peering sync.RWMutex
	peers   map[machine.NodeID]*peer // does not change after Close has begun
	sealed  bool

	closing context.Context // done when Close begins
	close   context.CancelFunc
	once    sched.Once
	senders sched.WaitGroup
	others  sched.WaitGroup

	mu      sync.Mutex
	aborted bool
	conns   map[net.Conn]uint64 // open, each with the value that opened had
	opened  uint64
	clients map[string]int // connections that are being served, by kind
	// clientVersions has the protocol version of each of those.
	clientVersions map[net.Conn]uint16
}

// Start listens, and starts dialing the peers. If c is invalid, the error lists
// all its problems.
func Start(c Config) (*Transport, error) { return start(c, ours) }

func start(c Config, v versions) (*Transport, error) {
	if err := c.check(); err != nil {
		return nil, err
	}
	c.setDefaults()
	c.Peers = maps.Clone(c.Peers)
	rt := sched.Of(c.Network)
	t := &Transport{rt: rt, began: rt.Now(), refusals: refusals{rt: rt}, config: c, versions: v, peers: map[machine.NodeID]*peer{}, conns: map[net.Conn]uint64{}, clients: map[string]int{}}
	t.clientVersions = map[net.Conn]uint16{}
	t.closing, t.close = context.WithCancel(context.Background())
	if c.Listen != "" {
		l, err := c.Network.Listen(c.Listen)
		if err != nil {
			t.close()
			return nil, fmt.Errorf("transport: listening at %s: %w", c.Listen, err)
		}
		if err := c.checkListener(l); err != nil {
			t.close()
			return nil, errors.Join(fmt.Errorf("transport: %w", err), l.Close())
		}
		t.listener = l
	}
	rt.Track("counts of connections that have ended", t.closing.Done(), t.overcounted)
	t.Keep(slices.Sorted(maps.Keys(c.Peers)))
	if t.listener != nil {
		t.others.Go(rt, t.accept)
	}
	return t, nil
}

func (c *Config) check() error {
	var wrong []error
	add := func(format string, args ...any) { wrong = append(wrong, fmt.Errorf("transport: "+format, args...)) }
	if c.Cluster == "" || len(c.Cluster) > maxName {
		add("Config.Cluster has %d bytes: give the cluster a name of 1 to %d, the same at all nodes", len(c.Cluster), maxName)
	}
	if len(c.Origin) > maxName {
		add("Config.Origin has %d bytes, and may have %d", len(c.Origin), maxName)
	}
	if len(c.Settings) > maxName {
		add("Config.Settings has %d bytes, and may have %d", len(c.Settings), maxName)
	}
	if c.Handler == nil {
		add("Config.Handler is nil, expected a handler for incoming messages")
	}
	for id, address := range c.Peers {
		if _, _, err := net.SplitHostPort(address); err != nil && id != c.Self {
			add("Config.Peers: the address of node %d is not host:port: %w", id, err)
		}
	}
	if c.QueueBytes < 0 {
		add("Config.QueueBytes is %d: it must not be negative", c.QueueBytes)
	}
	if c.KeepAlive < 0 {
		add("Config.KeepAlive is %v: it must not be negative", c.KeepAlive)
	}
	if c.TLS != nil {
		if err := c.TLS.check(); err != nil {
			add("Config.TLS: %w", err)
		} else if err := c.TLS.checkOwnRole(c.Cluster, c.Self); err != nil {
			add("Config.TLS: %w", err)
		}
	}
	return errors.Join(wrong...)
}

func (c *Config) setDefaults() {
	if c.Network == nil {
		c.Network = TCP
	}
	if c.QueueBytes == 0 {
		c.QueueBytes = defaultQueueBytes
	}
	if c.KeepAlive == 0 {
		c.KeepAlive = defaultKeepAlive
	}
	if c.Admit == nil {
		c.Admit = func(machine.NodeID, [16]byte) error { return nil }
	}
	if c.Changed == nil {
		c.Changed = func(machine.NodeID) {}
	}
	if c.Refused == nil {
		c.Refused = func(machine.NodeID, string) {}
	}
	if c.Forgotten == nil {
		c.Forgotten = func(machine.NodeID) {}
	}
	if c.Stopped == nil {
		c.Stopped = func(machine.NodeID) {}
	}
	c.Logger = warnings.Logger(c.Logger)
}

// Address returns the address at which the transport listens, or nil if it does
// not.
func (t *Transport) Address() net.Addr {
	if t.listener == nil {
		return nil
	}
	return t.listener.Addr()
}

// Send encodes m into a peer's queue, and never blocks. Messages to one peer
// arrive in order, except that a machine.Express or a small message of the eventual
// store may overtake others. Messages to this node or to unknown nodes are dropped.
//
// The retry of a large message of Tenet's own protocols is dropped while the
// original is in transit, and for up to one second afterwards.
func (t *Transport) Send(to machine.NodeID, channel uint64, m machine.Data) {
	p := t.recipient(to, forMessages)
	if p == nil {
		return
	}
	if e, ok := m.(machine.Express); ok && p.overtake(channel, e) {
		return
	}
	if p.messages.add(channel, m) {
		p.tooLong(m)
	}
}

// SendPart queues a message with length bytes attached, which are read from
// open when it is sent. If they cannot be read then, the message is dropped. It
// never blocks. Parts arrive in the order of sending, but their order relative
// to messages is not fixed. A machine.PartMessage is dropped while an equal one
// is in transit.
func (t *Transport) SendPart(to machine.NodeID, channel uint64, m machine.Data, length uint64, open func() (io.ReadCloser, error)) {
	if p := t.recipient(to, forParts); p != nil && p.parts.add(channel, m, length, open) {
		p.tooLong(m)
	}
}

// Close waits up to [DrainTimeout] for queued messages to connected peers,
// closes all connections, and waits for the handler's methods to return.
// Afterwards no goroutines remain, and Send does nothing.
func (t *Transport) Close() error {
	t.once.Do(t.rt, func() {
		t.peering.Lock()
		t.sealed = true
		t.peering.Unlock()
		for _, p := range t.peers {
			p.stopExpiry()
			p.messages.close()
			p.parts.close()
			p.express.close()
		}
		t.close()
		if t.listener != nil {
			t.listener.Close() // nothing depends on it any more
		}
		drained := make(chan struct{})
		t.rt.Go(func() {
			t.senders.Wait(t.rt)
			close(drained)
		})
		patience := t.rt.NewTimer(DrainTimeout)
		defer patience.Stop()
		select {
		case <-sched.Case(t.rt, drained):
		case <-sched.Wait(t.rt, patience.C):
		}
		t.abort()
		<-sched.Wait(t.rt, drained)
		t.others.Wait(t.rt)
	})
	return nil
}

// abort closes all connections, now and later.
func (t *Transport) abort() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.aborted = true
	for _, c := range slices.SortedFunc(maps.Keys(t.conns), func(a, b net.Conn) int { return cmp.Compare(t.conns[a], t.conns[b]) }) {
		c.Close() // the other end sees it, or its keep-alive does
	}
}

// open registers a connection, so that Close can end it.
func (t *Transport) open(c net.Conn) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.opened++
	t.conns[c] = t.opened
	if t.aborted {
		c.Close() // see abort
	}
}

// forget closes a connection.
func (t *Transport) forget(c net.Conn) {
	c.Close() // see abort
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.conns, c)
}

// leaveOpen leaves a connection to the handler.
func (t *Transport) leaveOpen(c net.Conn) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.conns, c)
}
