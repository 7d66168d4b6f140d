// Package group runs atomic transactions across your own resource managers, for
// applications. It uses Paxos Commit, so a transaction can finish even if its
// coordinator fails.
//
//	h, err := host.Open(host.Config{ID: 1, Cluster: "bank", Dir: "data", Listen: ":7001", Peers: peers, TLS: tls})
//	node, err := group.Start(h, group.Config{Manager: accounts})
//	txn, err := node.Begin(ctx)
//	_, err = txn.Enlist(ctx, 2, "alice -10") // calls the Manager of node 2
//	_, err = txn.Enlist(ctx, 3, "bob +10")
//	err = txn.Commit(ctx)
//
// Each transaction error matches exactly one of twopc.ErrNotApplied (retry the
// transaction), twopc.ErrUnknown (call [Node.Resolve] on any node) and
// twopc.ErrCommitted.
//
// Nodes forget outcomes, so Resolve can return ErrUnknown for good. A look at a
// manager's data then settles nothing, because the manager may not have applied
// the commit yet. To retry safely in any case, put a request ID in the work. Let
// Manager.Enlist lock that ID and report whether it is stored, and let
// Manager.Commit store it. Repeat the transaction until it commits or finds the
// ID.
//
// Isolation is up to the [Manager]. The acceptors are fixed, and a node that
// has lost its data cannot rejoin. [docs/internals/twopc.md] has the details.
//
// [docs/internals/twopc.md]: https://github.com/tenet-go/tenet/blob/main/docs/internals/twopc.md
package group

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/running"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
)

// Config configures one node. ID and Acceptors must be the same on all nodes.
type Config struct {
	// ID is the group ID on the host.
	ID uint64
	// Manager is this node's resource manager. If it is nil, the node cannot be
	// a participant.
	Manager Manager
	// Acceptors are the nodes that store the votes; nil means all nodes of the
	// cluster. A majority of them must be up. Nodes with different lists ignore
	// each other, and Start fails if the data directory holds another list. Begin
	// and Resolve wait until this node has seen, at least once, that a majority
	// of all nodes has the same list. Until then, you can correct the list by
	// restarting the node.
	Acceptors []machine.NodeID
	// TransactionTimeout and TakeoverTimeout are as in paxoscommit.Config. Zero
	// selects the defaults, 10 s and 500 ms.
	TransactionTimeout, TakeoverTimeout time.Duration
}

// Node is one node of Paxos Commit. It is safe for concurrent use.
type Node struct {
	rt        *sched.Scheduler
	id        machine.NodeID
	nodes     twopc.NodeSet
	acceptors twopc.NodeSet
	group     *host.Group
	runner    *host.Runner
	manager   Manager
	calls     *running.Calls // of the manager
	durable   bool           // manager is a DurableManager
	patience  time.Duration  // for the answer to an Enlist
	// confirm returns nil if no node can decide with other acceptors. It precedes
	// the first record, whose stamp would make a wrong list permanent.
	confirm func(context.Context) error

	enlists map[machine.NodeID]*gates
	commits admission.Writes

	wake          chan struct{} // has a value if there may be commands or requests
	done          chan struct{} // closed when serve and resolveOrphans have returned
	stopResolving context.CancelFunc

	// stopping guards the manager, core and open once done is closed. Until then
	// core belongs to the group, and the others to serve.
	stopping sched.Once
	graceful atomic.Bool // Shutdown was called
	abortErr error
	core     *paxoscommit.Node
	open     map[twopc.Txn]bool // the manager has had Enlist, but no Commit or Abort

	mu         sync.Mutex
	commands   []machine.Data // wait for the manager
	requests   requestQueue
	retries    retryQueue               // only serve changes it
	unresolved []string                 // describes the orphans that stay open
	deciding   map[twopc.Txn]*host.Call // the calls that wait for an outcome
	enlisting  map[branch]chan note
	committing map[twopc.Txn]bool // the first Commit is in progress, perhaps still queued
}

// maxPending limits the requests that wait for the disk or for a decision.
const maxPending = 1 << 16

