package group

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/bft/group/internal/format"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/running"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/warnings"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
)

// Config configures a node.
type Config struct {
	// Members is the cluster's membership.
	Members Membership
	// Key is the private key of one of Members.Nodes. It determines the node ID.
	Key ed25519.PrivateKey
	// Dir is the data directory. [Init] prepares it for the first start. A node that
	// has lost it, or runs on an old copy, counts as one of the f faulty nodes.
	Dir string
	// Listen is the listen address. "" means the node's address in Members.
	Listen string
	// Timeout is how long a node waits for a leader before it votes to skip the
	// view. It should exceed three message delays and three disk writes, and
	// doubles while no block commits. 0 means 500 ms, and the minimum is 1 ms.
	Timeout time.Duration
	// SegmentBytes is as in host.Config.
	SegmentBytes int64
	// Logger receives log messages. With nil, warnings and errors go to
	// slog.Default().
	Logger *slog.Logger

	// Folder replaces Dir, and Network replaces TCP, if they are not nil.
	Folder  disk.Folder
	Network transport.Network
}

// Node is one replica. It is a tenet.Service, and is safe for concurrent use.
// Commands come from a [Client].
type Node struct {
	*endpoint
	id      machine.NodeID
	logger  *slog.Logger
	timeout time.Duration
	quorum  int
	host    *host.Host
	group   *host.Group
	ctx     context.Context // ends when the node stops
	cancel  context.CancelFunc
	started atomic.Bool
	done    chan struct{}
	running sched.WaitGroup

	view atomic.Uint64
	// received counts each peer's messages since the core's last burst.
	received []atomic.Int32

	replica     replica
	checkpoints checkpoints
	decoding    decoding
	writes      *running.Calls // to the files of those two

	// mu guards the remaining fields. It is never held during a wait.
	mu        sync.Mutex
	pool      pool
	sessions  sessions
	callers   map[format.Session]*caller
	backlog   backlog
	proofs    []bft.Equivocation
	postponed uint64     // the last view whose timer was postponed
	outbound  []outbound // by node
}

// The IDs of requests to the core. Nothing waits for a reply, so they only say
// what was requested.
const (
	submitting machine.RequestID = iota + 1
	compacting
)

// Start starts a node. app must be in its initial state: the node restores it
// from its last snapshot, and applies the later commands.
//
// The effect of a panic in app depends on the method:
//
//   - Apply, ApplyBatch or Restore: the node stops, or Start fails. The error
//     has the method and the stack.
//   - Query: only that query fails.
//   - Snapshot, or a snapshot's WriteTo: that snapshot is skipped, which is a
//     problem in [Node.Health].
//   - A snapshot's Close: nothing fails.
//
// A panic that the node survives is logged, and counted in Status.Panics.
//
// A call that never returns makes the node not ready. For WriteTo and Close,
// that happens once the next snapshot is due. Health names the call after 5 s.
func Start(app rsm.StateMachine, c Config) (*Node, error) {
	n, protocol, err := newNode(app, &c)
	if err != nil {
		return nil, err
	}
	if err := n.checkInit(&c); err != nil {
		n.cancel()
		return nil, err
	}
	hc := host.Config{
		ID: n.id, Cluster: n.keys.Cluster, Dir: c.Dir, Listen: cmp.Or(c.Listen, n.addresses[n.id-1]), Peers: map[machine.NodeID]string{},
		SegmentBytes: c.SegmentBytes, Logger: c.Logger, Folder: c.Folder, Network: peerNetwork{n.endpoint, n.serve}, Byzantine: true,
		Insecure: true, // peerNetwork has TLS of its own
	}
	for i, address := range n.addresses {
		hc.Peers[machine.NodeID(i+1)] = address
	}
	if named, ok := app.(rsm.Named); ok {
		hc.Application = named.ApplicationName()
	}
	if n.host, err = host.Open(hc); err != nil {
		n.cancel()
		return nil, err
	}
	if n.group, err = n.host.Recover(host.GroupConfig{Protocol: protocol, Codec: bft.Codec{MaxBlockBytes: format.MaxBlock}}); err == nil {
		err = n.checkpoints.open(&c)
	}
	if err == nil {
		err = n.group.Start(application{n})
	}
	if err == nil {
		err = n.group.Look(n.ctx, func(machine.Machine) {}) // until the stored blocks and proofs are delivered
	}
	if err != nil {
		n.cancel()
		return nil, errors.Join(err, n.host.Close())
	}
	c.dropInitMark()
	n.decoding.open(n.checkpoints.store.folder)
	n.started.Store(true)
	n.running.Go(n.rt, n.execute)
	n.running.Go(n.rt, n.checkpoints.run)
	n.rt.Go(n.run)
	return n, nil
}

