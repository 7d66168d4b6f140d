// Package bfttest checks package bft against traitors, for Tenet's own tests.
//
// A traitor proposes blocks with one of two commands, signs any vote about a
// known block, and assembles or forges certificates. It sees each vote as soon
// as it is durable, and it sends through the client model, whose requests carry
// its messages. A search therefore covers all of these choices within its
// bounds, and a simulation draws some of them.
//
// Deprecated: This package exists only to test Tenet itself. To run its checks,
// use the command tenet verify bft.
package bfttest

import (
	"encoding/binary"
	"hash/crc32"
	"slices"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/machine"
)

// Config bounds a system.
type Config struct {
	Nodes int
	// Traitors are the faulty nodes. There may be more than the cluster
	// tolerates.
	Traitors []machine.NodeID
	// Views is the last view of a search, or 0 for a simulation.
	Views uint64
	// Clients are the nodes that get a command in a search, and Timeouts those
	// whose view timer may fire in view 1. Only Crashing nodes crash, once.
	Clients, Timeouts, Crashing []machine.NodeID
	// Direct means that the nodes of a search exchange proposals and votes, that
	// a traitor is a [general], and that disks are left out. Otherwise a traitor
	// is the network: it assembles the certificates, and no single votes are
	// delivered.
	Direct bool
	// Twins runs each traitor of a simulation as two correct machines with one
	// identity (Bano et al., OPODIS 2021). The second has the ID Nodes+traitor.
	Twins bool
}

func (c Config) String() string {
	var t bounds.Text
	t.Count(c.Nodes, "node")
	t.Nodes("traitors", c.Traitors)
	t.Count(int(c.Views), "view")
	t.Nodes("commands at", c.Clients)
	t.Nodes("timeouts in view 1 at", c.Timeouts)
	t.Nodes("a crash at", c.Crashing)
	t.Addf(c.Direct, "proposals and votes")
	t.Addf(!c.Direct && c.Views > 0, "proposals, blocks and certificates, all sent by a traitor")
	t.Addf(c.Twins, "twins")
	return t.String()
}

// idealKeys makes a signature a checksum. It cannot be forged only because
// traitors do not compute those of correct nodes.
type idealKeys struct{}

func (idealKeys) Sign(s bft.Statement, signer machine.NodeID) bft.Signature {
	sum := crc32.ChecksumIEEE(bft.Vote{Statement: s, Signature: bft.Signature{Signer: signer}}.AppendTo(make([]byte, 0, 64)))
	return bft.Signature{Signer: signer, Bytes: string(binary.BigEndian.AppendUint32(nil, sum))}
}

func (k idealKeys) Verify(s bft.Statement, signature bft.Signature) bool {
	return k.Sign(s, signature.Signer) == signature
}

// cluster is the protocol of a system.
type cluster struct {
	*bft.Protocol
	Config
	correct []machine.NodeID
}

// System builds the system of a configuration.
func System(c Config) (*explore.System, error) {
	all := bounds.Nodes(1, c.Nodes)
	p, err := bft.New(bft.Config{Nodes: all, Keys: idealKeys{}, MaxBlockBytes: 64})
	if err != nil {
		return nil, err
	}
	k := &cluster{p, c, nil}
	k.correct = slices.DeleteFunc(slices.Clone(all), k.faulty)
	s := &explore.System{
		Name: "bft", Bounds: c, Protocol: k, Nodes: k.correct, Ghost: &ghost{cluster: k, heights: make([]uint64, 2*c.Nodes+1)},
		Faults: explore.Faults{Crashes: min(1, len(c.Crashing)), Crashing: c.Crashing}, Properties: k.properties(),
	}
	if c.Direct || c.Twins {
		s.Nodes = all
	}
	for i := 0; c.Twins && i < len(c.Traitors); i++ {
		s.Nodes = append(s.Nodes, c.Traitors[i]+machine.NodeID(c.Nodes))
	}
	if c.Views > 0 {
		s.Guard, s.Reducible = k.allows, &explore.Reducible{}
	}
	return s, nil
}

// identity returns the node that a machine claims to be.
func (c *cluster) identity(id machine.NodeID) machine.NodeID {
	return (id-1)%machine.NodeID(c.Nodes) + 1
}

func (c *cluster) faulty(id machine.NodeID) bool { return slices.Contains(c.Traitors, c.identity(id)) }