// Start starts a node from the data on the host. The group consists of the
// nodes of the host's cluster, or of its initial nodes if the host is Dynamic.
// The manager's branches are restored before Start returns.
func Start(h *host.Host, c Config) (_ *Node, err error) {
	defer func() { err = h.Retract(err) }()
	if err := h.Internal(private.Key{}).RequireFixedMembers(); err != nil {
		return nil, fmt.Errorf("paxoscommit: %w", err)
	}
	identity := h.Identity()
	protocol, err := paxoscommit.New(paxoscommit.Config{
		Nodes: identity.Nodes, Acceptors: c.Acceptors, TransactionTimeout: c.TransactionTimeout, TakeoverTimeout: c.TakeoverTimeout,
		Stamp: true,
	})
	switch {
	case err != nil:
		return nil, err
	case !protocol.Nodes().Has(identity.Node):
		return nil, fmt.Errorf("paxoscommit: node %d joined the cluster after it was created, expected one of the initial nodes %v", identity.Node, protocol.Nodes())
	case identity.Repaired:
		return nil, fmt.Errorf("paxoscommit: node %d was repaired, so it may have lost votes and promises, and must not take part", identity.Node)
	}
	g, err := h.Recover(host.GroupConfig{ID: c.ID, Protocol: protocol, Codec: protocol.Codec()})
	if err != nil {
		return nil, err
	}
	logged := g.Storage().(*paxoscommit.Storage).Branches()
	if kept := len(logged); kept > 0 && c.Manager == nil {
		return nil, fmt.Errorf("paxoscommit: node %d has %d branches in its log, but Config.Manager is nil", identity.Node, kept)
	}
	if err := h.Require(c.ID, host.Setting{Name: "Acceptors", Value: fmt.Sprint([]machine.NodeID(protocol.Acceptors()))}); err != nil {
		return nil, fmt.Errorf("paxoscommit: %w", err)
	}
	orphans, err := findOrphans(c.Manager, logged)
	if err != nil {
		return nil, fmt.Errorf("paxoscommit: the manager of node %d cannot list its branches: %w", identity.Node, err)
	}
	n := &Node{
		rt: sched.Of(h), id: identity.Node, nodes: protocol.Nodes(), acceptors: protocol.Acceptors(), group: g, calls: running.InApplication(sched.Of(h)),
		enlists: map[machine.NodeID]*gates{}, wake: make(chan struct{}, 1), done: make(chan struct{}),
		runner: host.NewRunner(g, maxPending), deciding: map[twopc.Txn]*host.Call{}, enlisting: map[branch]chan note{},
		open: map[twopc.Txn]bool{}, committing: map[twopc.Txn]bool{},
	}
	if c.Manager != nil {
		n.manager = &guarded{inner: c.Manager, rt: n.rt, group: g, calls: n.calls}
	}
	n.confirm = func(ctx context.Context) error { return h.Confirm(ctx, c.ID) }
	n.patience, _ = protocol.Timeout(paxoscommit.Timer{Kind: paxoscommit.WorkTimer})
	_, n.durable = c.Manager.(DurableManager)
	takeover, _ := protocol.Timeout(paxoscommit.Timer{Kind: paxoscommit.RetryTimer})
	// A Commit whose deadline is beyond four times the time to a takeover
	// starts slowly, because it can time out in flight but not in the queue.
	n.commits = admission.ForWrites(h, g, 2*takeover)
	peers := map[machine.NodeID]string{}
	for _, id := range n.nodes {
		peers[id] = h.AddressOf(id)
		n.enlists[id] = n.newGates()
	}
	if err := g.Start((*application)(n)); err != nil {
		return nil, err
	}
	g.SetPeers(peers)
	// The commands of the recovery come before any look at the machine.
	if err := g.Look(context.Background(), func(m machine.Machine) { n.core = m.(*paxoscommit.Node) }); err != nil {
		return nil, err
	}
	if err := n.obey(false); err != nil {
		return nil, running.WithStack(err)
	}
	n.rt.Track("entries of transactions in progress", g.Stopped(), func() int { return len(n.deciding) + len(n.enlisting) + len(n.open) })
	n.run(orphans)
	return n, nil
}

// run starts the node's goroutines.
func (n *Node) run(orphans []twopc.Txn) {
	ctx, cancel := context.WithCancel(context.Background())
	n.stopResolving = cancel
	var resolving sched.WaitGroup
	resolving.Go(n.rt, func() { n.resolveOrphans(ctx, orphans) })
	n.rt.Go(func() {
		defer close(n.done)
		n.serve()
		resolving.Wait(n.rt)
	})
}

// Resolve returns nil if the transaction is committed, and twopc.ErrAborted if
// it is aborted. It forces a decision on an undecided transaction, even without
// the coordinator. If Commit has not been called yet, Resolve aborts the
// transaction.
//
// The error matches twopc.ErrUnknown if no majority of the acceptors responds
// before ctx ends, or if the transaction has been forgotten. Only the
// coordinator remembers an outcome for longer than about TakeoverTimeout, and
// only until it restarts. The package comment says how to retry without it.
func (n *Node) Resolve(ctx context.Context, t twopc.Txn) error {
	if err := n.confirm(ctx); err != nil {
		return fmt.Errorf("paxoscommit: resolve %v: %w, so resolve it at another node: %w", t, twopc.ErrUnknown, err)
	}
	return n.decide(ctx, t, paxoscommit.Resolve{Txn: t})
}

