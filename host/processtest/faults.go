package processtest

import (
	"context"
	"math/rand/v2"
	"os"
	"syscall"
	"time"

	"github.com/tenet-go/tenet/internal/check/faultnet"
)

// Fault is a named fault. Do injects it and returns when it has healed, or soon
// after the context ends.
type Fault struct {
	Name string
	Do   func(context.Context, *Cluster, *rand.Rand)
}

// The faults. At most one process fault and one network fault may be active at
// a time.
var (
	// Kill kills a process, and restarts it after a delay.
	Kill = Fault{"kill -9", kill}
	// PowerFailure kills all nodes at once.
	PowerFailure = Fault{"power failure", powerFailure}
	// Pause suspends a process for a while.
	Pause = Fault{"pause", pause}
	// FullDisk fills a node's disk, and waits for its next write to fail. It
	// suits nodes that write continuously.
	FullDisk = Fault{"full disk", fillDisk}
	// RollingRestart stops and restarts the nodes one at a time.
	RollingRestart = Fault{"rolling restart", rollingRestart}

	// OneWayPartition blocks what a node sends to one other node, or to all.
	OneWayPartition = Fault{"one-way partition", partitionOneWay}
	// Partition isolates a node from the others, and sometimes from clients.
	Partition = Fault{"partition", partition}
	// SlowLink delays what a node sends to another one.
	SlowLink = Fault{"slow link", slowLink}
)

// Between returns a random duration in [least, most).
func Between(r *rand.Rand, least, most time.Duration) time.Duration {
	return least + time.Duration(r.Int64N(int64(most-least)))
}

// Sleep waits for d, or until the context ends.
func Sleep(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}

func kill(ctx context.Context, c *Cluster, r *rand.Rand) {
	m := c.member(r)
	m.Kill()
	Sleep(ctx, Between(r, 0, time.Second))
	m.Start(ctx)
}

// powerFailure kills all nodes at once.
func powerFailure(ctx context.Context, c *Cluster, r *rand.Rand) {
	c.Note("kill all nodes")
	for _, m := range c.Members {
		m.process.Load().expect(killed)
		m.process.Load().handle.Signal(os.Kill)
	}
	for _, m := range c.Members {
		<-m.process.Load().ended
	}
	for _, i := range r.Perm(len(c.Members)) {
		Sleep(ctx, Between(r, 0, 300*time.Millisecond))
		c.Members[i].Start(ctx)
	}
}

func pause(ctx context.Context, c *Cluster, r *rand.Rand) {
	m := c.member(r)
	p, d := m.process.Load(), Between(r, 100*time.Millisecond, 3*time.Second)
	c.Note("stop node %d for %v", m.ID, d)
	p.handle.Pause()
	Sleep(ctx, d)
	p.handle.Resume()
}

// fillDisk fills the disk of a node, which ends the node. Sometimes the node is
// started before there is space again.
func fillDisk(ctx context.Context, c *Cluster, r *rand.Rand) {
	m := c.member(r)
	p, space := m.process.Load(), r.Int64N(32<<10)
	c.Note("the disk of node %d has %d bytes left", m.ID, space)
	p.expect(exitFull)
	_ = p.limit(space) // or it has exited, which watch checks
	select {
	case <-p.ended:
	case <-time.After(5 * time.Second): // a node that is partitioned writes nothing
	case <-ctx.Done():
	}
	p.kill()
	if r.IntN(2) == 0 {
		c.Note("start node %d without space", m.ID)
		if p := m.launch(0); p != nil {
			m.runs(ctx, p)
			Sleep(ctx, Between(r, 0, 300*time.Millisecond))
			p.kill()
		}
	}
	m.Start(ctx)
}

// rollingRestart ends one node after the other with SIGTERM.
func rollingRestart(ctx context.Context, c *Cluster, r *rand.Rand) {
	for _, i := range r.Perm(len(c.Members)) {
		if ctx.Err() != nil {
			return
		}
		m := c.Members[i]
		p := m.process.Load()
		c.Note("end node %d with SIGTERM", m.ID)
		p.expect(exitClosed)
		p.handle.Signal(syscall.SIGTERM)
		select {
		case <-p.ended:
		case <-time.After(endTime):
			m.blame("node %d did not end within %v after SIGTERM", m.ID, endTime)
			return
		}
		m.Start(ctx)
		m.ready(ctx)
	}
}

// ready waits briefly for the node to respond, as an operator would during a
// rolling restart.
func (m *Member) ready(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	_, _ = m.process.Load().ask(ctx, m.options.Ready) // a partition may keep it from responding
}

// twoMembers returns two random nodes.
func twoMembers(c *Cluster, r *rand.Rand) faultnet.Route {
	p := r.Perm(len(c.Members))
	return faultnet.Route{From: c.Members[p[0]].ID, To: c.Members[p[1]].ID}
}

// partitionOneWay holds back everything that a node sends to another node, or
// to all.
func partitionOneWay(ctx context.Context, c *Cluster, r *rand.Rand) {
	routes := []faultnet.Route{twoMembers(c, r)}
	if r.IntN(2) == 0 {
		for _, m := range c.Members {
			if id := m.ID; id != routes[0].From && id != routes[0].To {
				routes = append(routes, faultnet.Route{From: routes[0].From, To: id})
			}
		}
	}
	c.hold(ctx, r, routes)
}

// partition isolates a node from the others, and sometimes from its clients,
// which must then fail over although no connection breaks.
func partition(ctx context.Context, c *Cluster, r *rand.Rand) {
	off := c.member(r).ID
	var routes []faultnet.Route
	for _, m := range c.Members {
		if id := m.ID; id != off {
			routes = append(routes, faultnet.Between(off, id)...)
		}
	}
	if r.IntN(2) == 0 {
		routes = append(routes, faultnet.Between(off, faultnet.Clients)...)
	}
	c.hold(ctx, r, routes)
}

// hold cuts links for a while.
func (c *Cluster) hold(ctx context.Context, r *rand.Rand, routes []faultnet.Route) {
	d := Between(r, 200*time.Millisecond, 3*time.Second)
	c.Note("cut %v for %v", routes, d)
	heal := c.network.Cut(routes...)
	Sleep(ctx, d)
	heal()
	c.Note("healed")
}

func slowLink(ctx context.Context, c *Cluster, r *rand.Rand) {
	slow, delay, d := twoMembers(c, r), Between(r, time.Millisecond, 200*time.Millisecond), Between(r, time.Second, 3*time.Second)
	c.Note("delay %v by %v for %v", slow, delay, d)
	heal := c.network.Slow(slow, delay)
	Sleep(ctx, d)
	heal()
	c.Note("healed")
}
