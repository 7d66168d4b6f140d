package replicated

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/link"
	"github.com/tenet-go/tenet/replicated/internal/membership"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/stream"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/replicated/internal/watchdog"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// This file is temporary. It keeps the names working that the files about the
// application's state use. Each comment names the replacement.

const (
	patience = responseTimeouts
	stuck    = watchdog.StuckTimeouts
)

var errLost = stream.ErrLost

// serveBridge has the former fields of Node.
type serveBridge struct {
	view          bridgedViews                // n.views
	calls         struct{ ids *proposal.IDs } // n.ids, or n.requests.Post
	open, running context.Context             // n.life.Open(), n.life.Running()
}

func (n *Node) connectServeBridge() {
	n.view = bridgedViews{n.views}
	n.calls.ids = n.ids
	n.open = n.life.Open()
	n.running = n.life.Running()
}

func (n *Node) join() bool                    { return n.life.BeginTask() }
func (n *Node) sleep() bool                   { return n.life.Sleep(n.config.ElectionTimeout) }
func (n *Node) sleepFor(d time.Duration) bool { return n.life.Sleep(d) }
func (n *Node) handOver(ctx context.Context)  { n.handover.ToAny(ctx) }

func (n *Node) request(ctx context.Context, op machine.Op) (replog.Answer, error) {
	return n.requests.Request(ctx, op)
}

func (n *Node) awaitLeaderUngated(ctx context.Context) (*view.View, error) {
	return n.views.AwaitElection(ctx)
}

func (n *Node) proposeIn(
	ctx context.Context, v *view.View, entry string, deadline time.Time, term *uint64,
) (rsm.Outcome, error) {
	return n.proposer.ProposeIn(ctx, v, entry, proposal.Priority{Deadline: deadline}, term)
}

func (n *Node) propose(ctx context.Context, entry string, deadline time.Time) (rsm.Outcome, error) {
	return n.proposer.Propose(ctx, entry, proposal.Priority{Deadline: deadline})
}

// editor(n.attempt).members is n.editor().Members.
type editor membership.Editor

func (e editor) members(ctx context.Context) ([]Member, error) {
	return membership.Editor(e).Members(ctx)
}

func (n *Node) attempt(ctx context.Context, e message.Edit) (rsm.Outcome, error) {
	return n.editForwarder.Attempt(ctx, e)
}

type bridgedViews struct{ tracker *view.Tracker }

// bridgedView is view.View.
type bridgedView struct {
	replog.Membership
	leader               machine.NodeID
	term                 uint64
	witness, quiet, cold bool
	changed              <-chan struct{}
}

// Load is n.views.Current.
func (b bridgedViews) Load() bridgedView {
	v := b.tracker.Current()
	return bridgedView{
		Membership: v.Membership, leader: v.Leader, term: v.Term,
		witness: v.Witness, quiet: v.Quiet, cold: v.Cold, changed: v.Changed(),
	}
}

// neighborhood is view.Neighborhood.
type neighborhood struct {
	sparse bool
	self   Member
	leader machine.NodeID
}

func newNeighborhood(m replog.Membership, self, leader machine.NodeID) neighborhood {
	h := (&view.View{Self: self, Leader: leader, Membership: m}).Neighborhood()
	return neighborhood{sparse: h.Sparse, self: h.Self, leader: h.Leader}
}

func (h neighborhood) has(id machine.NodeID, learner bool) bool {
	return view.Neighborhood{Sparse: h.sparse, Self: h.self, Leader: h.leader}.Has(id, learner)
}

// answer is message.Response with ID 0.
type answer struct{ outcome rsm.Outcome }

func (a answer) AppendTo(b []byte) []byte { return message.Response{Outcome: a.outcome}.AppendTo(b) }
func (a answer) String() string           { return message.Response{Outcome: a.outcome}.String() }

// clientBridge has the former fields of Client.
type clientBridge struct {
	ctx context.Context // c.remote.Finder.Context()
	// Between mu.Lock and mu.Unlock, book.addresses is c.remote.Finder.Addresses().
	mu   bridgedLock
	book struct{ addresses []string }
	last atomic.Pointer[bridgedLink]
}

type bridgedLock struct {
	sync.Mutex
	locked func()
}

func (l *bridgedLock) Lock() {
	l.Mutex.Lock()
	l.locked()
}

func (c *Client) connectBridge() {
	c.ctx = c.remote.Finder.Context()
	c.mu.locked = func() { c.book.addresses = c.remote.Finder.Addresses() }
}

// bridgedLink is link.Link.
type bridgedLink struct {
	link     *link.Link
	address  string        // Address()
	required atomic.Uint64 // RequiredVersion
}

// connected is c.remote.Finder.Connected.
func (c *Client) connected(ctx context.Context) (*bridgedLink, error) {
	l, err := c.remote.Finder.Connected(ctx)
	if err != nil {
		return nil, err
	}
	b := c.last.Load()
	if b == nil || b.link != l {
		b = &bridgedLink{link: l, address: l.Address()}
		c.last.Store(b)
	}
	return b, nil
}

func (c *Client) proposeAt(ctx context.Context, l *bridgedLink, entry string, deadline time.Time) (rsm.Outcome, error) {
	return c.remote.ProposeAt(ctx, l.link, entry, deadline)
}