// decide makes a request whose response is the outcome of t. Its errors
// describe the transaction, which may commit even if this request is not
// applied.
func (n *Node) decide(ctx context.Context, t twopc.Txn, op machine.Op) error {
	c, err := n.deciderOf(ctx, t, op)
	if err == nil {
		var result machine.Result
		if result, err = c.Wait(ctx); err == nil {
			return errorOf(op, result.(twopc.Ended))
		}
	}
	if refused, is := errors.AsType[host.RefusedError](err); is {
		return refused.Reason
	}
	return fmt.Errorf("paxoscommit: %v: %w; resolve it at any node", op, outcome.Unknown(ownErr(ctx, err)))
}

// errorOf returns the error for the response to op. For a forgotten outcome, it
// replaces the advice of Ended.Err. That is about a Commit. The locks matter,
// because the nodes can forget a commit before a manager has applied it.
func errorOf(op machine.Op, ended twopc.Ended) error {
	err := ended.Err()
	if e, is := errors.AsType[*twopc.Error](err); is && ended.Outcome == twopc.OutcomeUnknown {
		e.Doing = op
		e.Why = "this node no longer knows how the transaction has ended; " +
			"read what it would have changed, in a transaction that takes the same locks"
	}
	return err
}

// deciderOf returns the call that waits for the outcome of t. If there is none,
// it submits op.
func (n *Node) deciderOf(ctx context.Context, t twopc.Txn, op machine.Op) (*host.Call, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if c := n.deciding[t]; c != nil {
		return c, nil
	}
	if _, resolves := op.(paxoscommit.Resolve); resolves && t.Coordinator == n.id {
		// The machine does not resolve an active transaction, and aborts no other.
		n.runner.Post(twopc.Abort{Txn: t})
	}
	c, err := n.runner.StartEntered(ctx, private.Key{}, host.Request{Op: op, Done: func(machine.Result, error) {
		n.mu.Lock()
		defer n.mu.Unlock()
		delete(n.deciding, t)
	}})
	if err == nil {
		n.deciding[t] = c
	}
	return c, err
}

// Kept returns the number of transactions, branches, ballots and vote sets that
// the node holds. The number drops to 0 when the cluster is idle and all nodes
// are up.
func (n *Node) Kept(ctx context.Context) (int, error) {
	var count int
	if err := n.group.Look(ctx, func(m machine.Machine) {
		node := m.(*paxoscommit.Node)
		count = len(node.Transactions()) + len(node.Branches()) + len(node.Leads()) + len(node.Reports())
	}); err != nil {
		return 0, fmt.Errorf("paxoscommit: %w", err)
	}
	return count, nil
}

// Close stops the node, and waits until no call to its manager is running. The
// node's data stays on the host.
func (n *Node) Close() {
	n.group.Close()
	<-sched.Wait(n.rt, n.done)
	n.stopping.Do(n.rt, func() {
		if n.graceful.Load() { // also if another goroutine's Close overtakes Shutdown
			n.abortErr = n.abortUnvoted()
		}
	})
}

// ownErr returns err, unless it is the cause of ctx and a twopc.ErrCommitted.
// An errgroup cancels with the error of another transaction, whose outcome must
// not be taken for this one's. outcome.ContextErr hides the other two outcomes.
func ownErr(ctx context.Context, err error) error {
	if ctx.Err() != nil && errors.Is(err, twopc.ErrCommitted) {
		return ctx.Err()
	}
	return err
}

// application is the Node as its host sees it.
type application Node

// Reply implements host.Application.
func (a *application) Reply(id machine.RequestID, r machine.Result) {
	if forgotten, is := r.(twopc.Forgotten); is {
		a.Apply(forgotten)
	}
	a.runner.Reply(id, r)
}

// Refused implements host.Application.
func (a *application) Refused(id machine.RequestID, op machine.Op, m machine.Machine) {
	a.runner.Refused(id, op, m)
}

// Apply implements host.Application.
func (a *application) Apply(c machine.Command) {
	a.mu.Lock()
	a.commands = append(a.commands, c)
	a.mu.Unlock()
	(*Node)(a).notify()
}

// Tell implements host.Application. A note that cannot be read is dropped, and
// its transaction ends by a timeout.
func (a *application) Tell(from machine.NodeID, b []byte) {
	n := (*Node)(a)
	switch theirs, m, err := decodeStampedNote(b); {
	case err != nil:
	case m.kind == failed || theirs.Equal(n.acceptors):
		n.hear(from, m)
	case m.kind == enlist:
		n.tell(from, note{failed, m.txn, fmt.Sprintf("node %d has the acceptors %v, but node %d has %v", from, theirs, n.id, n.acceptors)})
	}
}

// Stepped implements host.Application.
func (a *application) Stepped(machine.Machine) {}