func newNode(app rsm.StateMachine, c *Config) (*Node, machine.Protocol, error) {
	e, err := newEndpoint(&c.Members, c.Key, c.Network)
	wrong, id := []error{err}, 0
	if err == nil {
		if id = indexOf(e.keys.Nodes, c.Key.Public().(ed25519.PublicKey)) + 1; id == 0 {
			wrong = append(wrong, errors.New("bft: the key is not among the nodes of the membership: use a node's key file of this cluster"))
		}
	}
	if _, persistent := app.(rsm.Persistent); persistent || app == nil {
		wrong = append(wrong, errors.New("bft: the state machine is nil or an rsm.Persistent, expected one that keeps its state in memory"))
	}
	wrong = append(wrong, private.PrepareState(app, private.Snapshots{SameBytes: true}))
	if c.Timeout = cmp.Or(c.Timeout, 500*time.Millisecond); c.Timeout < time.Millisecond || c.Timeout > time.Hour {
		wrong = append(wrong, fmt.Errorf("bft: Timeout is %v, expected 0 or 1ms to 1h", c.Timeout))
	}
	if err := errors.Join(wrong...); err != nil {
		return nil, nil, err
	}
	nodes, clients := len(e.keys.Nodes), len(e.keys.Clients)
	core := bft.Config{Keys: e.keys.Votes, Timeout: c.Timeout, MaxBlockBytes: format.MaxBlock, MaxQueueBytes: (clients + 1) * poolBytes}
	for i := range nodes {
		core.Nodes = append(core.Nodes, machine.NodeID(i+1))
	}
	plain, err := bft.New(core)
	if err != nil {
		return nil, nil, err
	}
	var protocol machine.Protocol = plain
	if e.hooks.Protocol != nil {
		protocol = e.hooks.Protocol(protocol)
	}
	n := &Node{
		endpoint: e, id: machine.NodeID(id), logger: warnings.Logger(c.Logger), timeout: c.Timeout,
		done: make(chan struct{}), received: make([]atomic.Int32, nodes), quorum: plain.Quorum(),
		outbound: make([]outbound, nodes),
		replica:  replica{interval: c.Members.checkpointBlocks()},
		pool:     pool{entries: map[format.Signed]*pooled{}, used: make([]int, clients)},
		sessions: make(sessions, clients), callers: map[format.Session]*caller{}, backlog: backlog{wake: newSignal()},
	}
	n.replica.app = newStateMachine(n, app)
	n.decoding = decoding{n: n, peers: make([]format.Decoded, nodes)}
	n.writes = running.OnDisk(n.rt)
	n.checkpoints.init(n)
	n.ctx, n.cancel = context.WithCancel(context.Background())
	return n, protocol, nil
}

// run does the periodic work until the node stops.
func (n *Node) run() {
	ticker := n.rt.NewTicker(n.timeout)
	defer ticker.Stop()
	for n.ctx.Err() == nil {
		select {
		case <-sched.Case(n.rt, ticker.C):
			n.readmit()
			n.forwardOverdue()
			n.checkpoints.tick()
			n.decoding.tick()
		case <-sched.Case(n.rt, n.host.Done()):
			n.cancel()
		case <-sched.Wait(n.rt, n.ctx.Done()):
		}
	}
	n.running.Wait(n.rt)
	close(n.done)
}

// forwardOverdue passes batches to all nodes, in case their clients cannot reach
// them. This node gets them too, in case its core was busy.
func (n *Node) forwardOverdue() {
	n.mu.Lock()
	overdue := n.pool.tick(n.timeout)
	for i := range n.outbound {
		n.outbound[i].tick()
	}
	n.mu.Unlock()
	for _, s := range overdue {
		n.group.Request(submitting, bft.Submit{Command: string(s)})
		n.forward(string(s))
	}
}

func (n *Node) tell(to machine.NodeID, m format.Message) {
	if n.hooks.Tell != nil {
		n.hooks.Tell(&m)
	}
	n.group.Tell(to, m)
}

func (n *Node) tellAll(m format.Message) {
	for i := range n.addresses {
		n.tell(machine.NodeID(i+1), m) // the transport drops the one to this node
	}
}

// Status is the progress of a node.
type Status struct {
	ID machine.NodeID `json:"id"`
	// View is the current view, Height the number of executed blocks,
	// Checkpoint the height of the certified snapshot, and Truncated the height
	// to which the log was truncated since the start.
	View       uint64 `json:"view"`
	Height     uint64 `json:"height"`
	Checkpoint uint64 `json:"checkpoint"`
	Truncated  uint64 `json:"truncated"`
	// Pending is the number of batches that wait for execution.
	Pending int `json:"pending"`
	// Skipped counts the commands that replicated.Typed could not decode, and Panics
	// the panics in queries and snapshots. Both count from the start, including the
	// replay of the log.
	Skipped uint64 `json:"skipped"`
	Panics  uint64 `json:"panics"`
}

// Status returns the node's progress, or its last if it has stopped.
func (n *Node) Status() Status {
	n.mu.Lock()
	defer n.mu.Unlock()
	return Status{
		ID: n.id, View: n.view.Load(), Height: n.backlog.executed,
		Checkpoint: n.checkpoints.stable.Height, Truncated: n.checkpoints.compacted.Height,
		Pending: len(n.pool.entries), Skipped: n.decoding.skipped, Panics: n.replica.app.panics.Count(),
	}
}

