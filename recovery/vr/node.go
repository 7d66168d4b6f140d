package vr

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/rsm/replog"
)

// status is what a node does in its view. A primary goes through the last four in
// order.
type status uint8

const (
	idle status = iota // has not seen the view start, or has left it
	backup
	collecting // waits for DoViewChange from a majority
	preparing  // fetches the best log
	fencing    // waits until the leases of earlier views have ended
	primary
)

func (s status) String() string {
	return [...]string{"idle", "backup", "collecting", "preparing", "fencing", "primary"}[s]
}

// Node is the machine of one node. It is a replog.Node. The specification has the
// same fields, except those that are marked.
type Node struct {
	p       *Protocol       `spec:"-"`
	id      machine.NodeID  `spec:"-"`
	journal machine.Journal `spec:"-"`
	monitor monitor         `spec:"-"`

	// store has all records, including those in flight. Its commit moves without a
	// record.
	store   Storage
	applied uint64
	// durable is the index up to which the disk has the log of this view. writing
	// has its value after each batch in flight.
	durable uint64
	writing []uint64
	tenure
}

// tenure is what a node forgets when its part in a view ends.
type tenure struct {
	status status
	chain  []machine.NodeID
	// start is the length of the log with which the view begins.
	start uint64

	// source is the node from which entries come. It has them up to known, and has
	// offered the snapshot at offered. staged are its entries after commit, until
	// the node adopts them.
	source         machine.NodeID
	known, offered uint64
	staged         []string

	// voters have sent DoViewChange, and best is the stamp of source's log. The
	// leases of earlier views have ended at the time fence.
	voters quorum.Set
	best   Stamp
	fence  time.Duration

	// acks has the last PrepareOK of each node. queued are proposals that wait for
	// Flush. requests have proposed the last entries of log and queue. pending is
	// the size of all entries that are not applied.
	acks     []uint64
	queued   []string
	requests []machine.RequestID
	pending  int `spec:"-"`

	reads []read
	// lease is the time before which no later view commits without this node.
	lease time.Duration
}

// The reasons why requests are refused.
var (
	ErrNotPrimary = errors.New("vr: the node is not the primary")
	ErrNoPrimary  = errors.New("vr: the node knows no primary")
	ErrBusy       = errors.New("vr: too many pending requests")
	ErrRequest    = errors.New("vr: invalid request")
)

// Check implements replog.Node.
func (n *Node) Check(op machine.Op) error {
	switch op := op.(type) {
	case propose:
		if n.status != primary {
			return ErrNotPrimary
		}
		if n.pending >= n.p.config.PendingBytes {
			return ErrBusy
		}
	case readIndex:
		if !n.serves() {
			return ErrNoPrimary
		}
		if len(n.reads) >= mostReads {
			return ErrBusy
		}
	case takeSnapshot:
		if at := op.snapshot.Index; at <= n.store.snapshot.Index || at > n.applied {
			return fmt.Errorf("%w: a snapshot at %d, expected one after %d and up to %d", ErrRequest, at, n.store.snapshot.Index, n.applied)
		}
	case ChangeView:
		if op.View <= n.store.view || op.View > mostNumber || n.p.Primary(op.View) != n.id || !n.p.fits(op.View, op.Chain) {
			return fmt.Errorf("%w: %v, expected a view of node %d after %d, and a chain that fits it", ErrRequest, op, n.id, n.store.view)
		}
	case Resign:
		if !n.leads() {
			return ErrNotPrimary
		}
	case handOver:
		return n.mayHandOver(op.to)
	default:
		return fmt.Errorf("%w: a %T", ErrRequest, op)
	}
	return nil
}

// Step implements machine.Machine.
func (n *Node) Step(in machine.Input, out *machine.Output) {
	now, in := machine.Reading(in)
	commit, wanted := n.store.commit, n.wants()
	switch in := machine.Value(in).(type) {
	case machine.Receive:
		if in.From != n.id && n.p.nodes.Has(in.From) {
			n.receive(now, in.From, in.Message, out)
		}
	case machine.Request:
		if n.Check(in.Op) == nil {
			n.request(now, in.ID, in.Op, out)
		}
	case machine.Fire:
		n.fire(now, in.Timer, out)
	case machine.Flush:
		n.flush(out)
	case machine.Persisted:
		n.persist(in.Seq, out)
	}
	if out.Action != "" {
		n.settle(now, commit, out)
		if wanted && !n.wants() {
			out.StopTimer(RetryTimer)
		}
		n.seal(out)
	}
}

func (n *Node) receive(now time.Duration, from machine.NodeID, m machine.Message, out *machine.Output) {
	switch m := m.(type) {
	case Prepare:
		n.handlePrepare(from, m, out)
	case PrepareOK:
		n.handlePrepareOK(from, m, out)
	case StartViewChange:
		n.handleStartViewChange(from, m, out)
	case DoViewChange:
		n.handleDoViewChange(from, m, out)
	case GetState:
		n.handleGetState(from, m, out)
	case NewState:
		n.handleNewState(from, m, out)
	case Chunk:
		n.handleChunk(from, m, out)
	case Offer:
		n.handleOffer(m, out)
	case Query:
		n.handleQuery(from, m, out)
	case Confirm:
		n.handleConfirm(from, m, out)
	case Beat:
		n.handleBeat(now, from, m, out)
	case TakeOver:
		n.handleTakeOver(from, m, out)
	}
}

