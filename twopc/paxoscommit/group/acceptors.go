package group

import (
	"bytes"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
)

// stamp is the encoded list of a node's acceptors. Majorities of different lists
// need not meet, so all that a node sends or writes begins with its stamp, and it
// reads nothing that has another. A stamp is a machine.Codec.
type stamp []byte

// stamped is a message, a record or a note behind a stamp.
type stamped struct {
	machine.Data
	stamp stamp
}

// AppendTo appends the encoding to b.
func (s stamped) AppendTo(b []byte) []byte { return s.Data.AppendTo(append(b, s.stamp...)) }

// acceptorsOf returns the list that b begins with.
func acceptorsOf(b []byte) (list twopc.NodeSet) {
	r := wire.NewReader(b)
	for range r.Count("the number of acceptors") {
		list = append(list, machine.NodeID(r.Uvarint("an acceptor")))
	}
	return list
}

// unstamp returns what follows the stamp s in b.
func unstamp[D any](s stamp, b []byte, decode func([]byte) (D, error)) (none D, err error) {
	rest, found := bytes.CutPrefix(b, s)
	if !found {
		return none, fmt.Errorf("paxoscommit: it was written with the acceptors %v, but this node has %v", acceptorsOf(b), acceptorsOf(s))
	}
	return decode(rest)
}

// DecodeMessage implements machine.Codec.
func (s stamp) DecodeMessage(b []byte) (machine.Message, error) {
	return unstamp(s, b, paxoscommit.Codec{}.DecodeMessage)
}

// DecodeRecord implements machine.Codec.
func (s stamp) DecodeRecord(b []byte) (machine.Record, error) {
	record, err := unstamp(s, b, paxoscommit.Codec{}.DecodeRecord)
	return stamped{record, s}, err
}

// stampedProtocol makes machines and storages that stamp their output.
type stampedProtocol struct {
	protocol *paxoscommit.Protocol
	stamp    stamp
}

// Empty implements machine.Protocol.
func (p stampedProtocol) Empty(id machine.NodeID) machine.Durable {
	return stampedStorage{p.protocol.Empty(id).(*paxoscommit.Storage), p.stamp}
}

// Recover implements machine.Protocol.
func (p stampedProtocol) Recover(id machine.NodeID, s machine.Durable, out *machine.Output) machine.Machine {
	n := stampedNode{p.protocol.Recover(id, s.(stampedStorage).Storage, out).(*paxoscommit.Node), id, p.stamp}
	n.stampAll(out)
	return n
}

// Timeout implements machine.Timed.
func (p stampedProtocol) Timeout(t machine.Timer) (least, most time.Duration) {
	return p.protocol.Timeout(t)
}

type stampedNode struct {
	*paxoscommit.Node
	id    machine.NodeID
	stamp stamp
}

// Step implements machine.Machine.
func (n stampedNode) Step(in machine.Input, out *machine.Output) {
	n.Node.Step(in, out)
	n.stampAll(out)
}

func (n stampedNode) stampAll(out *machine.Output) {
	for i, r := range out.Records {
		out.Records[i] = stamped{r, n.stamp}
	}
	for i, s := range out.Sends {
		if s.To != n.id { // those are never encoded
			out.Sends[i].Message = stamped{s.Message, n.stamp}
		}
	}
}

// Clone implements machine.Machine.
func (n stampedNode) Clone() machine.Machine {
	return stampedNode{n.Node.Clone().(*paxoscommit.Node), n.id, n.stamp}
}

type stampedStorage struct {
	*paxoscommit.Storage
	stamp stamp
}

// Add implements machine.Durable.
func (s stampedStorage) Add(r machine.Record) error { return s.Storage.Add(r.(stamped).Data) }

// Records implements machine.Summarized.
func (s stampedStorage) Records() []machine.Record {
	records := s.Storage.Records()
	for i, r := range records {
		records[i] = stamped{r, s.stamp}
	}
	return records
}

// Clone implements machine.Durable.
func (s stampedStorage) Clone() machine.Durable {
	return stampedStorage{s.Storage.Clone().(*paxoscommit.Storage), s.stamp}
}
