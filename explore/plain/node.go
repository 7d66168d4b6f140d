package plain

import (
	"fmt"

	"github.com/tenet-go/tenet/explore/internal/reflected"
	"github.com/tenet-go/tenet/machine"
)

// ID identifies a node. IDs start at 1.
type ID = machine.NodeID

// Node is implemented by a pointer to the state of a node. A node that sets
// timers also implements [TimerHandler].
type Node interface {
	// Start is called on the zero state, initially and after each crash.
	Start(c *Context)
	// Receive handles a message.
	Receive(c *Context, from ID, message any)
}

// TimerHandler is a [Node] that sets timers.
type TimerHandler interface {
	// Timeout handles the expiry of a timer, which is then no longer pending.
	Timeout(c *Context, timer string)
}

// Context collects the effects of a handler. It is valid until the handler
// returns.
type Context struct {
	// ID is this node, and Nodes is the number of nodes.
	ID, Nodes ID
	// Action names the step in reports, and selects the action of a spec. It is
	// the name of the handler, unless the handler changes it.
	Action machine.Action

	node Node
	out  *machine.Output
}

// Send sends a copy of m to a node, which may be the sender. It panics if the
// node does not exist or m cannot be encoded.
func (c *Context) Send(to ID, m any) {
	if to < 1 || to > c.Nodes {
		panic(fmt.Sprintf("plain: node %d sends to node %d, but the IDs are 1 to %d", c.ID, to, c.Nodes))
	}
	encoded := must(reflected.Append(nil, m)) // rejects cycles, so it precedes Clone
	c.out.Send(to, message{reflected.Clone(m), encoded}, 0)
}

// SetTimer starts or restarts a timer. A pending timer may fire at any time.
// SetTimer panics if the node is not a [TimerHandler].
func (c *Context) SetTimer(name string) {
	if _, ok := c.node.(TimerHandler); !ok {
		panic(fmt.Sprintf("plain: %T sets timer %q, but has no method Timeout(*plain.Context, string)", c.node, name))
	}
	c.out.SetTimer(timer(name))
}

// StopTimer stops a timer, which need not be pending.
func (c *Context) StopTimer(name string) { c.out.StopTimer(timer(name)) }

// must panics if encoding failed. Drivers report that as a violation of the
// contract, with the schedule that led to it.
func must(b []byte, err error) string {
	if err != nil {
		panic("plain: " + err.Error())
	}
	return string(b)
}

type message struct {
	value   any
	encoded string
}

func (m message) AppendTo(b []byte) []byte { return append(b, m.encoded...) }
func (m message) String() string           { return reflected.String(m.value) }

type timer string

func (t timer) AppendTo(b []byte) []byte { return append(b, t...) }
func (t timer) String() string           { return string(t) }

// adapter is the machine.Machine of a Node.
type adapter struct {
	id, nodes ID
	node      Node
	encoded   string // of node
}

func (a *adapter) Step(in machine.Input, out *machine.Output) {
	switch in := machine.Value(in).(type) {
	case machine.Receive:
		a.handle("Receive", out, func(c *Context) { a.node.Receive(c, in.From, Message(in.Message)) })
	case machine.Fire:
		a.handle("Timeout", out, func(c *Context) { a.node.(TimerHandler).Timeout(c, in.Timer.String()) })
	case machine.Request:
		panic("plain: a plain node has no clients; implement machine.Machine to handle requests")
	}
}

// handle runs a handler. One that changes nothing and has no effects refuses
// its input.
func (a *adapter) handle(action machine.Action, out *machine.Output, handler func(*Context)) {
	c := Context{ID: a.id, Nodes: a.nodes, Action: action, node: a.node, out: out}
	handler(&c)
	if encoded := must(reflected.AppendUntyped(nil, a.node)); encoded != a.encoded || !out.Empty() {
		a.encoded, out.Action = encoded, c.Action
	}
}

func (a *adapter) Clone() machine.Machine {
	return &adapter{a.id, a.nodes, reflected.Clone(a.node), a.encoded}
}

func (a *adapter) AppendTo(b []byte) []byte { return append(b, a.encoded...) }

// Describe prefers the node's own description.
func (a *adapter) Describe() []string { return reflected.Describe(a.node) }

// protocol is the machine.Protocol of a Node.
type protocol struct {
	nodes ID
	zero  func() Node
}

func (protocol) Empty(ID) machine.Durable { return noStorage{} }

func (p protocol) Recover(id ID, _ machine.Durable, out *machine.Output) machine.Machine {
	a := &adapter{id: id, nodes: p.nodes, node: p.zero()}
	a.handle("Start", out, a.node.Start)
	return a
}

type noStorage struct{}

func (noStorage) Add(r machine.Record) error { return fmt.Errorf("plain: no storage for record %v", r) }
func (s noStorage) Clone() machine.Durable   { return s }
func (noStorage) AppendTo(b []byte) []byte   { return b }
