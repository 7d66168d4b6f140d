package timing

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/tick"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/replicated"
)

const (
	ticksOnTime = "ticks are on time"
	// A node is polled once a tick, and must try to end a tick within silentTicks polls.
	silentTicks = 4
)

// Violation is the event that a check in a client's or node's process has failed.
type Violation struct{ Property, Message string }

// Failf reports a Violation.
func Failf(p *service.Process, property, format string, args ...any) {
	p.Report(Violation{property, fmt.Sprintf(format, args...)})
}

// Ticks checks that each tick lasts for lock.Tick on the fastest clock.
type Ticks struct {
	// Restored ends the checks: a client of a lost cluster has seen later ticks.
	Restored bool

	tick  uint64
	begun time.Duration
}

// See takes the tick after a command that no replica has applied before.
func (t *Ticks) See(r *service.Run, tick uint64) {
	if tick == t.tick || t.Restored || r.Scheduler == nil {
		return
	}
	least := lock.Tick*100/time.Duration(100+r.Int("drift")) - rounding
	if length := r.Elapsed() - t.begun; t.tick > 1 && length < least {
		r.Fail(service.OnTime, ticksOnTime, fmt.Sprintf("tick %d ends after %v, expected at least %v", t.tick, length, least))
	}
	t.tick, t.begun = tick, r.Elapsed()
}

// Node checks the tick commands of one node. The other nodes would hide that it
// sends none, until they have all stopped for the same reason.
type Node struct {
	*replicated.Node
	p    *service.Process
	time func() (tick uint64, expiring int)

	// sent is when the last command was sent, and ended the tick of the last successful one.
	sent             time.Time
	ended            uint64
	inFlight, closed bool
	// silent counts the polls since a command was sent or the tick has changed.
	silent int
	polled uint64
}

// NewNode returns the argument for Service.At. time returns the local tick, and the
// number of locks or leases. Outside the simulator, the result checks nothing.
func NewNode(p *service.Process, node *replicated.Node, time func() (uint64, int)) *Node {
	n := &Node{Node: node, p: p, time: time}
	if p.Scheduler != nil {
		n.poll()
	}
	return n
}

// Do is that of the node.
func (n *Node) Do(ctx context.Context, command string) (string, error) {
	if n.p.Scheduler == nil || !tick.FromKeeper(ctx) {
		return n.Node.Do(ctx, command)
	}
	now, expiring := n.time()
	if since := n.p.Since(n.sent); expiring == 0 || since < lock.Tick {
		Failf(n.p, ticksOnTime, "node %d has %d locks or leases, and sends a tick command %v after its last one", n.p.Config.ID, expiring, since)
	}
	n.sent, n.inFlight = n.p.Now(), true
	result, err := n.Node.Do(ctx, command)
	if err == nil {
		n.ended = now
	}
	n.inFlight, n.silent, n.closed = false, 0, errors.Is(err, replicated.ErrClosed)
	return result, err
}

// Read is that of the node. A keeper's read is part of its attempt to end a tick.
func (n *Node) Read(ctx context.Context, f func()) error {
	if n.p.Scheduler != nil && tick.FromKeeper(ctx) {
		n.inFlight = true
		defer func() { n.inFlight, n.silent = false, 0 }()
	}
	return n.Node.Read(ctx, f)
}

func (n *Node) poll() {
	if n.closed || n.Err() != nil {
		return
	}
	now, expiring := n.time()
	n.silent++
	if expiring == 0 || n.inFlight || now != n.polled || now == n.ended || n.p.Starving() {
		n.silent, n.polled = 0, now
	}
	if n.silent == silentTicks {
		Failf(n.p, ticksOnTime, "node %d has %d locks or leases, and does not try to end tick %d", n.p.Config.ID, expiring, now)
	}
	n.p.AfterFunc(lock.Tick, n.poll)
}
