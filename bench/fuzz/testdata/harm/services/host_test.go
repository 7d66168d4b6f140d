package harm

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/tenet-go/tenet/machine"
)

type id = machine.NodeID

type packet struct {
	from, to id
	m        machine.Message
}

// cluster is a host whose writes are durable at once.
type cluster struct {
	*testing.T
	protocol machine.Protocol
	nodes    map[id]machine.Machine
	disks    map[id]machine.Durable
	timers   map[id]map[machine.Timer]bool
	queue    []packet
	requests machine.RequestID
	replies  map[machine.RequestID]machine.Result
	applied  map[id][]any
}

func start(t *testing.T, p machine.Protocol, n int) *cluster {
	c := &cluster{T: t, protocol: p, nodes: map[id]machine.Machine{}, disks: map[id]machine.Durable{}, timers: map[id]map[machine.Timer]bool{},
		replies: map[machine.RequestID]machine.Result{}, applied: map[id][]any{}}
	for i := range id(n) {
		c.disks[i+1] = p.Empty(i + 1)
		c.restart(i + 1)
	}
	return c
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func (c *cluster) restart(n id) {
	var out machine.Output
	c.timers[n] = map[machine.Timer]bool{}
	c.nodes[n] = c.protocol.Recover(n, c.disks[n].Clone(), &out)
	c.carry(n, &out)
}

// summarize replaces the log of a node with its summary.
func (c *cluster) summarize(n id) {
	records := c.disks[n].(machine.Summarized).Records()
	c.disks[n] = c.protocol.Empty(n)
	c.store(n, records)
}

func (c *cluster) store(n id, records []machine.Record) {
	for _, r := range records {
		if err := c.disks[n].Add(r); err != nil {
			c.Fatalf("harm: node %d cannot recover: %v", n, err)
		}
	}
}

func (c *cluster) input(n id, in machine.Input) {
	var out machine.Output
	c.nodes[n].Step(in, &out)
	c.carry(n, &out)
}

func (c *cluster) step(n id, in machine.Input) {
	c.input(n, in)
	c.input(n, machine.Flush{})
}

func (c *cluster) carry(n id, out *machine.Output) {
	c.store(n, out.Records)
	for _, s := range out.Sends {
		c.queue = append(c.queue, packet{n, s.To, s.Message})
	}
	for _, r := range out.Replies {
		c.replies[r.ID] = r.Result
	}
	for _, t := range out.Timers {
		if c.timers[n][t.Timer] = true; t.Stop {
			delete(c.timers[n], t.Timer)
		}
	}
	for _, a := range out.Applies {
		c.applied[n] = append(c.applied[n], a.Command)
	}
	if len(out.Records) > 0 {
		c.input(n, machine.Persisted{Seq: out.Seq})
	}
}

// fire fires a timer, which must be pending.
func (c *cluster) fire(n id, t machine.Timer) {
	if !c.timers[n][t] {
		c.Fatalf("script: node %d has no %v", n, t)
	}
	delete(c.timers[n], t)
	c.step(n, machine.Fire{Timer: t})
}

// fireAll fires the pending timers of a node.
func (c *cluster) fireAll(n id) {
	for _, t := range slices.SortedFunc(maps.Keys(c.timers[n]), func(a, b machine.Timer) int { return strings.Compare(a.String(), b.String()) }) {
		if c.timers[n][t] {
			c.fire(n, t)
		}
	}
}

func (c *cluster) ask(n id, op machine.Op) machine.RequestID {
	if err := c.nodes[n].(interface{ Check(machine.Op) error }).Check(op); err != nil {
		c.Fatalf("script: %v", err)
	}
	c.requests++
	c.step(n, machine.Request{ID: c.requests, Op: op})
	return c.requests
}

// deliver delivers the packets that pass, and those that they cause. It returns the others.
func (c *cluster) deliver(pass func(packet) bool) (held []packet) {
	for len(c.queue) > 0 {
		p := c.queue[0]
		if c.queue = c.queue[1:]; pass(p) {
			c.step(p.to, machine.Receive{From: p.from, Message: p.m})
		} else {
			held = append(held, p)
		}
	}
	return held
}

func all(packet) bool  { return true }
func none(packet) bool { return false }

func among(nodes ...id) func(packet) bool {
	return func(p packet) bool { return slices.Contains(nodes, p.from) && slices.Contains(nodes, p.to) }
}

// heal lets all nodes run without faults, until each timer has had 200 turns.
func (c *cluster) heal() {
	c.deliver(all)
	for range 200 {
		for n := range id(len(c.nodes)) {
			c.fireAll(n + 1)
			c.deliver(all)
		}
	}
}