func (n *Node) request(now time.Duration, id machine.RequestID, op machine.Op, out *machine.Output) {
	switch op := op.(type) {
	case propose:
		n.propose(id, op.data, out)
	case readIndex:
		n.read(now, id, out)
	case takeSnapshot:
		n.takeSnapshot(id, op.snapshot, out)
	case ChangeView:
		n.changeView(op, out)
	case Resign:
		n.resign(out)
	case handOver:
		n.handOver(id, op.to, out)
	}
}

func (n *Node) fire(now time.Duration, t machine.Timer, out *machine.Output) {
	switch t {
	case HeartbeatTimer:
		n.heartbeat(out)
	case RetryTimer:
		n.retry(out)
	case FenceTimer:
		n.endFence(now, out)
	case WatchTimer:
		n.watch(now, out)
	}
}

// settle does the follow-up work of every step. commit is the commit index
// before the step.
func (n *Node) settle(now time.Duration, commit uint64, out *machine.Output) {
	if n.status == preparing && n.isNormal() {
		n.prepared(now, out)
	}
	n.advance()
	if n.p.chained() && n.store.commit > commit {
		n.acknowledge(out)
	}
	if n.p.config.Strategy != Replay || n.status == primary {
		n.execute(out)
	}
}

// afterWrites is the After of an effect that waits for all records up to the end of
// this step. seal replaces it.
const afterWrites machine.Seq = math.MaxUint64

// write adds a record to the batch of this step.
func (n *Node) write(r machine.Record, out *machine.Output) {
	if err := n.store.Add(r); err != nil {
		panic(fmt.Sprintf("vr: invariant MemoryIsDisk: %v", err))
	}
	out.Records = append(out.Records, r)
}

// seal numbers the batch of this step.
func (n *Node) seal(out *machine.Output) {
	if len(out.Records) > 0 {
		out.Seq = n.journal.Next()
		n.writing = append(n.writing, n.held())
	}
	for i := range out.Sends {
		out.Sends[i].After = min(out.Sends[i].After, n.journal.Last())
	}
	for i := range out.Replies {
		out.Replies[i].After = min(out.Replies[i].After, n.journal.Last())
	}
}

// broadcast sends m to the other nodes, except some.
func (n *Node) broadcast(m machine.Message, except quorum.Set, after machine.Seq, out *machine.Output) {
	for _, id := range n.p.nodes {
		if id != n.id && except&n.p.set(id) == 0 {
			out.Send(id, m, after)
		}
	}
}

// isNormal reports whether the node's log is a prefix of the log of its view,
// and has all that the view began with.
func (n *Node) isNormal() bool { return n.store.normal == n.store.view }

// held returns the index up to which the node's log counts in its view.
func (n *Node) held() uint64 {
	if !n.isNormal() {
		return 0
	}
	return n.store.op()
}

func (n *Node) leads() bool  { return n.status >= collecting }
func (n *Node) serves() bool { return n.status == primary || n.status == backup }

// Reign implements replog.Node. The term is the view. A primary that is suspected
// counts as unknown.
func (n *Node) Reign() (leader machine.NodeID, term uint64) {
	if n.serves() && !n.monitor.stranded {
		leader = n.p.Primary(n.store.view)
	}
	return leader, n.store.view
}

// State implements replog.Node. The State of a follower is "replicate" if it
// counts for commits, and "probe" while it has acknowledged nothing or is
// outside the chain.
func (n *Node) State() replog.State {
	s := replog.State{Role: "follower", Committed: n.store.commit, Last: n.store.op(), LastTerm: n.store.normal, Snapshot: n.store.snapshot}
	s.Leader, s.Term = n.Reign()
	if n.leads() {
		s.Role = "candidate"
	}
	if n.status != primary {
		return s
	}
	s.Role = "leader"
	for i, id := range n.p.nodes {
		switch {
		case id == n.id:
		case slices.Contains(n.chain, id):
			s.Followers = append(s.Followers, replog.Follower{ID: id, State: "replicate", Match: n.store.commit})
		case n.acks[i] > 0:
			s.Followers = append(s.Followers, replog.Follower{ID: id, State: "replicate", Match: n.acks[i]})
		default:
			s.Followers = append(s.Followers, replog.Follower{ID: id, State: "probe"})
		}
	}
	return s
}

// Describe returns the state in words, for transcripts.
func (n *Node) Describe() []string {
	s := &n.store
	return []string{
		fmt.Sprintf("%v in view %d, last normal in %d, chain %v", n.status, s.view, s.normal, n.chain),
		fmt.Sprintf("log after %d %q, staged %q, commit %d, applied %d", s.snapshot.Index, s.log, n.staged, s.commit, n.applied),
	}
}

// Clone implements machine.Machine.
func (n *Node) Clone() machine.Machine {
	c := *n
	c.store, c.monitor.peers = n.store.clone(), slices.Clone(n.monitor.peers)
	c.writing, c.acks, c.reads = slices.Clone(n.writing), slices.Clone(n.acks), slices.Clone(n.reads)
	c.staged, c.queued, c.requests = slices.Clip(n.staged), slices.Clip(n.queued), slices.Clip(n.requests)
	return &c
}

// AppendTo implements machine.Machine.
func (n *Node) AppendTo(b []byte) []byte {
	b = encode(n.store.AppendTo(b), n.applied, n.durable, n.writing, uint64(n.status), n.chain, n.start, n.source, n.known, n.offered, n.staged,
		n.voters, n.best.Normal, n.best.Op, n.fence, n.acks, n.queued, n.requests, n.lease, count(n.reads))
	for _, r := range n.reads {
		b = encode(b, r.id, r.lease, r.confirmed, r.current, r.index)
	}
	return n.monitor.appendTo(b)
}
