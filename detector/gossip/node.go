package gossip

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/tenet-go/tenet/detector/internal/mesh"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
)

var (
	// ErrClosed means that the member is shutting down or has stopped.
	ErrClosed = outcome.Closed("gossip: closed")
	// ErrNameTaken stops a member if an older process runs under its name.
	ErrNameTaken = errors.New("gossip: the name is taken")
	// ErrBusy means that too many broadcasts wait to be sent.
	ErrBusy = outcome.NotApplied(errors.New("gossip: the broadcast queue is full; retry later"))
)

// Member is a running process of the cluster.
type Member struct {
	Name string
	// Addr is its advertised "IP:port".
	Addr string
	// Meta is its metadata, which may be any bytes.
	Meta string
}

// Node is the local member of a cluster. It is safe for concurrent use, and
// implements tenet.Service and monitor.Service.
type Node struct {
	metricSource
	rt      *sched.Scheduler
	config  Config
	started time.Time
	running context.Context
	cancel  context.CancelFunc
	workers sched.WaitGroup
	ready   chan struct{}
	done    chan struct{}

	mu        sync.Mutex
	mesh      *mesh.Node
	envelope  *envelope
	timer     sched.Timer
	deadline  time.Duration // of timer
	isReady   bool
	seeds     seedList
	resolving bool
	joining   *joinAttempt // nil unless one is in progress
	knocks    int          // in progress
	readers   []*eventQueue
	inbox     []Message
	hasInbox  bool           // Messages was called
	changed   sched.Notifier // readers, inbox, err
	warnings  [warningKinds]warning
	totals    totals
	err       error
}

// Start starts a member, which joins its seeds in the background: see [Node.Ready].
// The error lists every invalid field of c, or says why the port cannot be bound.
func Start(c Config) (*Node, error) {
	protocol, envelope, err := c.complete()
	if err != nil {
		return nil, fmt.Errorf("gossip: %w", err)
	}
	if c.Socket == nil {
		if c.Socket, err = listenUDP(c.Listen, c.Advertise); err != nil {
			return nil, fmt.Errorf("gossip: %w", err)
		}
	}
	addr := cmp.Or(c.Advertise, c.Socket.Addr())
	c.Name, c.Interval, c.Keys = cmp.Or(c.Name, addr), protocol.Interval(), nil
	rt := sched.Of(c.Socket)
	config := mesh.Config{Self: mesh.Member{Name: c.Name, Addr: addr, Meta: c.Meta}, Protocol: protocol, HasSeeds: len(c.Seeds) > 0}
	rt.Read(config.Secret[:])
	n := &Node{
		rt: rt, config: c, started: rt.Now(), ready: make(chan struct{}), done: make(chan struct{}),
		mesh: mesh.New(config), envelope: envelope, timer: rt.NewTimer(0),
	}
	n.metricSource = n.metrics
	n.running, n.cancel = context.WithCancel(context.Background())
	n.seeds = n.newSeedList(c.Seeds, 0)
	n.workers.Go(rt, n.receive)
	rt.Go(n.run)
	return n, nil
}

// Ready waits until this member has joined a cluster, and knows the members that
// respond. A member starts a cluster instead if it has no seeds, or if it is a seed
// itself, no other responds, and no member greets it within 2 intervals. If ctx ends
// first, the error says what is missing, unless only those intervals are left.
// To wait for seeds that were set later, use [Node.Join].
func (n *Node) Ready(ctx context.Context) error {
	select {
	case <-sched.Case(n.rt, n.ready):
	case <-sched.Case(n.rt, n.done):
	case <-sched.Wait(n.rt, ctx.Done()):
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if err := n.closing(); err != nil || n.mesh.Ready() || n.mesh.Listening() {
		return err
	}
	return fmt.Errorf("gossip: %w: %w", ctx.Err(), errors.Join(n.mesh.Problem(), n.recent(unresolved), n.recent(unsent)))
}

// Self returns this member.
func (n *Node) Self() Member {
	n.mu.Lock()
	defer n.mu.Unlock()
	return Member(n.mesh.Self())
}

// Members returns the members that have neither left nor failed, including this
// one, sorted by name. After the node has stopped, it returns the last list.
func (n *Node) Members() (all []Member) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, m := range n.mesh.Members() {
		all = append(all, Member(m))
	}
	return all
}

// SetMeta replaces this member's metadata with at most 512 bytes. It does not wait.
// The others eventually get the latest value, and may skip earlier ones.
func (n *Node) SetMeta(meta string) error {
	if err := checkSize("gossip: the metadata", len(meta), mesh.MaxMeta); err != nil {
		return err
	}
	return n.call(func(now time.Duration) error {
		n.mesh.SetMeta(now, meta)
		return nil
	})
}

// Broadcast queues a copy of at most 1,024 bytes for the other current members, or
// returns [ErrBusy]. Delivery is best effort, at most once, and in any order.
func (n *Node) Broadcast(payload []byte) error {
	if err := checkSize("gossip: the payload", len(payload), mesh.MaxPayload); err != nil {
		return err
	}
	return n.call(func(time.Duration) error {
		if !n.mesh.Broadcast(string(payload)) {
			n.totals.rejected++
			return ErrBusy
		}
		return nil
	})
}

// SetKeys replaces [Config.Keys]. To rotate a key, complete each of these steps
// on all members: SetKeys(old, new), SetKeys(new, old), SetKeys(new). It cannot
// switch encryption on or off.
func (n *Node) SetKeys(keys ...[]byte) error {
	next, err := newEnvelope(n.config.Cluster, keys)
	if err != nil {
		return fmt.Errorf("gossip: %w", err)
	}
	return n.call(func(time.Duration) error {
		if len(keys) == 0 || len(n.envelope.keys) == 0 {
			return errors.New("gossip: SetKeys cannot switch encryption on or off: restart all members with other Keys")
		}
		n.envelope = next
		return nil
	})
}

// Shutdown announces this member's departure, sends its queued broadcasts, and
// stops it. It waits about one interval for members that do not respond. If ctx
// ends first, it stops the member, and returns the context's error.
func (n *Node) Shutdown(ctx context.Context) error {
	n.step(n.mesh.Leave)
	select {
	case <-sched.Case(n.rt, n.done):
		return nil
	case <-sched.Wait(n.rt, ctx.Done()):
	}
	if n.Err() != nil {
		return n.Close()
	}
	return errors.Join(ctx.Err(), n.Close())
}

// Close stops the member without notifying the others, like a crash.
func (n *Node) Close() error {
	n.step(func(time.Duration) { n.stop(cmp.Or(n.closing(), ErrClosed)) })
	<-sched.Wait(n.rt, n.done)
	return nil
}

// Done returns a channel that is closed when the member has stopped.
func (n *Node) Done() <-chan struct{} { return n.done }

// Err returns the reason that the member stopped, or nil while it runs.
func (n *Node) Err() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.err
}