// Proofs returns the first proof that the node has found against each faulty
// node. Proofs are durable, and are logged when found and after each restart.
// Not every fault leaves a proof, nor does every node see it.
func (n *Node) Proofs() (proofs []Proof) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, e := range n.proofs {
		proofs = append(proofs, proofOf(e))
	}
	return proofs
}

// ReadStale calls f, which may read the state machine, between two blocks. The
// state is a committed one, but may be arbitrarily old. [Client.Query] is
// linearizable.
//
// A panic in f continues in the caller. If f blocks, the node is not ready, and
// [Node.Health] names f.
func (n *Node) ReadStale(f func()) error {
	n.rt.Lock(&n.replica.mu)
	defer n.replica.mu.Unlock()
	if err := n.group.Err(); err != nil {
		return err
	}
	calls := n.replica.app.calls
	defer calls.End(calls.Begin("function in ReadStale"))
	f()
	return nil
}

// Shutdown stops the node and unlocks its data directory. Clients are served by
// the other nodes, so it drains nothing. It waits for a call of the state machine or
// a write of a snapshot that is in progress. If ctx has ended and that call has taken
// 5 s, Shutdown returns an error, and the directory stays locked until the call returns.
func (n *Node) Shutdown(ctx context.Context) error {
	n.cancel()
	err := running.Await(ctx, n.rt, n.release, n.replica.app.calls, n.replica.app.background, n.writes)
	if errors.Is(err, running.ErrStillStopping) {
		return fmt.Errorf("bft: %w", err)
	}
	return err
}

// release closes the host once the node's goroutines have ended.
func (n *Node) release() error {
	<-sched.Wait(n.rt, n.done)
	err := n.host.Close()
	n.checkpoints.unpin(true)
	return err
}

// Done returns a channel that is closed when the node has stopped.
func (n *Node) Done() <-chan struct{} { return n.done }

// Err returns nil while the node runs, and then the failure that stopped it, or
// ErrClosed.
func (n *Node) Err() error {
	select {
	case <-n.done:
		return cmp.Or(n.host.Err(), ErrClosed)
	default:
		return nil
	}
}

// application is the node as its host sees it.
type application struct{ *Node }

// Apply implements host.Application.
func (a application) Apply(command machine.Command) {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch c := command.(type) { // the checkpoints do without Restore and Behind
	case bft.Commit:
		a.backlog.add(c)
		a.checkpoints.retention.bytes += sizeOf(c)
		for _, s := range c.Commands {
			if c.Height <= a.backlog.executed { // a snapshot covers it, so it is never executed
				a.pool.remove(format.Signed(s))
			} else if e := a.pool.entries[format.Signed(s)]; e != nil {
				e.committed = true
			}
		}
	case bft.Equivocation:
		if !slices.Contains(a.proofs, c) {
			a.rt.Reach(markProof)
			a.proofs = append(a.proofs, c)
			a.logger.Error("a node is faulty: it has signed conflicting votes; verify that with tenet bft proof",
				"faulty", c.First.Signer, "view", c.First.View, "proof", fmt.Sprintf("%x", c.AppendTo(nil)))
		}
	}
}

// Reply implements host.Application.
func (a application) Reply(_ machine.RequestID, r machine.Result) {
	if r == bft.Mismatch {
		a.group.Fail(errors.New("bft: a certified checkpoint contradicts this node's log: more than f nodes are faulty, or the keys were used before"))
	}
}

// Refused implements host.Application. It is called only while the node stops.
func (application) Refused(machine.RequestID, machine.Op, machine.Machine) {}

// Stepped implements host.Application.
func (a application) Stepped(m machine.Machine) {
	if core, ok := m.(interface{ View() uint64 }); ok {
		a.view.Store(core.View())
	}
	a.probe()
	for i := range a.received {
		a.received[i].Store(0)
	}
}

// burstMessages is divided among the nodes. Beyond its share, a peer adds one
// message to a burst on each of its two connections. Messages of two bursts can
// be in memory, and bft.Codec limits each to about a block. The host's inbox
// drops messages from all peers beyond 128 MiB.
const burstMessages = 48

// Ignores implements host.Filter. It stops reading from a peer that has used its
// share of the inbox, so that a flood delays only its sender. While execution is
// far behind, it drops all messages, and the core catches up afterwards.
func (a application) Ignores(from machine.NodeID) bool {
	if int(a.received[from-1].Add(1)) > burstMessages/len(a.received) && a.group.Look(a.ctx, func(machine.Machine) {}) != nil {
		return true
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.backlog.bytes > maxBacklog
}

// Tell implements host.Application. It runs in the goroutine that reads from the
// peer, so what it costs delays only that peer.
func (a application) Tell(from machine.NodeID, message []byte) {
	m, err := format.DecodeMessage(message)
	if err != nil {
		return
	}
	if m.Height == probeHeight {
		a.handleProbe(from, m)
	} else if m.Kind == format.AskDecoded || m.Kind == format.HasDecoded {
		a.decoding.receive(from, m)
	} else if m.Kind != format.Forward {
		a.checkpoints.receive(from, m)
	} else if b, err := format.DecodeBatch(format.Signed(m.Data)); err == nil && int(b.Client) < len(a.keys.Clients) {
		a.admit(b, nil)
	}
}
