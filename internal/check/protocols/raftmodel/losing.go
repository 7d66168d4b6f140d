package raftmodel

import (
	"encoding/binary"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

// losing is a protocol in which some nodes lose their storage with each crash, and
// come back with raft.Config.Join.
type losing struct {
	machine.Protocol
	nodes []machine.NodeID
	// joining makes the protocol of such a node.
	joining func(id machine.NodeID, nonce uint64) (replog.Protocol, error)
}

// NewLosing returns p with nodes that lose their storage with each crash. joining
// makes the protocol with which such a node comes back.
func NewLosing(p machine.Protocol, nodes []machine.NodeID, joining func(machine.NodeID, uint64) (replog.Protocol, error)) machine.Protocol {
	return losing{p, nodes, joining}
}

// fragile is the storage of such a node. A crash cannot take anything from what
// the explorer holds to be durable. So the node recovers without looking at it,
// and it is emptied when the node's first record arrives.
type fragile struct {
	*raft.Storage
	losses uint64
}

func (p losing) Empty(id machine.NodeID) machine.Durable {
	if slices.Contains(p.nodes, id) {
		return &fragile{Storage: p.Protocol.Empty(id).(*raft.Storage)}
	}
	return p.Protocol.Empty(id)
}

func (p losing) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	f, is := storage.(*fragile)
	if !is {
		return p.Protocol.Recover(id, storage, out)
	}
	if f.Term() == 0 {
		return p.Protocol.Recover(id, f.Storage, out)
	}
	again, err := p.joining(id, f.losses+1)
	if err != nil {
		panic(err) // the same configuration was accepted before
	}
	return again.Recover(id, again.Empty(id), out)
}

func (f *fragile) Add(r machine.Record) error {
	if s, is := r.(raft.Standing); is && s.Repair != 0 {
		*f = fragile{&raft.Storage{}, s.Repair}
	}
	return f.Storage.Add(r)
}

func (f *fragile) Clone() machine.Durable {
	return &fragile{f.Storage.Clone().(*raft.Storage), f.losses}
}

func (f *fragile) AppendTo(b []byte) []byte {
	return f.Storage.AppendTo(binary.AppendUvarint(b, f.losses))
}

// IsLosing reports whether a node loses its storage when it crashes.
func IsLosing(n *explore.Node) bool {
	_, is := n.Durable.(*fragile)
	return is
}

// forgets reports whether a node has lost its storage. Its promises are not there
// then. The other properties show that this does no harm.
func forgets(n *explore.Node) bool {
	f, is := n.Durable.(*fragile)
	return is && f.losses > 0
}
