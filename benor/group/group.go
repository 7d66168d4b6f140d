// Package group makes one durable yes-or-no decision among the nodes of a
// cluster, without a leader or timeouts, for applications.
//
//	h, err := host.Open(host.Config{ID: 1, Cluster: "shop", Dir: "data", Listen: ":7001", Peers: peers, TLS: tls})
//	d, err := group.Start(h, group.Config{ID: 1})
//	yes, err := d.Propose(ctx, true) // the same result on every node
//
// The result is a value that some node proposed, and need not be that of the
// majority. A majority of the nodes must run. See [docs/internals/benor.md].
//
// [docs/internals/benor.md]: https://github.com/tenet-go/tenet/blob/main/docs/internals/benor.md
package group

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/benor"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Config configures one decision on a host.
type Config struct {
	// ID is the group ID, which must be the same on all nodes. Each decision
	// needs its own.
	ID uint64
	// ResendInterval is the time between retransmissions; 0 means 200 ms. See
	// [benor.Config].
	ResendInterval time.Duration
}

// Decision is one node's part in a decision. It is safe for concurrent use.
type Decision struct {
	rt        *sched.Scheduler
	host      *host.Host
	group     *host.Group
	proposals *proposals
	proposed  atomic.Bool   // keeps retries out of the group's queue
	decided   chan struct{} // closed when yes is set
	yes       bool
}

// Start starts the node on h, recovering any stored vote. The voters are the
// initial nodes of the host's cluster, so h must not have
// host.Config.MembersChange. The node votes even if Propose is never called.
func Start(h *host.Host, c Config) (_ *Decision, err error) {
	defer func() { err = h.Retract(err) }()
	if err := h.Internal(private.Key{}).RequireFixedMembers(); err != nil {
		return nil, fmt.Errorf("benor: %w", err)
	}
	id := h.Identity()
	switch {
	case id.Joined():
		return nil, fmt.Errorf("benor: node %d joined the cluster later: start the decision on the initial nodes", id.Node)
	case id.Repaired:
		return nil, fmt.Errorf("benor: node %d was repaired and may have lost a vote: leave it out of the decision", id.Node)
	}
	protocol, err := benor.New(benor.Config{Nodes: id.Nodes, ResendInterval: c.ResendInterval})
	if err != nil {
		return nil, err
	}
	g, err := h.Recover(host.GroupConfig{ID: c.ID, Protocol: protocol, Codec: benor.Codec{}})
	if err != nil {
		return nil, err
	}
	d := &Decision{rt: sched.Of(h), host: h, group: g, proposals: proposalsOf(h), decided: make(chan struct{})}
	if err := g.Start(application{d}); err != nil {
		return nil, err
	}
	return d, nil
}

// Propose proposes a value, unless this node has voted already, and returns the
// decision once it is durable on this node. It may be called again, also after a
// restart, and always returns the same decision. While the host's disk is
// overloaded, a proposal with a deadline may wait for others. It fails with
// machine.ErrNotApplied if its deadline passes meanwhile. Proposals without a
// deadline, and votes on those of other nodes, never wait.
//
// An error wraps host.ErrClosed or the context's error. It matches
// machine.ErrUnknown if the value may still be decided because of this call, and
// machine.ErrNotApplied otherwise.
func (d *Decision) Propose(ctx context.Context, yes bool) (_ bool, err error) {
	begun := d.rt.Now()
	defer func() { d.host.Observe(begun, false, err) }()
	if err := d.group.AwaitCluster(ctx); err != nil {
		return false, fmt.Errorf("benor: wait for the decision: %w", outcome.NotApplied(err))
	}
	classify := outcome.NotApplied
	if d.propose(ctx, yes) {
		classify = outcome.Unknown
	}
	var why error
	select {
	case <-sched.Case(d.rt, d.decided):
	case <-sched.Case(d.rt, d.group.Stopped()):
		why = d.group.Err()
	case <-sched.Wait(d.rt, ctx.Done()):
		why = outcome.ContextErr(ctx)
	}
	select {
	case <-d.decided:
		return d.yes, nil
	default:
		return false, fmt.Errorf("benor: wait for the decision: %w", classify(why))
	}
}

// Health reports the node's readiness, problems and metrics. The node is ready
// while it knows the decision or reaches a majority.
func (d *Decision) Health(ctx context.Context) host.Health {
	h := d.group.Health(ctx, nil)
	select {
	case <-d.decided:
	default:
		nodes := d.host.Identity().Nodes
		h.Fail(d.group.CheckQuorum(ctx, nodes, len(nodes)/2+1))
	}
	return h
}

// Done returns a channel that is closed when the node has stopped.
func (d *Decision) Done() <-chan struct{} { return d.group.Stopped() }

// Err returns why the node is stopping or has stopped, or nil while it runs.
func (d *Decision) Err() error { return d.group.Err() }

// Close stops the node. Its vote stays on the host. Other nodes may need this
// one to learn the decision, so close it only when they no longer do.
func (d *Decision) Close() { d.group.Close() }

func value(yes bool) benor.Value {
	if yes {
		return benor.Yes
	}
	return benor.No
}

// application is the Decision as its host sees it.
type application struct{ *Decision }

// Apply receives the decision, once in each incarnation.
func (a application) Apply(c machine.Command) {
	a.yes = c.(benor.Vote).Value == benor.Yes
	close(a.decided)
}

// Stepped flips a coin if the node needs one. The coin is drawn in the step that
// uses it, so nothing can observe it earlier.
func (a application) Stepped(m machine.Machine) {
	if m.(*benor.Node).NeedsCoin() {
		a.group.Decide(0, func(machine.Machine) machine.Op { return benor.Flip{Value: value(a.rt.Rand().IntN(2) == 1)} })
	}
}

func (application) Reply(machine.RequestID, machine.Result)                {}
func (application) Refused(machine.RequestID, machine.Op, machine.Machine) {}
func (application) Tell(machine.NodeID, []byte)                            {}
