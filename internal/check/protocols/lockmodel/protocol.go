package lockmodel

import (
	"encoding/binary"
	"time"

	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/machine"
)

// The actions of the specification.
const (
	ActionRecover     machine.Action = "Recover"
	ActionGet         machine.Action = "Get"
	ActionUse         machine.Action = "Use"
	ActionUnlock      machine.Action = "Unlock"
	ActionHandleAsk   machine.Action = "HandleAsk"
	ActionHandleTold  machine.Action = "HandleTold"
	ActionHandleWrite machine.Action = "HandleWrite"
)

// ServiceNode is the node with the service. It has a client too, as all nodes have.
const ServiceNode machine.NodeID = 1

// file is the name of the lock.
const file = "file"

// Unit is how far an event moves a clock. Config.Length of them are a tick.
const Unit = time.Second

// Protocol makes the nodes.
type Protocol struct{ *Config }

// ReadsClock implements machine.Clocked.
func (Protocol) ReadsClock() {}

// Empty implements machine.Protocol.
func (Protocol) Empty(machine.NodeID) machine.Durable { return nothing{} }

// Recover makes a node (action Recover in spec/lock/Lock.tla). All sessions were
// opened in the first tick, and a client that comes back goes on with its own. All
// but the client of the service know of that tick. That one cannot say that it is
// over, and so may have its session renewed late in it.
func (p Protocol) Recover(id machine.NodeID, _ machine.Durable, out *machine.Output) machine.Machine {
	out.Action = ActionRecover
	n := &Node{config: p.Config, Client: Client{session: uint64(id), gets: p.Gets[id-1], lease: lock.Lease{Span: Measured(p.Config, p.Span)}}}
	if id == ServiceNode {
		n.Service = newService(len(p.Gets), p.TTL)
	} else {
		n.lease.See(1, 0)
	}
	return n
}

// Measured returns how long so many units take on a clock.
func Measured(c *Config, units int) time.Duration {
	return lock.Tick * time.Duration(units) / time.Duration(c.Length)
}

// units is the inverse.
func (c *Config) units(d time.Duration) int {
	return int((d*time.Duration(c.Length) + lock.Tick/2) / lock.Tick)
}

// Node is a client, and the service if it is the ServiceNode.
type Node struct {
	config *Config
	Client
	Service
}

// Step implements machine.Machine.
func (n *Node) Step(in machine.Input, out *machine.Output) {
	now, in := machine.Reading(in)
	now = Measured(n.config, int(now/Unit))
	switch in := machine.Value(in).(type) {
	case machine.Request:
		if w, ok := in.Op.(Wish); ok {
			n.wish(now, w, out)
		}
	case machine.Receive:
		switch m := in.Message.(type) {
		case Ask:
			n.handleAsk(in.From, m, out)
		case Write:
			n.handleWrite(m, out)
		case Told:
			n.handleTold(now, m, out)
		}
	}
}

// Clone implements machine.Machine.
func (n *Node) Clone() machine.Machine { c := *n; return &c }

// AppendTo implements machine.Machine.
func (n *Node) AppendTo(b []byte) []byte {
	return append(binary.AppendUvarint(n.Client.appendTo(b), uint64(n.highest)), n.state...)
}

// nothing is the storage: the log keeps the table, and clients keep nothing.
type nothing struct{}

func (nothing) Add(machine.Record) error { return errNoRecords }
func (n nothing) Clone() machine.Durable { return n }
func (nothing) AppendTo(b []byte) []byte { return b }