// allows bounds a search. A node with a write in flight only completes it or
// crashes. It gets single Finalize votes only after their view. With several
// views, it gets proposals only for its own view, and no certificates for later
// ones; the first correct node gets no finalization, and only the second fetches
// blocks. Simulations have none of these bounds.
func (c *cluster) allows(n *explore.Node, e explore.Event) bool {
	node, ok := n.Innermost().(*bft.Node)
	if !ok || e.Kind == explore.Crash {
		return true
	} else if len(n.Unsynced) > 0 {
		return e.Kind == explore.Persist
	}
	_, submits := e.Request.Op.(bft.Submit)
	if starts := slices.Contains(c.Clients, n.ID) && node.Queued() == 0 && node.Final().Height == 0; starts || submits {
		return starts && submits
	}
	if lie, ok := e.Request.Op.(inject); ok && c.Views > 1 {
		switch m := lie.Message.(type) {
		case bft.Proposal:
			return m.Block.View == node.View()
		case bft.Certificate:
			return m.View <= node.View() && (m.Kind != bft.Finalize || n.ID != c.correct[0])
		case bft.Block:
			return n.ID == c.correct[1]
		}
	}
	if v, ok := e.Envelope.Message.(bft.Vote); ok && v.Kind == bft.Finalize {
		return v.View < node.View()
	}
	if e.Kind == explore.Fire {
		return e.Timer == bft.ViewTimer{} && node.View() == 1 && slices.Contains(c.Timeouts, n.ID)
	}
	return e.Kind != explore.Flush || node.View() <= c.Views
}

// Recover implements machine.Protocol.
func (c *cluster) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	if c.Direct && c.faulty(id) {
		return &general{cluster: c}
	}
	m := &member{Machine: c.Protocol.Recover(c.identity(id), storage, out), cluster: c}
	m.route(out)
	return m
}

// inject is a request that delivers a traitor's message.
type inject struct{ machine.Message }

func (i inject) String() string { return "traitor sends " + i.Message.String() }

// member is a node with its host. The host delivers injected messages, copies
// messages to twins, and transfers snapshots, for which a Compact stands.
type member struct {
	machine.Machine
	cluster  *cluster
	snapshot bft.Compact
}

func (m *member) Unwrap() machine.Machine { return m.Machine }

func (m *member) Clone() machine.Machine { return &member{m.Machine.Clone(), m.cluster, m.snapshot} }

func (m *member) AppendTo(b []byte) []byte { return m.snapshot.AppendTo(m.Machine.AppendTo(b)) }

func (m *member) Step(in machine.Input, out *machine.Output) {
	switch in := machine.Value(in).(type) {
	case machine.Receive:
		snapshot, ok := in.Message.(bft.Compact)
		if !ok {
			m.Machine.Step(machine.Receive{From: m.cluster.identity(in.From), Message: in.Message}, out)
		} else if snapshot.Height > m.Machine.(*bft.Node).Final().Height {
			m.Machine.Step(machine.Request{Op: snapshot}, out)
			out.Replies = nil
		}
	case machine.Request:
		if lie, ok := in.Op.(inject); ok {
			m.Machine.Step(machine.Receive{From: m.cluster.Traitors[0], Message: lie.Message}, out)
		} else {
			m.Machine.Step(in, out)
		}
	default:
		m.Machine.Step(in, out)
	}
	m.route(out)
}

func (m *member) route(out *machine.Output) {
	for _, r := range out.Records {
		if c, ok := r.(bft.Compact); ok {
			m.snapshot = c
		}
	}
	for _, a := range out.Applies {
		if r, ok := a.Command.(bft.Restore); ok {
			m.snapshot = bft.Compact(r)
		}
	}
	for _, s := range out.Sends {
		if status, ok := s.Message.(bft.Status); ok && status.Base > 0 {
			out.Send(s.To, m.snapshot, s.After)
		}
	}
	for i, s := range out.Sends {
		if c := m.cluster; c.Twins && c.faulty(s.To) {
			out.Send(s.To+machine.NodeID(c.Nodes), s.Message, s.After)
		} else if c.Direct {
			out.Sends[i].After = 0
		} else if c.Views > 0 {
			out.Sends[i].To = c.Traitors[0]
		}
	}
	if m.cluster.Direct {
		out.Sends = slices.DeleteFunc(out.Sends, func(s machine.Send) bool {
			_, vote := s.Message.(bft.Vote)
			_, proposal := s.Message.(bft.Proposal)
			return !vote && !proposal || m.cluster.faulty(s.To)
		})
	}
	if m.cluster.Direct && len(out.Records) > 0 {
		m.Machine.Step(machine.Persisted{Seq: out.Seq}, &machine.Output{})
		out.Records, out.Seq = nil, 0
		for i := range out.Applies {
			out.Applies[i].After = 0
		}
	}
}

// codec also decodes the snapshots that members send.
type codec struct{ bft.Codec }

func (c codec) DecodeMessage(b []byte) (machine.Message, error) {
	r, _ := c.DecodeRecord(b) // an error means that b is no snapshot
	if snapshot, ok := r.(bft.Compact); ok {
		return snapshot, nil
	}
	return c.Codec.DecodeMessage(b)
}
